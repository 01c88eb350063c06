// The legends, lines, axes and number formats of StepChart.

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
    width: line.at.length > 200 ? 1.25 : index === 0 ? 3 : 1.5,
    pxAlign: 0,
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
    const x = Math.round(Math.min(Math.max(plot.valToPos(plot.data[0][i], "x", true), 0), plot.ctx.canvas.width)) + 0.5;
    const value = plot.data[series][i] ?? null;
    const y = value === null ? null : Math.round(plot.valToPos(value, "y", true)) + 0.5;
    if (held !== null) stroke.lineTo(x, held);
    if (y !== null && held === null) stroke.moveTo(x, y);
    else if (y !== null) stroke.lineTo(x, y);
    held = y;
  }
  return { stroke };
}

/**
 * Spans 0 and the visible values, including one held from before, and leaves room for markers.
 * @param {uPlot.AlignedData} data
 * @param {[number, number]} visible
 * @returns {[number, number]}
 */
function valueRange([times, ...lines], [from, to]) {
  let [low, high] = [0, 0];
  for (let i = 0; i < times.length && times[i] <= to; i++) {
    if (times[i + 1] <= from) continue;
    for (const values of lines) [low, high] = [Math.min(low, values[i] ?? 0), Math.max(high, values[i] ?? 0)];
  }
  return [low, (high || 1) * 1.12];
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
    const time = formatTime(tick, false).slice(11);
    if (step >= 86400 || time === "00:00:00") return new Date(tick * 1000).toLocaleDateString("en", { month: "short", day: "numeric" });
    return step < 60 ? time : time.slice(0, 5);
  };
  return {
    ...axisStyle(),
    size: labeled ? 30 : 0,
    gap: 9,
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
