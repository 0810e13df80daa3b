// Loads uPlot for the pages that have charts, so that other pages don't pay for it.

import { BASE_PATH } from "./page.js";

/** @type {Promise<typeof import("./plot.js")> | undefined} */
let library;

/** Loads uPlot and plot.js on first use, and again after a failure. */
export function chartLibrary() {
  library ??= loadLibrary().catch((error) => {
    library = undefined;
    throw error;
  });
  return library;
}

async function loadLibrary() {
  const script = Object.assign(document.createElement("script"), { src: `${BASE_PATH}/assets/uplot.js` });
  const href = `${BASE_PATH}/assets/uplot.css`;
  const style = Object.assign(document.createElement("link"), { rel: "stylesheet", href });
  const loaded = [script, style].map((part) => new Promise((resolve, reject) => {
    part.addEventListener("load", resolve);
    part.addEventListener("error", reject);
  }));
  document.head.append(script, style);
  return (await Promise.all([import("./plot.js"), ...loaded]))[0];
}
