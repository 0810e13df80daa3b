// What the other scripts need of the page: its elements, htmx, messages and the session dialog.

/** The path under which a proxy offers the console, or "". The addresses in a page have it already. */
export const BASE_PATH = new URL("..", import.meta.url).pathname.slice(0, -1);

/**
 * Lets htmx get a page, or a part of one. console.js shows a failure.
 * @param {string} url
 * @param {object} context as for htmx.ajax
 * @returns {Promise<void>}
 */
export function load(url, context) {
  return Reflect.get(window, "htmx").ajax("GET", url, context).catch(() => {});
}

/**
 * Lets htmx send the links that a script has added, so that they don't end the uploads.
 * @param {Element} element
 */
export function activate(element) {
  Reflect.get(window, "htmx").process(element);
}

/**
 * The element that a template guarantees.
 * @template {Element} T
 * @param {ParentNode} parent
 * @param {string} selector
 * @param {new () => T} type
 * @returns {T}
 */
export function find(parent, selector, type) {
  const element = parent.querySelector(selector);
  if (!(element instanceof type)) {
    throw new Error(`${selector}: not on this page`);
  }
  return element;
}

/** @type {RegExp | undefined} */
let hiddenCharacters;

/**
 * Makes invisible characters and stray spaces in a name visible, with the pattern from VisibleText.java.
 * @param {string} name
 */
export function visibleName(name) {
  hiddenCharacters ??= new RegExp(find(document, "meta[name=hidden-characters]", HTMLMetaElement).content, "gsu");
  return name.replace(hiddenCharacters, (match, ordinary) =>
    ordinary ?? (match === " " ? "␣" : `⟨U+${match.codePointAt(0)?.toString(16).toUpperCase().padStart(4, "0")}⟩`));
}

/**
 * Handles an event on all present and future elements that match a selector.
 * @param {string} type
 * @param {string} selector
 * @param {(element: HTMLElement, event: Event) => void} handler
 */
export function on(type, selector, handler) {
  document.addEventListener(type, (event) => {
    const element = event.target instanceof Element && event.target.closest(selector);
    if (element instanceof HTMLElement) {
      handler(element, event);
    }
  });
}

/**
 * A copy of the element in a `<template>`.
 * @param {string} selector
 */
export function instantiate(selector) {
  const content = document.importNode(find(document, selector, HTMLTemplateElement).content, true);
  return find(content, "*", HTMLElement);
}

/**
 * Shows a failure in the form that was sent, or else as a toast. It replaces the last one.
 * @param {Element | null} source
 * @param {(Node | string)[]} message
 * @param {string | null} [field] the name or id of the field that it is about
 */
export function showProblem(source, message, field) {
  clearProblem();
  const form = source?.closest("form:not([data-toasts])");
  const problem = document.createElement("div");
  problem.className = "problem";
  problem.role = "alert";
  problem.append(...message);
  const name = CSS.escape(field ?? "");
  const control = field ? document.querySelector(`#main :is([name="${name}"], #${name})`) : null;
  if (control instanceof HTMLElement && reveal(control)) {
    showAtField(control, problem);
  } else if (form) {
    const button = form.querySelector(":scope > :is(button, .row:last-child)");
    if (button) {
      button.before(problem);
    } else {
      (form.querySelector(".dialog__body") ?? form).append(problem);
    }
    problem.scrollIntoView({ block: "nearest" });
  } else if (document.querySelector("#toasts")) {
    const toast = instantiate("#problem-toast");
    find(toast, "p", HTMLElement).replaceWith(problem);
    find(document, "#toasts", HTMLElement).append(toast);
  }
  activate(problem);
}

/**
 * Opens the group that a field is in, and returns whether the field is visible now.
 * @param {HTMLElement} control
 */
function reveal(control) {
  control.closest("details")?.setAttribute("open", "");
  return control.getClientRects().length > 0;
}

/**
 * @param {HTMLElement} control
 * @param {HTMLElement} problem
 */
function showAtField(control, problem) {
  // The form may have been sent again by a confirmation dialog, which would cover the field.
  find(document, "#dialog", HTMLDialogElement).close();
  problem.id = "field-problem";
  (control.closest("label") ?? control).after(problem);
  control.setAttribute("aria-invalid", "true");
  control.setAttribute("aria-errormessage", problem.id);
  control.focus({ preventScroll: true });
  problem.scrollIntoView({ block: "center" });
}

export function clearProblem() {
  document.querySelectorAll("[aria-errormessage=field-problem]").forEach((control) => {
    control.removeAttribute("aria-invalid");
    control.removeAttribute("aria-errormessage");
  });
  document.querySelectorAll("#toasts > .toast:has(> .problem), .problem").forEach((old) => old.remove());
}

/**
 * The message in an answer with an error status, from the console or from the API.
 * @param {XMLHttpRequest} xhr
 * @returns {string}
 */
export function messageOf(xhr) {
  try {
    return JSON.parse(xhr.responseText).message;
  } catch {
    const page = new DOMParser().parseFromString(xhr.responseText, "text/html");
    return page.querySelector("p")?.textContent ?? `The request failed with status ${xhr.status}.`;
  }
}

/** Asks for the password, and resolves when the dialog is closed. */
export function askToSignIn() {
  const dialog = find(document, "#session", HTMLDialogElement);
  if (!dialog.open) {
    dialog.showModal();
  }
  return new Promise((resolve) => dialog.addEventListener("close", resolve, { once: true }));
}
