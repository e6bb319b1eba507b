/** The fields that mailings and invitations share: a text with formatting, files, and a time to send. */

/** @import { Fields } from "../../parts/fields.js" */
import { post } from "../../api/client.js";
import { ApiError } from "../../api/requests.js";
import { holdsScope } from "../../api/session.js";
import { openDialog } from "../../parts/dialog.js";
import { redraw } from "../../parts/drawing.js";
import { Invalid } from "../../parts/errors.js";
import { html, nothing } from "../../parts/html.js";
import { button } from "../../parts/layout.js";
import { loadOnce, part } from "../../parts/loading.js";
import { formatInstant, instantOf } from "../../texts/formats.js";
import { replyNotice } from "./contact_address.js";
import { describeFile, formattedText } from "./formatted_text.js";
import { t } from "./texts/index.js";

/** @typedef {"size" | "count" | "type" | "program" | "content" | "unreadable"} Cause Why a file is refused. */
/** @typedef {{text: string, time: string}} Typed `time` is on the programme's clocks, as `2026-09-22T18:00`. */

const MAX_BYTES = 5_000_000;
const MAX_FILES = 20;
const ACCEPT = ".pdf,.docx,.xlsx,.pptx,.odt,.ods,.odp,.jpg,.jpeg,.png,.gif,.txt,.csv";

/** @typedef {{name: "bold" | "italic" | "heading" | "list" | "link", before: string, after: string, startsLine?: boolean}} Format */

/** The buttons below the text, with the Markdown that each puts around the selected text. @type {Format[]} */
const FORMATS = [
  { name: "bold", before: "**", after: "**" },
  { name: "italic", before: "*", after: "*" },
  { name: "heading", before: "# ", after: "", startsLine: true },
  { name: "list", before: "- ", after: "", startsLine: true },
  { name: "link", before: "[", after: "](https://)" },
];

/**
 * Marks each line of the text. Spaces stay outside, as in " **word** ", because Markdown ignores "** word **".
 * @type {(text: string, format: Format) => string}
 */
const markLines = (text, { before, after }) => text.replace(/\S(.*\S)?/g, (line) => before + line + after);

/** Puts a mark such as "- " at the start of each selected line. @type {(area: HTMLTextAreaElement, format: Format) => void} */
function formatLines(area, format) {
  const { value, selectionStart, selectionEnd } = area;
  const lineStart = value.slice(0, selectionStart).lastIndexOf("\n") + 1;
  const lines = value.slice(lineStart, selectionEnd);
  area.setRangeText(lines.trim() ? markLines(lines, format) : format.before, lineStart, selectionEnd, "end");
}

/**
 * Puts marks around the selected text, or around a sample word if none is selected. It then selects what the writer
 * must replace: the sample word, or else a link's "https://".
 * @type {(area: HTMLTextAreaElement, format: Format) => void}
 */
function formatWords(area, format) {
  const { value, selectionStart: start, selectionEnd: end } = area;
  const selected = value.slice(start, end);
  const usesSample = !selected.trim();
  const text = usesSample ? t("mailings.format.sample") : selected;
  const marked = markLines(text, format);
  area.setRangeText(marked, start, end, "end");
  if (usesSample) {
    const sampleStart = start + format.before.length;
    area.setSelectionRange(sampleStart, sampleStart + text.length);
  } else if (format.name === "link") {
    area.setSelectionRange(start + marked.lastIndexOf("(") + 1, start + marked.lastIndexOf(")"));
  }
}

/** @type {(area: HTMLTextAreaElement, format: Format) => void} */
function applyFormat(area, format) {
  if (format.startsLine) formatLines(area, format);
  else formatWords(area, format);
  area.focus();
  area.dispatchEvent(new Event("input", { bubbles: true }));
}

/** Returns null if the file cannot be read. @type {(file: File) => Promise<string | null>} */
const readBase64 = (file) =>
  new Promise((resolve) => {
    const reader = new FileReader();
    reader.onloadend = () => resolve(reader.error ? null : (String(reader.result).split(",")[1] ?? ""));
    reader.readAsDataURL(file);
  });

/** @type {(name: string, cause: Cause) => string} */
const refusal = (name, cause) => t(`mailings.file.${cause}`, { name });

/** Holds a message's text, files and time. A form draws the fields with `view`, and saves through `send` or `invite`. */
export class MessageFields {
  /** @type {(Mail["FileRequest"] & {size: number})[]} */
  #files = [];
  /** Why files that were just chosen are not attached. @type {string[]} */
  #refusals = [];

  /**
   * @param {string} unit The unit that writes.
   * @param {{text?: string, time?: string | undefined, onChange?: (typed: Typed) => void}} draft
   */
  constructor(unit, { text = "", time = "", onChange } = {}) {
    this.typed = { text, time };
    this.onChange = onChange;
    this.replyNotice = replyNotice(unit);
  }

  get files() {
    return this.#files.map(({ name, content }) => ({ name, content }));
  }

