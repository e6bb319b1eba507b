/**
 * The form. It owns its values and the ids of what it creates, shows the browser's and the API's errors at their fields,
 * and keeps its input when it is rejected. While it has unsaved input, leaving its page or closing its dialog asks first.
 * `submission.js` decides what a press on its button sends.
 */

/** @import { Content } from "../types.js" */
/** @import { ErrorFormatter } from "./errors.js" */
/** @import { Limits } from "./fields.js" */
/** @import { Actions } from "./submission.js" */
import { settleAttempts } from "../api/attempts.js";
import { ApiError, hasErrorCode, ServiceUnavailableError } from "../api/requests.js";
import { t } from "../texts/common/index.js";
import { openDialog, topDialog } from "./dialog.js";
import { CancelledError, describeFailedChange, ValidationError } from "./errors.js";
import { checkFields, Fields } from "./fields.js";
import { FormState } from "./form_state.js";
import { html, nothing } from "./html.js";
import { button } from "./layout.js";
import { showResult } from "./mutation.js";
import { rerender } from "./render.js";
import { refetchAll } from "./resource.js";
import { Submission } from "./submission.js";
import { forgetEarlierNote, showErrorToast } from "./toast.js";

/**
 * @typedef {object} Presentation
 * @property {(fields: Fields) => Content} fields
 * @property {Record<string, Limits>} [limits] The limits of a request's fields, from `api/limits/`.
 * @property {string | (() => string)} [submitLabel] The button's text, or a function if the text follows a choice in the form.
 * @property {string} [cancelLabel] The text of the button that closes the dialog, where "Cancel" would be ambiguous.
 * @property {Content} [secondary] Another button, beside the one that saves.
 * @property {boolean} [rendersOwnButtons] Whether `fields` renders the button that saves, for example above a long table.
 * @property {ErrorFormatter} [formatError]
 */
/** @typedef {Presentation & Actions} FormOptions */

/** Create a form once for a screen, and call `render` each time that the screen is rendered. */
export class Form {
  #state = new FormState();
  #fields;
  #submission;
  /**
   * An error that belongs to no field.
   * @type {Content}
   */
  #problem = null;
  #isBusy = false;
  #wasSubmitted = false;

  /** @param {FormOptions} options */
  constructor(options) {
    this.options = options;
    this.#fields = new Fields(this.#state, options.limits);
    this.#submission = new Submission(this.#state, options);
    // The user may be about to enter again what a closed form has stored without an answer, so find out and tell her.
    settleAttempts();
  }

  /** What the fields that are shown hold. */
  get values() {
    return this.#state.snapshot();
  }

  /** Lets the fields show what is stored, and the form close without a question, when another button has settled it. */
  discardEdits() {
    this.#state.discardEdits();
    this.#clearErrors();
  }

