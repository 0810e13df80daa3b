// The cards of charts on the page of an analysis: the time that each shows, and the views for it.
// uPlot is loaded when the first one appears. The Machines page has its own charts, in machines.js.

import { chartLibrary } from "./chart-library.js";
import { askToSignIn, find, on, showProblem } from "./page.js";

/**
 * @typedef {import("./plot.js").Range} Range
 * @typedef {import("./plot.js").View} View
 */

const SHORTEST_SECONDS = 0.25;
const BEAT_SECONDS = 10;
const EVENT_SECONDS = 60;
const MOST_CONTEXT_SECONDS = 900;
const FETCH_MILLIS = 60_000;

/** @type {Map<Element, Card>} */
const cards = new Map();

/**
 * @param {string} url
 * @param {Range} range
 * @param {AbortSignal} signal
 * @returns {Promise<View>}
 */
function fetchView(url, { from, to }, signal) {
  return fetchJson(`${url}&from=${from.toFixed(6)}&to=${to.toFixed(6)}`, signal);
}

/**
 * @template T
 * @param {string} url
 * @param {AbortSignal} signal
 * @returns {Promise<T>}
 */
async function fetchJson(url, signal) {
  const options = { signal, headers: { "HX-Request": "true" } };
  const answer = await fetch(url, options);
  if (answer.status === 401) {
    await askToSignIn();
    return (await fetch(answer.url, options)).json();
  }
  if (!answer.ok) {
    throw new Error(new DOMParser().parseFromString(await answer.text(), "text/html").querySelector("p")?.textContent ?? "");
  }
  return answer.json();
}

/** Charts that show the same time. */
class Card {
  #element;
  #drawing;
  #origin;
  #whole;
  #range;
  #charts;
  #earlyBeat = -Infinity;
  #request = new AbortController();
  #sizes = new ResizeObserver(() => this.redraw());

