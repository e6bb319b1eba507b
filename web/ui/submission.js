/**
 * What a press on a form's button sends. Usually that is just the form's values. But if an earlier press got no answer,
 * its request is first repeated unchanged, and what follows depends on the answer:
 *
 *     the first version    edited since    then
 *     is stored            no              the form is done
 *     is stored            yes             `change` applies the edits, or else the user is told that the first is final
 *     is refused           no              the form shows the refusal
 *     is refused           yes             the edited version is sent, with the same ids
 */

/** @import { FormState } from "./form_state.js" */
/** @import { MutationResult } from "./mutation.js" */
/** @import { Values } from "./values.js" */
import { Attempt } from "../api/attempts.js";
import { t } from "../texts/common/index.js";
import { offerToRepeat, reportSettled, showResult } from "./mutation.js";

/** @typedef {MutationResult | void} Result */
/**
 * Does something once, such as creating or ending something. Like `Change`, it can throw ValidationError or
 * CancelledError, as well as the API's errors.
 * @typedef {(values: Values) => Promise<Result>} Save
 */
/**
 * Sets values, and can run again with others. `first` is the result of this form's attempt that is stored, if any.
 * @typedef {(values: Values, first?: MutationResult) => Promise<Result>} Change
 */
/**
 * A form that edits something has `change`. A form that creates something has `save`, and also `change` if it can be edited.
 * @typedef {{save: Save, change?: Change} | {save?: undefined, change: Change}} Actions
 */

export class Submission {
  #state;
  #actions;
  /**
   * The attempt whose outcome the form has not seen.
   * @type {{values: Values, attempt: Attempt<Result>} | null}
   */
  #pending = null;
  /**
   * The latest version that is stored.
   * @type {{values: Values, result: MutationResult | undefined} | null}
   */
  #stored = null;

  /**
   * @param {FormState} state
   * @param {Actions} actions
   */
  constructor(state, actions) {
    this.#state = state;
    this.#actions = actions;
  }

  /** Whether closing the form would lose input. An attempt keeps what it has sent. */
  get hasUnsentInput() {
    return this.#state.isEdited((this.#pending ?? this.#stored)?.values);
  }

  /** Returns the result when the form is done, and otherwise throws. */
  async send() {
    if (this.#pending) await this.#settleEarlierPress(this.#pending);
    const { save, change } = this.#actions;
    const first = this.#stored;
    const values = this.#state.snapshot(first?.values);
    let isFirstFinal = false;
    if (!first) await this.#run(values, async () => (save ?? change)?.(values));
    else if (this.#state.isEdited(first.values)) {
      if (change) await this.#run(values, async () => this.#combine(first.result, await change(values, first.result)));
      else isFirstFinal = true;
    }
    const result = this.#stored?.result;
    this.#stored = null;
    this.#state.markSaved(values);
    return isFirstFinal ? withFinalNotice(result) : result;
  }

  /** Tells the user where things stand, when she has closed a form that is not done. */
  abandon() {
    if (this.#pending?.attempt.isPaused) offerToRepeat(this.#pending.attempt);
    else if (this.#stored && !this.#pending) showResult(withFinalNotice(this.#stored.result));
  }

  /** @param {{values: Values, attempt: Attempt<Result>}} pending */
  async #settleEarlierPress(pending) {
    try {
      await this.#proceed(pending);
    } catch (error) {
      if (pending.attempt.isPaused || !this.#state.isEdited(pending.values)) throw error;
    }
  }

  /**
   * @param {Values} values
   * @param {() => Promise<Result>} action
   */
  #run(values, action) {
    this.#pending = { values, attempt: new Attempt(action, { onSettled: reportSettled }) };
    return this.#proceed(this.#pending);
  }

  /** @param {{values: Values, attempt: Attempt<Result>}} pending */
  async #proceed({ values, attempt }) {
    try {
      this.#stored = { values, result: (await attempt.proceed()) ?? undefined };
    } finally {
      if (!attempt.isPaused) this.#pending = null;
    }
  }

  /**
   * To the user, creating something and then changing it was one action. So the undo removes it, and a step that is
   * still to do stays in view.
   * @param {MutationResult | undefined} first
   * @param {Result} changed
   */
  #combine(first, changed) {
    if (!this.#actions.save || !first) return changed;
    return first.isIncomplete ? first : { ...first, ...changed, undo: first.undo, undone: first.undone };
  }
}

/**
 * Adds that the later edits were not saved. A `change` returns this if the user has edited a value that is fixed.
 * @param {MutationResult | undefined} result
 * @returns {MutationResult}
 */
export const withFinalNotice = (result) => ({
  ...result,
  successMessage: `${t("form.first_is_final")} ${result?.successMessage ?? ""}`.trim(),
  isIncomplete: true,
});
