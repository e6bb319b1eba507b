/**
 * The toast that says what a change did, and offers to undo it. There is one toast at a time.
 *
 * `runMutation` runs a button's change, and shows "Waiting" if it is slow. `refetchAndShowToast` then reloads the screen's
 * data, shows "Updating" if that is slow, and finally shows the result. A form saves by itself, and calls only
 * `refetchAndShowToast`.
 */

import { forgetUnsaved } from "../api/unsaved.js";
import { t } from "../texts/common/index.js";
import { confirm, isOpen, topDialog } from "./dialog.js";
import { describeFailedChange } from "./errors.js";
import { html, nothing } from "./html.js";
import { button } from "./layout.js";
/** @import { Content } from "../types.js" */
/** @import { Dialog, Question } from "./dialog.js" */
/** @import { ErrorFormatter } from "./errors.js" */
import { rerender } from "./render.js";
import { refetchAll, refetchChanged } from "./resource.js";

/**
 * What a change did, and how to take it back. `href` is the page of what it made, and `next` a button for the next step.
 * A paged list returns to its first page after a change, unless `rowId` names the changed row. Then it keeps the pages
 * before that row as they are, so don't give it if they can change too, for example when a renamed row sorts earlier.
 * `undone` replaces the usual confirmation of an undo, if the user must know more.
 * @typedef {{successMessage: string, href?: string, next?: Content, rowId?: string, undo?: () => Promise<unknown>, undone?: string}} MutationResult
 */

/** The key under which `navigateWithToast` stores a toast for the next page. */
const CARRIED_TOAST_KEY = "toast";
const SLOW_CHANGE_MS = 1500;
const SLOW_RELOAD_MS = 300;

const FAILURE_COLOUR = "danger";

/**
 * The toast that is shown.
 * @type {{text: Content, next?: Content, undo?: MutationResult["undo"], undone?: string, rowId?: string, colour?: "danger" | "info", isUpdating?: boolean} | null}
 */
let current = sessionStorage.getItem(CARRIED_TOAST_KEY) ? { text: sessionStorage.getItem(CARRIED_TOAST_KEY) } : null;
sessionStorage.removeItem(CARRIED_TOAST_KEY);
/** Whether `runMutation` is running a change. */
let isBusy = false;
/**
 * The dialog in which the change was made. It shows the toast, since the page behind it cannot be used.
 * @type {Dialog | undefined}
 */
let originDialog;

/**
 * Loads the screen's data again, and shows what was done.
 * @param {MutationResult | void} result
 */
export async function refetchAndShowToast(result) {
  // The last change's undo must not stand beside this change's result.
  current = null;
  originDialog = topDialog();
  const slow = result ? setTimeout(showUpdating, SLOW_RELOAD_MS) : undefined;
  await refetchChanged(result?.rowId);
  clearTimeout(slow);
  const link = result?.href ? html` <a href=${result.href}>${t("action.open")}</a>` : nothing;
  current = result
    ? {
        text: html`${result.successMessage}${link}`,
        next: result.next,
        undo: result.undo,
        undone: result.undone,
        rowId: result.rowId,
      }
    : null;
  rerender();
  restoreFocus();
}

/** @param {Content} text */
export function showErrorToast(text) {
  current = { text, colour: FAILURE_COLOUR };
  originDialog = topDialog();
  rerender();
}

/** The button that had the focus may have left, with its row or its toast. */
function restoreFocus() {
  if (document.activeElement !== document.body) return;
  /** @type {HTMLElement | null} */
  const next = document.querySelector(".toast button") ?? document.querySelector("main");
  next?.focus({ preventScroll: true });
}

/** Says that the data is being reloaded. Otherwise the old data would suggest that the change had failed. */
function showUpdating() {
  current ??= { text: t("action.updating"), isUpdating: true };
  rerender();
}

function showWaiting() {
  current = { text: t("action.waiting"), colour: "info" };
  originDialog = topDialog();
  rerender();
}

/**
 * Runs the change that a button asks for, and reports its result or its failure. A second tap meanwhile is ignored.
 * @param {() => Promise<MutationResult | void>} change
 * @param {ErrorFormatter} [formatError]
 */
export async function runMutation(change, formatError) {
  if (isBusy) return;
  isBusy = true;
  document.body.classList.add("busy");
  const slow = setTimeout(showWaiting, SLOW_CHANGE_MS);
  const [result] = await Promise.allSettled([Promise.resolve().then(change)]);
  // Stop being busy before the reload. Its parts appear one by one, and a tap on one of their buttons must not be ignored.
  clearTimeout(slow);
  isBusy = false;
  document.body.classList.remove("busy");
  if (result.status === "fulfilled") return refetchAndShowToast(result.value);
  showErrorToast(describeFailedChange(result.reason, formatError));
  // The change may have failed because the page was out of date.
  refetchAll();
}

/**
 * As `runMutation`, for a change that cannot be undone: it asks first.
 * @param {Question} question
 * @param {Parameters<typeof runMutation>} change
 */
export async function confirmAndMutate(question, ...change) {
  if (await confirm(question)) await runMutation(...change);
}

/**
 * Opens another screen, and shows a toast there. The text is stored briefly, so it must not name a person.
 * @param {string} url
 * @param {string} successMessage
 * @returns {Promise<never>}
 */
export function navigateWithToast(url, successMessage) {
  sessionStorage.setItem(CARRIED_TOAST_KEY, successMessage);
  forgetUnsaved();
  location.assign(url);
  return new Promise(() => {});
}

/** @param {() => Promise<unknown>} undo */
async function runUndo(undo) {
  const { rowId, undone = t("action.undone") } = current ?? {};
  await runMutation(async () => {
    await undo();
    return { successMessage: undone, rowId };
  });
  // If the undo failed, the toast now says so. Keep the button, so that it can be tried again.
  if (current?.colour === FAILURE_COLOUR) current = { ...current, undo, undone, rowId };
  rerender();
  restoreFocus();
}

function dismiss() {
  current = null;
  rerender();
  restoreFocus();
}

/**
 * Renders the toast in the dialog in which the change was made, or on the page if that dialog has closed.
 * @param {Dialog} [dialog] The dialog that is being rendered, or undefined for the page.
 */
export function renderToast(dialog) {
  const owner = isOpen(originDialog) ? originDialog : undefined;
  if (dialog !== owner) return nothing;
  const { text, next, undo, isUpdating, colour = "success" } = current ?? {};
  return html`
    <div class="toast ${isUpdating ? "updating" : ""}" role="status" data-color=${colour}>
      ${text ? html`<p>${text}</p>` : nothing}
      ${next ?? nothing}
      ${undo ? button(t("action.undo"), () => runUndo(undo), { icon: "undo-2" }) : nothing}
      ${text && !isUpdating ? button(t("action.close"), dismiss, { icon: "x", variant: "tertiary", isIconOnly: true }) : nothing}
    </div>`;
}
