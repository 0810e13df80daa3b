// The history charts on the Machines page. live.js updates the current values above them.

import { chartLibrary } from "./chart-library.js";
import { BASE_PATH, find, on } from "./page.js";

/**
 * @typedef {import("./plot.js").UPlot} UPlot
 * @typedef {{inBytesPerSecond: number, outBytesPerSecond: number}} IoRate
 * @typedef {object} Sample see ResourceSample.java
 * @property {number} timeMillis
 * @property {number} cpuPercent
 * @property {number} memoryUsedBytes
 * @property {number} memoryTotalBytes
 * @property {IoRate} disk
 * @property {IoRate} network
 * @property {number} runningTasks
 * @typedef {{node: string, current?: Sample, history: Sample[]}} Report see NodeResources.java
 * @typedef {object} Panel
 * @property {((sample: Sample) => number)[]} lines
 * @property {(value: number) => string} format
 * @property {(peak: number, latest: Sample | undefined) => number} top the upper end of the axis
 */

const HISTORY_SECONDS = 3600;
const REFRESH_MILLIS = 5000;
const FETCH_MILLIS = 20_000;
/** Samples are 10 seconds apart. The line is interrupted where several are missing. */
const GAP_SECONDS = 35;
const UNITS = ["B", "KiB", "MiB", "GiB", "TiB"];

