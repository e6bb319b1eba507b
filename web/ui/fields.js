/** A form's fields and their errors. The controls show what the form's state holds, and write the user's input to it. */

import { t } from "../texts/common/index.js";
/** @import { Content } from "../types.js" */
import { formatDay } from "../texts/formats.js";
import { describeFaultyPart, ValidationError } from "./errors.js";
import { FormState } from "./form_state.js";
import { html, live, noChange, nothing, repeat } from "./html.js";
import { rerender } from "./render.js";

/** @typedef {import("./values.js").Values} Values */

/**
 * @typedef {object} FieldOptions
 * @property {boolean} [isOptional] A field is required unless this is set, or it consists of checkboxes.
 * @property {Content} [hint]
 * @property {string} [errorMessage] The sentence to show when the API rejects the field. It gives the remedy. If the
 *   API names a part of the text as the fault, that part is quoted instead.
 * @property {string[]} [apiNames] The API's names for the field, where they are not the field's own.
 */
/** @typedef {{value: string, label: Content, hint?: Content}} Choice */
/**
 * @typedef {object} ValueOptions
 * @property {string | number | null | undefined} [value] What the field holds until the user edits it.
 * @property {(value: string) => void} [onChange] For an effect, such as a request. The form renders again by itself.
 */
/** @typedef {{maxLength?: number, min?: string | number, max?: string | number, maxItems?: number, items?: Limits}} Limits */
/** @typedef {Event & {target: HTMLInputElement}} ControlEvent */

/** @typedef {[name: string, label: string, options: FieldOptions & ValueOptions]} TimeField */

let formCount = 0;

/**
 * @param {string} time Such as `18:00`.
 */
const msOf = (time) => Date.parse(`1970-01-01T${time}Z`);

/**
 * Renders each choice in an element of its own, so that the focus stays on its choice when the list changes.
 * @param {Choice[]} choices
 * @param {(choice: Choice, index: number) => Content} renderChoice
 */
const renderByValue = (choices, renderChoice) => repeat(choices, ({ value }) => value, renderChoice);

/** @type {(choices: Choice[], wanted: unknown) => string | undefined} */
const findChoice = (choices, wanted) => choices.find(({ value }) => value === wanted)?.value;

/** Each method renders a field. Name a field as the API does, and its errors find it. */
export class Fields {
  #prefix = `form-${++formCount}`;
  /** @type {Map<string, FieldOptions & {label: Content, choices?: Choice[]}>} */
  declared = new Map();
  /** @type {Map<string, Content>} */
  errors = new Map();
  /** The last whole start time that was entered in `hours`. */
  #start = "";
  #state;
  #limits;

  /**
   * @param {FormState} state Fields that belong to no form, such as a list's filters, have a state of their own.
   * @param {Record<string, Limits>} limits The API's limits, by the field's name.
   */
  constructor(state = new FormState(), limits = {}) {
    this.#state = state;
    this.#limits = limits;
  }

  /** What the fields hold. A field has a value from the first time that it is rendered, and keeps it while it is hidden. */
  get values() {
    return this.#state.peek();
  }

  /**
   * Changes a field as the user would.
   * @param {string} name
   * @param {unknown} value
   */
  set(name, value) {
    this.#state.set(name, value);
    rerender();
  }

  /**
   * A value that no control of this class holds, such as a person who has been picked. Call it in every rendering, and
   * replace the value with `set` instead of changing it in place.
   * @template T
   * @param {string} name
   * @param {T} defaultValue
   * @returns {{readonly value: T, set: (value: T) => void}}
   */
  state(name, defaultValue) {
    const state = this.#state;
    state.show(name, defaultValue);
    return {
      get value() {
        return state.get(name);
      },
      set: (value) => this.set(name, value),
    };
  }

