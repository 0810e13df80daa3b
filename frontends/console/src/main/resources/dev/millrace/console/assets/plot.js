// Draws one view of one series with uPlot: its line, limits, gaps and beats.

/**
 * @typedef {[seconds: number, min: number | null, max: number | null, gap: number]} Column
 * @typedef {{width: number, columns: Column[]}} View as ChartData.java writes it
 * @typedef {{from: number, to: number}} Range in seconds
 *
 * @typedef {object} UPlot what is used of uPlot
 * @property {CanvasRenderingContext2D} ctx
 * @property {{left: number, top: number, width: number, height: number}} bbox in pixels of the canvas
 * @property {{left: number, width: number}} select
 * @property {{idx: number | null}} cursor
 * @property {(number | null)[][]} data
 * @property {HTMLElement} over
 * @property {(value: number, scale: string, onCanvas: boolean) => number} valToPos
 * @property {(position: number, scale: string) => number} posToVal
 * @property {(data: (number | null)[][]) => void} setData
 * @property {(size: {width: number, height: number}) => void} setSize
 * @property {(area: object, notify: boolean) => void} setSelect
 * @property {() => void} destroy
 */

/** The letters of BeatLabel.java, by ordinal. */
const BEAT_LETTERS = "NSVQ";
const PIXELS_PER_LABELLED_BEAT = 24;
const PIXELS_PER_TICK = 90;
const DAY = 86_400;
/** The bands of an oximetry: each begins under a saturation, and has a colour. */
const BANDS = /** @type {const} */ ([[90, "band-low"], [80, "band-deep"]]);
/** An oximetry shows at least these saturations, so that a small fall looks small. */
const SATURATIONS = [80, 100];
const TICK_SECONDS = [0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 30, 60, 120, 300, 600, 1800, 3600, 7200, 14_400, 43_200, DAY];

/** @param {string} name of a token in console.css */
export function token(name) {
  return getComputedStyle(document.documentElement).getPropertyValue(`--${name}`);
}

/**
 * The time on the recording's clock, with the digits that a step needs.
 * @param {number} seconds
 * @param {number | null} origin the clock at second 0, or null if it has no calendar
 * @param {number} step
 */
export function clockTime(seconds, origin, step) {
  const time = origin === null ? Math.abs(seconds) : origin + seconds;
  const date = new Date(Math.round(time * 1000));
  const digits = step < 0.1 ? 12 : step < 1 ? 10 : step < 60 || origin === null ? 8 : 5;
  const text = date.toISOString().slice(-13).slice(0, digits);
  return origin === null ? `${seconds < 0 ? "-" : ""}${Math.floor(date.getTime() / 3_600_000)}${text.slice(2)}` : text;
}

/** @param {number} seconds since 1970 */
export function calendarDay(seconds) {
  return new Date(seconds * 1000).toLocaleDateString("en-GB", { day: "numeric", month: "short", timeZone: "UTC" });
}

/** One chart. Its element has the limits in data-low and data-high. */
export class Plot {
  /** @type {View} */
  #view = { width: 0, columns: [] };
  /** @type {View | null} */
  #beats = null;
  /** @type {Range} */
  #range = { from: 0, to: 1 };
  #element;
  #origin;
  #low;
  #high;
  #oximetry;
  /** @type {UPlot} */
  #plot;

