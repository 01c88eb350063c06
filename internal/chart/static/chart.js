"use strict";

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
   */
  update(data, markers = []) {
    const start = data.start ?? 0;
    this.#whole = [start, start + data.length];
    this.#elapsed = data.start === null;
    this.#markers = markers;
    this.#plots.setAttribute("aria-label", `${data.description} Plus and minus zoom, the arrow keys pan, and 0 resets.`);
    const layout = JSON.stringify(data.panels.map((panel) => [panel.label, panel.lines.map((line) => line.name)]));
    if (layout !== this.#layout) {
      for (const { plot } of this.#panels.splice(0)) plot.destroy();
      this.#plots.replaceChildren();
      this.#layout = layout;
      this.#panels = data.panels.map((panel, i) => this.#addPanel(panel, i === data.panels.length - 1));
    }
    data.panels.forEach((panel, i) => this.#panels[i].plot.setData(alignLines(panel.lines, start, data.length), false));
    this.zoomTo(this.#zoom);
  }

  /**
   * Highlights a time, or none.
   * @param {number | null} at
   */
  choose(at) {
    this.#chosen = at;
    this.zoomTo(this.#zoom);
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
      height: last ? 210 : 150,
      padding: [last ? 14 : 8, 20, last ? 0 : 8, 0],
      legend: { show: false },
      cursor: { y: false, points: { show: false }, sync: { key: "time" }, drag: { setScale: false, dist: 4, click: () => {} } },
      scales: { x: { time: !this.#elapsed }, y: { range: (_, low, high) => valueRange(low, high) } },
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
      ctx.moveTo(x - 4 * unit, bbox.top - 11 * unit);
      ctx.lineTo(x + 4 * unit, bbox.top - 11 * unit);
      ctx.lineTo(x, bbox.top - 4 * unit);
      ctx.fill();
    }
    const chosen = this.#chosen === null ? NaN : plot.valToPos(this.#chosen, "x", true);
    ctx.fillStyle = themeColor("--text");
    if (visible(chosen)) ctx.fillRect(Math.round(chosen), bbox.top, unit, bbox.height);
    ctx.restore();
  }
}

/**
 * @param {string} tag
 * @param {string} className
 * @param {string} [text]
 */
function element(tag, className, text = "") {
  return Object.assign(document.createElement(tag), { className, textContent: text });
}

/**
 * Leaves an unchanged text alone, which keeps it selected.
 * @param {Element} node
 * @param {string} text
 */
function setText(node, text) {
  if (node.textContent !== text) node.textContent = text;
}

/** @param {string} name */
function themeColor(name) {
  return getComputedStyle(document.documentElement).getPropertyValue(name);
}

/**
 * Dashes keep equal lines visible, but blur a dense line.
 * @param {LineData} line
 * @param {number} index
 */
function isDashed(line, index) {
  return index > 0 && line.at.length <= 200;
}

/** @param {PanelData} panel */
function legendOf(panel) {
  const legend = element("div", "chart-legend");
  if (panel.label) legend.append(element("strong", "", panel.label));
  const values = panel.lines.map((line, i) => {
    const key = element("span", "chart-key");
    const swatch = element("i", isDashed(line, i) ? "dashed" : "");
    const value = element("b", "");
    swatch.style.color = line.color;
    key.append(swatch, line.name, value);
    legend.append(key);
    return value;
  });
  return { legend, values };
}

/**
 * Gives the lines of a panel the same times, as uPlot requires.
 * @param {LineData[]} lines
 * @param {number} start
 * @param {number} length
 * @returns {uPlot.AlignedData}
 */
function alignLines(lines, start, length) {
  const times = [...new Set([0, length, ...lines.flatMap((line) => line.at)])].toSorted((a, b) => a - b);
  const columns = lines.map((line) => {
    let next = 0;
    return times.map((time) => {
      while (line.at[next] <= time) next++;
      return line.values[next - 1] ?? null;
    });
  });
  return [times.map((time) => start + time), ...columns];
}

/**
 * @param {LineData} line
 * @param {number} index
 * @returns {uPlot.Series}
 */
function seriesOf(line, index) {
  const dash = isDashed(line, index) ? (index % 2 ? [6, 3] : [2, 3]) : [];
  return {
    stroke: line.color,
    width: line.at.length > 1000 ? 1 : index === 0 ? 2.5 : 1.5,
    dash: dash.map((length) => length * uPlot.pxRatio),
    points: { show: false },
    paths: stepPath,
  };
}

/**
 * Holds each value until the next point, also where that point starts a gap.
 * @type {uPlot.Series.PathBuilder}
 */
function stepPath(plot, series, first, last) {
  const stroke = new Path2D();
  /** @type {number | null} */
  let held = null;
  for (let i = Math.max(first - 1, 0); i <= Math.min(last + 1, plot.data[0].length - 1); i++) {
    // Browsers drop dashed lines that reach far outside the canvas.
    const x = Math.round(Math.min(Math.max(plot.valToPos(plot.data[0][i], "x", true), 0), plot.ctx.canvas.width));
    const value = plot.data[series][i] ?? null;
    const y = value === null ? null : Math.round(plot.valToPos(value, "y", true));
    if (held !== null) stroke.lineTo(x, held);
    if (y !== null && held === null) stroke.moveTo(x, y);
    else if (y !== null) stroke.lineTo(x, y);
    held = y;
  }
  return { stroke };
}

/**
 * @param {number | null} low
 * @param {number | null} high
 * @returns {[number, number]}
 */
function valueRange(low, high) {
  return [Math.min(low ?? 0, 0), high !== null && high > 0 ? high * 1.08 : 1];
}

/** @returns {uPlot.Axis} */
function axisStyle() {
  return {
    font: `12px ${getComputedStyle(document.body).fontFamily}`,
    stroke: () => themeColor("--muted"),
    grid: { stroke: () => themeColor("--grid"), width: 1 },
    ticks: { show: false },
  };
}

/** @returns {uPlot.Axis} */
function valueAxis() {
  const compact = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 4 });
  const steps = Array.from({ length: 30 }, (_, i) => [1, 2, 5].map((digit) => Number(`${digit}e${i - 9}`))).flat();
  /** @param {uPlot} plot */
  const isWhole = (plot) => plot.data.slice(1).every((values) => Array.from(values).every((v) => Number.isInteger(v ?? 0)));
  return {
    ...axisStyle(),
    size: 46,
    space: 26,
    incrs: (plot) => (isWhole(plot) ? steps.filter((step) => step >= 1) : steps),
    values: (_, ticks) => ticks.map((tick) => compact.format(tick)),
  };
}

/**
 * @param {boolean} elapsed
 * @param {boolean} labeled
 * @returns {uPlot.Axis}
 */
function timeAxis(elapsed, labeled) {
  const minutes = [1, 2, 5, 10, 15, 30, 60, 120, 180, 360, 720, ...[1, 2, 7, 14, 28, 91, 364].map((days) => days * 1440)];
  /** @type {(tick: number, step: number) => string} */
  const label = (tick, step) => {
    if (elapsed) return formatTime(tick, true);
    const [date, time] = formatTime(tick, false).split(" ");
    if (step >= 86400 || time === "00:00:00") return date;
    return step < 60 ? time : time.slice(0, 5);
  };
  return {
    ...axisStyle(),
    size: labeled ? 26 : 0,
    space: 90,
    incrs: [1, 2, 5, 10, 15, 30, ...minutes.map((n) => n * 60)],
    values: (_plot, ticks, _axis, _space, step) => ticks.map((tick) => (labeled ? label(tick, step) : "")),
  };
}

/**
 * Returns a duration such as 1h 30m, or a local time such as 2026-01-31 14:03:20.
 * @param {number} seconds
 * @param {boolean} elapsed
 */
function formatTime(seconds, elapsed) {
  if (elapsed) {
    const parts = Object.entries({ d: seconds / 86400, h: (seconds / 3600) % 24, m: (seconds / 60) % 60, s: seconds % 60 });
    return parts.flatMap(([unit, n]) => (n >= 1 ? [Math.floor(n) + unit] : [])).join(" ") || "0";
  }
  const offset = new Date(seconds * 1000).getTimezoneOffset() * 60;
  return new Date((seconds - offset) * 1000).toISOString().slice(0, 19).replace("T", " ");
}

/** @param {number | null | undefined} value */
function formatValue(value) {
  if (value === null || value === undefined) return "no data";
  return value.toLocaleString("en", Math.abs(value) < 1 ? { maximumSignificantDigits: 3 } : { maximumFractionDigits: 2 });
}