  /**
   * Returns a control's listener, which stores what `read` finds and then runs the screen's `effect`.
   * @param {string} name
   * @param {(control: HTMLInputElement) => unknown} read
   * @param {(control: HTMLInputElement) => void} effect
   */
  #listener(name, read, effect) {
    return (/** @type {ControlEvent} */ { target }) => {
      this.#state.set(name, read(target));
      effect(target);
      rerender();
    };
  }

  /** @type {(name: string, options: ValueOptions) => (event: ControlEvent) => void} */
  #textListener = (name, { onChange }) =>
    this.#listener(
      name,
      (control) => (control.type === "file" ? (control.files?.[0] ?? "") : control.value),
      (control) => onChange?.(control.value),
    );

  /** @type {(name: string, options: ValueOptions) => string | File} */
  #showText = (name, { value }) =>
    this.#state.show(name, value, (text) => (text instanceof File ? text : String(text ?? "")));

  /** Shows at each edited field what somebody else has changed it to. The user's input stays. */
  showNewerValues() {
    for (const [name, value] of this.#state.adoptNewerValues()) {
      const { choices } = this.declared.get(name) ?? {};
      const labels = choices
        ?.filter((choice) => [value].flat().includes(choice.value))
        .map(({ label }) => html`${label}. `);
      const newer = labels ?? (typeof value === "string" ? value || "–" : nothing);
      if (this.declared.has(name)) this.errors.set(name, html`${t("form.changed_meanwhile")} ${newer}`);
    }
  }

  /** @param {string} name */
  idOf = (name) => `${this.#prefix}-${name}`;

  /**
   * Shows each sentence at the field of its name. Returns whether all of them found a field.
   * @param {Record<string, string>} sentences
   */
  setErrors(sentences) {
    const known = Object.entries(sentences).filter(([name]) => this.declared.has(name));
    for (const [name, sentence] of known) this.errors.set(name, sentence);
    return known.length === Object.keys(sentences).length;
  }

  /**
   * Shows the API's errors at their fields, so that `seats.2.title` goes to `seats`.
   * Returns whether there are errors, and all of them found a field.
   * @param {import("../api/requests.js").ApiError} error
   */
  setApiErrors(error) {
    const entries = Object.entries(error.errors);
    let placedCount = 0;
    for (const [path, messages] of entries) {
      const name = this.#fieldNameFor(path);
      if (!name) continue;
      const fallback = html`${t("form.invalid")} <span lang="en">${messages.join(" ")}</span>`;
      this.errors.set(name, describeFaultyPart(error, path) ?? this.declared.get(name)?.errorMessage ?? fallback);
      placedCount += 1;
    }
    return placedCount > 0 && placedCount === entries.length;
  }

  /**
   * @param {string} path The API's name for a value, such as `seats.2.title`.
   */
  #fieldNameFor(path) {
    const isInPath = (/** @type {string} */ name) => path === name || path.startsWith(`${name}.`);
    for (const [name, { apiNames = [] }] of this.declared) if ([name, ...apiNames].some(isInPath)) return name;
    return null;
  }

  /**
   * Declares a field, and returns the pieces that surround its control. A screen that renders the control itself keeps
   * its value in `state`.
   * @param {string} name
   * @param {Content} label
   * @param {FieldOptions & {choices?: Choice[]}} options
   */
  declare(name, label, options) {
    this.declared.set(name, { ...options, label });
    const id = this.idOf(name);
    const error = this.errors.get(name);
    return {
      id,
      label: html`${label}${options.isOptional ? html` <span class="soft">${t("form.optional")}</span>` : nothing}`,
      hint: options.hint ? html`<p class="soft" id="${id}-hint">${options.hint}</p>` : nothing,
      error: error ? html`<p class="ds-validation-message" id="${id}-error">${error}</p>` : nothing,
      describedBy: [options.hint && `${id}-hint`, error && `${id}-error`].filter(Boolean).join(" ") || nothing,
      isInvalid: Boolean(error),
    };
  }

  /**
   * @param {string} name
   * @param {string} label
   * @param {FieldOptions & ValueOptions & Limits & {type?: string, autocomplete?: string, inputMode?: string, accept?: string}} options
   */
  input(name, label, options = {}) {
    const { type = "text", min, max, maxLength, autocomplete = "off", accept } = { ...this.#limits[name], ...options };
    const value = this.#showText(name, options);
    const field = this.declare(name, label, options);
    return html`<div class="ds-field">
      <label class="ds-label" for=${field.id}>${field.label}</label>${field.hint}
      <input class="ds-input" id=${field.id} name=${name} type=${type} .value=${value instanceof File ? noChange : live(value)} min=${min ?? nothing}
        max=${max ?? nothing} maxlength=${maxLength ?? nothing} autocomplete=${autocomplete} accept=${accept ?? nothing}
        inputmode=${options.inputMode ?? nothing}
        ?required=${!options.isOptional} aria-invalid=${field.isInvalid} aria-describedby=${field.describedBy}
        @input=${this.#textListener(name, options)}>
      ${field.error}</div>`;
  }

  /**
   * A start and an end as times of day. The end moves with the start, so that the length stays the same.
   * @param {TimeField} start
   * @param {TimeField} end
   */
  hours([name, label, options], [endName, endLabel, endOptions]) {
    /** @param {string} start */
    const onChange = (start) => {
      const previousStart = this.#start || String(options.value);
      const newEndMs = msOf(this.#state.get(endName)) + msOf(start) - msOf(previousStart);
      // The field is empty while a time is half typed.
      this.#start = start || previousStart;
      if (!Number.isNaN(newEndMs)) this.#state.set(endName, new Date(newEndMs).toISOString().slice(11, 16));
      options.onChange?.(start);
      endOptions.onChange?.(this.#state.get(endName));
    };
    return html`<div class="columns">
      ${this.input(name, label, { ...options, type: "time", onChange })}
      ${this.input(endName, endLabel, { ...endOptions, type: "time" })}
    </div>`;
  }

  /**
   * An optional day, month or year in the past. A browser's date field takes only whole days.
   * @param {string} name
   * @param {string} label
   * @param {FieldOptions & ValueOptions & {autocomplete?: string}} options
   */
  partialDate(name, label, options = {}) {
    const texts = { hint: t("form.partial_date"), errorMessage: t("form.partial_date_invalid") };
    return this.input(name, label, { isOptional: true, maxLength: "1998-05-23".length, ...texts, ...options });
  }

  /**
   * @param {string} name
   * @param {string} label
   * @param {FieldOptions & ValueOptions & {maxLength?: number, rows?: number}} options
   */
  textarea(name, label, options = {}) {
    const { maxLength } = { ...this.#limits[name], ...options };
    const field = this.declare(name, label, options);
    return html`<div class="ds-field">
      <label class="ds-label" for=${field.id}>${field.label}</label>${field.hint}
      <textarea class="ds-input" id=${field.id} name=${name} rows=${options.rows ?? 3} .value=${live(this.#showText(name, options))}
        maxlength=${maxLength ?? nothing} ?required=${!options.isOptional} aria-invalid=${field.isInvalid}
        aria-describedby=${field.describedBy} @input=${this.#textListener(name, options)}></textarea>
      ${field.error}</div>`;
  }

  /**
   * @param {string} name
   * @param {string} label
   * @param {Choice[]} choices
   * @param {FieldOptions & ValueOptions} options
   */
  select(name, label, choices, options = {}) {
    const field = this.declare(name, label, { ...options, choices });
    const restrict = (/** @type {unknown} */ wanted) =>
      findChoice(choices, wanted) ?? findChoice(choices, options.value) ?? choices[0]?.value;
    const chosen = this.#state.show(name, options.value, restrict);
    return html`<div class="ds-field">
      <label class="ds-label" for=${field.id}>${field.label}</label>${field.hint}
      <select class="ds-input" id=${field.id} name=${name} ?required=${!options.isOptional} aria-invalid=${field.isInvalid}
        aria-describedby=${field.describedBy} @change=${this.#textListener(name, options)}>
        ${renderByValue(choices, ({ value, label }) => html`<option value=${value} .selected=${live(value === chosen)}>${label}</option>`)}
      </select>
      ${field.error}</div>`;
  }

  /**
   * Radio buttons, or checkboxes if `values` lists those that are checked at first.
   * @param {string} name
   * @param {string} label
   * @param {Choice[]} choices
   * @param {FieldOptions & ValueOptions & {values?: string[]}} options
   */
  choices(name, label, choices, options = {}) {
    const field = this.declare(name, label, { ...options, choices });
    const allValues = choices.map(({ value }) => value);
    /** @type {string[]} */
    const checked = options.values
      ? this.#state.show(name, options.values, (wanted) => allValues.filter((value) => wanted.includes(value)))
      : [
          this.#state.show(
            name,
            options.value,
            (wanted) => findChoice(choices, wanted) ?? findChoice(choices, options.value) ?? null,
          ),
        ];
    const read = (/** @type {HTMLInputElement} */ control) => {
      if (!options.values) return control.value;
      return control.checked ? [...checked, control.value] : checked.filter((value) => value !== control.value);
    };
    const listener = this.#listener(name, read, (control) => options.onChange?.(control.value));
    const inputs = renderByValue(choices, ({ value, label, hint }, index) => {
      const id = index ? `${field.id}-${index}` : field.id;
      return html`<div class="ds-field">
        <input class="ds-input" id=${id} name=${name} type=${options.values ? "checkbox" : "radio"} value=${value}
          .checked=${live(checked.includes(value))} ?required=${!options.values && !options.isOptional}
          @change=${listener}>
        <label class="ds-label" for=${id}>${label}${hint ? html`<small class="detail">${hint}</small>` : nothing}</label></div>`;
    });
    return html`<fieldset class="choices" aria-describedby=${field.describedBy}>
      <legend class="ds-label">${field.label}</legend>${field.hint}${inputs}${field.error}</fieldset>`;
  }

  /**
   * @param {string} name
   * @param {Content} label
   * @param {FieldOptions & {value?: boolean | undefined, isRequired?: boolean, onChange?: (isChecked: boolean) => void}} options
   */
  checkbox(name, label, options = {}) {
    const field = this.declare(name, label, options);
    const isChecked = this.#state.show(name, options.value, Boolean);
    const listener = this.#listener(
      name,
      (control) => control.checked,
      (control) => options.onChange?.(control.checked),
    );
    return html`<div class="ds-field">
      <input class="ds-input" id=${field.id} name=${name} type="checkbox" .checked=${live(isChecked)} @change=${listener}
        ?required=${options.isRequired} aria-invalid=${field.isInvalid} aria-describedby=${field.describedBy}>
      <label class="ds-label" for=${field.id}>${label}</label>${field.hint}${field.error}</div>`;
  }
}

/**
 * Returns what is wrong with a control's value, in the page's language and not the browser's.
 * @param {HTMLInputElement} input
 */
function describeValidity({ validity, type, value, required, min, max, maxLength }) {
  const isChoice = ["radio", "select-one"].includes(type);
  if (validity.badInput) return t("form.invalid");
  if (validity.valueMissing || (required && !value.trim())) return t(isChoice ? "form.choose" : "form.required");
  if (validity.typeMismatch && type === "email") return t("form.email");
  if (validity.tooLong) return t("form.too_long", { limit: maxLength });
  const isDay = type === "date";
  if (validity.rangeUnderflow)
    return isDay ? t("form.min_day", { limit: formatDay(min) }) : t("form.min", { limit: min });
  if (validity.rangeOverflow)
    return isDay ? t("form.max_day", { limit: formatDay(max) }) : t("form.max", { limit: max });
  return validity.valid ? null : t("form.invalid");
}

/**
 * Throws ValidationError for the fields that the browser can tell are wrong.
 * @param {HTMLFormElement} form
 */
export function checkFields(form) {
  const inputs = /** @type {NodeListOf<HTMLInputElement>} */ (form.querySelectorAll("[name]:enabled"));
  const errors = [...inputs].map((input) => [input.name, describeValidity(input)]).filter(([, error]) => error);
  if (errors.length) throw new ValidationError(Object.fromEntries(errors));
}
