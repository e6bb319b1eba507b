/** The fields that mailings and invitations share: a text with formatting, files, and a time to send. */

/** @import { Fields } from "../../ui/fields.js" */
import { post } from "../../api/client.js";
import { ApiError } from "../../api/requests.js";
import { sessionHasScope } from "../../api/session.js";
import { formatInstant, instantOf } from "../../texts/formats.js";
import { openDialog } from "../../ui/dialog.js";
import { ValidationError } from "../../ui/errors.js";
import { html, nothing } from "../../ui/html.js";
import { button } from "../../ui/layout.js";
import { rerender } from "../../ui/render.js";
import { createStaticResource, renderResource } from "../../ui/resource.js";
import { createReplyNotice } from "./contact_address.js";
import { formatButtons } from "./format_buttons.js";
import { describeFile, formattedText } from "./formatted_text.js";
import { t } from "./texts/index.js";

/**
 * Why a file is refused.
 * @typedef {"size" | "count" | "type" | "program" | "content" | "unreadable"} Cause
 */
/**
 * `time` is when to send, such as `2026-09-22T18:00` in the programme's time zone, or empty for at once.
 * @typedef {{text: string, time: string}} MessageDraft
 */

const MAX_BYTES = 5_000_000;
const MAX_FILES = 20;
const ACCEPT = ".pdf,.docx,.xlsx,.pptx,.odt,.ods,.odp,.jpg,.jpeg,.png,.gif,.txt,.csv";

/**
 * Returns null if the file cannot be read.
 * @type {(file: File) => Promise<string | null>}
 */
const readBase64 = (file) =>
  new Promise((resolve) => {
    const reader = new FileReader();
    reader.onloadend = () => resolve(reader.error ? null : (String(reader.result).split(",")[1] ?? ""));
    reader.readAsDataURL(file);
  });

/** @type {(name: string, cause: Cause) => string} */
const describeRefusal = (name, cause) => t(`mailings.file.${cause}`, { name });

/** Holds a message's text, files and time. A form renders the fields with `render`, and saves through `send` or `invite`. */
export class MessageFields {
  /** @type {(Mail["FileRequest"] & {size: number})[]} */
  #files = [];
  /**
   * Why files that were just chosen are not attached.
   * @type {string[]}
   */
  #refusals = [];

  /**
   * @param {string} unit The unit that writes.
   * @param {{text?: string, time?: string | undefined, onChange?: (typed: MessageDraft) => void}} draft
   */
  constructor(unit, { text = "", time = "", onChange } = {}) {
    this.typed = { text, time };
    this.onChange = onChange;
    this.renderReplyNotice = createReplyNotice(unit);
  }

  /** The files as a request has them. */
  get files() {
    return this.#files.map(({ name, content }) => ({ name, content }));
  }

