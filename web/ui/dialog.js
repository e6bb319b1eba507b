/**
 * Modal dialogs, which can be stacked. Each open dialog adds an entry to the browser's history, so that "Back" closes the
 * dialog and stays on the page.
 *
 * The entry's `history.state.dialogs` says how many dialogs should be open, and only the `popstate` listener removes one.
 * A button or Escape therefore closes a dialog indirectly: `requestClose` marks it as closing and goes back in the history.
 * The listener then removes the topmost dialog, and goes back again until no marked dialog is left.
 *
 * If a dialog has unsaved input, `mayDiscard` asks the user first, who can choose to keep it open.
 */

import { t } from "../texts/common/index.js";
import { html, repeat } from "./html.js";
import { button } from "./layout.js";
import { mayDiscard } from "./leaving.js";
/** @import { Content } from "../types.js" */
import { rerender } from "./render.js";

/**
 * @typedef {object} Dialog
 * @property {string} title
 * @property {() => Content} render
 * @property {boolean} isWide
 * @property {(() => void)[]} onClosed The functions to call when it has closed.
 * @property {boolean} [isClosing]
 */

/**
 * @typedef {object} Question
 * @property {string} title
 * @property {Content} message
 * @property {string} confirmLabel
 * @property {string} [cancelLabel]
 * @property {boolean} [isDestructive]
 */

/**
 * The open dialogs, the topmost last.
 * @type {Dialog[]}
 */
const stack = [];

/**
 * Returns the element of the dialog at an index in `stack`. Only this module renders `<dialog>` elements.
 * @param {number} index
 */
const elementAt = (index) => document.querySelectorAll("dialog")[index];

/** How many dialogs should be open, according to the current history entry. */
const countInHistory = () => history.state?.dialogs ?? 0;

// A reload closes the dialogs, but leaves their history entries behind.
if (countInHistory()) history.go(-countInHistory());

/** Whether `history.back()` has been called, and its `popstate` has not come yet. */
let isGoingBack = false;

addEventListener("popstate", () => {
  isGoingBack = false;
  // "Forward" can lead to the entry of a dialog that has closed, and that dialog is not opened again.
  if (countInHistory() > stack.length) history.replaceState({ dialogs: stack.length }, "");
  while (stack.length > countInHistory()) {
    if (!askToClose(stack.length - 1)) {
      // The user keeps the dialog, but "Back" has already left its entry, so add that again.
      history.pushState({ dialogs: stack.length }, "");
      return;
    }
    removeTopDialog();
  }
  goBackIfClosing();
});

function removeTopDialog() {
  // Closing the element returns the focus to the button that opened it.
  elementAt(stack.length - 1)?.close();
  const dialog = stack.pop();
  rerender();
  for (const listener of dialog?.onClosed ?? []) listener();
}

/** Goes back by one entry at a time, since a browser drops calls of `history.back()` that overlap. */
function goBackIfClosing() {
  if (isGoingBack || !stack.some((dialog) => dialog.isClosing)) return;
  isGoingBack = true;
  history.back();
}

/**
 * Returns whether the dialog at an index in `stack` may close. If it has unsaved input, the user is asked.
 * @param {number} index
 */
function askToClose(index) {
  // A closing dialog takes all those above it along, without further questions.
  const itselfAndBelow = stack.slice(0, index + 1);
  if (itselfAndBelow.some((dialog) => dialog.isClosing)) return true;
  return mayDiscard(elementAt(index));
}

/**
 * Starts to close a dialog, and those above it. Returns false if the user chose to keep its input.
 * @param {Dialog} dialog
 */
function requestClose(dialog) {
  const index = stack.indexOf(dialog);
  const isAlreadyClosed = index === -1;
  if (!isAlreadyClosed && !askToClose(index)) return false;
  dialog.isClosing = true;
  goBackIfClosing();
  return true;
}

/**
 * On Escape, the browser sends "cancel", and unless that is prevented, it closes the element and sends "close".
 * @param {Dialog} dialog
 * @param {Event} event
 */
