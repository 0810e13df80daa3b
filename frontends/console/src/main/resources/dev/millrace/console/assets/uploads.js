// The queue of uploads, and the tray that shows it. The tray has a bounded number of rows and is
// drawn a few times a second, so its cost does not depend on the number of files.

import { BASE_PATH, activate, find, instantiate, on, visibleName } from "./page.js";
import { persist, Refusal, request } from "./requests.js";
import { Transfer } from "./tus.js";

/** A browser opens six connections to a host. The others are for pages and events. */
const CONCURRENT_UPLOADS = 4;
const NAMES_PER_CHECK = 100;
const DRAW_MILLIS = 500;
const EMPTY_FOLDERS = "To include empty subfolders, drop the folder on this page instead.";

/**
 * @typedef {object} Chosen
 * @property {string} path below the folder on the screen
 * @property {File | null} file null when it can't be read
 *
 * @typedef {object} Item
 * @property {string} path
 * @property {Transfer} transfer
 * @property {"add" | "replace"} [effect] of storing it under a name that exists
 * @property {{key: string, number: number}} [taken] the name that existed, and the number that it has instead
 */

/** The uploads from the first file until the tray is closed. A file is in one of the lists. */
class Queue {
  /** @type {Item[]} not yet known to have a free name */ unchecked = [];
  /** @type {Item[]} waiting for an answer of the person */ existing = [];
  /** @type {Item[]} */ ready = [];
  /** @type {Map<Item, HTMLElement>} with their rows */ active = new Map();
  /** @type {{path: string, why: string | Element, item?: Item}[]} */ failed = [];
  /** @type {"add" | "replace" | "both" | "skip" | null} the answer for all names that exist */ answer = null;
  /** Aborts all requests, for a pause or for good. */ abort = new AbortController();
  /** Drops that are still being read. */ reading = 0;
  /** @type {Map<string, string>} the keys of all files by their composed Unicode form, so that no two look alike */ keys = new Map();
  /** Whether a folder came from the browser's dialog, which leaves out empty subfolders. */ choseFolder = false;
  checking = false;
  count = 0;
  stored = 0;
  totalBytes = 0;
  storedBytes = 0;
  /** The first progress since the queue last began to run, for the time left. */
  /** @type {{millis: number, bytes: number} | null} */ since = null;

  get paused() {
    return this.abort.signal.aborted;
  }

  get busy() {
    return this.reading + this.unchecked.length + this.ready.length + this.active.size > 0;
  }

  /** Starts what can be started. */
  run() {
    while (!this.paused && this.active.size < CONCURRENT_UPLOADS && this.ready.length > 0) {
      void this.send(/** @type {Item} */ (this.ready.shift()));
    }
    if (!this.paused && !this.checking && this.unchecked.length > 0) {
      void this.check();
    }
    drawSoon();
  }

  /** Asks which of the next names exist. */
  async check() {
    this.checking = true;
    const { bucket } = this.unchecked[0].transfer;
    const next = this.unchecked.slice(0, NAMES_PER_CHECK);
    const other = next.findIndex((item) => item.transfer.bucket !== bucket);
    const items = other < 0 ? next : next.slice(0, other);
    const body = new URLSearchParams(items.map((item) => ["file", encodeURIComponent(item.transfer.key)]));
    const { signal } = this.abort;
    try {
      const url = `${BASE_PATH}/files/${bucket}/existing`;
      const call = { method: "POST", url, headers: { "HX-Request": "true" }, body };
      const reply = await persist(signal, () => request(call, signal));
      /** @type {{key: string, exists: boolean}[]} */
      const stored = JSON.parse(reply.responseText);
      const effect = reply.getResponseHeader("Millrace-Replaces") === "true" ? "replace" : "add";
      for (const [i, { transfer }] of items.entries()) {
        transfer.key = decodeURIComponent(stored[i].key);
        transfer.cutoff = effect === "replace" ? (reply.getResponseHeader("Millrace-Cutoff") ?? "") : "";
      }
      this.unchecked.splice(0, items.length);
      items.forEach((item, i) => (stored[i].exists ? this.decide({ ...item, effect }, this.answer) : this.ready.push(item)));
    } catch (error) {
      if (!signal.aborted) {
        this.unchecked.splice(0, items.length).forEach((item) => this.fail(item, error));
      }
    }
    this.checking = false;
    this.run();
  }

  /**
   * @param {Item} item whose name exists
   * @param {Queue["answer"]} answer
   */
  decide(item, answer) {
    if (answer === "both" || item.taken) {
      this.unchecked.push(this.numbered(item));
    } else if (answer === "skip") {
      this.count--;
      this.totalBytes -= item.transfer.file.size;
    } else {
      (answer === item.effect ? this.ready : this.existing).push(item);
    }
  }

