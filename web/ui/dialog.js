/**
 * Dialogs. An open dialog is a step in the history, so "Back" closes it and stays on the page.
 *
 * `history.state.dialogs` says how many dialogs should be open, and only the `popstate` listener removes one. A button
 * or Escape therefore closes a dialog indirectly: `close` marks it as closing and goes back one step, and the listener
 * then removes the topmost dialog, and goes back again until no marked dialog is left.
 */

import { t } from "../texts/common/index.js";
import { html, repeat } from "./html.js";
import { button } from "./layout.js";
import { mayDiscard } from "./leaving.js";
/** @import { Content } from "../types.js" */
import { rerender } from "./render.js";

/** @typedef {{title: string, render: () => Content, isWide: boolean, onClosed: () => void, isClosing?: boolean}} Dialog */
/** @typedef {{title: string, message: Content, confirmLabel: string, cancelLabel?: string, isDestructive?: boolean}} Question */

/**
 * The open dialogs, the topmost last.
 * @type {Dialog[]}
 */
const stack = [];

/** @param {number} index */
const elementAt = (index) => document.querySelectorAll("dialog")[index];

// A reload closes the dialogs, but leaves their steps behind.
if (history.state?.dialogs) history.go(-history.state.dialogs);

/** Whether `history.back()` has been called, and its `popstate` has not come yet. */
let isGoingBack = false;

addEventListener("popstate", () => {
  isGoingBack = false;
  // "Forward" leads to the step of a dialog that has closed.
  if (history.state?.dialogs > stack.length) history.replaceState({ dialogs: stack.length }, "");
  while (stack.length > (history.state?.dialogs ?? 0)) {
    if (!mayClose(stack[stack.length - 1])) {
      // The user keeps the dialog, but "Back" has already left its step, so add that again.
      history.pushState({ dialogs: stack.length }, "");
      return;
    }
    // Closing the element returns the focus to the button that opened it.
    elementAt(stack.length - 1)?.close();
    const dialog = stack.pop();
    rerender();
    dialog?.onClosed();
  }
  goBack();
});

/** Takes one step at a time, since a browser drops steps that are asked for at once. */
function goBack() {
  if (isGoingBack || !stack.some((dialog) => dialog.isClosing)) return;
  isGoingBack = true;
  history.back();
}

/**
 * Returns whether the dialog may close. If it has unsaved input, the user is asked.
 * @param {Dialog | undefined} dialog
 */
function mayClose(dialog) {
  const index = dialog ? stack.indexOf(dialog) : -1;
  const itselfAndBelow = stack.slice(0, index + 1);
  const isAlreadyDecided = itselfAndBelow.some(({ isClosing }) => isClosing);
  return isAlreadyDecided || mayDiscard(elementAt(index));
}

/**
 * Closes a dialog, and those above it. Returns false if the user chose to keep its input.
 * @param {Dialog} dialog
 */
function close(dialog) {
  if (!mayClose(dialog)) return false;
  dialog.isClosing = true;
  goBack();
  return true;
}

/**
 * Handles Escape, for which the browser sends "cancel" and then "close". If the user wants to keep the input, "cancel"
 * is prevented. A browser does not always allow that, and the dialog is then shown again on "close".
 * A dialog that `popstate` has removed also gets "close", which does nothing, since it is no longer on the stack.
 * @type {(dialog: Dialog) => (event: Event & {target: HTMLDialogElement}) => void}
 */
const onEscape = (dialog) => (event) => {
  if (event.type === "cancel" && !event.cancelable) return;
  if (close(dialog)) return;
  if (event.type === "cancel") event.preventDefault();
  else event.target.showModal();
};

/**
 * Opens a dialog. When it has closed, returns what its view passed to `close`, or undefined.
 * @template T
 * @param {string} title
 * @param {(close: (result?: T) => Promise<unknown>) => Content} view
 * @returns {Promise<T | undefined>}
 */
export function openDialog(title, view, { isWide = false } = {}) {
  /** @type {T | undefined} */
  let result;
  /** @param {T} [value] */
  function closeWith(value) {
    // If the dialog stays open, never resolve, so that whatever was to follow its closing does not happen.
    if (!close(dialog)) return new Promise(() => {});
    result = value;
    // The extra step lets the code that awaits `openDialog` continue before the code that awaits `close`.
    return Promise.resolve().then(() => closed);
  }
  /** @type {Dialog} */
  const dialog = { title, render: () => view(closeWith), isWide, onClosed() {} };
  /** @type {Promise<T | undefined>} */
  const closed = new Promise((resolve) => {
    dialog.onClosed = () => resolve(result);
  });
  stack.push(dialog);
  history.pushState({ dialogs: stack.length }, "");
  rerender();
  const element = elementAt(stack.length - 1);
  element?.showModal();
  /** @type {HTMLElement | null | undefined} */ (
    element?.querySelector("input:not([readonly]), select, textarea")
  )?.focus();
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

/** @param {(dialog: Dialog) => Content} notice */
export const dialogs = (notice) =>
  repeat(
    stack,
    (dialog) => dialog,
    (dialog, index) => html`
      <dialog class="ds-dialog ${dialog.isWide ? "wide" : ""}" aria-labelledby="dialog-${index}"
        @cancel=${onEscape(dialog)} @close=${onEscape(dialog)}>
        <div class="heading">
          <h2 id="dialog-${index}">${dialog.title}</h2>
          ${button(t("action.close"), () => close(dialog), { icon: "x", variant: "tertiary", isIconOnly: true })}
        </div>
        <div class="stack">${dialog.render()}</div>
        ${notice(dialog)}
      </dialog>`,
  );
