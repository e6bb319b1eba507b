/** Dialogs. An open dialog is a step in the history, so "Back" closes it and stays on the page. */

import { t } from "../texts/common/index.js";
/** @import { Content } from "../types.js" */
import { redraw } from "./drawing.js";
import { html, repeat } from "./html.js";
import { button } from "./layout.js";

/** @typedef {{title: string, view: () => Content, isWide: boolean, onClosed: () => void, isClosing?: boolean}} Dialog */
/** @typedef {{title: string, consequence: Content, action: string, isDestructive?: boolean}} Question */

/** The open dialogs, the topmost last. @type {Dialog[]} */
const stack = [];

/** @param {number} index */
const elementAt = (index) => document.querySelectorAll("dialog")[index];

// A reload closes the dialogs, but leaves their steps behind.
if (history.state?.dialogs) history.go(-history.state.dialogs);

let isGoingBack = false;

addEventListener("popstate", () => {
  isGoingBack = false;
  // "Forward" leads to the step of a dialog that has closed.
  if (history.state?.dialogs > stack.length) history.replaceState({ dialogs: stack.length }, "");
  while (stack.length > (history.state?.dialogs ?? 0)) {
    // Closing the element returns the focus to the button that opened it.
    elementAt(stack.length - 1)?.close();
    const dialog = stack.pop();
    redraw();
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

/** Closes a dialog, and those above it. @param {Dialog} dialog */
function close(dialog) {
  dialog.isClosing = true;
  goBack();
}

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
  /** @type {Promise<T | undefined>} */
  const closed = new Promise((resolve) => {
    /** @param {T} [value] */
    const closeWith = (value) => {
      result = value;
      close(dialog);
      return Promise.resolve().then(() => closed);
    };
    /** @type {Dialog} */
    const dialog = { title, view: () => view(closeWith), isWide, onClosed: () => resolve(result) };
    stack.push(dialog);
  });
  history.pushState({ dialogs: stack.length }, "");
  redraw();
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
export async function confirm({ title, consequence, action, isDestructive = true }) {
  const answer = await openDialog(
    title,
    (close) => html`
      <p>${consequence}</p>
      <div class="buttons">
        ${button(action, () => close(true), { variant: "primary", isDestructive })}
        ${button(t("action.cancel"), () => close(false))}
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
      <dialog class="ds-dialog ${dialog.isWide ? "wide" : ""}" aria-labelledby="dialog-${index}" @close=${() => close(dialog)}>
        <div class="heading">
          <h2 id="dialog-${index}">${dialog.title}</h2>
          ${button(t("action.close"), () => close(dialog), { icon: "x", variant: "tertiary", isIconOnly: true })}
        </div>
        <div class="stack">${dialog.view()}</div>
        ${notice(dialog)}
      </dialog>`,
  );
