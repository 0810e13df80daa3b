// A person's place in a list of files: its layout, the row whose details are open, and the way back to it.

import { find, on } from "./page.js";

const LAYOUT = "millrace-layout";

/**
 * @typedef {object} Place
 * @property {string} url of the list's page
 * @property {number} scroll
 * @property {number} index of the row that was used last
 * @property {string | undefined} item of that row
 * @property {{item?: string, url: string}[]} matches the previews of the files, if the list is a search
 */

/** @type {Place | null} */
let left = null;
/** @type {Element | null} */
let used = null;
/** The direction in which the details have stepped onto another page, or 0. */
let turning = 0;
let opening = false;

export function rows() {
  return [...document.querySelectorAll("#listing tbody tr:has(a.file)")].filter((row) => row instanceof HTMLElement);
}

/** @param {Element} row */
export function linkOf(row) {
  return find(row, "a.file", HTMLAnchorElement);
}

function fileRows() {
  return rows().filter((row) => row.querySelector("[data-details]"));
}

function pageUrl() {
  return document.querySelector("#list-page")?.getAttribute("href");
}

/**
 * The page to show after a change. The server names the folder, and the person stays in the list on the screen.
 * @param {string} next
 */
export function stayInList(next) {
  const page = pageUrl();
  const [to, here] = [next, page ?? ""].map((url) => new URL(url, location.href));
  const sameFolder = to.pathname === here.pathname && to.searchParams.get("folder") === here.searchParams.get("folder");
  const fromSearch = document.querySelector("[data-search]") && /\/files\/[^/]+$/.test(to.pathname);
  return page && (sameFolder || fromSearch) && [...to.searchParams.keys()].every((key) => key === "folder") ? page : next;
}

/**
 * Opens the details of the next or the previous file.
 * @param {number} step 1 or -1
 */
export function showNeighbour(step) {
  const files = fileRows();
  const row = files[files.findIndex((it) => it.matches("[aria-current]")) + step];
  const page = document.querySelector(`#listing a[rel=${step > 0 ? "next" : "prev"}]`);
  if (row) {
    row.scrollIntoView({ block: "nearest" });
    linkOf(row).click();
  } else if (page instanceof HTMLElement) {
    turning = step;
    page.click();
  }
}

on("focusin", "#listing tbody tr", (row) => (used = row));
on("click", "[data-neighbour]", (button) => showNeighbour(Number(button.dataset.neighbour)));

on("click", "[data-details]", (link) => {
  opening = true;
  used = link.closest("tr");
  document.querySelector("#listing tr[aria-current]")?.removeAttribute("aria-current");
  used?.setAttribute("aria-current", "true");
});

on("htmx:afterSettle", "#details", (details) => {
  if (opening) {
    // The panel makes a grid narrower, and so longer.
    used?.scrollIntoView({ block: "nearest" });
    details.focus({ preventScroll: true });
    if (getComputedStyle(details).position !== "sticky") {
      details.scrollIntoView({ block: "start" });
    }
  }
  opening = false;
});

on("click", "[data-close-details]", (link, event) => {
  event.preventDefault();
  history.replaceState(history.state, "", pageUrl() ?? link.getAttribute("href"));
  link.closest("#details")?.replaceWith(Object.assign(document.createElement("div"), { id: "details", hidden: true }));
  const row = document.querySelector("#listing tr[aria-current]");
  if (row) {
    row.removeAttribute("aria-current");
    linkOf(row).focus();
  }
});

/** Notes the place before another page replaces this one. */
export function rememberPlace() {
  const url = pageUrl();
  const viewer = document.getElementById("viewer");
  if (url) {
    const index = rows().findIndex((row) => row === used);
    const matches = document.querySelector("[data-search]") ? fileRows() : [];
    left = {
      url,
      scroll: scrollY,
      index,
      item: rows()[index]?.dataset.item,
      matches: matches.map((row) => ({ item: row.dataset.item, url: linkOf(row).href })),
    };
  } else {
    left = viewer && { url: "", scroll: 0, index: -1, matches: [], ...left, item: viewer.dataset.item };
  }
}

function arrive() {
  const same = left?.url === pageUrl();
  if (turning !== 0) {
    fileRows().at(turning > 0 ? 0 : -1)?.querySelector("a")?.click();
    turning = 0;
  } else if (left && pageUrl()) {
    const { item, index, scroll } = left;
    const all = rows();
    const row = all.find((it) => item && it.dataset.item === item) ?? (same ? all[Math.min(index, all.length - 1)] : null);
    scrollTo(0, same ? scroll : 0);
    if (row) {
      const { top, bottom } = row.getBoundingClientRect();
      linkOf(row).focus({ preventScroll: top >= 0 && bottom <= innerHeight });
    }
  }
}

/** Lets a preview that was opened from a search lead to the other matches, before htmx reads its links. */
function followSearch() {
  const viewer = document.getElementById("viewer");
  const index = left?.matches.findIndex(({ item }) => item === viewer?.dataset.item) ?? -1;
  if (viewer && left && index >= 0) {
    const urls = { ArrowLeft: left.matches[index - 1]?.url, ArrowRight: left.matches[index + 1]?.url, Escape: left.url };
    for (const [key, url] of Object.entries(urls)) {
      const link = find(viewer, `[data-key=${key}]`, HTMLAnchorElement);
      link.removeAttribute("href");
      Object.assign(link, url ? { href: url } : {});
    }
  }
}

on("htmx:afterSwap", "#app", (app, event) => event.target === app && followSearch());
// htmx scrolls to the top just after this event.
on("htmx:afterSettle", "#app", (app, event) => event.target === app && queueMicrotask(arrive));

function showLayout() {
  const layout = document.cookie.includes(`${LAYOUT}=grid`) ? "grid" : "list";
  document.documentElement.classList.toggle("is-grid", layout === "grid");
  for (const button of document.querySelectorAll("[data-layout]")) {
    button.ariaPressed = String(button.getAttribute("data-layout") === layout);
  }
}

on("click", "[data-layout]", (button) => {
  document.cookie = `${LAYOUT}=${button.dataset.layout}; Path=/; SameSite=Lax; Max-Age=31536000`;
  showLayout();
});
document.addEventListener("htmx:afterSwap", showLayout);
showLayout();

/**
 * Puts the icon in place of a thumbnail that has failed, and a sentence in place of a preview.
 * @param {EventTarget | null} image
 */
function replaceBroken(image) {
  if (image instanceof HTMLImageElement && image.matches(".thumbnail")) {
    image.remove();
  } else if (image instanceof HTMLImageElement && image.matches(".preview img")) {
    const textContent = "This image has no preview. It may be damaged or too large.";
    image.parentElement?.replaceWith(Object.assign(document.createElement("p"), { className: "muted", textContent }));
  }
}

document.addEventListener("error", (event) => replaceBroken(event.target), true);
[...document.images].filter((it) => it.currentSrc && it.complete && it.naturalWidth === 0).forEach(replaceBroken);
