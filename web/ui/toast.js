/**
 * The toast that says what an action did. There is one toast at a time. It can also have a note about an earlier action,
 * whose outcome came to light during this one.
 */

/** @import { Content } from "../types.js" */
/** @import { Dialog } from "./dialog.js" */
import { hasUnansweredWrite } from "../api/attempts.js";
import { carryMessage, takeCarriedMessage } from "../api/storage.js";
import { forgetUnsaved } from "../api/unsaved.js";
import { t } from "../texts/common/index.js";
import { isOpen, topDialog } from "./dialog.js";
import { html, nothing } from "./html.js";
import { button } from "./layout.js";
import { rerender } from "./render.js";

/**
 * @typedef {object} Toast
 * @property {Content} text
 * @property {Content} [buttons]
 * @property {"danger" | "warning" | "info"} [colour] By default, the colour of success.
 * @property {boolean} [isUpdating]
 */

const carriedMessage = takeCarriedMessage();

/** @type {Toast | null} */
let current = carriedMessage ? { text: carriedMessage } : null;
/**
 * The note's `summary` names nobody, so it can be carried to the next page.
 * @type {{summary: string, details: Content} | null}
 */
let earlierNote = null;
/**
 * The dialog in which the action was taken. It shows the toast, since the page behind it cannot be used.
 * @type {Dialog | undefined}
 */
let originDialog;

/** @param {Toast | null} toast */
export function showToast(toast, dialog = topDialog()) {
  current = toast;
  originDialog = dialog;
  rerender();
}

/** Removes the toast at the next rendering. */
export function forgetToast() {
  current = null;
}

/**
 * Shows the toast unless there is one already.
 * @param {Toast} toast
 */
export const showToastIfNone = (toast) => current ?? showToast(toast);

/**
 * @param {Content} text
 * @param {Content} [buttons]
 */
export const showErrorToast = (text, buttons) => showToast({ text, buttons, colour: "danger" });

/**
 * Says what became of an earlier action. If the toast says that the action got no answer, the note replaces it.
 * @param {string} summary
 * @param {Content} details
 */
export function showEarlierNote(summary, details) {
  earlierNote = { summary, details };
  showToast(current?.colour === "danger" ? null : current);
}

export function forgetEarlierNote() {
  earlierNote = null;
}

/** Keeps a failure in view, although the result of another action is about to replace its toast. */
export function keepFailureAsNote() {
  if (current?.colour === "danger") earlierNote = { summary: "", details: current.text };
}

/** The button that had the focus may have left, with its row or its toast. */
export function restoreFocus() {
  if (document.activeElement !== document.body) return;
  /** @type {HTMLElement | null} */
  const next = document.querySelector(".toast button") ?? document.querySelector("main");
  next?.focus({ preventScroll: true });
}

/**
 * Opens another screen, and shows a toast there. The text is stored briefly, so it must not name a person.
 * @param {string} url
 * @param {string} text
 * @returns {Promise<never>}
 */
export function navigateWithToast(url, text) {
  carryMessage(`${earlierNote?.summary ?? ""} ${text}`.trim());
  forgetUnsaved();
  location.assign(url);
  return new Promise(() => {});
}

function dismiss() {
  earlierNote = null;
  showToast(null);
  restoreFocus();
}

/**
 * Renders the toast in the dialog in which the action was taken, or on the page if that dialog has closed.
 * @param {Dialog} [dialog] The dialog that is being rendered, or undefined for the page.
 */
export function renderToast(dialog) {
  const owner = isOpen(originDialog) ? originDialog : undefined;
  // An unanswered write is forgotten with the page, so leaving the page asks first.
  const guard = dialog ? nothing : html`<span hidden ?data-unsaved=${hasUnansweredWrite()}></span>`;
  return html`${guard}${dialog === owner ? renderCurrent() : nothing}`;
}

function renderCurrent() {
  const { text, buttons, isUpdating, colour } = current ?? {};
  const note = earlierNote && html`<p class="earlier">${earlierNote.summary} ${earlierNote.details}</p>`;
  const canDismiss = (text || note) && !isUpdating;
  return html`
    <div class="toast ${isUpdating ? "updating" : ""}" role="status" data-color=${colour ?? (note && !text ? "info" : "success")}>
      ${note ?? nothing}
      ${text ? html`<p>${text}</p>` : nothing}
      ${buttons ?? nothing}
      ${canDismiss ? button(t("action.close"), dismiss, { icon: "x", variant: "tertiary", isIconOnly: true }) : nothing}
    </div>`;
}
