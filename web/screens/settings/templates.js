/** The party's own texts for the messages that Samtal sends, with a preview. */

/** @import { Values } from "../../ui/fields.js" */
import { get, lookUp, patch, remove } from "../../api/client.js";
import { limits } from "../../api/limits/mail.js";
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
const FIRST_KIND = "welcome";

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

/** @param {Values} values */
const wordingOf = (values) => ({ subject: values.text("subject"), text: values.text("text") });

/** @type {(template: Template, body: Mail["TemplatePatch"]) => Promise<unknown>} */
const store = (template, { subject, text }) =>
  patch("/mail/templates/{kind}", { ...requestParamsOf(template), body: { subject, text } }).catch(throwTranslated);

/** @param {Template} template */
const reset = (template) => remove("/mail/templates/{kind}", requestParamsOf(template));

/** @param {string} name */
function renderVariable(name) {
  const key = `templates.variable.${name}`;
  return html`<dt><code>{{ ${name} }}</code></dt><dd class="soft">${isTextKey(key) ? t(key) : nothing}</dd>`;
}

/** The form for one template. `is_replaced` means that the party's text replaces the built-in one. */
class Editor {
  /**
   * The preview of the user's draft, or the text that is shown instead of one that failed.
   * @type {{preview?: Template["preview"], problem?: unknown} | null}
   */
  #ofDraft = null;
  #timer = 0;

  /** @param {Template} stored The caller replaces `this.stored` when it has newer data. */
  constructor(stored) {
    this.stored = stored;
    this.form = new Form({
      submitLabel: t("templates.save"),
      limits: limits.TemplatePatch,
      fields: (fields) => this.#renderFields(fields),
      change: async (values) => {
        const { changes, earlier } = values.diff(wordingOf);
        await store(stored, changes);
        return { successMessage: t("templates.saved"), undo: () => store(stored, earlier) };
      },
    });
  }

  get isChanged() {
    return Object.keys(this.form.values.diff(wordingOf).changes).length > 0;
  }

  async #useDefault() {
    const { stored } = this;
    await reset(stored);
    this.form.discardEdits();
    return { successMessage: t("templates.reset_done"), undo: () => store(stored, stored) };
  }

  /** @param {Fields} fields */
  async #updatePreview(fields) {
    const timer = this.#timer;
    const request = { ...requestParamsOf(this.stored), body: wordingOf(fields.values) };
    const [result] = await Promise.allSettled([
      lookUp("/mail/templates/{kind}/preview", request).catch(throwTranslated),
    ]);
    // If the user has typed since, a newer preview is on its way.
    if (timer !== this.#timer) return;
    fields.errors.clear();
    if (result.status === "fulfilled") this.#ofDraft = { preview: result.value };
    else {
      const isAtField = result.reason instanceof ValidationError && fields.setErrors(result.reason.fields);
      this.#ofDraft = { problem: isAtField ? t("templates.no_preview") : describeError(result.reason) };
    }
    rerender();
  }

  /** @param {Fields} fields */
  #renderFields(fields) {
    const { subject, text } = this.stored;
    const onChange = () => {
      clearTimeout(this.#timer);
      this.#timer = setTimeout(() => this.#updatePreview(fields), TYPING_PAUSE_MS);
    };
    return html`
      ${fields.input("subject", t("mailings.subject"), { value: subject, onChange })}
      ${fields.textarea("text", t("mailings.text"), { value: text, rows: 18, hint: t("templates.hint"), onChange })}`;
  }

  render() {
    const useDefault = () => runMutation(() => this.#useDefault());
    this.form.options.secondary = this.stored.is_replaced ? button(t("templates.reset"), useDefault) : nothing;
    const form = this.form.render();
    if (!this.isChanged) this.#ofDraft = null;
    const { preview, problem } = this.#ofDraft ?? { preview: this.stored.preview };
    return html`<div class="split">
      ${form}
      <div class="stack">
        <h3>${t("templates.preview")}</h3>
        ${preview ? html`<div class="text-panel" lang=${this.stored.language}><b>${preview.subject}</b>${"\n\n"}${preview.text.trim()}</div>` : html`<p class="soft">${problem}</p>`}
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
  /**
   * An editor keeps its draft while another is shown.
   * @type {Map<string, Editor>}
   */
  const editors = new Map();

  /** @param {Template} stored */
  function editorOf(stored) {
    const key = `${stored.kind} ${stored.language}`;
    const editor = editors.get(key) ?? new Editor(stored);
    editors.set(key, editor);
    editor.stored = stored;
    return editor;
  }

  /** @param {Template[]} all */
  const renderTemplates = (all) => {
    const language = chooser.values.optional("language") ?? pageLanguage;
    const kind = chooser.values.optional("kind") ?? FIRST_KIND;
    const inLanguage = all.filter((template) => template.language === language);
    const stored = inLanguage.find((template) => template.kind === kind);
    const editor = stored && editorOf(stored);
    const kinds = inLanguage.map((template) => ({
      value: template.kind,
      label: `${t(`mail.kind.${template.kind}`)}${template.is_replaced ? ` ${t("templates.changed")}` : ""}`,
    }));
    // `data-unsaved` makes the browser ask before the page is left.
    const hasHiddenDraft = [...editors.values()].some((other) => other !== editor && other.isChanged);
    return html`<div class="split" ?data-unsaved=${hasHiddenDraft}>
        ${chooser.select("kind", t("templates.choose"), kinds, { value: FIRST_KIND })}
        ${languageField(chooser, t("templates.language"), { value: pageLanguage })}
      </div>
      ${keyed(editor, editor?.render())}`;
  };
  return () => card({ title: t("templates.title") }, renderResource(templates, renderTemplates));
}
