/** The party's own texts for the messages that Samtal sends, with a preview. */

import { get, lookUp, put, remove } from "../../api/client.js";
import { ApiError } from "../../api/requests.js";
import { languageField } from "../../features/members/languages.js";
import { language as pageLanguage } from "../../texts/language.js";
import { programme } from "../../texts/programme.js";
import { describeError, ValidationError } from "../../ui/errors.js";
import { Fields } from "../../ui/fields.js";
import { Form } from "../../ui/form.js";
import { html, keyed, nothing } from "../../ui/html.js";
import { button, card } from "../../ui/layout.js";
import { runMutation } from "../../ui/mutation.js";
import { rerender } from "../../ui/render.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { isTextKey, t } from "./texts/index.js";

/**
 * Whether a template's variable has a value in this programme.
 *
 * @param {string} name
 */
const isVariableInUse = (name) => name !== "introduction_link" || programme.obligations.digital_introduction;

/** @typedef {Mail["TemplateResponse"]} Template */
/** @typedef {"unknown" | "broken" | "forbidden" | "missing" | "empty" | "complicated"} FaultCode */
/** @typedef {{code: FaultCode, line: number | null, name: string | null}} Fault */

const TYPING_PAUSE_MS = 400;

/** @param {Fault} fault */
const translateFault = ({ code, line, name }) =>
  t(`templates.fault.${code}`, { line: String(line), name: `{{ ${name} }}` });

/**
 * Throws a template's faults in the user's language, and any other error as it is.
 * @param {unknown} error
 * @returns {never}
 */
function throwTranslated(error) {
  if (!(error instanceof ApiError && error.more.faults)) throw error;
  const faults = Object.entries(error.more.faults);
  throw new ValidationError(Object.fromEntries(faults.map(([field, fault]) => [field, translateFault(fault)])));
}

/** @param {Template} template */
const requestParamsOf = ({ kind, language }) => ({ path: { kind }, query: { language } });

/** @type {(template: Template, body: {subject: string, text: string}) => Promise<unknown>} */
const store = (template, { subject, text }) =>
  put("/mail/templates/{kind}", { ...requestParamsOf(template), body: { subject, text } }).catch(throwTranslated);

/** @param {Template} template */
const reset = (template) => remove("/mail/templates/{kind}", requestParamsOf(template));

/** @param {string} name */
function renderVariable(name) {
  const key = `templates.variable.${name}`;
  return html`<dt><code>{{ ${name} }}</code></dt><dd class="soft">${isTextKey(key) ? t(key) : nothing}</dd>`;
}

/** The form for one stored version of a template. `is_replaced` means that the party's text replaces the built-in one. */
class Editor {
  /** @type {{subject: string, text: string} | null} */
  #preview = null;
  /**
   * What is shown instead of a preview that failed.
   * @type {unknown}
   */
  #problem = null;
  #timer = 0;
  /**
   * The form's fields, kept so that the preview can show its errors at them.
   * @type {Fields | null}
   */
  #formFields = null;

  /** @param {Template} stored */
  constructor(stored) {
    this.stored = stored;
    this.draft = { subject: stored.subject, text: stored.text };
    const undo = () => (stored.is_replaced ? store(stored, stored) : reset(stored));
    const useDefault = () =>
      runMutation(() => reset(stored).then(() => ({ successMessage: t("templates.reset_done"), undo })));
    this.form = new Form({
      fields: (fields) => this.#renderFields(fields),
      submitLabel: t("templates.save"),
      save: () => store(stored, this.draft).then(() => ({ successMessage: t("templates.saved"), undo })),
      secondary: stored.is_replaced ? button(t("templates.reset"), useDefault) : nothing,
    });
    this.#preview = stored.preview;
  }

  get isChanged() {
    const { draft, stored } = this;
    return draft.subject.trim() !== stored.subject.trim() || draft.text.trim() !== stored.text.trim();
  }

