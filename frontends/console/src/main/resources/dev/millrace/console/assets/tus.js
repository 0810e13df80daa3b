// Sends one file by the tus protocol (https://tus.io/protocols/resumable-upload, version 1.0).

import { BASE_PATH } from "./page.js";
import { persist, Refusal, request } from "./requests.js";

const UPLOADS = `${BASE_PATH}/api/v1/uploads`;
const TUS = { "Tus-Resumable": "1.0.0" };
const BYTES = { "Content-Type": "application/offset+octet-stream" };

/** A file of up to this size is sent in the request that creates its upload. */
const SMALL_BYTES = 8 * 2 ** 20;

/** The size of the requests that follow a failure. The first attempt sends the whole file. */
const REQUEST_BYTES = 256 * 2 ** 20;

/** The size after a failure. A browser may miss a refusal that comes while it still sends. */
const PROBE_BYTES = 2 ** 20;

/** @param {string} text */
function base64(text) {
  return btoa(String.fromCharCode(...new TextEncoder().encode(text)));
}

export class Transfer {
  sentBytes = 0;
  /** Why it waits, or empty. */
  trouble = "";
  /** A file that was stored after this preview cutoff is not replaced. Empty for no such check. */
  cutoff = "";
  /** The address of the upload, once it has one. */
  #url = "";
  #requestBytes = Infinity;

  /**
   * @param {File} file
   * @param {string} bucket
   * @param {string} key
   */
  constructor(file, bucket, key) {
    this.file = file;
    this.bucket = bucket;
    this.key = key;
  }

  /**
   * Resolves when the file is stored. After a failure or an abort, the next call continues.
   * @param {AbortSignal} signal
   * @param {() => void} onChange
   */
  async send(signal, onChange) {
    /** @param {number} bytes */
    const progress = (bytes) => {
      this.sentBytes = bytes;
      this.trouble = "";
      onChange();
    };
    await persist(signal, () => this.#attempt(signal, progress), (trouble) => {
      this.trouble = trouble;
      onChange();
    });
  }

  /**
   * @param {AbortSignal} signal
   * @param {(bytes: number) => void} progress
   */
  async #attempt(signal, progress) {
    try {
      let offset = (await this.#offset(signal)) ?? (await this.#create(signal, progress));
      while (offset < this.file.size) {
        const start = offset;
        // Chromium sends a file with less work than a slice of it.
        const whole = start === 0 && this.file.size <= this.#requestBytes;
        const answer = await request({
          method: "PATCH",
          url: this.#url,
          headers: { ...TUS, ...BYTES, "Upload-Offset": String(start) },
          body: whole ? this.file : this.file.slice(start, Math.min(start + this.#requestBytes, this.file.size)),
          onSent: (bytes) => progress(start + bytes),
        }, signal);
        offset = Number(answer.getResponseHeader("Upload-Offset"));
        this.#requestBytes = REQUEST_BYTES;
      }
    } catch (error) {
      this.#requestBytes = PROBE_BYTES;
      // A browser reports a file that has changed on the disk as a failure of the network.
      await this.file.slice(0, 1).arrayBuffer().catch(() => {
        throw new Error("The file has changed or can’t be read. Choose it again.");
      });
      throw error;
    }
  }

  /**
   * How many bytes the server has, or null when it has no such upload.
   * @param {AbortSignal} signal
   */
  async #offset(signal) {
    if (!this.#url && this.file.size > SMALL_BYTES) {
      this.#url = await this.#findUnfinished(signal);
    }
    if (!this.#url) {
      return null;
    }
    try {
      const answer = await request({ method: "HEAD", url: this.#url, headers: TUS }, signal);
      return Number(answer.getResponseHeader("Upload-Offset"));
    } catch (error) {
      if (error instanceof Refusal && [404, 410].includes(error.status)) {
        return null;
      }
      throw error;
    }
  }

  #metadata() {
    return `bucket ${base64(this.bucket)},key ${base64(this.key)},mtime ${base64(String(this.file.lastModified))}`;
  }

  /**
   * The address of an earlier upload of a file with this name, size and time, or an empty text.
   * The server knows them all, so they are found after a reload, and at another gateway.
   * @param {AbortSignal} signal
   */
  async #findUnfinished(signal) {
    for (let url = UPLOADS; url; ) {
      /** @type {{uploads: {id: string, lengthBytes: number, metadata: string}[], next?: string}} */
      const page = JSON.parse((await request({ method: "GET", url }, signal)).responseText);
      const same = page.uploads.find((it) => it.lengthBytes === this.file.size && it.metadata === this.#metadata());
      if (same) {
        return `${UPLOADS}/${same.id}`;
      }
      url = page.next ? `${UPLOADS}?after=${page.next}` : "";
    }
    return "";
  }

  /**
   * @param {AbortSignal} signal
   * @param {(bytes: number) => void} progress
   */
  async #create(signal, progress) {
    const small = this.file.size <= SMALL_BYTES;
    const headers = {
      ...TUS,
      ...(small ? BYTES : {}),
      ...(this.cutoff ? { "Millrace-Cutoff": this.cutoff } : {}),
      "Upload-Length": String(this.file.size),
      "Upload-Metadata": this.#metadata(),
    };
    const body = small ? this.file : undefined;
    const answer = await request({ method: "POST", url: UPLOADS, headers, body, onSent: progress }, signal);
    this.#url = new URL(answer.getResponseHeader("Location") ?? "", location.href).pathname;
    return Number(answer.getResponseHeader("Upload-Offset"));
  }
}
