// Runs first in the frame of a stored HTML file, so that ordinary reports work in the sandbox. It is
// no part of the protection: the file's own scripts can undo all of it.

{
  /** Returns a Web Storage object that lasts as long as the page. */
  const memoryStorage = () => {
    /** @type {Record<string, string>} */
    const items = Object.create(null);
    const storage = {
      getItem: (/** @type {string} */ key) => items[key] ?? null,
      setItem: (/** @type {string} */ key, /** @type {unknown} */ value) => void (items[key] = String(value)),
      removeItem: (/** @type {string} */ key) => void delete items[key],
      clear: () => Object.keys(items).forEach((key) => delete items[key]),
      key: (/** @type {number} */ index) => Object.keys(items)[index] ?? null,
      get length() {
        return Object.keys(items).length;
      },
    };
    return new Proxy(items, {
      get: (_, key) => Reflect.get(key in storage ? storage : items, key),
      set: (_, key, value) => Reflect.set(items, key, String(value)),
    });
  };

  // Without an origin, merely reading these properties throws.
  for (const name of ["localStorage", "sessionStorage"]) {
    Object.defineProperty(window, name, { value: memoryStorage(), configurable: true });
  }
  Object.defineProperty(document, "cookie", { get: () => "", set: () => {}, configurable: true });

  // A blocked navigation would replace the report with the browser's error page.
  window.addEventListener("click", (event) => {
    const link = event.target instanceof Element ? event.target.closest("a[href]") : null;
    if (link && !/^\s*(#|javascript:)/i.test(link.getAttribute("href") ?? "")) {
      event.preventDefault();
    }
  });

  // Without this warning, a report that loads its chart library from a website would look complete.
  const warning = document.createElement("p");
  warning.textContent = "Parts of this page may be missing, because it isn’t allowed to load other files. Download it to see everything.";
  warning.style.cssText = "position: fixed; z-index: 2147483647; inset: auto 0 0; margin: 0; padding: 8px 16px; background: #f0b343; color: #2b1a00; font: 14px system-ui";
  window.addEventListener("securitypolicyviolation", (event) => {
    if (event.effectiveDirective.startsWith("script-src")) {
      document.documentElement.append(warning);
    }
  });
  // A relative address has no meaning in this frame, so it causes no request that could be blocked.
  window.addEventListener("load", () => {
    const parts = document.querySelectorAll(":is(script, img, iframe, embed, video, audio, source)[src], object[data]");
    if ([...parts].some((part) => !/^\s*(data:|blob:|about:|$)/i.test(part.getAttribute("src") ?? part.getAttribute("data") ?? ""))) {
      document.documentElement.append(warning);
    }
  });
  document.currentScript?.remove();
}