  /**
   * Gives an item the next name of the form "notes (2).txt".
   * @param {Item} item
   * @returns {Item}
   */
  numbered({ path, transfer, taken = { key: transfer.key, number: 1 } }) {
    const number = taken.number + 1;
    const key = taken.key.replace(/(?<=[^/])\.\w{1,5}(\.gz|\.zst)?$|$/, ` (${number})$&`);
    const item = { path, transfer: new Transfer(transfer.file, transfer.bucket, key), taken: { ...taken, number } };
    const free = !this.keys.has(key.normalize());
    this.keys.set(key.normalize(), key);
    return free ? item : this.numbered(item);
  }

  /** @param {Item} item */
  async send(item) {
    const { signal } = this.abort;
    this.active.set(item, instantiate("#tray-active"));
    try {
      await item.transfer.send(signal, drawSoon);
      this.stored++;
      this.storedBytes += item.transfer.file.size;
    } catch (error) {
      if (signal.aborted) {
        this.ready.unshift(item);
      } else {
        this.fail(item, await inPlainWords(error, item.transfer.bucket, signal).catch(() => error));
      }
    }
    this.active.get(item)?.remove();
    this.active.delete(item);
    this.run();
    if (!this.busy) {
      this.since = null;
      document.dispatchEvent(new Event("uploaded"));
    }
  }

  /**
   * @param {Item} item
   * @param {unknown} error
   */
  fail(item, error) {
    const why = error instanceof Element ? error : error instanceof Error ? error.message : String(error);
    this.failed.push({ path: item.path, why, item });
  }

  /** The bytes that have arrived. */
  sentBytes() {
    return [...this.active.keys()].reduce((sum, item) => sum + item.transfer.sentBytes, this.storedBytes);
  }

  /** Such as "About 40 seconds left", or nothing while it is too early to tell. */
  timeLeft() {
    const now = { millis: performance.now(), bytes: this.sentBytes() };
    const since = (this.since ??= now);
    if (now.millis - since.millis < 3000 || now.bytes <= since.bytes || this.reading > 0) {
      return "";
    }
    const seconds = ((this.totalBytes - now.bytes) * (now.millis - since.millis)) / (now.bytes - since.bytes) / 1000;
    return seconds < 90 ? `About ${Math.ceil(seconds / 10) * 10} seconds left` : `About ${Math.round(seconds / 60)} minutes left`;
  }
}

/**
 * Lets the console word a refusal of the API, whose advice is for a terminal.
 * @param {unknown} error
 * @param {string} bucket
 * @param {AbortSignal} signal
 */
async function inPlainWords(error, bucket, signal) {
  if (!(error instanceof Refusal && error.fields)) {
    return error;
  }
  const url = `${BASE_PATH}/files/${bucket}/refusal`;
  const body = new URLSearchParams(error.fields);
  const reply = await request({ method: "POST", url, headers: { "HX-Request": "true" }, body }, signal);
  const words = document.createElement("div");
  words.append(...new DOMParser().parseFromString(reply.responseText, "text/html").body.children);
  return words;
}

let queue = new Queue();
let drawing = false;

/**
 * Adds files to the queue.
 * @param {string} bucket
 * @param {string} folder empty, or with a slash at its end
 * @param {Iterable<Chosen> | AsyncIterable<Chosen>} chosen
 */
export async function upload(bucket, folder, chosen) {
  if (!queue.busy && queue.existing.length + queue.failed.length === 0) {
    queue = new Queue();
  }
  const own = queue;
  own.reading++;
  own.answer = null;
  for await (const { path, file } of chosen) {
    if (own !== queue) {
      return;
    }
    own.count++;
    if (file) {
      own.totalBytes += file.size;
      own.choseFolder ||= Array.isArray(chosen) && file.webkitRelativePath !== "";
      const key = folder + path;
      const item = { path, transfer: new Transfer(file, bucket, key) };
      const lookalike = own.keys.get(key.normalize()) ?? key;
      own.keys.set(key.normalize(), lookalike);
      own.unchecked.push(lookalike === key ? item : own.numbered(item));
    } else {
      own.failed.push({ path, why: "Your browser couldn’t read this item." });
    }
    if (own.count % NAMES_PER_CHECK === 0) {
      own.run();
    }
  }
  own.reading--;
  own.run();
}

/**
 * The same form as on the server: three significant digits with a binary prefix.
 * @param {number} bytes
 */
export function formatSize(bytes) {
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  let value = bytes;
  let unit = 0;
  for (; bytes >= 1024 && value >= 1000 && unit < units.length - 1; unit++) {
    value /= 1024;
  }
  return `${value.toFixed(unit === 0 || value >= 100 ? 0 : value >= 10 ? 1 : 2)} ${units[unit]}`;
}

function drawSoon() {
  if (!drawing) {
    drawing = true;
    setTimeout(draw, DRAW_MILLIS);
  }
}

function settled() {
  return !queue.busy && queue.existing.length === 0 && queue.failed.length === 0;
}