  get #sendAt() {
    const [day, time] = this.typed.time.split("T");
    return day ? instantOf(day, time) : null;
  }

  /** @param {Partial<Typed>} changes */
  #change(changes) {
    Object.assign(this.typed, changes);
    this.onChange?.(this.typed);
  }

  /** @param {HTMLInputElement} input */
  async #attach(input) {
    this.#refusals = [];
    for (const file of [...(input.files ?? [])]) {
      const cause = await this.#add(file);
      if (cause) this.#refusals.push(refusal(file.name, cause));
    }
    input.value = "";
    redraw();
  }

  /** Attaches a file, in place of any with its name. Returns why it cannot, or null. @type {(file: File) => Promise<Cause | null>} */
  async #add(file) {
    const { name, size } = file;
    const others = this.#files.filter((otherFile) => otherFile.name !== name);
    const totalBytes = others.reduce((sum, otherFile) => sum + otherFile.size, size);
    if (totalBytes > MAX_BYTES) return "size";
    if (others.length >= MAX_FILES) return "count";
    const content = await readBase64(file);
    if (content === null) return "unreadable";
    this.#files = [...others, { name, size, content }];
    return null;
  }

  /** @param {string} name */
  #remove(name) {
    this.#files = this.#files.filter((file) => file.name !== name);
    this.#refusals = [];
    redraw();
  }

  #preview() {
    const text = this.typed.text.trim();
    const formatted = loadOnce(async () => (text ? formattedText(text) : t("mailings.preview_needs")));
    const view = () => part(formatted, (content) => html`<div class="text-panel">${content}</div>`);
    return openDialog(t("mailings.preview"), view, { isWide: true });
  }

  /**
   * The defaults are an invitation's.
   * @param {Fields} fields
   * @param {string} label
   * @param {Parameters<Fields["textarea"]>[2]} options
   */
  view(fields, label = t("invite.text"), options = { isOptional: true, maxLength: 2000 }) {
    const area = () => /** @type {HTMLTextAreaElement} */ (document.getElementById(fields.idOf("text")));
    const look = /** @type {const} */ ({ variant: "tertiary", isRepeatable: true });
    return html`
      <div>
        ${fields.textarea("text", label, { ...options, value: this.typed.text, onChange: (text) => this.#change({ text }) })}
        <div class="formats">
          ${FORMATS.map((format) => button(t(`mailings.format.${format.name}`), () => applyFormat(area(), format), look))}
          ${button(t("mailings.preview"), () => this.#preview(), look)}
        </div>
      </div>
      ${this.#filesField(fields)} ${holdsScope("mail:send") ? this.#timeField(fields) : nothing} ${this.replyNotice()}`;
  }

  /** @param {Fields} fields */
  #filesField(fields) {
    const field = fields.declare("files", t("mailings.files"), { isOptional: true, hint: t("mailings.files_hint") });
    const input = () => /** @type {HTMLInputElement} */ (document.getElementById(`${field.id}-input`));
    /** @param {Mail["FileResponse"]} file */
    const row = (file) => html`<li><span class="anywhere">${describeFile(file)}</span>
      ${button(t("mailings.files_remove"), () => this.#remove(file.name), { variant: "tertiary", about: file.name })}</li>`;
    return html`<fieldset class="choices files" id=${field.id} tabindex="-1" aria-describedby=${field.describedBy}>
      <legend class="ds-label">${field.label}</legend>${field.hint}
      ${this.#files.length ? html`<ul>${this.#files.map(row)}</ul>` : nothing}
      ${field.error}
      ${this.#refusals.map((text) => html`<p class="ds-validation-message anywhere" role="alert">${text}</p>`)}
      <input id="${field.id}-input" type="file" multiple hidden accept=${ACCEPT} @change=${() => this.#attach(input())}>
      <div>${button(t("mailings.files_add"), () => input().click(), { icon: "plus", isRepeatable: true })}</div>
    </fieldset>`;
  }

  /** @param {Fields} fields */
  #timeField(fields) {
    return fields.input("send_at", t("mailings.send_at"), {
      type: "datetime-local",
      isOptional: true,
      value: this.typed.time,
      hint: t("mailings.send_at_hint"),
      invalid: t("mailings.send_at_invalid"),
      onChange: (time) => this.#change({ time }),
    });
  }

  /** Returns the sentence for a file that mail refused. @param {ApiError} error */
  explain(error) {
    const file = /** @type {{index: number, cause: Cause} | undefined} */ (error.more.file);
    return file && refusal(this.#files[file.index]?.name ?? "", file.cause);
  }

  /**
   * Makes a request with the fields' values. A refused file becomes an error at its field.
   * @param {(values: Required<Pick<Mail["InvitationRequest"], "text" | "files" | "send_at">>) => Promise<unknown>} request
   */
  async send(request) {
    try {
      await request({ text: this.typed.text.trim() || null, files: this.files, send_at: this.#sendAt });
    } catch (error) {
      const files = error instanceof ApiError && this.explain(error);
      throw files ? new Invalid({ files }) : error;
    }
  }

  /** @param {Mail["InvitationRequest"]} invitation */
  invite(invitation) {
    return this.send((values) => post("/mail/invitations", { body: { ...invitation, ...values } }));
  }

  /** Returns a sentence that says when a scheduled message will be sent. @param {string} ifAtOnce The sentence otherwise. */
  describeSending(ifAtOnce) {
    return this.#sendAt ? t("mailings.scheduled_about", { when: formatInstant(this.#sendAt) }) : ifAtOnce;
  }

  /** The files and the time, for the question before sending. */
  summary() {
    const names = this.#files.map(({ name }) => name).join(", ");
    return `${names && t("mailings.files_summary", { names })} ${this.describeSending("")}`.trim();
  }
}