/** @param {number} bytes */
function size(bytes) {
  const power = Math.min(UNITS.length - 1, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return `${Number((bytes / 1024 ** power).toFixed(1))} ${UNITS[power]}`;
}

/**
 * @param {"disk" | "network"} device
 * @returns {Panel}
 */
function throughput(device) {
  return {
    lines: [(it) => it[device].inBytesPerSecond, (it) => it[device].outBytesPerSecond],
    format: (value) => `${size(value)}/s`,
    top: (peak) => 2 ** Math.max(20, Math.ceil(Math.log2(peak))),
  };
}

/** @type {Record<string, Panel>} by the names in ResourcePanel.java */
const PANELS = {
  CPU: { lines: [(it) => it.cpuPercent], format: (value) => `${value}%`, top: () => 100 },
  MEMORY: { lines: [(it) => it.memoryUsedBytes], format: size, top: (_, latest) => latest?.memoryTotalBytes ?? 1 },
  DISK: throughput("disk"),
  NETWORK: throughput("network"),
  TASKS: { lines: [(it) => it.runningTasks], format: String, top: (peak) => Math.max(2, peak) },
};

/** @type {Map<string, {current: Sample, history: Sample[], receivedMillis: number}>} by node */
const nodes = new Map();
/** @type {Map<HTMLElement, UPlot>} */
const plots = new Map();
/** When the last response arrived, and which nodes responded. Only newer samples are fetched. */
let fetched = { millis: 0, nodes: "" };
let running = false;

async function fetchHistory() {
  const seconds = Math.min(HISTORY_SECONDS, Math.ceil(Math.abs(Date.now() - fetched.millis) / 1000) + GAP_SECONDS);
  const response = await fetch(`${BASE_PATH}/live/machines/history?seconds=${seconds}`, {
    redirect: "error", signal: AbortSignal.timeout(FETCH_MILLIS), headers: { "Millrace-Background": "true" },
  });
  /** @type {Report[]} */
  const reports = (await response.json()).nodes;
  for (const { node, current, history } of reports) {
    if (current) {
      const [from, to] = [current.timeMillis - HISTORY_SECONDS * 1000, (history[0] ?? current).timeMillis];
      const older = nodes.get(node)?.history.filter((it) => it.timeMillis > from && it.timeMillis < to) ?? [];
      nodes.set(node, { current, history: [...older, ...history], receivedMillis: Date.now() });
    }
  }
  // A node that responds again may have samples that this page missed.
  const responding = reports.filter((it) => it.current).map((it) => it.node).join();
  fetched = { millis: seconds === HISTORY_SECONDS || responding === fetched.nodes ? Date.now() : 0, nodes: responding };
}

function rangeSeconds() {
  return Number(find(document, "#resource-range", HTMLSelectElement).value);
}

/**
 * Returns uPlot's columns. Times are seconds relative to now, so the machines' clocks needn't agree.
 * @param {string} id of a node
 * @param {Panel} panel
 */
function columns(id, panel) {
  const node = nodes.get(id);
  /** @type {{seconds: number, sample?: Sample}[]} */
  const points = [{ seconds: -rangeSeconds() - GAP_SECONDS }];
  if (node) {
    const { current, history, receivedMillis } = node;
    const now = current.timeMillis + Date.now() - receivedMillis;
    for (const sample of [...history, current]) {
      const seconds = (sample.timeMillis - now) / 1000;
      const step = seconds - (points.at(-1)?.seconds ?? 0);
      if (step > 0) {
        points.push(...(step > GAP_SECONDS ? [{ seconds: seconds - 1 }] : []), { seconds, sample });
      }
    }
  }
  points.push({ seconds: GAP_SECONDS });
  return [points.map((it) => it.seconds), ...panel.lines.map((line) => points.map((it) => it.sample ? line(it.sample) : null))];
}

/**
 * @param {HTMLElement} element
 * @param {Panel} panel
 * @param {(name: string) => string} token
 * @returns {UPlot}
 */
function createPlot(element, panel, token) {
  const readout = Object.assign(document.createElement("span"), { className: "resource__readout" });
  element.replaceChildren(readout);
  const top = () => Number(element.dataset.top);
  /** Shows the values under the pointer, or else the scale. */
  const describe = (/** @type {UPlot} */ plot) => {
    const [seconds, ...values] = plot.data.map((column) => column[plot.cursor.idx ?? 0]);
    const time = new Date(Date.now() + 1000 * (seconds ?? 0)).toLocaleTimeString("en-GB", { timeStyle: "short" });
    const known = values.filter((value) => typeof value === "number").map(panel.format);
    const scale = nodes.has(element.dataset.node ?? "") ? panel.format(top()) : "";
    readout.textContent = known.length > 0 ? `${time}: ${known.join(", ")}` : scale;
  };
  const styles = [{ stroke: () => token("water"), fill: () => token("water-3") }, { stroke: () => token("ink-2"), dash: [3, 2] }];
  const grid = { stroke: () => token("line"), width: 1 };
  return new (Reflect.get(window, "uPlot"))({
    width: element.clientWidth,
    height: element.clientHeight,
    padding: [17, 1, 17, 1],
    legend: { show: false },
    cursor: { y: false, points: { show: false }, drag: { x: false } },
    scales: { x: { time: false, range: () => [-rangeSeconds(), 0] }, y: { range: () => [0, top()] } },
    axes: [{ show: false }, { size: 0, grid, ticks: { show: false }, splits: () => [0, top() / 2, top()], values: () => [] }],
    series: [{}, ...panel.lines.map((_, index) => ({ ...styles[index], width: 1.25, points: { show: false } }))],
    hooks: { draw: [describe], setCursor: [describe] },
  }, columns("", panel), element);
}

async function draw() {
  const { token } = await chartLibrary();
  for (const [name, panel] of Object.entries(PANELS)) {
    const charts = [...document.querySelectorAll(`[data-resource="${name}"]`)]
      .filter((element) => element instanceof HTMLElement)
      .map((element) => ({ element, data: columns(element.dataset.node ?? "", panel) }));
    // All machines share a scale, so that they can be compared.
    const peak = Math.max(0, ...charts.map(({ data }) => Math.max(...data.slice(1).flat().map(Number))));
    for (const { element, data } of charts) {
      element.dataset.top = String(panel.top(peak, nodes.get(element.dataset.node ?? "")?.current));
      element.dataset.start = `${rangeSeconds() / 60} min ago`;
      const plot = plots.get(element) ?? createPlot(element, panel, token);
      plots.set(element, plot);
      plot.setSize({ width: element.clientWidth, height: element.clientHeight });
      plot.setData(data);
    }
  }
}

function isShown() {
  for (const [element, plot] of plots) {
    if (!element.isConnected) {
      plot.destroy();
      plots.delete(element);
    }
  }
  return !document.hidden && document.querySelector("[data-resource]") !== null;
}

async function update() {
  if (running) {
    return isShown() ? draw() : undefined;
  }
  running = true;
  while (isShown()) {
    // live.js reports a lost connection, and the charts show it as a gap.
    await fetchHistory().catch(() => undefined);
    await draw().catch(reportError);
    await new Promise((resolve) => setTimeout(resolve, REFRESH_MILLIS));
  }
  running = false;
}

on("change", "#resource-range", () => void update());
matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => void update());
for (const type of ["resize", "visibilitychange", "htmx:afterSettle", "htmx:historyRestore"]) {
  window.addEventListener(type, () => void update());
}
void update();
