/**
 * Runs the actions of buttons and undos, and shows the result of any action. An action sends at most one write to each
 * service, so it is stored whole or not at all. `secondStep` is for an action that needs two services.
 */

/** @import { Content } from "../types.js" */
/** @import { Question } from "./dialog.js" */
/** @import { ErrorFormatter } from "./errors.js" */
import { Attempt, PressedAgain } from "../api/attempts.js";
import { t } from "../texts/common/index.js";
import { confirm, topDialog } from "./dialog.js";
import { describeFailedChange } from "./errors.js";
import { html, nothing } from "./html.js";
import { button } from "./layout.js";
import { refetchAll, refetchChanged } from "./resource.js";
import * as toast from "./toast.js";

/**
 * What an action did, and how to take it back.
 * @typedef {object} MutationResult
 * @property {string} successMessage
 * @property {string} [goTo] A page to open, which shows the message. The message must then not name a person.
 * @property {string} [href] The page of what the action made, for a link in the toast.
 * @property {Content} [next] A button for the next step.
 * @property {string} [rowId] A paged list returns to its first page after a change, unless this names the changed row.
 *   Then it keeps the pages before that row as they are, so don't give it if they can change too, for example when a
 *   renamed row sorts earlier.
 * @property {() => Promise<unknown>} [undo]
 * @property {string} [undone] Replaces the usual confirmation of an undo, if the user must know more.
 * @property {any} [stored] What a form's `change` needs to know about the stored attempt, such as a revision.
 * @property {boolean} [isIncomplete] Whether the message says that a part of what the user asked for was not done.
 */
/** @typedef {() => Promise<MutationResult | void>} Action */

const SLOW_CHANGE_MS = 1500;
const SLOW_RELOAD_MS = 300;

/**
 * Loads the screen's data again, and shows what was done.
 * @param {MutationResult | void} result
 */
export async function showResult(result) {
  if (result?.goTo) return toast.navigateWithToast(result.goTo, result.successMessage);
  // The last action's undo must not stand beside this action's result.
  toast.forgetToast();
  const dialog = topDialog();
  // Without a word, the old data would suggest that the action had failed.
  const showUpdating = () => toast.showToastIfNone({ text: t("action.updating"), isUpdating: true });
  const slow = result ? setTimeout(showUpdating, SLOW_RELOAD_MS) : undefined;
  await refetchChanged(result?.rowId);
  clearTimeout(slow);
  toast.showToast(result ? toastOf(result) : null, dialog);
  toast.restoreFocus();
}

/**
 * @param {MutationResult} result
 * @returns {toast.Toast}
 */
function toastOf(result) {
  const link = result.href ? html` <a href=${result.href}>${t("action.open")}</a>` : nothing;
  return {
    text: html`${result.successMessage}${link}`,
    buttons: html`${result.next ?? nothing} ${renderUndo(result)}`,
    colour: result.isIncomplete ? "warning" : undefined,
  };
}

/** @type {(result: MutationResult) => Content} */
function renderUndo(result) {
  const { undo, rowId, undone = t("action.undone") } = result;
  if (!undo) return nothing;
  const action = async () => {
    const outcome = /** @type {MutationResult | undefined} */ (await undo());
    // An undo can end with a `secondStep` too.
    return outcome?.isIncomplete ? outcome : { successMessage: undone, rowId };
  };
  // If the undo fails, its button stays, so that it can be tried again.
  const run = () => enqueue(() => runAndReport(buttonAttempt(action), { buttonOnFailure: renderUndo(result) }));
  return button(t("action.undo"), run, { icon: "undo-2" });
}

/**
 * Tells the user what became of an attempt that had got no answer, when something else has settled it.
 * @param {PromiseSettledResult<MutationResult | void>} outcome
 */
export function reportSettled(outcome) {
  if (outcome.status === "rejected") {
    toast.showEarlierNote(t("action.earlier_not_saved"), describeFailedChange(outcome.reason));
    return;
  }
  const { successMessage = "", next = nothing } = outcome.value ?? {};
  toast.showEarlierNote(t("action.earlier_saved"), html`${successMessage} ${next}`);
  refetchAll();
}

/**
 * Says that an attempt got no answer, with a button that repeats it.
 * @param {Attempt<MutationResult | void>} attempt
 */
export const offerToRepeat = (attempt) => toast.showErrorToast(t("error.not_saved"), renderRepeat(attempt));

/** @type {(attempt: Attempt<MutationResult | void>, formatError?: ErrorFormatter) => Content} */
const renderRepeat = (attempt, formatError) =>
  button(t("action.retry"), () => enqueue(() => runAndReport(attempt, { formatError })));