function draw() {
  drawing = false;
  const tray = find(document, "#tray", HTMLElement);
  const { busy, paused, count, stored, existing, failed } = queue;
  const all = count.toLocaleString("en");
  const part = `${stored.toLocaleString("en")} of ${all}`;
  const finished = stored === count ? `Uploaded ${all} ${count === 1 ? "file" : "files"}` : `Uploaded ${part}`;
  const title = busy ? `${paused ? "Paused at" : "Uploading:"} ${part}` : finished;
  const trouble = [...queue.active.keys()].find((item) => item.transfer.trouble)?.transfer.trouble;
  // When nothing is left to do, a note in the page's header takes the place of the tray.
  tray.hidden = count === 0 || settled();
  const note = find(document, "#uploaded", HTMLElement);
  note.hidden = count === 0 || !settled();
  find(note, "span", HTMLElement).textContent = title + (queue.choseFolder ? `. ${EMPTY_FOLDERS}` : "");
  find(tray, "summary b", HTMLElement).textContent = title;
  find(document, "#tray-status", HTMLElement).textContent = busy || count === 0 ? "" : title;
  find(tray, ".tray__left", HTMLElement).textContent = [
    trouble || (busy && !paused && queue.timeLeft()),
    existing.length > 0 && `${existing.length} waiting for your answer`,
    failed.length > 0 && `${failed.length} failed`,
  ].filter(Boolean).join(" · ");
  find(tray, "summary progress", HTMLProgressElement).value = (queue.sentBytes() + stored) / (queue.totalBytes + count || 1);
  const pause = find(tray, "[data-upload=pause]", HTMLElement);
  pause.hidden = !busy;
  pause.textContent = paused ? "Resume" : "Pause";
  find(tray, "[data-upload=stop]", HTMLElement).textContent = busy || existing.length > 0 ? "Stop" : "Close";
  const list = find(tray, "ul", HTMLElement);
  for (const [{ path, transfer }, row] of queue.active) {
    fill(row, visibleName(path), `${formatSize(transfer.sentBytes)} of ${formatSize(transfer.file.size)}`);
    find(row, "progress", HTMLProgressElement).value = transfer.sentBytes / (transfer.file.size || 1);
    if (!row.isConnected) {
      list.prepend(row);
    }
  }
  document.dispatchEvent(new CustomEvent("uploading", { detail: [...queue.active.keys()].map((item) => item.transfer) }));
  const asked = existing[0]?.path;
  const replaces = existing[0]?.effect === "replace";
  drawQuestion(list, "existing", replaces ? undefined : asked, "This name already exists");
  drawQuestion(list, "replacing", replaces ? asked : undefined, "This name already exists, and the bucket doesn’t keep versions");
  drawQuestion(list, "failed", failed[0]?.path, failed[0]?.why);
}

/**
 * Shows the first file of a list. The row stays while the list has one, so that it keeps the focus.
 * @param {HTMLElement} list
 * @param {string} kind
 * @param {string | undefined} path
 * @param {string | Element} text
 */
function drawQuestion(list, kind, path, text) {
  const shown = list.querySelector(`[data-kind=${kind}]`);
  if (path === undefined) {
    shown?.remove();
  } else {
    fill(shown ?? list.appendChild(instantiate(`#tray-${kind}`)), visibleName(path), text);
  }
}

/**
 * @param {Element} row
 * @param {(string | Element)[]} texts
 */
function fill(row, ...texts) {
  texts.forEach((text, i) => {
    if (row.children[i].firstChild !== text) {
      row.children[i].replaceChildren(text);
      activate(row);
    }
  });
}

on("click", "[data-upload]", (button) => {
  const action = button.dataset.upload;
  if (action === "add" || action === "replace" || action === "both" || action === "skip") {
    queue.answer = button.parentElement?.querySelector(":checked") ? action : null;
    queue.existing.splice(0, queue.answer ? Infinity : 1).forEach((item) => queue.decide(item, action));
  } else if (action === "retry") {
    queue.answer = null;
    queue.failed.forEach(({ item }) => item && queue.unchecked.push(item));
    queue.failed = queue.failed.filter(({ item }) => !item);
  } else if (action === "pause" && queue.paused) {
    queue.abort = new AbortController();
    queue.since = null;
  } else {
    queue.abort.abort();
  }
  if (action === "stop") {
    queue = new Queue();
    document.dispatchEvent(new Event("uploaded"));
  }
  queue.run();
});

// The report of a complete success stays until the next page.
on("htmx:afterSwap", "#app", (app, event) => {
  if (event.target === app && settled()) {
    queue = new Queue();
    drawSoon();
  }
});

// A download starts like the loading of another page, which would end the uploads.
on("click", "a[hx-boost=false]:not([download])", (link) => {
  if (queue.busy) {
    link.setAttribute("target", "_blank");
  }
});

window.addEventListener("beforeunload", (event) => {
  if (queue.busy) {
    event.preventDefault();
  }
});