  async #updatePreview() {
    const { draft: body, stored } = this;
    const [result] = await Promise.allSettled([
      lookUp("/mail/templates/{kind}/preview", { ...requestParamsOf(stored), body }).catch(throwTranslated),
    ]);
    // Typing replaces the draft, and then a newer preview is on its way.
    if (body !== this.draft) return;
    this.#formFields?.errors.clear();
    this.#preview = result.status === "fulfilled" ? result.value : null;
    this.#problem = result.status === "rejected" ? this.#showFailure(result.reason) : null;
    rerender();
  }

  /**
   * Shows a fault in the template at its field. Returns the text for the preview's place.
   * @param {unknown} error
   */
  #showFailure(error) {
    const isAtField = error instanceof ValidationError && this.#formFields?.setErrors(error.fields);
    return isAtField ? t("templates.no_preview") : describeError(error);
  }

  /** @param {Partial<Editor["draft"]>} changes */
  #change(changes) {
    this.draft = { ...this.draft, ...changes };
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#updatePreview(), TYPING_PAUSE_MS);
  }

  /** @param {Fields} fields */
  #renderFields(fields) {
    this.#formFields = fields;
    const { subject, text } = this.draft;
    return html`
      ${fields.input("subject", t("mailings.subject"), { value: subject, maxLength: 200, onChange: (subject) => this.#change({ subject }) })}
      ${fields.textarea("text", t("mailings.text"), { value: text, rows: 18, hint: t("templates.hint"), onChange: (text) => this.#change({ text }) })}`;
  }

  render() {
    const preview = this.#preview;
    return html`<div class="split">
      ${this.form.render()}
      <div class="stack">
        <h3>${t("templates.preview")}</h3>
        ${preview ? html`<div class="text-panel" lang=${this.stored.language}><b>${preview.subject}</b>${"\n\n"}${preview.text.trim()}</div>` : html`<p class="soft">${this.#problem}</p>`}
        <h3>${t("templates.variables")}</h3>
        <dl class="variables">${this.stored.variables.filter(isVariableInUse).map(renderVariable)}</dl>
      </div>
    </div>`;
  }
}

/** Starts to load the templates, and returns the function that renders their card. */
export function createTemplatesCard() {
  const templates = createResource(async () => {
    const lists = await Promise.all(
      programme.languages.map((language) => get("/mail/templates", { query: { language } })),
    );
    return lists.flatMap((list) => list.items);
  });
  const chooser = new Fields();
  /** @type {{kind: string, language: string}} */
  const chosen = { kind: "welcome", language: pageLanguage };
  /**
   * An editor keeps its draft until its stored version changes.
   * @type {Map<string, Editor>}
   */
  const editors = new Map();

  /** @param {keyof typeof chosen} name */
  const choice = (name) => ({
    value: chosen[name],
    onChange: (/** @type {string} */ value) => {
      chosen[name] = value;
      rerender();
    },
  });
  /** @param {Template[]} all */
  const renderTemplates = (all) => {
    const inLanguage = all.filter((template) => template.language === chosen.language);
    const stored = inLanguage.find((template) => template.kind === chosen.kind);
    const key = `${chosen.kind} ${chosen.language}`;
    if (stored && JSON.stringify(stored) !== JSON.stringify(editors.get(key)?.stored))
      editors.set(key, new Editor(stored));
    const editor = editors.get(key);
    const kinds = inLanguage.map((template) => ({
      value: template.kind,
      label: `${t(`mail.kind.${template.kind}`)}${template.is_replaced ? ` ${t("templates.changed")}` : ""}`,
    }));
    // `data-unsaved` makes the browser ask before the page is left.
    const hasHiddenDraft = [...editors.values()].some((other) => other !== editor && other.isChanged);
    return html`<div class="split" ?data-unsaved=${hasHiddenDraft}>
        ${chooser.select("kind", t("templates.choose"), kinds, choice("kind"))}
        ${languageField(chooser, t("templates.language"), choice("language"))}
      </div>
      ${keyed(editor, editor?.render())}`;
  };
  return () => card({ title: t("templates.title") }, renderResource(templates, renderTemplates));
}
