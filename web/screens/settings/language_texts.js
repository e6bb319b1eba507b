/** The fields of a long text that the party writes in each of its languages. */

/** @import { FieldOptions, Fields, Limits, Values } from "../../ui/fields.js" */
import { byLanguage, inLanguage } from "../../texts/names.js";
import { programme } from "../../texts/programme.js";
import { html } from "../../ui/html.js";
import { t } from "./texts/index.js";

/** @typedef {Record<string, string>} Texts The text by language. A change has only the languages that it concerns. */

/** @type {(fields: Fields, stored: Texts | undefined, options: FieldOptions & Limits) => unknown} */
export const textFields = (fields, stored, options) => html`<div class="columns wide">
  ${programme.languages.map((code) =>
    fields.textarea(`texts.${code}`, inLanguage(t("guides.text"), code), {
      ...options,
      value: stored?.[code],
      rows: 22,
    }),
  )}</div>`;

/**
 * Returns the texts that the user has changed, and what they were.
 * @param {Values} values
 */
export const diffTexts = (values) =>
  /** @type {{changes: Texts, earlier: Texts}} */ (
    values.diff((from) => byLanguage((code) => from.text(`texts.${code}`)))
  );

/**
 * Returns those of `texts` that differ in `others`.
 * @type {(texts: Texts, others: Texts) => Texts}
 */
export const differingTexts = (texts, others) =>
  Object.fromEntries(Object.entries(texts).filter(([code, text]) => text !== others[code]));
