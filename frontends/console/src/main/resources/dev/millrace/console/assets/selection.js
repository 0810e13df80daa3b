// The selection of a list, the menu of a row, and moving by dragging.

import { find, on, showProblem } from "./page.js";
import { formatSize } from "./uploads.js";

const DRAGGED = "application/x-millrace-selection";
const DROP_TARGETS = ".table--files tr:has(.file--folder):not(:has(:checked)), .crumbs li:not(:first-child):has(a)";

export function boxes() {
  return [...document.querySelectorAll("#listing tbody input")].filter((box) => box instanceof HTMLInputElement);
}

/** Counts what is selected on the other pages of the list. The boxes decide about the rows of this one. */
function countOthers() {
  const others = document.querySelector("#other-pages input");
  if (!(others instanceof HTMLInputElement) || !boxes().some((box) => box.checked)) {
    others?.remove();
    return 0;
  }
  const shown = new Set(boxes().map((box) => box.closest("tr")?.dataset.item));
  const items = others.value.split(" ").filter((item) => item && !shown.has(item));
  others.value = items.join(" ");
  return items.length;
}

function showSelection() {
  const bar = document.querySelector(".selection");
  const master = document.querySelector("[data-select-all]");
  if (!bar || !(master instanceof HTMLInputElement)) {
    return;
  }
  const all = boxes();
  const checked = all.filter((box) => box.checked);
  const others = countOthers();
  const bytes = checked.reduce((sum, box) => sum + Number(box.dataset.bytes), 0);
  find(bar, "b", HTMLElement).textContent = `${(checked.length + others).toLocaleString("en")} selected`;
  // The size of a folder is not known.
  find(bar, "p span", HTMLElement).textContent = Number.isNaN(bytes) || others > 0 ? "" : formatSize(bytes);
  bar.querySelectorAll("[data-single]").forEach((button) => button.toggleAttribute("hidden", checked.length + others !== 1));
  master.checked = checked.length > 0 && checked.length === all.length;
  master.indeterminate = checked.length > 0 && !master.checked;
  bar.querySelector("[data-select-pages]")?.toggleAttribute("hidden", !master.checked || others > 0);
}

/** @param {(box: HTMLInputElement, index: number) => boolean} wanted */
export function select(wanted) {
  boxes().forEach((box, index) => (box.checked = wanted(box, index)));
  showSelection();
}

/** @param {Element} row */
export function selectOnly(row) {
  select(() => false);
  select((box) => row.contains(box));
}

/** The selected items on all pages of the list. */
function selectedItems() {
  const others = document.querySelector("#other-pages input");
  const here = boxes().filter((box) => box.checked).map((box) => box.closest("tr")?.dataset.item ?? "");
  return [...here, ...(others instanceof HTMLInputElement ? others.value.split(" ") : [])].filter(Boolean);
}

/** @param {Element} row */
function nameOf(row) {
  return row.querySelector(".file > span")?.firstChild?.textContent?.trim() ?? "";
}

/**
 * Checks that the selection is what the person is looking at when they press Delete. If it is off screen, or another
 * file is being previewed, this shows the selection instead and returns false.
 * @param {Element | null} focused where the key was pressed, or null for a click on the button
 */
export function confirmVisible(focused) {
  const ticked = boxes().filter((box) => box.checked).map((box) => box.closest("tr") ?? box);
  const barBottom = find(document, ".selection", HTMLElement).getBoundingClientRect().bottom;
  const visible = ticked.map((row) => row.getBoundingClientRect()).some((it) => it.bottom > barBottom && it.top < innerHeight);
  const previewsOther = document.querySelector("#listing tr[aria-current]:not(:has(:checked))");
  const atOther = focused && !ticked.some((row) => row.contains(focused)) && (previewsOther || focused.matches("a.file"));
  if (visible && !atOther) {
    return true;
  }
  ticked[0].scrollIntoView({ block: "center" });
  find(ticked[0], "a.file", HTMLElement).focus({ preventScroll: true });
  const more = selectedItems().length - 1;
  const names = `“${nameOf(ticked[0])}”${more > 0 ? ` and ${more.toLocaleString("en")} more` : ""}`;
  showProblem(null, [`You have selected ${names}. Press Delete again to delete ${more > 0 ? "them" : "it"}.`]);
  return false;
}

// The bar stays on the screen when the selected rows have scrolled away.
document.addEventListener("click", (event) => {
  if (event.target instanceof Element && event.target.closest(".selection [data-key=Delete]") && !confirmVisible(null)) {
    event.preventDefault();
    event.stopPropagation();
  }
}, true);

/**
 * Whether a filter shows something other than what the list was made with.
 * @param {Element} field
 */
function isEdited(field) {
  return field instanceof HTMLSelectElement
    ? field.selectedIndex !== Math.max(0, [...field.options].findIndex((it) => it.defaultSelected))
    : field instanceof HTMLInputElement && (field.value !== field.defaultValue || field.validity.badInput);
}

on("click", "[data-toggle-filters]", (button) => (button.ariaExpanded = String(button.ariaExpanded !== "true")));

// Matches are hidden while they don't correspond to the filters. A partly typed date sends no input event.
for (const type of ["input", "keyup"]) {
  on(type, "[data-filters]", (form) => {
    const edited = [...form.querySelectorAll("input, select")].some(isEdited);
    find(document, "#listing", HTMLElement).hidden = edited;
    find(document, "#filters-changed", HTMLElement).hidden = !edited;
    find(form, "button", HTMLElement).classList.toggle("button--primary", edited);
  });
}

