/**
 * The notice that says what a change did, and offers to undo it. There is one notice at a time.
 *
 * `act` runs a button's change, and shows "Waiting" if it is slow. `report` then reloads the screen's data, shows
 * "Updating" if that is slow, and finally shows the outcome. A form saves by itself, and calls only `report`.
 */

import { forgetUnsaved } from "../api/unsaved.js";
import { t } from "../texts/common/index.js";
import { confirm, isOpen, topDialog } from "./dialog.js";
/** @import { Content } from "../types.js" */
/** @import { Dialog, Question } from "./dialog.js" */
/** @import { Explain } from "./errors.js" */
import { redraw } from "./drawing.js";
import { describeFailedChange } from "./errors.js";
import { html, nothing } from "./html.js";
import { button } from "./layout.js";
import { reloadAll, reloadChanged } from "./loading.js";

/**
 * What a change did, and how to take it back. `address` is the page of what it made, and `next` a button for the next step.
 * A paged list returns to its first page after a change, unless `rowId` names the changed row. Then it keeps the pages
 * before that row as they are, so don't give it if they can change too, for example when a renamed row sorts earlier.
 * `undone` replaces the usual confirmation of an undo, if the user must know more.
 * @typedef {{done: string, address?: string, next?: Content, rowId?: string, undo?: () => Promise<unknown>, undone?: string}} Outcome
 */

/** The key under which `leaveFor` stores a notice for the next page. */
const CARRIED = "notice";
const SLOW_MS = 1500;
const SLOW_RELOAD_MS = 300;

const FAILURE_COLOUR = "danger";

/**
 * The notice that is shown.
 * @type {{text: Content, next?: Content, undo?: Outcome["undo"], undone?: string, rowId?: string, colour?: "danger" | "info", isUpdating?: boolean} | null}
 */
let current = sessionStorage.getItem(CARRIED) ? { text: sessionStorage.getItem(CARRIED) } : null;
sessionStorage.removeItem(CARRIED);
/** Whether `act` is running a change. */
let isBusy = false;
/** The dialog in which the change was made. It shows the notice, since the page behind it cannot be used. @type {Dialog | undefined} */
let origin;

/**
 * Loads the screen's data again, and shows what was done.
 * @param {Outcome | void} outcome
 */
export async function report(outcome) {
  // The last change's undo must not stand beside this change's result.
  current = null;
  origin = topDialog();
  const slow = outcome ? setTimeout(showUpdating, SLOW_RELOAD_MS) : undefined;
  await reloadChanged(outcome?.rowId);
  clearTimeout(slow);
  const link = outcome?.address ? html` <a href=${outcome.address}>${t("action.open")}</a>` : nothing;
  current = outcome
    ? {
        text: html`${outcome.done}${link}`,
        next: outcome.next,
        undo: outcome.undo,
        undone: outcome.undone,
        rowId: outcome.rowId,
      }
    : null;
  redraw();
  keepFocus();
}

/** @param {Content} text */
export function reportFailure(text) {
  current = { text, colour: FAILURE_COLOUR };
  origin = topDialog();
  redraw();
}

/** The button that had the focus may have left, with its row or its notice. */
function keepFocus() {
  if (document.activeElement !== document.body) return;
  /** @type {HTMLElement | null} */
  const next = document.querySelector(".notice button") ?? document.querySelector("main");
  next?.focus({ preventScroll: true });
}

/** Says that the data is being reloaded. Otherwise the old data would suggest that the change had failed. */
function showUpdating() {
  current ??= { text: t("action.updating"), isUpdating: true };
  redraw();
}

function showWaiting() {
  current = { text: t("action.waiting"), colour: "info" };
  origin = topDialog();
  redraw();
}

/**
 * Runs the change that a button asks for, and reports its outcome or its failure. A second tap meanwhile is ignored.
 * @param {() => Promise<Outcome | void>} change
 * @param {Explain} [explain]
 */
export async function act(change, explain) {
  if (isBusy) return;
  isBusy = true;
  document.body.classList.add("busy");
  const slow = setTimeout(showWaiting, SLOW_MS);
  const [result] = await Promise.allSettled([Promise.resolve().then(change)]);
  // Stop being busy before the reload. Its parts appear one by one, and a tap on one of their buttons must not be ignored.
  clearTimeout(slow);
  isBusy = false;
  document.body.classList.remove("busy");
  if (result.status === "fulfilled") return report(result.value);
  reportFailure(describeFailedChange(result.reason, explain));
  // The change may have failed because the page was out of date.
  reloadAll();
}

/**
 * As `act`, for a change that cannot be undone: it asks first.
 * @param {Question} question
 * @param {Parameters<typeof act>} change
 */
export async function askAndAct(question, ...change) {
  if (await confirm(question)) await act(...change);
}

/**
 * Opens another screen, and shows a notice there. The text is stored briefly, so it must not name a person.
 * @param {string} address
 * @param {string} done
 * @returns {Promise<never>}
 */
export function leaveFor(address, done) {
  sessionStorage.setItem(CARRIED, done);
  forgetUnsaved();
  location.assign(address);
  return new Promise(() => {});
}

/** @param {() => Promise<unknown>} undo */
async function takeBack(undo) {
  const { rowId, undone = t("action.undone") } = current ?? {};
  await act(async () => {
    await undo();
    return { done: undone, rowId };
  });
  // If the undo failed, the notice now says so. Keep the button, so that it can be tried again.
  if (current?.colour === FAILURE_COLOUR) current = { ...current, undo, undone };
  redraw();
  keepFocus();
}

function dismiss() {
  current = null;
  redraw();
  keepFocus();
}

/**
 * Draws the notice in the dialog in which the change was made, or on the page if that dialog has closed.
 * @param {Dialog} [dialog] The dialog that is being drawn, or undefined for the page.
 */
export function notice(dialog) {
  const owner = isOpen(origin) ? origin : undefined;
  if (dialog !== owner) return nothing;
  const { text, next, undo, isUpdating, colour = "success" } = current ?? {};
  return html`
    <div class="notice ${isUpdating ? "updating" : ""}" role="status" data-color=${colour}>
      ${text ? html`<p>${text}</p>` : nothing}
      ${next ?? nothing}
      ${undo ? button(t("action.undo"), () => takeBack(undo), { icon: "undo-2" }) : nothing}
      ${text && !isUpdating ? button(t("action.close"), dismiss, { icon: "x", variant: "tertiary", isIconOnly: true }) : nothing}
    </div>`;
}