  /**
   * @param {HTMLElement} element
   * @param {typeof import("./plot.js")} drawing
   */
  constructor(element, drawing) {
    const { from, to, origin, initial } = element.dataset;
    this.#element = element;
    this.#drawing = drawing;
    this.#origin = origin ? Number(origin) : null;
    this.#whole = { from: Number(from), to: Math.max(Number(to), Number(from) + SHORTEST_SECONDS) };
    this.#range = this.#whole;
    this.#charts = [...element.querySelectorAll("div")].filter((chart) => chart.dataset.chart)
      .map((chart) => ({ chart, plot: new drawing.Plot(chart, this.#origin, (range) => void this.show(range)) }));
    this.#sizes.observe(element);
    void this.show({ from: this.#whole.from, to: this.#whole.from + (Number(initial) || Infinity) });
  }

  /** @param {number} seconds to show around the middle, or 0 for all */
  zoom(seconds) {
    const middle = (this.#range.from + this.#range.to) / 2;
    void this.show(seconds ? { from: middle - seconds / 2, to: middle + seconds / 2 } : this.#whole);
  }

  /** @param {number} views how many times its own length the view moves */
  move(views) {
    const shift = views * (this.#range.to - this.#range.from);
    void this.show({ from: this.#range.from + shift, to: this.#range.to + shift });
  }

  /**
   * Shows an event with at least as much time before and after it. Waveforms show its beginning.
   * @param {number} from
   * @param {number} seconds its length
   */
  jump(from, seconds) {
    const initial = Number(this.#element.dataset.initial);
    const context = Math.min(MOST_CONTEXT_SECONDS, (this.#whole.to - this.#whole.from) / 20);
    const margin = initial / 2 || Math.max(seconds, context, EVENT_SECONDS / 2);
    void this.show({ from: from - margin, to: from + (initial ? 0 : seconds) + margin });
  }

  /** @param {string} url answers with the time of the first early beat after a time */
  async showEarlyBeat(url) {
    const { from, to } = this.#range;
    const after = this.#earlyBeat >= from && this.#earlyBeat <= to ? this.#earlyBeat : from;
    try {
      this.#earlyBeat = await fetchJson(`${url}&after=${after.toFixed(6)}`, AbortSignal.timeout(FETCH_MILLIS));
    } catch (error) {
      showProblem(null, [`The beat could not be found. ${error instanceof Error ? error.message : ""}`]);
      return;
    }
    await this.show({ from: this.#earlyBeat - BEAT_SECONDS / 2, to: this.#earlyBeat + BEAT_SECONDS / 2 });
  }

  /**
   * The old pictures stay until all new ones have come.
   * @param {Range} wanted is moved into the recording
   */
  async show(wanted) {
    const whole = this.#whole;
    const span = Math.min(Math.max(wanted.to - wanted.from, SHORTEST_SECONDS), whole.to - whole.from);
    const from = Math.max(whole.from, Math.min(wanted.from, whole.to - span));
    const range = (this.#range = { from, to: from + span });
    this.#request.abort();
    const request = (this.#request = new AbortController());
    const signal = AbortSignal.any([request.signal, AbortSignal.timeout(FETCH_MILLIS)]);
    this.#element.ariaBusy = "true";
    try {
      const updates = await Promise.all(this.#charts.map(async ({ chart: { dataset }, plot }) => {
        const [view, beats] = await Promise.all([
          fetchView(dataset.chart ?? "", range, signal),
          dataset.beats ? fetchView(dataset.beats, range, signal) : null,
        ]);
        return () => plot.show(range, view, beats);
      }));
      request.signal.throwIfAborted();
      updates.forEach((update) => update());
      this.#label(range);
    } catch (error) {
      if (!request.signal.aborted) {
        showProblem(null, [`The charts could not be loaded. ${error instanceof Error ? error.message : ""}`]);
      }
    }
    this.#element.ariaBusy = `${request.signal.aborted && this.#element.ariaBusy}`;
  }

  redraw() {
    this.#charts.forEach(({ plot }) => plot.redraw());
  }

  close() {
    this.#request.abort();
    this.#sizes.disconnect();
    this.#charts.forEach(({ plot }) => plot.destroy());
  }

  /** @param {Range} range */
  #label({ from, to }) {
    const { calendarDay, clockTime } = this.#drawing;
    const origin = this.#origin;
    const [first, last] = [from, to].map((seconds) =>
      (origin === null ? "" : `${calendarDay(origin + seconds)} `) + clockTime(seconds, origin, (to - from) / 10));
    find(this.#element, "[data-shown]", HTMLElement).textContent = `${first} to ${last},`;
    find(this.#element, "[name=from]", HTMLInputElement).value = from.toFixed(6);
    find(this.#element, "[name=to]", HTMLInputElement).value = to.toFixed(6);
    for (const button of this.#element.querySelectorAll("button")) {
      if (button.dataset.span) {
        const span = Number(button.dataset.span) || this.#whole.to - this.#whole.from;
        button.ariaPressed = `${Math.abs(span - (to - from)) < 0.001}`;
      }
    }
  }
}

async function update() {
  for (const [element, card] of cards) {
    if (!element.isConnected) {
      card.close();
      cards.delete(element);
    }
  }
  if (document.querySelector("[data-resource]")) {
    import("./machines.js").catch(reportError);
  }
  if (!document.querySelector("[data-charts]")) {
    return;
  }
  try {
    const drawing = await chartLibrary();
    for (const element of document.querySelectorAll("[data-charts]")) {
      if (element instanceof HTMLElement && !cards.has(element)) {
        cards.set(element, new Card(element, drawing));
      }
    }
  } catch (error) {
    showProblem(null, ["The charts could not be drawn. Reload the page."]);
    reportError(error);
  }
}

/** @param {HTMLElement} button */
function cardOf(button) {
  return cards.get(button.closest("[data-charts]") ?? button);
}

on("click", "[data-span]", (button) => cardOf(button)?.zoom(Number(button.dataset.span)));
on("click", "[data-move]", (button) => cardOf(button)?.move(Number(button.dataset.move)));
on("click", "[data-early]", (button) => void cardOf(button)?.showEarlyBeat(button.dataset.early ?? ""));
on("click", "[data-jump]", ({ dataset }) => {
  cards.forEach((card) => card.jump(Number(dataset.jump), Number(dataset.seconds)));
  const chart = document.querySelector(`[data-channel="${CSS.escape(dataset.sign ?? "")}"]`);
  (chart ?? document.querySelector("[data-charts]"))?.scrollIntoView({ block: chart ? "center" : "start" });
});
on("click", "[data-print]", () => print());

for (const query of ["print", "(prefers-color-scheme: dark)"]) {
  matchMedia(query).addEventListener("change", () => cards.forEach((card) => card.redraw()));
}
for (const type of ["htmx:afterSettle", "htmx:historyRestore"]) {
  document.addEventListener(type, () => void update());
}
void update();