  /**
   * @param {HTMLElement} element
   * @param {number | null} origin
   * @param {(range: Range) => void} zoom called when a range is dragged over
   */
  constructor(element, origin, zoom) {
    this.#element = element;
    this.#origin = origin;
    this.#low = Number(element.dataset.low ?? -Infinity);
    this.#high = Number(element.dataset.high ?? Infinity);
    this.#oximetry = element.matches(".chart--oximetry");
    const ecg = element.dataset.beats !== undefined;
    const axis = { stroke: () => token("ink-3"), font: `11px ${token("sans")}`, ticks: { show: false }, gap: 3 };
    const grid = { stroke: () => token("line"), width: 1 };
    const options = {
      width: element.clientWidth,
      height: element.clientHeight,
      padding: [ecg ? 30 : 6, 0, 0, 28],
      legend: { show: false },
      cursor: { y: false, points: { show: false }, drag: { setScale: false, dist: 4 } },
      scales: {
        x: { time: false, range: () => [this.#range.from, this.#range.to] },
        y: { range: () => this.#valueRange() },
      },
      axes: [
        { ...axis, grid, gap: 7, size: 22, splits: () => this.#ticks(), values: () => this.#tickLabels() },
        { ...axis, grid: { ...grid, show: ecg || this.#oximetry }, side: 1, size: 44, space: 22 },
      ],
      series: [{}, { stroke: () => token(ecg ? "ink" : "accent"), width: 1.2, pxAlign: 0, points: { show: false } }],
      hooks: {
        drawClear: [(/** @type {UPlot} */ plot) => this.#paint(plot, () => this.#background(plot))],
        draw: [(/** @type {UPlot} */ plot) => this.#paint(plot, () => this.#marks(plot))],
        setCursor: [(/** @type {UPlot} */ plot) => this.#describe(plot)],
        setSelect: [(/** @type {UPlot} */ plot) => {
          const { left, width } = plot.select;
          plot.setSelect({ left: 0, width: 0 }, false);
          if (width > 0) {
            zoom({ from: plot.posToVal(left, "x"), to: plot.posToVal(left + width, "x") });
          }
        }],
      },
    };
    this.#plot = new (Reflect.get(window, "uPlot"))(options, [[], []], element);
  }

  /**
   * @param {Range} range
   * @param {View} view
   * @param {View | null} beats
   */
  show(range, view, beats) {
    [this.#range, this.#view, this.#beats] = [range, view, beats];
    // The line passes through both extremes of each column, and null interrupts it.
    const points = view.columns.flatMap(([seconds, min, max, gap]) =>
      [min, ...(max === min ? [] : [max]), ...(gap ? [null] : [])].map((value) => [seconds + view.width / 2, value]));
    const edge = (/** @type {number} */ seconds) => [[seconds, null]];
    const all = points.length > 1 ? points : [...edge(range.from - 1e9), ...points, ...edge(range.to + 1e9)];
    this.#plot.setData([all.map((point) => point[0] ?? null), all.map((point) => point[1] ?? null)]);
  }

  /** Follows the size of the element, and the colours of the page. */
  redraw() {
    this.#plot.setSize({ width: this.#element.clientWidth, height: this.#element.clientHeight });
    this.show(this.#range, this.#view, this.#beats);
  }

  destroy() {
    this.#plot.destroy();
  }

  #valueRange() {
    const values = [this.#low, this.#high, ...(this.#oximetry ? SATURATIONS : []), ...this.#view.columns.flatMap(([, min, max]) => [min ?? NaN, max ?? NaN])]
      .filter(Number.isFinite);
    const [least, most] = values.length > 0 ? [Math.min(...values), Math.max(...values)] : [0, 1];
    const margin = (most - least) * (this.#oximetry ? 0.03 : 0.08) || 1;
    return [least - margin, most + margin];
  }

  #tickStep() {
    const wanted = (this.#range.to - this.#range.from) * PIXELS_PER_TICK / Math.max(this.#element.clientWidth, 200);
    return TICK_SECONDS.find((step) => step >= wanted) ?? Math.ceil(wanted / DAY) * DAY;
  }

  #ticks() {
    const step = this.#tickStep();
    const origin = this.#origin ?? 0;
    const first = Math.ceil((this.#range.from + origin) / step);
    const count = Math.floor((this.#range.to + origin) / step) - first + 1;
    return Array.from({ length: count }, (_, i) => (first + i) * step - origin);
  }

  #tickLabels() {
    const origin = this.#origin;
    return this.#ticks().map((seconds) =>
      origin !== null && Math.round((origin + seconds) * 1000) % (DAY * 1000) === 0
        ? calendarDay(origin + seconds)
        : clockTime(seconds, origin, this.#tickStep()));
  }

  /** @param {UPlot} plot */
  #describe(plot) {
    const [seconds, value] = plot.data.map((values) => values[plot.cursor.idx ?? -1]);
    plot.over.title = typeof seconds === "number" && typeof value === "number"
      ? `${clockTime(seconds, this.#origin, this.#tickStep() / 100)}: ${value} ${this.#element.dataset.unit}`
      : "";
  }

  /**
   * @param {UPlot} plot
   * @param {() => void} draw
   */
  #paint({ ctx, bbox }, draw) {
    ctx.save();
    ctx.beginPath();
    ctx.rect(bbox.left - 4, 0, bbox.width + 8, bbox.top + bbox.height);
    ctx.clip();
    ctx.lineWidth = devicePixelRatio;
    draw();
    ctx.restore();
  }

  /** @returns {Range[]} the times without values, also before the first one and after the last */
  #gaps() {
    const { width, columns } = this.#view;
    const gaps = [];
    /** @type {number | null} */
    let open = -Infinity;
    for (const [seconds, min, , gap] of columns) {
      if (min !== null && open !== null) {
        gaps.push({ from: open, to: seconds });
        open = null;
      }
      if (gap) {
        open ??= min === null ? seconds : seconds + width;
      }
    }
    return [...gaps, { from: open ?? (columns.at(-1)?.[0] ?? 0) + width, to: Infinity }]
      .filter(({ from, to }) => to > this.#range.from && from < this.#range.to)
      .map(({ from, to }) => ({ from: Math.max(from, this.#range.from), to: Math.min(to, this.#range.to) }));
  }

  /** @param {UPlot} plot */
  #background(plot) {
    const { ctx, bbox } = plot;
    const bottom = bbox.top + bbox.height;
    const limits = [this.#high, this.#low].filter(Number.isFinite).map((limit) => plot.valToPos(limit, "y", true));
    for (const [level, colour] of this.#oximetry ? BANDS : []) {
      const top = plot.valToPos(level, "y", true);
      ctx.fillStyle = token(colour);
      ctx.fillRect(bbox.left, top, bbox.width, bottom - top);
    }
    if (limits.length > 0) {
      const top = Number.isFinite(this.#high) ? Math.min(...limits) : bbox.top;
      ctx.fillStyle = token("wash");
      ctx.fillRect(bbox.left, top, bbox.width, (Number.isFinite(this.#low) ? Math.max(...limits) : bottom) - top);
      ctx.strokeStyle = token("edge");
      ctx.setLineDash([3 * devicePixelRatio, 4 * devicePixelRatio]);
      ctx.stroke(new Path2D(limits.map((y) => `M${bbox.left} ${Math.round(y) + 0.5}h${bbox.width}`).join("")));
      ctx.setLineDash([]);
    }
    ctx.beginPath();
    for (const { from, to } of this.#gaps()) {
      const [left, right] = [plot.valToPos(from, "x", true), plot.valToPos(to, "x", true)];
      const least = 2 * devicePixelRatio;
      ctx.rect(Math.min(left, right - least), bbox.top, Math.max(right - left, least), bbox.height);
    }
    ctx.clip();
    ctx.beginPath();
    for (let x = bbox.left - bbox.height; x < bbox.left + bbox.width; x += 6 * devicePixelRatio) {
      ctx.moveTo(x, bottom);
      ctx.lineTo(x + bbox.height, bbox.top);
    }
    ctx.strokeStyle = token("line-strong");
    ctx.lineWidth = 1.5 * devicePixelRatio;
    ctx.stroke();
  }

  /**
   * Dots for the values outside the limits, and for those that no line reaches.
   * @param {UPlot} plot
   */
  #marks(plot) {
    const [outside, alone] = [token("warn-mark"), token("accent")];
    const { width, columns } = this.#view;
    columns.forEach(([seconds, min, max, gap], i) => {
      const single = (columns[i - 1]?.[3] ?? 1) && (gap || (columns[i + 1]?.[1] ?? null) === null);
      for (const value of new Set([min, max])) {
        // In an oximetry the bands show them, and dots would hide the line.
        const beyond = value !== null && (!this.#oximetry || single) && (value < this.#low || value > this.#high);
        if (value !== null && (beyond || single)) {
          const x = plot.valToPos(seconds + width / 2, "x", true);
          dot(plot.ctx, x, plot.valToPos(value, "y", true), beyond ? 2.2 : 1.6, beyond ? outside : alone);
        }
      }
    });
    if (this.#beats) {
      this.#markBeats(plot, this.#beats);
    }
  }

  /**
   * @param {UPlot} plot
   * @param {View} beats
   */
  #markBeats(plot, { width, columns }) {
    const { ctx } = plot;
    const room = plot.bbox.width / devicePixelRatio / Math.max(1, columns.length);
    const y = 13 * devicePixelRatio;
    const amber = token("warn-fill");
    ctx.textAlign = "center";
    ctx.textBaseline = "middle";
    columns.forEach(([seconds, , label], i) => {
      const x = plot.valToPos(seconds + width / 2, "x", true);
      if (width > 0 || room < PIXELS_PER_LABELLED_BEAT) {
        ctx.fillStyle = amber;
        ctx.fillRect(x - devicePixelRatio, y / 2, label ? 2 * devicePixelRatio : 0, y);
        return;
      }
      dot(ctx, x, y, 10, label ? amber : token("water-3"));
      ctx.font = `600 ${11 * devicePixelRatio}px ${token("sans")}`;
      ctx.fillStyle = token(label ? "on-mark" : "accent");
      ctx.fillText(BEAT_LETTERS[label ?? 0] ?? "", x, y + 1);
      const before = columns[i - 1]?.[0] ?? seconds;
      const left = plot.valToPos(before, "x", true);
      const interrupted = this.#gaps().some(({ from, to }) => from < seconds && to > before);
      const inside = before >= this.#range.from && seconds <= this.#range.to;
      if (x - left > 42 * devicePixelRatio && inside && !interrupted) {
        ctx.font = `${11 * devicePixelRatio}px ${token("sans")}`;
        ctx.fillStyle = token("ink-3");
        ctx.fillText(`${Math.round((seconds - before) * 1000)}`, (left + x) / 2, y + 1);
      }
    });
  }
}

/**
 * @param {CanvasRenderingContext2D} ctx
 * @param {number} x
 * @param {number} y
 * @param {number} radius in CSS pixels
 * @param {string} colour
 */
function dot(ctx, x, y, radius, colour) {
  ctx.beginPath();
  ctx.arc(x, y, radius * devicePixelRatio, 0, 2 * Math.PI);
  ctx.fillStyle = colour;
  ctx.fill();
}
