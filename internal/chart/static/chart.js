/**
 * Times are in seconds. The first three types mirror Data in html.go.
 * @typedef {{name: string, color: string, at: number[], values: (number | null)[]}} LineData
 * @typedef {{label: string, lines: LineData[]}} PanelData
 * @typedef {{start: number | null, length: number, description: string, panels: PanelData[]}} ChartData
 * @typedef {{at: number, text: string}} Marker
 * @typedef {{plot: uPlot, values: HTMLElement[]}} PanelView
 */

/** Panels of step lines with one time axis, one cursor and one zoom. */
class StepChart {
  /** @type {PanelView[]} */
  #panels = [];
  /** @type {Marker[]} */
  #markers = [];
  /** @type {[number, number]} */
  #whole = [0, 1];
  /** @type {[number, number] | null} */
  #zoom = null;
  /** @type {number | null} */
  #chosen = null;
  #elapsed = false;
  #layout = "";
  #plots = element("div", "chart-plots");
  #status = element("span", "chart-status");
  #reset = element("button", "", "Reset zoom");
  #onChoose;

  /**
   * @param {HTMLElement} root
   * @param {(at: number) => void} [onChoose] receives the time of a click, or of the marker near it
   */
  constructor(root, onChoose) {
    this.#onChoose = onChoose;
    const bar = element("div", "chart-bar");
    bar.append(this.#status, this.#reset);
    root.replaceChildren(this.#plots, bar);
    this.#plots.tabIndex = 0;
    this.#plots.setAttribute("role", "img");
    this.#plots.addEventListener("keydown", (event) => this.#onKey(event));
    this.#reset.addEventListener("click", () => {
      this.#plots.focus();
      this.zoomTo(null);
    });
    new ResizeObserver(() => {
      for (const { plot } of this.#panels) plot.setSize({ width: this.#plots.clientWidth, height: plot.height });
    }).observe(root);
    matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => {
      for (const { plot } of this.#panels) plot.redraw(false, true);
    });
  }

  /**
   * Shows new data and keeps the zoom.
   * @param {ChartData} data
   * @param {Marker[]} [markers]
   * @param {number | null} [chosen] a time to highlight
   */
  update(data, markers = [], chosen = null) {
    const start = data.start ?? 0;
    this.#whole = [start, start + data.length];
    this.#elapsed = data.start === null;
    this.#markers = markers;
    this.#chosen = chosen;
    this.#plots.setAttribute("aria-label", `${data.description} Plus and minus zoom, the arrow keys pan, and 0 resets.`);
    const layout = JSON.stringify(data.panels.map((panel) => [panel.label, panel.lines.map((line) => line.name)]));
    if (layout !== this.#layout) {
      this.destroy();
      this.#layout = layout;
      this.#panels = data.panels.map((panel, i) => this.#addPanel(panel, i === data.panels.length - 1));
    }
    data.panels.forEach((panel, i) => this.#panels[i].plot.setData(alignLines(panel.lines, start, data.length), false));
    this.zoomTo(this.#zoom);
  }

  /** Removes the panels. */
  destroy() {
    for (const { plot } of this.#panels.splice(0)) plot.destroy();
    this.#plots.replaceChildren();
  }

  /** @param {[number, number] | null} range null shows everything */
  zoomTo(range) {
    const [first, last] = this.#whole;
    const span = range ? Math.max(range[1] - range[0], 1) : Infinity;
    const from = range ? Math.max(first, Math.min(range[0], last - span)) : first;
    this.#zoom = span < last - first ? [from, from + span] : null;
    const [min, max] = this.#zoom ?? this.#whole;
    for (const { plot } of this.#panels) plot.setScale("x", { min, max });
    this.#reset.hidden = !this.#zoom;
  }

  /** @param {KeyboardEvent} event */
  #onKey(event) {
    const [min, max] = this.#zoom ?? this.#whole;
    const step = (max - min) / 4;
    /** @type {Record<string, [number, number]>} */
    const ranges = {
      "+": [min + step, max - step],
      "=": [min + step, max - step],
      "-": [min - 2 * step, max + 2 * step],
      ArrowLeft: [min - step, max - step],
      ArrowRight: [min + step, max + step],
      0: [-Infinity, Infinity],
    };
    if (!(event.key in ranges) || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    this.zoomTo(ranges[event.key]);
  }

  /**
   * @param {PanelData} panel
   * @param {boolean} last only the last panel has time labels and markers
   * @returns {PanelView}
   */
  #addPanel(panel, last) {
    const { legend, values } = legendOf(panel);
    this.#plots.append(legend);
    /** @type {uPlot.Options} */
    const options = {
      width: this.#plots.clientWidth,
      height: last ? 214 : 150,
      padding: [8, 30, last ? 0 : 8, 0],
      legend: { show: false },
      cursor: { y: false, points: { show: false }, sync: { key: "time" }, drag: { setScale: false, dist: 4, click: () => {} } },
      scales: { x: { time: !this.#elapsed }, y: { range: (plot) => valueRange(plot.data, this.#zoom ?? this.#whole) } },
      axes: [timeAxis(this.#elapsed, last), valueAxis()],
      series: [{}, ...panel.lines.map(seriesOf)],
      hooks: {
        draw: [(plot) => this.#drawMarkers(plot, last), () => this.#showValues()],
        setCursor: [() => this.#showValues()],
        setSelect: [(plot) => this.#onSelect(plot)],
      },
    };
    const plot = new uPlot(options, [[], ...panel.lines.map(() => [])], this.#plots);
    let pressed = 0;
    plot.over.addEventListener("mousedown", (event) => (pressed = event.clientX));
    plot.over.addEventListener("click", (event) => {
      const at = plot.posToVal(event.offsetX, "x");
      if (Math.abs(event.clientX - pressed) < 4) this.#onChoose?.(this.#markerNear(plot, at)?.at ?? at);
    });
    plot.over.addEventListener("dblclick", () => this.zoomTo(null));
    return { plot, values };
  }

  /** @param {uPlot} plot */
  #onSelect(plot) {
    const { left, width } = plot.select;
    if (width < 4) return;
    const from = plot.posToVal(left, "x");
    const to = plot.posToVal(left + width, "x");
    // The other panels still convert the same drag with the old scale.
    queueMicrotask(() => {
      plot.setSelect({ left: 0, top: 0, width: 0, height: 0 }, false);
      this.zoomTo([from, to]);
    });
  }

  /**
   * @param {uPlot} plot
   * @param {number} at
   */
  #markerNear(plot, at) {
    const reach = plot.posToVal(7, "x") - plot.posToVal(0, "x");
    const near = this.#markers.filter((marker) => Math.abs(marker.at - at) <= reach);
    return near.toSorted((a, b) => Math.abs(a.at - at) - Math.abs(b.at - at)).at(0);
  }

  /** Shows the values at the cursor, else at the chosen time, else at the end. */
  #showValues() {
    const first = this.#panels.at(0)?.plot;
    if (!first) return;
    const left = first.cursor.left ?? -1;
    const pointed = left < 0 ? null : first.posToVal(left, "x");
    const marker = pointed === null ? undefined : this.#markerNear(first, pointed);
    const at = marker?.at ?? pointed ?? this.#chosen ?? (this.#onChoose ? this.#whole[1] : null);
    for (const { plot, values } of this.#panels) {
      const index = at === null ? -1 : Array.from(plot.data[0]).findLastIndex((time) => time <= at + 0.001);
      values.forEach((value, i) => setText(value, at === null ? "" : formatValue(plot.data[i + 1][index])));
    }
    const hint = this.#onChoose ? "Drag to zoom. Click to explain a past time." : "Drag to zoom.";
    const time = pointed === null ? hint : formatTime(marker?.at ?? pointed, this.#elapsed);
    setText(this.#status, marker ? `${time} · ${marker.text}` : time);
  }

  /**
   * @param {uPlot} plot
   * @param {boolean} withMarkers
   */
  #drawMarkers(plot, withMarkers) {
    const { ctx, bbox } = plot;
    const unit = uPlot.pxRatio;
    const visible = (/** @type {number} */ x) => x >= bbox.left - 1 && x <= bbox.left + bbox.width + 1;
    ctx.save();
    ctx.fillStyle = themeColor("--muted");
    for (const marker of withMarkers ? this.#markers : []) {
      const x = plot.valToPos(marker.at, "x", true);
      if (!visible(x)) continue;
      ctx.beginPath();
      ctx.moveTo(x - 4 * unit, bbox.top);
      ctx.lineTo(x + 4 * unit, bbox.top);
      ctx.lineTo(x, bbox.top + 7 * unit);
      ctx.fill();
    }
    const chosen = this.#chosen === null ? NaN : plot.valToPos(this.#chosen, "x", true);
    ctx.fillStyle = themeColor("--text");
    if (visible(chosen)) ctx.fillRect(Math.round(chosen), bbox.top, unit, bbox.height);
    ctx.restore();
  }
}
