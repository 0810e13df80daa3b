// Keeps the element with data-live up to date. That attribute is the address of its new content,
// and data-topics names the digests that it depends on. With data-poll, it is fetched even when they
// have not changed. #live-state says whether this works.

import { morph } from "./morph.js";
import { listen } from "./stream.js";

/** The least time between two fetches, which bounds what a tab costs the server. */
const PAUSE_MILLIS = 1500;
const FETCH_MILLIS = 20_000;
/** A log that is scrolled this close to its end follows new output. */
const END_PIXELS = 8;

/** @type {import("./stream.js").News} */
let news = { state: "connecting", digests: {} };
/** @type {WeakMap<Element, string>} the digests that an element shows */
let shown = new WeakMap();
let fetching = false;
let fetchFailed = false;
/** When the figures on the page were last known to be right. */
let knownAt = new Date();

function region() {
  const element = document.querySelector("[data-live]");
  return element instanceof HTMLElement && !document.hidden ? element : null;
}

/** @param {HTMLElement} element */
function digestsOf(element) {
  return (element.dataset.topics ?? "").split(" ").map((topic) => news.digests[topic]);
}

function showState() {
  const label = document.querySelector("#live-state");
  const element = region();
  if (!(label instanceof HTMLElement) || document.hidden) {
    return;
  }
  label.hidden = !element;
  if (!element || news.state === "connecting") {
    return;
  }
  const live = news.state === "open" && !fetchFailed && !digestsOf(element).includes(null);
  knownAt = live ? new Date() : knownAt;
  const time = knownAt.toLocaleTimeString("en-GB", { timeStyle: "short" });
  const remedy = news.state === "ended" ? "Your session has expired. Reload the page." : "Trying again.";
  const text = live ? "Live" : `Disconnected. Last updated at ${time}. ${remedy}`;
  label.className = `state state--${live ? "live" : "off"}`;
  if (label.textContent !== text) {
    label.textContent = text;
  }
}

/** The scroll positions of the logs in which the reader has scrolled away from the end. */
function logPositions() {
  const logs = [...document.querySelectorAll("[data-follow]")];
  const scrolled = logs.filter((log) => log.scrollHeight - log.clientHeight - log.scrollTop > END_PIXELS);
  return new Map(scrolled.map((log) => [log.id, log.scrollTop]));
}

/**
 * Restores these positions, and scrolls all other logs to their newest line.
 * @param {Map<string, number>} positions
 */
function scrollLogs(positions = new Map()) {
  for (const log of document.querySelectorAll("[data-follow]")) {
    log.scrollTop = positions.get(log.id) ?? log.scrollHeight;
  }
}

/** @param {HTMLElement} element */
async function fetchInto(element) {
  const options = { redirect: /** @type {const} */ ("error"), signal: AbortSignal.timeout(FETCH_MILLIS) };
  const answer = await fetch(element.dataset.live ?? "", { ...options, headers: { "Millrace-Background": "true" } });
  const model = new DOMParser().parseFromString(await answer.text(), "text/html").getElementById(element.id);
  if (!answer.ok || !model) {
    throw new Error(`status ${answer.status}`);
  }
  if (element.isConnected) {
    const positions = logPositions();
    morph(element, model);
    scrollLogs(positions);
    Reflect.get(window, "htmx").process(element);
  }
}

async function update() {
  const element = region();
  listen(element ? receive : null);
  news = element ? news : { state: "connecting", digests: {} };
  showState();
  const digests = element ? digestsOf(element).join() : "";
  if (!element || fetching || news.state !== "open" || (shown.get(element) === digests && !("poll" in element.dataset))) {
    return;
  }
  fetching = true;
  try {
    await fetchInto(element);
    shown.set(element, digests);
    fetchFailed = false;
  } catch {
    fetchFailed = true;
  }
  showState();
  await new Promise((resolve) => setTimeout(resolve, PAUSE_MILLIS));
  fetching = false;
  void update();
}

/** @param {import("./stream.js").News} latest */
function receive(latest) {
  news = latest;
  shown = news.state === "open" ? shown : new WeakMap();
  void update();
}

for (const type of ["visibilitychange", "htmx:afterSwap", "htmx:historyRestore"]) {
  document.addEventListener(type, () => void update());
}
document.addEventListener("htmx:afterSwap", ({ target }) => {
  if (target instanceof Element && target.querySelector("[data-follow]")) {
    scrollLogs();
  }
});
scrollLogs();
void update();
