/**
 * Has campaign read the table in a file. The service keeps the file for less than an hour, encrypted with a key that only
 * this page has, because an address list may name residents.
 *
 * Every request is a `lookUp`. None has a lasting effect, or belongs to the action of a form that is saved meanwhile.
 */

import { lookUp } from "../../../api/client.js";
import { limits } from "../../../api/limits/campaign.js";
import { hasErrorCode } from "../../../api/requests.js";
import { checkSize, sendInParts } from "../../../features/files/upload.js";

/** @typedef {Omit<Campaign["TableRequest"], "key">} Question */

/** As long as the gateway waits. */
const READING_MS = 180_000;
const KEY_BYTES = 32;

function newKey() {
  const bytes = crypto.getRandomValues(new Uint8Array(KEY_BYTES));
  const base64 = btoa(String.fromCharCode(...bytes));
  return base64.replaceAll("+", "-").replaceAll("/", "_");
}

export class UploadedFile {
  #key = newKey();
  /**
   * The upload's id, once the whole file is sent.
   * @type {string | null}
   */
  #id = null;

  /**
   * @param {File} file
   * @param {string} unit
   */
  constructor(file, unit) {
    this.file = file;
    this.unit = unit;
  }

  /**
   * Sends the file unless the service has it, and returns its table.
   * @param {Question} question
   * @returns {Promise<Campaign["TableResponse"]>}
   */
  async read(question) {
    if (this.#id) {
      try {
        return await this.#ask(this.#id, question);
      } catch (error) {
        const hasExpired = hasErrorCode(error, "not_found");
        if (!hasExpired) throw error;
      }
    }
    this.#id = await this.#send();
    return this.#ask(this.#id, question);
  }

  async #send() {
    checkSize(this.file);
    const { id, part_bytes } = await lookUp("/campaign/uploads", { body: { unit: this.unit, size: this.file.size } });
    await sendInParts(this.file, part_bytes, (part) =>
      lookUp("/campaign/uploads/{upload_id}/parts", { path: { upload_id: id }, body: { ...part, key: this.#key } }),
    );
    return id;
  }

  /**
   * @param {string} id
   * @param {Question} question
   */
  #ask(id, question) {
    const headers = question.headers.slice(0, limits.TableRequest.headers.maxItems);
    const body = { ...question, headers, key: this.#key };
    return lookUp("/campaign/uploads/{upload_id}/table", { path: { upload_id: id }, body, timeoutMs: READING_MS });
  }
}
