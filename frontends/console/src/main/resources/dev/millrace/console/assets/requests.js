// The requests of an upload, which outlast a broken network, a restart and the end of the session.

import { askToSignIn, messageOf } from "./page.js";

/** A request that neither sends nor receives for this long is given up, and tried again. */
const SILENCE_MILLIS = 90_000;
const FIRST_PAUSE_MILLIS = 500;
const LONGEST_PAUSE_MILLIS = 10_000;

/** 0 stands for no answer. 409 and 423 mean that an earlier request of the upload is not over. */
const TRANSIENT = [0, 408, 409, 423, 429, 502, 503, 504];

/** An answer with an error status, or no answer. */
export class Refusal extends Error {
  /** @param {XMLHttpRequest} xhr */
  constructor(xhr) {
    super(xhr.status === 0 ? "Millrace isn’t responding." : messageOf(xhr));
    this.status = xhr.status;
    /** @type {Record<string, string> | null} the code and the message, if the API has answered */
    this.fields = xhr.getResponseHeader("Content-Type")?.includes("json") ? JSON.parse(xhr.responseText || "null") : null;
  }
}

/**
 * @typedef {object} Call
 * @property {string} method
 * @property {string} url
 * @property {Record<string, string>} [headers]
 * @property {XMLHttpRequestBodyInit} [body]
 * @property {(bytes: number) => void} [onSent]
 */

/**
 * Sends one request. Unlike fetch, XMLHttpRequest reports the progress of a body.
 * @param {Call} call
 * @param {AbortSignal} signal
 * @returns {Promise<XMLHttpRequest>}
 */
export function request({ method, url, headers = {}, body, onSent }, signal) {
  return new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const xhr = new XMLHttpRequest();
    const abort = () => xhr.abort();
    let watch = setTimeout(abort, SILENCE_MILLIS);
    signal.addEventListener("abort", abort);
    xhr.open(method, url);
    Object.entries(headers).forEach(([name, value]) => xhr.setRequestHeader(name, value));
    xhr.upload.onprogress = (event) => {
      clearTimeout(watch);
      watch = setTimeout(abort, SILENCE_MILLIS);
      onSent?.(event.loaded);
    };
    xhr.onloadend = () => {
      clearTimeout(watch);
      signal.removeEventListener("abort", abort);
      if (xhr.status >= 200 && xhr.status < 300) {
        resolve(xhr);
      } else {
        reject(new Refusal(xhr));
      }
    };
    xhr.send(body);
  });
}

/**
 * Repeats an attempt until it succeeds, is aborted, or fails for a reason that will not pass.
 * @template T
 * @param {AbortSignal} signal
 * @param {() => Promise<T>} attempt
 * @param {(trouble: string) => void} [onTrouble]
 * @returns {Promise<T>}
 */
export async function persist(signal, attempt, onTrouble) {
  for (let pause = FIRST_PAUSE_MILLIS; ; pause = Math.min(2 * pause, LONGEST_PAUSE_MILLIS)) {
    try {
      return await attempt();
    } catch (error) {
      if (signal.aborted || !(error instanceof Refusal)) {
        throw error;
      }
      if (error.status === 401) {
        onTrouble?.("Sign in to continue.");
        await askToSignIn();
      } else if (TRANSIENT.includes(error.status)) {
        onTrouble?.("Millrace isn’t responding. Trying again.");
      } else {
        throw error;
      }
      await new Promise((resolve) => setTimeout(resolve, pause));
    }
  }
}
