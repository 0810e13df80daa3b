// The page of a folder: files that are dropped or chosen.

import { BASE_PATH, find, load, on, showProblem } from "./page.js";
import { sendToInbox } from "./inbox.js";
import { persist, request } from "./requests.js";
import { boxes, select } from "./selection.js";
import { upload } from "./uploads.js";

/** @typedef {import("./uploads.js").Chosen} Chosen */

const REFRESH_AGAIN_MILLIS = 500;

async function refresh() {
  const listing = document.querySelector("#listing");
  if (listing?.matches(".htmx-request, :has(.htmx-request)")) {
    setTimeout(refresh, REFRESH_AGAIN_MILLIS);
  } else if (listing) {
    const before = boxes();
    const others = document.querySelector("#other-pages input");
    const parts = { source: listing, target: listing, select: "#listing", selectOOB: "#details", swap: "outerHTML" };
    await load(location.href, parts);
    // The old boxes still have what the person checked while the answer was on its way.
    const checked = new Set(before.filter((box) => box.checked).map((box) => box.value));
    document.querySelector("#other-pages")?.append(others ?? "");
    select((box) => box.checked || checked.has(box.value));
  }
}

document.addEventListener("uploaded", refresh);

// The list is refreshed only when the uploads have ended.
document.addEventListener("uploading", (event) => {
  const place = destination();
  /** @type {{bucket: string, key: string}[]} */
  const transfers = /** @type {CustomEvent} */ (event).detail;
  if (place && transfers.some(({ bucket, key }) => bucket === place.bucket && key.startsWith(place.folder))) {
    document.querySelector("#listing [data-empty]")?.replaceChildren("Uploading to this folder…");
  }
});

/** The folder on the screen, if the person may store files in it. */
function destination() {
  const place = document.querySelector("[data-upload-bucket]");
  return place instanceof HTMLElement
    ? { bucket: place.dataset.uploadBucket ?? "", folder: decodeURIComponent(place.dataset.uploadFolder ?? "") }
    : null;
}

/**
 * The files in what was dropped, one by one.
 * @param {FileSystemEntry[]} entries
 * @param {(path: string) => Promise<unknown>} makeEmpty stores an empty folder
 * @returns {AsyncGenerator<Chosen>}
 */
async function* walk(entries, makeEmpty) {
  yield* await Promise.all(entries.filter((entry) => entry.isFile).map(open));
  for (const folder of entries.filter((entry) => entry.isDirectory)) {
    const reader = /** @type {FileSystemDirectoryEntry} */ (folder).createReader();
    try {
      /** @type {FileSystemEntry[]} */
      let some;
      let count = 0;
      do {
        some = await new Promise((resolve, reject) => reader.readEntries(resolve, reject));
        count += some.length;
        yield* walk(some, makeEmpty);
      } while (some.length > 0);
      if (count === 0) {
        await makeEmpty(folder.fullPath.slice(1));
      }
    } catch {
      yield { path: folder.fullPath.slice(1), file: null };
    }
  }
}

/**
 * @param {FileSystemEntry} entry
 * @returns {Promise<Chosen>}
 */
function open(entry) {
  const path = entry.fullPath.slice(1);
  const source = /** @type {FileSystemFileEntry} */ (entry);
  return new Promise((resolve) => source.file((file) => resolve({ path, file }), () => resolve({ path, file: null })));
}

/**
 * @param {{bucket: string, folder: string}} place
 * @param {string} path
 */
async function makeFolder({ bucket, folder }, path) {
  const url = `${BASE_PATH}/files/${bucket}/empty-folder?folder=${encodeURIComponent(folder + path)}`;
  const { signal } = new AbortController();
  await persist(signal, () => request({ method: "POST", url, headers: { "HX-Request": "true" } }, signal));
  void refresh();
}

on("click", "[data-choose]", (button) => find(document, `#${button.dataset.choose}`, HTMLInputElement).click());

on("change", "[data-upload-bucket] input[type=file]", (element) => {
  const input = /** @type {HTMLInputElement} */ (element);
  const files = [...(input.files ?? [])].map((file) => ({ file, path: file.webkitRelativePath || file.name }));
  const place = destination();
  input.value = "";
  if (place) {
    void upload(place.bucket, place.folder, files);
  }
});

/** @param {boolean} over */
function highlight(over) {
  document.querySelector(".dropzone")?.classList.toggle("is-over", over);
}

// Without these handlers, the browser would leave the console to show a dropped file.
document.addEventListener("dragover", (event) => {
  if (event.dataTransfer?.types.includes("Files")) {
    event.preventDefault();
    highlight(true);
  }
});
document.addEventListener("dragleave", () => highlight(false));
document.addEventListener("drop", (event) => {
  if (!event.dataTransfer?.types.includes("Files")) {
    return;
  }
  event.preventDefault();
  highlight(false);
  const place = destination();
  const entries = [...event.dataTransfer.items].map((item) => item.webkitGetAsEntry());
  const files = [...event.dataTransfer.files].map((file) => ({ file, path: file.name }));
  // Files that lie on no disk, such as the attachments of a mail, have no entries.
  const found = entries.filter((entry) => entry !== null);
  if (document.querySelector("#inbox")) {
    void sendToInbox(found.length > 0 ? walk(found, () => Promise.resolve()) : files);
  } else if (!place) {
    showProblem(null, ["To upload, open a folder that you have write access to."]);
  } else {
    void upload(place.bucket, place.folder, found.length > 0 ? walk(found, (path) => makeFolder(place, path)) : files);
  }
});