  /** The instant at which to send, or null for at once. */
  get #sendAt() {
    const [day, time] = this.typed.time.split("T");
    return day ? instantOf(day, time) : null;
  }

  /** @param {Partial<MessageDraft>} changes */
  #change(changes) {
    Object.assign(this.typed, changes);
    this.onChange?.(this.typed);
  }

  /** @param {HTMLInputElement} input */
  async #attachChosenFiles(input) {
    this.#refusals = [];
    for (const file of [...(input.files ?? [])]) {
      const cause = await this.#tryToAttach(file);
      if (cause) this.#refusals.push(describeRefusal(file.name, cause));
    }
    input.value = "";
    rerender();
  }

  /**
   * Attaches a file. Returns why it cannot, or null.
   * @type {(file: File) => Promise<Cause | null>}
   */
  async #tryToAttach(file) {
    const { name, size } = file;
    const totalBytes = this.#files.reduce((sum, otherFile) => sum + otherFile.size, size);
    if (totalBytes > MAX_BYTES) return "size";
    if (this.#files.length >= MAX_FILES) return "count";
    const content = await readBase64(file);
    if (content === null) return "unreadable";
    this.#files.push({ name: this.#unusedName(name), size, content });
    return null;
  }

  /**
   * Numbers a name that is taken, so that the writer and the recipients can tell the files apart.
   * A second `minutes.pdf` becomes `minutes (2).pdf`.
   * @param {string} name
   */
  #unusedName(name) {
    const takenNames = new Set(this.#files.map((file) => file.name));
    let candidate = name;
    for (let number = 2; takenNames.has(candidate); number++) {
      candidate = name.replace(/(\.[^.]*)?$/, ` (${number})$1`);
    }
    return candidate;
  }

  /** @param {string} name */
  #remove(name) {
    this.#files = this.#files.filter((file) => file.name !== name);
    this.#refusals = [];
    rerender();
  }

  #preview() {
    const text = this.typed.text.trim();
    const formatted = createStaticResource(async () => (text ? formattedText(text) : t("mailings.preview_needs")));
    const renderPreview = () => renderResource(formatted, (content) => html`<div class="text-panel">${content}</div>`);
    return openDialog(t("mailings.preview"), renderPreview, { isWide: true });
  }

  /**
   * Renders the fields. The default label and options suit an invitation, whose text is optional.
   * @param {Fields} fields
   * @param {string} label
   * @param {Parameters<Fields["textarea"]>[2]} options
   */
  render(fields, label = t("invite.text"), options = { isOptional: true, maxLength: 2000 }) {
    const area = () => /** @type {HTMLTextAreaElement} */ (document.getElementById(fields.idOf("text")));
    const controlOptions = /** @type {const} */ ({ variant: "tertiary", isRepeatable: true });
    return html`
      <div>
        ${fields.textarea("text", label, { ...options, value: this.typed.text, onChange: (text) => this.#change({ text }) })}
        <div class="formats">
          ${formatButtons(area, controlOptions)}
          ${button(t("mailings.preview"), () => this.#preview(), controlOptions)}
        </div>
      </div>
      ${this.#renderFilesField(fields)} ${sessionHasScope("mail:send") ? this.#renderTimeField(fields) : nothing} ${this.renderReplyNotice()}`;
  }

  /** @param {Fields} fields */
  #renderFilesField(fields) {
    const field = fields.declare("files", t("mailings.files"), { isOptional: true, hint: t("mailings.files_hint") });
    const input = () => /** @type {HTMLInputElement} */ (document.getElementById(`${field.id}-input`));
    /** @param {Mail["FileResponse"]} file */
    const renderRow = (file) => html`<li><span class="anywhere">${describeFile(file)}</span>
      ${button(t("mailings.files_remove"), () => this.#remove(file.name), { variant: "tertiary", ariaContext: file.name })}</li>`;
    return html`<fieldset class="choices files" id=${field.id} tabindex="-1" aria-describedby=${field.describedBy}>
      <legend class="ds-label">${field.label}</legend>${field.hint}
      ${this.#files.length ? html`<ul>${this.#files.map(renderRow)}</ul>` : nothing}
      ${field.error}
      ${this.#refusals.map((text) => html`<p class="ds-validation-message anywhere" role="alert">${text}</p>`)}
      <input id="${field.id}-input" type="file" multiple hidden accept=${ACCEPT} @change=${() => this.#attachChosenFiles(input())}>
      <div>${button(t("mailings.files_add"), () => input().click(), { icon: "plus", isRepeatable: true })}</div>
    </fieldset>`;
  }

  /** @param {Fields} fields */
  #renderTimeField(fields) {
    return fields.input("send_at", t("mailings.send_at"), {
      type: "datetime-local",
      isOptional: true,
      value: this.typed.time,
      hint: t("mailings.send_at_hint"),
      errorMessage: t("mailings.send_at_invalid"),
      onChange: (time) => this.#change({ time }),
    });
  }

  /**
   * Returns the sentence for a file that the mail service refused, or undefined for any other error.
   * @param {ApiError} error
   */
  describeFileError(error) {
    const file = /** @type {{index: number, cause: Cause} | undefined} */ (error.more.file);
    return file && describeRefusal(this.#files[file.index]?.name ?? "", file.cause);
  }

  /**
   * Makes a request with the fields' values. A refused file becomes an error at its field.
   * @param {(values: Required<Pick<Mail["InvitationRequest"], "text" | "files" | "send_at">>) => Promise<unknown>} request
   */
  async send(request) {
    try {
      await request({ text: this.typed.text.trim() || null, files: this.files, send_at: this.#sendAt });
    } catch (error) {
      const fileRefusal = error instanceof ApiError && this.describeFileError(error);
      throw fileRefusal ? new ValidationError({ files: fileRefusal }) : error;
    }
  }

  /** @param {Mail["InvitationRequest"]} invitation */
  invite(invitation) {
    return this.send((values) => post("/mail/invitations", { body: { ...invitation, ...values } }));
  }

  /**
   * Returns a sentence that says when a scheduled message will be sent.
   * @param {string} ifAtOnce The sentence otherwise.
   */
  describeSending(ifAtOnce) {
    return this.#sendAt ? t("mailings.scheduled_about", { when: formatInstant(this.#sendAt) }) : ifAtOnce;
  }

  /** The files and the time, for the question before sending. */
  summary() {
    const names = this.#files.map(({ name }) => name).join(", ");
    const attached = names ? t("mailings.files_summary", { names }) : "";
    return `${attached} ${this.describeSending("")}`.trim();
  }
}
