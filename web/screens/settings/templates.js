/** The party's own texts for the messages that Samtal sends, with a preview. */

import { get, post, put, remove } from "../../api/client.js";
import { ApiError } from "../../api/requests.js";
import { redraw } from "../../parts/drawing.js";
import { describeError, Invalid } from "../../parts/errors.js";
import { Fields } from "../../parts/fields.js";
import { Form } from "../../parts/form.js";
import { html, keyed, nothing } from "../../parts/html.js";
import { button, card } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { act } from "../../parts/notice.js";
import { languageField } from "../../subjects/members/languages.js";
import { language as pageLanguage } from "../../texts/language.js";
import { programme } from "../../texts/programme.js";
import { isTextKey, t } from "./texts/index.js";

/** @param {string} name */
const isUsable = (name) => name !== "introduction_link" || programme.obligations.digital_introduction;

/** @typedef {Mail["TemplateResponse"]} Template */
/** @typedef {"unknown" | "broken" | "forbidden" | "missing" | "empty" | "complicated"} FaultCode */
/** @typedef {{code: FaultCode, line: number | null, name: string | null}} Fault */

const TYPING_PAUSE_MS = 400;

/** @param {Fault} fault */
const translateFault = ({ code, line, name }) =>
  t(`templates.fault.${code}`, { line: String(line), name: `{{ ${name} }}` });

/**
 * Raises a template's faults in the reader's language, and any other error as it is.
 * @param {unknown} error
 * @returns {never}
 */
function raiseTranslated(error) {
  if (!(error instanceof ApiError && error.more.faults)) throw error;
  const faults = Object.entries(error.more.faults);
  throw new Invalid(Object.fromEntries(faults.map(([field, fault]) => [field, translateFault(fault)])));
}

/** @param {Template} template */
const placeOf = ({ kind, language }) => ({ path: { kind }, query: { language } });

/** @type {(template: Template, body: {subject: string, text: string}) => Promise<unknown>} */
const store = (template, { subject, text }) =>
  put("/mail/templates/{kind}", { ...placeOf(template), body: { subject, text } }).catch(raiseTranslated);

/** @param {Template} template */
const reset = (template) => remove("/mail/templates/{kind}", placeOf(template));

/** @param {string} name */
function variable(name) {
  const key = `templates.variable.${name}`;
  return html`<dt><code>{{ ${name} }}</code></dt><dd class="soft">${isTextKey(key) ? t(key) : nothing}</dd>`;
}

/** The form for one stored version of a template. `is_replaced` means that the party's text replaces the built-in one. */
class Editor {
  /** @type {{subject: string, text: string} | null} */
  #preview = null;
  /** What is shown instead of a preview that failed. @type {unknown} */
  #problem = null;
  #timer = 0;
  /** The form's fields, kept so that the preview can show its errors at them. @type {Fields | null} */
  #formFields = null;

  /** @param {Template} stored */
  constructor(stored) {
    this.stored = stored;
    this.draft = { subject: stored.subject, text: stored.text };
    const undo = () => (stored.is_replaced ? store(stored, stored) : reset(stored));
    const useDefault = () => act(() => reset(stored).then(() => ({ done: t("templates.reset_done"), undo })));
    this.form = new Form({
      fields: (fields) => this.#fields(fields),
      submit: t("templates.save"),
      save: () => store(stored, this.draft).then(() => ({ done: t("templates.saved"), undo })),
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
      post("/mail/templates/{kind}/preview", { ...placeOf(stored), body }).catch(raiseTranslated),
    ]);
    // Typing replaces the draft, and then a newer preview is on its way.
    if (body !== this.draft) return;
    this.#formFields?.errors.clear();
    this.#preview = result.status === "fulfilled" ? result.value : null;
    this.#problem = result.status === "rejected" ? this.#showFailure(result.reason) : null;
    redraw();
  }

  /** Shows a fault in the template at its field. Returns the text for the preview's place. @param {unknown} error */
  #showFailure(error) {
    const isAtField = error instanceof Invalid && this.#formFields?.setErrors(error.fields);
    return isAtField ? t("templates.no_preview") : describeError(error);
  }

  /** @param {Partial<Editor["draft"]>} changes */
  #change(changes) {
    this.draft = { ...this.draft, ...changes };
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#updatePreview(), TYPING_PAUSE_MS);
  }

  /** @param {Fields} fields */
  #fields(fields) {
    this.#formFields = fields;
    const { subject, text } = this.draft;
    return html`
      ${fields.input("subject", t("mailings.subject"), { value: subject, maxLength: 200, onChange: (subject) => this.#change({ subject }) })}
      ${fields.textarea("text", t("mailings.text"), { value: text, rows: 18, hint: t("templates.hint"), onChange: (text) => this.#change({ text }) })}`;
  }

  view() {
    const preview = this.#preview;
    return html`<div class="split">
      ${this.form.view()}
      <div class="stack">
        <h3>${t("templates.preview")}</h3>
        ${preview ? html`<div class="text-panel" lang=${this.stored.language}><b>${preview.subject}</b>${"\n\n"}${preview.text.trim()}</div>` : html`<p class="soft">${this.#problem}</p>`}
        <h3>${t("templates.variables")}</h3>
        <dl class="variables">${this.stored.variables.filter(isUsable).map(variable)}</dl>
      </div>
    </div>`;
  }
}

/** Starts to load the templates, and returns the function that draws their card. */
export function templatesCard() {
  const templates = load(async () => {
    const lists = await Promise.all(
      programme.languages.map((language) => get("/mail/templates", { query: { language } })),
    );
    return lists.flatMap((list) => list.items);
  });
  const chooser = new Fields();
  /** @type {{kind: string, language: string}} */
  const chosen = { kind: "welcome", language: pageLanguage };
  /** An editor keeps its draft until its stored version changes. @type {Map<string, Editor>} */
  const editors = new Map();

  /** @param {keyof typeof chosen} name */
  const choice = (name) => ({
    value: chosen[name],
    onChange: (/** @type {string} */ value) => {
      chosen[name] = value;
      redraw();
    },
  });
  /** @param {Template[]} all */
  const view = (all) => {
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
      ${keyed(editor, editor?.view())}`;
  };
  return () => card({ title: t("templates.title") }, part(templates, view));
}
