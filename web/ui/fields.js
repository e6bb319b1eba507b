/** A form's fields, their values and their errors. */

import { t } from "../texts/common/index.js";
/** @import { Content } from "../types.js" */
import { formatDay } from "../texts/formats.js";
import { ValidationError } from "./errors.js";
import { html, nothing, repeat } from "./html.js";

/**
 * @typedef {object} FieldOptions
 * @property {boolean} [isOptional] A field is required unless this is set, or it consists of checkboxes.
 * @property {Content} [hint]
 * @property {string} [errorMessage] The sentence to show when the API rejects the field. It gives the remedy.
 * @property {string[]} [apiNames] The API's names for the field, where they are not the field's own.
 */
/** @typedef {{value: string, label: Content, hint?: Content}} Choice */
/** @typedef {{value?: string | number | null | undefined, onChange?: (value: string) => void}} ValueOptions */

/** @typedef {[name: string, label: string, options: FieldOptions & ValueOptions]} TimeField */

let formCount = 0;

/**
 * @param {string} time Such as `18:00`.
 */
const msOf = (time) => Date.parse(`1970-01-01T${time}Z`);

/** @param {ValueOptions["onChange"]} onChange */
const valueListener = (onChange) => (/** @type {Event & {target: HTMLInputElement}} */ event) =>
  onChange?.(event.target.value);

/**
 * Renders each choice in an element of its own. The browser keeps what the user has chosen in the element, so if elements
 * were reused by position, a change to the list would move the user's choice to another value.
 * @param {Choice[]} choices
 * @param {(choice: Choice, index: number) => Content} renderChoice
 */
const renderByValue = (choices, renderChoice) => repeat(choices, ({ value }) => value, renderChoice);

/** Each method renders a field. Name a field as the API does, and its errors find it. */
export class Fields {
  #prefix = `form-${++formCount}`;
  /** @type {Map<string, FieldOptions & {label: Content}>} */
  declared = new Map();
  /** @type {Map<string, Content>} */
  errors = new Map();
  /** The last whole start time that was entered in `hours`. */
  #start = "";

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
   * @param {Record<string, string[]>} errors
   */
  setApiErrors(errors) {
    const entries = Object.entries(errors);
    let placedCount = 0;
    for (const [path, messages] of entries) {
      const name = this.#fieldNameFor(path);
      if (!name) continue;
      const fallback = html`${t("form.invalid")} <span lang="en">${messages.join(" ")}</span>`;
      this.errors.set(name, this.declared.get(name)?.errorMessage ?? fallback);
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
   * Declares a field, and returns the pieces that surround its control. For fields that a screen renders itself.
   * @param {string} name
   * @param {Content} label
   * @param {FieldOptions} options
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
   * @param {FieldOptions & ValueOptions & {type?: string, min?: string | number, max?: string | number, maxLength?: number, autocomplete?: string, inputMode?: string, accept?: string}} options
   */
  input(name, label, options = {}) {
    const { type = "text", value, min, max, maxLength, autocomplete = "off", accept } = options;
    const field = this.declare(name, label, options);
    return html`<div class="ds-field">
      <label class="ds-label" for=${field.id}>${field.label}</label>${field.hint}
      <input class="ds-input" id=${field.id} name=${name} type=${type} value=${value ?? nothing} min=${min ?? nothing}
        max=${max ?? nothing} maxlength=${maxLength ?? nothing} autocomplete=${autocomplete} accept=${accept ?? nothing}
        inputmode=${options.inputMode ?? nothing}
        ?required=${!options.isOptional} aria-invalid=${field.isInvalid} aria-describedby=${field.describedBy}
        @input=${valueListener(options.onChange)}>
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
      const end = /** @type {HTMLInputElement} */ (document.getElementById(this.idOf(endName)));
      const previousStart = this.#start || String(options.value);
      const newEndMs = msOf(end.value) + msOf(start) - msOf(previousStart);
      // The field is empty while a time is half typed.
      this.#start = start || previousStart;
      if (!Number.isNaN(newEndMs)) end.value = new Date(newEndMs).toISOString().slice(11, 16);
      options.onChange?.(start);
      endOptions.onChange?.(end.value);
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
    return this.input(name, label, { isOptional: true, maxLength: 10, ...texts, ...options });
  }

  /**
   * @param {string} name
   * @param {string} label
   * @param {FieldOptions & ValueOptions & {maxLength?: number, rows?: number}} options
   */
  textarea(name, label, options = {}) {
    const field = this.declare(name, label, options);
    return html`<div class="ds-field">
      <label class="ds-label" for=${field.id}>${field.label}</label>${field.hint}
      <textarea class="ds-input" id=${field.id} name=${name} rows=${options.rows ?? 3} .defaultValue=${options.value ?? ""}
        maxlength=${options.maxLength ?? nothing} ?required=${!options.isOptional} aria-invalid=${field.isInvalid}
        aria-describedby=${field.describedBy} @input=${valueListener(options.onChange)}></textarea>
      ${field.error}</div>`;
  }

  /**
   * @param {string} name
   * @param {string} label
   * @param {Choice[]} choices
   * @param {FieldOptions & ValueOptions} options
   */
  select(name, label, choices, options = {}) {
    const field = this.declare(name, label, options);
    return html`<div class="ds-field">
      <label class="ds-label" for=${field.id}>${field.label}</label>${field.hint}
      <select class="ds-input" id=${field.id} name=${name} ?required=${!options.isOptional} aria-invalid=${field.isInvalid}
        aria-describedby=${field.describedBy} @change=${valueListener(options.onChange)}>
        ${renderByValue(choices, ({ value, label }) => html`<option value=${value} ?selected=${value === options.value}>${label}</option>`)}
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
    const field = this.declare(name, label, options);
    const checked = options.values ?? [options.value];
    const inputs = renderByValue(choices, ({ value, label, hint }, index) => {
      const id = index ? `${field.id}-${index}` : field.id;
      return html`<div class="ds-field">
        <input class="ds-input" id=${id} name=${name} type=${options.values ? "checkbox" : "radio"} value=${value}
          ?checked=${checked.includes(value)} ?required=${!options.values && !options.isOptional}
          @change=${valueListener(options.onChange)}>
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
    const onChange = (/** @type {Event & {target: HTMLInputElement}} */ event) =>
      options.onChange?.(event.target.checked);
    return html`<div class="ds-field">
      <input class="ds-input" id=${field.id} name=${name} type="checkbox" ?checked=${options.value} @change=${onChange}
        ?required=${options.isRequired} aria-invalid=${field.isInvalid} aria-describedby=${field.describedBy}>
      <label class="ds-label" for=${field.id}>${label}</label>${field.hint}${field.error}</div>`;
  }
}

/** What a form holds when it is sent. Texts are trimmed. */
export class Values {
  /** @param {HTMLFormElement} form */
  constructor(form) {
    this.data = new FormData(form);
  }

  /** @param {string} name */
  text = (name) => String(this.data.get(name) ?? "").trim();
  /**
   * Null for an empty field.
   * @param {string} name
   */
  optional = (name) => this.text(name) || null;
  /**
   * 0 for an empty field.
   * @param {string} name
   */
  number = (name) => Number(this.text(name));
  /** @param {string} name */
  isChecked = (name) => this.data.has(name);
  /** @param {string} name */
  all = (name) => this.data.getAll(name).map(String);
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