on("change", "#listing tbody input", showSelection);
on("htmx:afterSwap", "#other-pages", showSelection);
on("change", "[data-select-all]", (master) => select(() => master.matches(":checked")));
on("click", "[data-select-none]", () => select(() => false));

/** @type {Element | null} the row that was clicked last, at which a range begins */
let anchor = null;

// It captures the click, so that neither htmx nor the browser opens the row's link.
document.addEventListener("click", (event) => {
  const target = /** @type {Element} */ (event.target);
  const row = target.closest("#listing tbody tr:has(input)");
  if (row && event.shiftKey && !target.closest("button")) {
    const [from, to] = [anchor?.isConnected ? anchor : row, row].map((it) => boxes().findIndex((box) => it.contains(box)));
    const checked = target instanceof HTMLInputElement ? target.checked : true;
    if (!(target instanceof HTMLInputElement)) {
      event.preventDefault();
      event.stopPropagation();
    }
    getSelection()?.removeAllRanges();
    select((box, index) => (index >= Math.min(from, to) && index <= Math.max(from, to) ? checked : box.checked));
  }
  anchor = row ?? anchor;
}, true);

// htmx would take the answer for a page. The browser's own submit() passes it by.
on("click", "[data-download]", (button) => {
  const form = /** @type {HTMLFormElement} */ (button.closest("form"));
  form.action = button.dataset.download ?? "";
  // A download starts like the loading of another page, which would end the uploads.
  form.target = document.querySelector("#tray[hidden]") ? "" : "_blank";
  form.submit();
});

/**
 * Sets what the menu acts on.
 * @param {HTMLElement} menu
 * @param {{name: string, value: string}} field
 * @param {string} title
 * @param {boolean} several
 */
function aimMenu(menu, { name, value }, title, several) {
  Object.assign(find(menu, "input", HTMLInputElement), { name, value });
  find(menu, ".menu__title", HTMLElement).textContent = title;
  menu.querySelectorAll("[data-single]").forEach((it) => it.toggleAttribute("hidden", several));
  find(menu, "[data-download]", HTMLElement).hidden = !several;
}

on("click", "[popovertarget=row-form]", (button) => {
  const row = button.closest("tr") ?? button;
  const menu = find(document, "#row-form", HTMLElement);
  aimMenu(menu, find(row, "input", HTMLInputElement), nameOf(row), false);
  find(menu, "a", HTMLAnchorElement).href = find(row, "[data-bytes-link]", HTMLAnchorElement).href;
  menu.classList.remove("is-at-pointer");
  Object.assign(menu.style, { left: "", top: "" });
});

on("contextmenu", "#listing tr:has([popovertarget=row-form])", (row, event) => {
  const { buttons, clientX, clientY } = /** @type {MouseEvent} */ (event);
  const menu = find(document, "#row-form", HTMLElement);
  const open = () => {
    const button = find(row, "[popovertarget]", HTMLElement);
    menu.togglePopover(false);
    button.focus({ preventScroll: true });
    button.click();
    const items = selectedItems();
    if (row.querySelector(":checked") && items.length > 1) {
      aimMenu(menu, { name: "items", value: items.join(" ") }, `${items.length.toLocaleString("en")} selected`, true);
    }
    menu.classList.add("is-at-pointer");
    menu.style.left = `${Math.min(clientX, innerWidth - menu.offsetWidth)}px`;
    menu.style.top = `${Math.min(clientY, innerHeight - menu.offsetHeight)}px`;
  };
  event.preventDefault();
  if (buttons === 0) {
    open();
  } else {
    // Releasing the button would close the menu.
    document.addEventListener("pointerup", () => setTimeout(open), { once: true });
  }
});

// A menu closes only after its request has begun, because htmx forgets a button that loses the focus.
on("htmx:beforeSend", "#row-form", (menu) => menu.hidePopover());
on("click", ".menu > :is(a, [data-download])", (link) => link.parentElement?.hidePopover());

/** Rows that are dragged in from another window are not this page's selection. */
let dragging = false;

on("dragstart", "#listing:has([data-drop]) tbody tr:has(input)", (row, event) => {
  const data = /** @type {DragEvent} */ (event).dataTransfer;
  if (data) {
    dragging = true;
    data.setData(DRAGGED, "rows");
    data.effectAllowed = "all";
    // Chromium ends a drag whose first event changes the layout.
    setTimeout(() => row.querySelector(":checked") ?? selectOnly(row));
  }
});
document.addEventListener("dragend", () => (dragging = false));

on("dragover", DROP_TARGETS, (target, event) => {
  const data = /** @type {DragEvent} */ (event).dataTransfer;
  if (dragging && data?.types.includes(DRAGGED)) {
    event.preventDefault();
    data.dropEffect = "move";
    target.classList.add("is-over");
  }
});
on("dragleave", DROP_TARGETS, (target) => target.classList.remove("is-over"));

on("drop", DROP_TARGETS, (target, event) => {
  if (dragging && /** @type {DragEvent} */ (event).dataTransfer?.types.includes(DRAGGED)) {
    event.preventDefault();
    target.classList.remove("is-over");
    const { pathname, searchParams } = new URL(find(target, "a", HTMLAnchorElement).href);
    const button = find(document, "[data-drop]", HTMLButtonElement);
    button.value = encodeURIComponent(`${pathname.split("/").pop()}/${searchParams.get("folder") ?? ""}`);
    button.click();
  }
});