  /**
   * @param {() => Promise<unknown>} [close] Closes the dialog that holds the form.
   */
  render(close) {
    this.#state.beginRendering();
    const fields = this.options.fields(this.#fields);
    const { submitLabel = t("action.save"), cancelLabel = t("action.cancel") } = this.options;
    const buttons = html`<div class="buttons">
      <button class="ds-button" aria-busy=${this.#isBusy}>${typeof submitLabel === "string" ? submitLabel : submitLabel()}</button>
      ${this.options.secondary}
      ${close ? button(cancelLabel, () => close()) : nothing}
    </div>`;
    return html`
      <form class="stack" novalidate ?data-unsaved=${this.#submission.hasUnsentInput}
        @submit=${(/** @type {SubmitEvent} */ event) => this.#submit(event, close)}>
        ${this.#renderSummary()} ${fields} ${this.options.rendersOwnButtons ? nothing : buttons}
      </form>`;
  }

  #renderSummary() {
    const { errors, declared } = this.#fields;
    if (!errors.size && !this.#problem) return nothing;
    // A screen can set an error before the form is sent. It is shown at its field, so only announce it here.
    if (!this.#wasSubmitted) return html`<p class="ds-sr-only" role="alert">${[...errors.values()].join(" ")}</p>`;
    const entries = [...errors].map(([name, error]) => {
      const id = this.#fields.idOf(name);
      const focus = (/** @type {Event} */ event) => {
        event.preventDefault();
        document.getElementById(id)?.focus();
      };
      const label = String(declared.get(name)?.label ?? "");
      return html`<li><a href="#${id}" @click=${focus}>${label}${label.endsWith("?") ? "" : ":"} ${error}</a></li>`;
    });
    return html`<div class="ds-error-summary" role="alert" tabindex="-1">
      <p><b>${this.#problem ?? t("form.check")}</b></p>${entries.length ? html`<ul>${entries}</ul>` : nothing}</div>`;
  }

  /**
   * @param {SubmitEvent} event
   * @param {() => Promise<unknown>} [close]
   */
  async #submit(event, close) {
    event.preventDefault();
    if (this.#isBusy) return;
    const form = /** @type {HTMLFormElement} */ (event.target);
    if (close && !this.#wasSubmitted) topDialog()?.onClosed.push(() => this.#onClosed());
    this.#isBusy = true;
    this.#wasSubmitted = true;
    try {
      checkFields(form);
      forgetEarlierNote();
      this.#clearErrors();
      const result = await this.#submission.send();
      rerender();
      // A form that leads to another page stays open until then, so that the page behind it cannot be used.
      if (!result?.goTo) await close?.();
      await showResult(result);
      this.#state.forgetSavedEdits();
    } catch (error) {
      await this.#handleFailure(error, form, Boolean(close));
    }
    this.#isBusy = false;
    rerender();
  }

  #onClosed() {
    if (!this.#isBusy) this.#submission.abandon();
  }

  /**
   * @param {unknown} error
   * @param {HTMLFormElement} form
   * @param {boolean} isInDialog
   */
  async #handleFailure(error, form, isInDialog) {
    const isStale = hasErrorCode(error, "stale_revision");
    if (isStale) await refetchAll();
    if (error instanceof CancelledError) this.#clearErrors();
    else this.#showError(error);
    if (isStale) this.#fields.showNewerValues();
    /** @type {HTMLElement | null} */ (form.querySelector(".ds-error-summary"))?.focus();
    // The user may have closed the dialog while it was saving.
    if (!form.isConnected) {
      showErrorToast(this.#problem ?? t("form.not_saved"));
      this.#submission.abandon();
    }
    // The page behind the dialog may be out of date. Without a session, reloading would only empty the form's choices.
    const isRefused =
      error instanceof ApiError && !hasErrorCode(error, "invalid", "unauthorized", "confirmation_needed");
    if (isInDialog && !isStale && (error instanceof ServiceUnavailableError || isRefused)) refetchAll();
  }

  #clearErrors() {
    this.#fields.errors.clear();
    this.#problem = null;
    rerender();
  }

  /** @param {unknown} error */
  #showError(error) {
    this.#fields.errors.clear();
    this.#problem = this.#placeErrorAtFields(error);
    rerender();
  }

  /**
   * Puts an error at its fields. Returns null if that says it all, or else a sentence for the summary.
   * @param {unknown} error
   */
  #placeErrorAtFields(error) {
    if (error instanceof ValidationError) {
      const isPlaced = this.#fields.setErrors(error.fields);
      return isPlaced ? null : Object.values(error.fields).join(" ");
    }
    if (!(error instanceof ApiError)) return describeFailedChange(error);
    const explanation = this.options.formatError?.(error);
    if (error.code === "invalid" && !explanation) {
      const isPlaced = this.#fields.setApiErrors(error);
      if (isPlaced) return null;
    }
    return explanation ?? describeFailedChange(error);
  }
}

/**
 * Opens a form in a dialog, which closes when the form has been saved.
 * @param {FormOptions & {title: string, isWide?: boolean}} options
 */
export function openFormDialog({ title, isWide = false, ...options }) {
  const form = new Form(options);
  return openDialog(title, (close) => form.render(close), { isWide });
}
