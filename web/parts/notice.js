/** Changes, and the notice that reports them and offers to undo them. */

/** @import { Content } from "../frame/types.js" */
/** @import { Explain } from "./errors.js" */
import { redraw } from "../frame/drawing.js";
import { t } from "../texts/text.js";
import { describeFailedChange } from "./errors.js";
import { html, nothing } from "./html.js";
import { button } from "./layout.js";
import { reloadAll } from "./loading.js";

/** @typedef {{done: string, undo?: () => Promise<unknown>}} Outcome What a change did, and how to take it back. */

const CARRIED = "notice";

/** @type {{text: Content, undo?: Outcome["undo"], isError?: boolean} | null} */
let current = sessionStorage.getItem(CARRIED) ? { text: sessionStorage.getItem(CARRIED) } : null;
sessionStorage.removeItem(CARRIED);
let isBusy = false;

/**
 * Loads the screen's data again, and shows what was done.
 * @param {Outcome | void} outcome
 */
export async function report(outcome) {
  await reloadAll();
  current = outcome ? { text: outcome.done, undo: outcome.undo } : null;
  redraw();
  // The button that had the focus may have left with its row.
  if (document.activeElement === document.body) {
    /** @type {HTMLElement | null} */ (document.querySelector(".notice button"))?.focus({ preventScroll: true });
  }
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
  try {
    await report(await change());
  } catch (error) {
    current = { text: describeFailedChange(error, explain), isError: true };
    redraw();
    // The change may have failed because the page was out of date.
    reloadAll();
  } finally {
    isBusy = false;
    document.body.classList.remove("busy");
  }
}

/**
 * Opens another screen, and shows a notice there. The text is stored briefly, so it must not name a person.
 * @param {string} address
 * @param {string} done
 * @returns {Promise<never>}
 */
export function leaveFor(address, done) {
  sessionStorage.setItem(CARRIED, done);
  location.assign(address);
  return new Promise(() => {});
}

/** @param {() => Promise<unknown>} undo */
async function takeBack(undo) {
  await act(async () => {
    await undo();
    return { done: t("action.undone") };
  });
  // A failed undo can be tried again.
  if (current?.isError) current.undo = undo;
  redraw();
}

function dismiss() {
  current = null;
  redraw();
}

export function notice() {
  const { text, undo, isError } = current ?? {};
  return html`
    <div class="notice" role="status" data-color=${isError ? "danger" : "success"}>
      ${text ? html`<p>${text}</p>` : nothing}
      ${undo ? button(t("action.undo"), () => takeBack(undo), { icon: "undo-2" }) : nothing}
      ${text ? button(t("action.close"), dismiss, { icon: "x", variant: "tertiary", isIconOnly: true }) : nothing}
    </div>`;
}