function onCancel(dialog, event) {
  // The browser does not always let the page prevent it. `onElementClosed` then asks the user instead.
  if (!event.cancelable) return;
  if (!requestClose(dialog)) event.preventDefault();
}

/**
 * Shows the element again if the browser has closed it, but the user wants to keep its input.
 * @param {Dialog} dialog
 * @param {Event} event
 */
function onElementClosed(dialog, event) {
  const element = /** @type {HTMLDialogElement} */ (event.target);
  if (!requestClose(dialog)) element.showModal();
}

/**
 * Opens a dialog, whose content gets a function `close`. When the dialog has closed, this returns what was passed to
 * `close`, or undefined if it was closed in another way.
 *
 *     const answer = await openDialog("Continue?", (close) => button("Yes", () => close("yes")));
 *
 * @template T
 * @param {string} title
 * @param {(close: (result?: T) => Promise<unknown>) => Content} renderContent
 * @returns {Promise<T | undefined>}
 */
export function openDialog(title, renderContent, { isWide = false } = {}) {
  /** @type {T | undefined} */
  let result;
  /** @type {Dialog} */
  const dialog = { title, render: () => renderContent(close), isWide, onClosed: [] };
  /** @type {Promise<T | undefined>} */
  const closed = new Promise((resolve) => {
    dialog.onClosed.push(() => resolve(result));
  });

  /**
   * Resolves when the dialog has closed.
   * @param {T} [value]
   */
  function close(value) {
    // If the dialog stays open, never resolve, so that whatever was to follow its closing does not happen.
    if (!requestClose(dialog)) return new Promise(() => {});
    result = value;
    // A promise that follows `closed` resolves after it. So the dialog's opener continues first, and can use the result
    // before the caller of `close` goes on, as a form does to refetch the screen's data.
    return Promise.resolve().then(() => closed);
  }

  stack.push(dialog);
  history.pushState({ dialogs: stack.length }, "");
  rerender();
  const element = elementAt(stack.length - 1);
  element?.showModal();
  const firstField = element?.querySelector("input:not([readonly]), select, textarea");
  if (firstField instanceof HTMLElement) firstField.focus();
  return closed;
}

/**
 * Asks before something that cannot be undone. Returns whether the user agreed.
 * @param {Question} question
 */
export async function confirm({
  title,
  message,
  confirmLabel,
  cancelLabel = t("action.cancel"),
  isDestructive = true,
}) {
  const answer = await openDialog(
    title,
    (close) => html`
      <p>${message}</p>
      <div class="buttons">
        ${button(confirmLabel, () => close(true), { variant: "primary", isDestructive })}
        ${button(cancelLabel, () => close(false))}
      </div>`,
  );
  return answer === true;
}

/** The dialog that covers the page, if any. */
export const topDialog = () => stack.findLast((dialog) => !dialog.isClosing);

/** @param {Dialog | undefined} dialog */
export const isOpen = (dialog) => stack.some((stackedDialog) => stackedDialog === dialog);

/**
 * @param {Dialog} dialog
 * @param {number} index
 * @param {Content} toast
 */
function renderDialog(dialog, index, toast) {
  /** @param {Event} event */
  const cancelListener = (event) => onCancel(dialog, event);
  /** @param {Event} event */
  const closeListener = (event) => onElementClosed(dialog, event);
  return html`
      <dialog class="ds-dialog ${dialog.isWide ? "wide" : ""}" aria-labelledby="dialog-${index}"
        @cancel=${cancelListener} @close=${closeListener}>
        <div class="heading">
          <h2 id="dialog-${index}">${dialog.title}</h2>
          ${button(t("action.close"), () => requestClose(dialog), { icon: "x", variant: "tertiary", isIconOnly: true })}
        </div>
        <div class="stack">${dialog.render()}</div>
        ${toast}
      </dialog>`;
}

/**
 * Renders all open dialogs. The app shell calls it after the rest of the page.
 * @param {(dialog: Dialog) => Content} renderToast Renders the result of a change that was made in that dialog, if any.
 */
export const renderDialogs = (renderToast) =>
  repeat(
    stack,
    (dialog) => dialog,
    (dialog, index) => renderDialog(dialog, index, renderToast(dialog)),
  );