/** @param {Action} action */
const buttonAttempt = (action) => new Attempt(action, { isButton: true, onSettled: reportSettled });

/**
 * Runs a button's attempt, or the earlier one that it turns out to repeat. Returns the attempt that ran, and its outcome.
 * @param {Attempt<MutationResult | void>} attempt
 * @returns {Promise<{attempt: Attempt<MutationResult | void>, outcome: PromiseSettledResult<MutationResult | void>}>}
 */
async function proceed(attempt) {
  const [outcome] = await Promise.allSettled([attempt.proceed()]);
  if (outcome.status === "rejected" && outcome.reason instanceof PressedAgain) return proceed(outcome.reason.earlier);
  return { attempt, outcome };
}

/**
 * The control that was clicked last, or null if something has been chosen or typed since.
 * @type {Element | null}
 */
let pressed = null;
addEventListener(
  "click",
  ({ target }) => (pressed = target instanceof Element ? target.closest("button, input") : null),
  true,
);
addEventListener("change", () => (pressed = null), true);

/**
 * The controls whose actions are running or waiting, in order. The page is busy while there are any.
 * @type {(Element | null)[]}
 */
const busyControls = [];
/** Resolves when the latest action has shown its result. */
let queue = Promise.resolve();

/**
 * Runs buttons' actions one after the other. A second tap on a control that is still busy is ignored.
 * @param {() => Promise<void>} run
 */
function enqueue(run) {
  if (pressed && busyControls.includes(pressed)) return Promise.resolve();
  const hasToWait = busyControls.length > 0;
  busyControls.push(pressed);
  document.body.classList.add("busy");
  const turn = queue.then(() => {
    // The user has not had time to read the outcome of the action that this one waited for.
    if (hasToWait) toast.keepFailureAsNote();
    else toast.forgetEarlierNote();
    return run();
  });
  queue = turn.catch((error) => reportError(error));
  return queue;
}

/**
 * @param {Attempt<MutationResult | void>} newAttempt
 * @param {{formatError?: ErrorFormatter, buttonOnFailure?: Content}} options
 */
async function runAndReport(newAttempt, { formatError, buttonOnFailure }) {
  const slow = setTimeout(() => toast.showToast({ text: t("action.waiting"), colour: "info" }), SLOW_CHANGE_MS);
  const { attempt, outcome } = await proceed(newAttempt);
  clearTimeout(slow);
  // Stop being busy before the reload. Its parts appear one by one, and a tap on one of their buttons must not be ignored.
  busyControls.shift();
  document.body.classList.toggle("busy", busyControls.length > 0);
  if (outcome.status === "fulfilled") return showResult(outcome.value);
  const repeat = attempt.isPaused ? renderRepeat(attempt, formatError) : nothing;
  toast.showErrorToast(describeFailedChange(outcome.reason, formatError), buttonOnFailure ?? repeat);
  toast.restoreFocus();
  // The action may have failed because the page was out of date.
  refetchAll();
}

/**
 * Runs the action that a button asks for, and reports its result or its failure.
 * @param {Action} action
 * @param {ErrorFormatter} [formatError]
 */
export const runMutation = (action, formatError) => enqueue(() => runAndReport(buttonAttempt(action), { formatError }));

/**
 * As `runMutation`, for an action that cannot be undone: it asks first.
 * @param {Question} question
 * @param {Parameters<typeof runMutation>} action
 */
export async function confirmAndMutate(question, ...action) {
  if (await confirm(question)) await runMutation(...action);
}

/**
 * Ends an action with a write to another service. The action's first write is stored by now, so this never throws. If
 * the step fails, the result says what is still to do and why, with a button that runs only this step again.
 * @template T
 * @param {() => Promise<T>} step
 * @param {object} options
 * @param {MutationResult | ((answer: T) => MutationResult | Promise<MutationResult>)} options.done
 * @param {string} options.stillToDo Says what is stored, and what is not.
 * @param {ErrorFormatter} [options.formatError]
 * @returns {Promise<MutationResult>}
 */
export async function secondStep(step, options) {
  const { done, stillToDo, formatError } = options;
  const { outcome } = await proceed(
    buttonAttempt(async () => {
      const answer = await step();
      return typeof done === "function" ? done(answer) : done;
    }),
  );
  if (outcome.status === "fulfilled") return /** @type {MutationResult} */ (outcome.value);
  const repeat = button(t("action.retry"), () => runMutation(() => secondStep(step, options)));
  const reason = describeFailedChange(outcome.reason, formatError);
  return { successMessage: stillToDo, next: html`<p>${reason}</p>${repeat}`, isIncomplete: true };
}
