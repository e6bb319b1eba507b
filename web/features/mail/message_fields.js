/** The fields that mailings and invitations share: a text with formatting, files, and a time to send. */

/** @import { Fields, Values } from "../../ui/fields.js" */
import { post } from "../../api/client.js";
import { limits } from "../../api/limits/mail.js";
import { ApiError } from "../../api/requests.js";
import { sessionHasScope } from "../../api/session.js";
import { formatInstant, instantOf } from "../../texts/formats.js";
import { openDialog } from "../../ui/dialog.js";
import { ValidationError } from "../../ui/errors.js";
import { html, nothing } from "../../ui/html.js";
import { button, tag } from "../../ui/layout.js";
import { rerender } from "../../ui/render.js";
import { createStaticResource, renderResource } from "../../ui/resource.js";
import { createReplyNotice } from "./contact_address.js";
import { formatButtons } from "./format_buttons.js";
import { describeFile, formattedText } from "./formatted_text.js";
import { confirmInvitation } from "./invitation_result.js";
import { t } from "./texts/index.js";

/**
 * Why a file is refused.
 * @typedef {"size" | "count" | "type" | "program" | "content" | "unreadable"} Cause
 */

const MAX_BYTES = 5_000_000;
const MAX_FILES = limits.MailingRequest.files.maxItems;
const ACCEPT = ".pdf,.docx,.xlsx,.pptx,.odt,.ods,.odp,.jpg,.jpeg,.png,.gif,.txt,.csv";

/** @type {(file: File) => Promise<string>} */
const readBase64 = (file) =>
  new Promise((resolve) => {
    const reader = new FileReader();
    reader.onloadend = () => resolve(String(reader.result).split(",")[1] ?? "");
    reader.readAsDataURL(file);
  });

/** @type {(values: Values) => File[]} */
const filesIn = (values) => values.get("files") ?? [];

/**
 * Returns the instant at which to send, or null for at once.
 * @param {Values} values
 */
function sendAtIn(values) {
  const [day, time] = values.text("send_at").split("T");
  return day ? instantOf(day, time) : null;
}

/**
 * Numbers a name that is taken, so that the writer and the recipients can tell the files apart.
 * A second `minutes.pdf` becomes `minutes (2).pdf`.
 * @param {string} name
 * @param {File[]} files
 */
function unusedName(name, files) {
  const takenNames = new Set(files.map((file) => file.name));
  let candidate = name;
  for (let number = 2; takenNames.has(candidate); number++) {
    candidate = name.replace(/(\.[^.]*)?$/, ` (${number})$1`);
  }
  return candidate;
}

/**
 * Attaches a copy of a file, since the original can change before it is sent. Returns why it cannot, or null.
 * @type {(fields: Fields, file: File) => Promise<Cause | null>}
 */
async function tryToAttach(fields, file) {
  const totalBytes = filesIn(fields.values).reduce((sum, otherFile) => sum + otherFile.size, file.size);
  if (totalBytes > MAX_BYTES) return "size";
  if (filesIn(fields.values).length >= MAX_FILES) return "count";
  const content = await file.arrayBuffer().catch(() => null);
  if (content === null) return "unreadable";
  const files = filesIn(fields.values);
  fields.set("files", [...files, new File([content], unusedName(file.name, files))]);
  return null;
}

/** @param {string} text */
function preview(text) {
  const formatted = createStaticResource(async () => (text ? formattedText(text) : t("mailings.preview_needs")));
  const renderPreview = () => renderResource(formatted, (content) => html`<div class="text-panel">${content}</div>`);
  return openDialog(t("mailings.preview"), renderPreview, { isWide: true });
}

/** @type {(name: string, cause: Cause) => string} */
const describeRefusal = (name, cause) => t(`mailings.file.${cause}`, { name });

/**
 * Returns a sentence that says when a scheduled message will be sent.
 * @param {string | null} sendAt
 * @param {string} ifAtOnce The sentence otherwise.
 */
export const describeSending = (sendAt, ifAtOnce) =>
  sendAt ? t("mailings.scheduled_about", { when: formatInstant(sendAt) }) : ifAtOnce;

/** A form renders these fields with `render`, and saves through `send` or `invite`. */
export class MessageFields {
  /**
   * Why files that were just chosen are not attached.
   * @type {string[]}
   */
  #refusals = [];
  /**
   * The names of the draft's files, which are too large to keep over a reload. Nothing is sent until the writer has
   * attached each of them again, or removed it.
   * @type {string[]}
   */
  #lostNames;

  /**
   * @param {string} unit The unit that writes.
   * @param {{text?: string, time?: string | undefined, fileNames?: string[] | undefined, onChange?: () => void}} draft
   *   What the fields hold at first.
   *   `time` is when to send, such as `2026-09-22T18:00` in the programme's time zone.
   */
  constructor(unit, draft = {}) {
    this.draft = draft;
    this.#lostNames = draft.fileNames ?? [];
    this.renderReplyNotice = createReplyNotice(unit);
  }

  /**
   * The names of the message's files, for a draft to keep.
   * @param {Values} values
   */
  fileNames(values) {
    return [...filesIn(values).map(({ name }) => name), ...this.#lostNames];
  }

  /** @param {string} name */
  #forgetLostFile(name) {
    this.#lostNames = this.#lostNames.filter((lostName) => lostName !== name);
    this.draft.onChange?.();
    rerender();
  }

  /** Throws ValidationError if the message would go without one of the draft's files. */
  checkFiles() {
    if (this.#lostNames.length) throw new ValidationError({ files: t("mailings.files_lost") });
  }

  /** @type {(fields: Fields, input: HTMLInputElement) => Promise<void>} */
  async #attachChosenFiles(fields, input) {
    this.#refusals = [];
    for (const file of [...(input.files ?? [])]) {
      const cause = await tryToAttach(fields, file);
      if (cause) this.#refusals.push(describeRefusal(file.name, cause));
      else this.#forgetLostFile(file.name);
    }
    input.value = "";
    rerender();
  }

  /**
   * Renders the fields. The default label and options suit an invitation, whose text is optional.
   * @param {Fields} fields
   * @param {string} label
   * @param {Parameters<Fields["textarea"]>[2]} options
   */
  render(fields, label = t("invite.text"), options = { isOptional: true, ...limits.InvitationRequest.text }) {
    const area = () => /** @type {HTMLTextAreaElement} */ (document.getElementById(fields.idOf("text")));
    const controlOptions = /** @type {const} */ ({ variant: "tertiary", isRepeatable: true });
    return html`
      <div>
        ${fields.textarea("text", label, { ...options, value: this.draft.text, onChange: () => this.draft.onChange?.() })}
        <div class="formats">
          ${formatButtons(area, controlOptions)}
          ${button(t("mailings.preview"), () => preview(fields.values.text("text")), controlOptions)}
        </div>
      </div>
      ${this.#renderFilesField(fields)} ${sessionHasScope("mail:send") ? this.#renderTimeField(fields) : nothing} ${this.renderReplyNotice()}`;
  }

  /** @param {Fields} fields */
  #renderFilesField(fields) {
    const field = fields.declare("files", t("mailings.files"), { isOptional: true, hint: t("mailings.files_hint") });
    const files = fields.state("files", /** @type {File[]} */ ([]));
    const input = () => /** @type {HTMLInputElement} */ (document.getElementById(`${field.id}-input`));
    /** @param {File} removed */
    const remove = (removed) => {
      this.#refusals = [];
      files.set(files.value.filter((file) => file !== removed));
      this.draft.onChange?.();
    };
    /** @param {string} name */
    const renderLostRow = (
      name,
    ) => html`<li><span class="anywhere">${name} ${tag(t("mailings.files_attach_again"), "warning")}</span>
      ${button(t("mailings.files_remove"), () => this.#forgetLostFile(name), { variant: "tertiary", ariaContext: name })}</li>`;
    /** @param {File} file */
    const renderRow = (file) => html`<li><span class="anywhere">${describeFile(file)}</span>
      ${button(t("mailings.files_remove"), () => remove(file), { variant: "tertiary", ariaContext: file.name })}</li>`;
    const rows = [...files.value.map(renderRow), ...this.#lostNames.map(renderLostRow)];
    return html`<fieldset class="choices files" id=${field.id} tabindex="-1" aria-describedby=${field.describedBy}>
      <legend class="ds-label">${field.label}</legend>${field.hint}
      ${rows.length ? html`<ul>${rows}</ul>` : nothing}
      ${field.error}
      ${this.#refusals.map((text) => html`<p class="ds-validation-message anywhere" role="alert">${text}</p>`)}
      <input id="${field.id}-input" type="file" multiple hidden accept=${ACCEPT} @change=${() => this.#attachChosenFiles(fields, input())}>
      <div>${button(t("mailings.files_add"), () => input().click(), { icon: "plus", isRepeatable: true })}</div>
    </fieldset>`;
  }

  /** @param {Fields} fields */
  #renderTimeField(fields) {
    return fields.input("send_at", t("mailings.send_at"), {
      type: "datetime-local",
      isOptional: true,
      value: this.draft.time,
      hint: t("mailings.send_at_hint"),
      errorMessage: t("mailings.send_at_invalid"),
      onChange: () => this.draft.onChange?.(),
    });
  }

  /**
   * Makes a request with the fields' values. A refused file becomes an error at its field.
   * @template T
   * @param {Values} values
   * @param {(message: Required<Pick<Mail["InvitationRequest"], "text" | "files" | "send_at">>) => Promise<T>} request
   */
  async send(values, request) {
    const files = await Promise.all(
      filesIn(values).map(async (file) => ({ name: file.name, content: await readBase64(file) })),
    );
    try {
      return await request({ text: values.optional("text"), files, send_at: sendAtIn(values) });
    } catch (error) {
      if (!(error instanceof ApiError && error.more.file)) throw error;
      const { index, cause } = /** @type {{index: number, cause: Cause}} */ (error.more.file);
      throw new ValidationError({ files: describeRefusal(files[index]?.name ?? "", cause) });
    }
  }

  /**
   * Sends an invitation, which gets the form's id. The result says how many it reaches, and whom it skips.
   * @param {Values} values
   * @param {Mail["InvitationRequest"]} invitation
   * @param {string} [consequence] A sentence about what follows, if the invitation reaches anybody.
   */
  async invite(values, invitation, consequence) {
    const started = await this.send(values, (message) =>
      post("/mail/invitations", { body: { id: values.id, ...invitation, ...message } }),
    );
    return confirmInvitation(started, consequence);
  }

  /**
   * The files and the time, for the question before sending.
   * @param {Values} values
   */
  summary(values) {
    const names = filesIn(values).map(({ name }) => name);
    const attached = names.length ? t("mailings.files_summary", { names: names.join(", ") }) : "";
    return `${attached} ${describeSending(sendAtIn(values), "")}`.trim();
  }
}
