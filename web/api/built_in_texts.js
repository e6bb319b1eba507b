/**
 * The programme is the organisation's configuration: its languages, roles and so on. It also has built-in texts, such as
 * the titles of the standard activity templates, which the services store in the programme's first language. The typed
 * client translates them in every response, and back in every write, so that saving a form leaves them as they were.
 * `demo.js` does the same for the demo's invented data.
 */

import { language } from "../texts/language.js";
import { programme } from "../texts/programme.js";
import { STORED_LANGUAGE, translateRootName } from "./requests.js";

/** The fields that can hold a built-in text. */
const BUILT_IN_FIELD = /^(title|description|purpose)$/;

/**
 * Translates a built-in text. Any other text, such as one that somebody has edited, stays as it is.
 *
 * `programme.built_in` lists each text as templates by language, such as `{ sv: "Plan {year}", en: "Plan for {year}" }`.
 * The placeholder stands for a year, which may be followed by a unit's name. So that template translates both
 * "Plan 2026" and "Plan 2026, Skåne".
 * @param {string} text
 * @param {string} fromLanguage
 * @param {string} toLanguage
 */
function translateBuiltIn(text, fromLanguage, toLanguage) {
  const yearAndUnit = text.match(/\d{4}(, .+$)?/)?.[0] ?? "";
  /** @param {string | undefined} template */
  const fillYear = (template) => template?.replace("{year}", yearAndUnit);
  const matchingTemplates = programme.built_in?.find((templates) => fillYear(templates[fromLanguage]) === text);
  return fillYear(matchingTemplates?.[toLanguage]) ?? text;
}

/**
 * The reviver for `JSON.parse`, which translates built-in texts and the root unit's generic name.
 * @this {Record<string, unknown>} The object that has the field.
 * @param {string} key
 * @param {unknown} value
 * @returns {unknown}
 */
export function translateField(key, value) {
  const translate = (/** @type {string} */ text) => translateBuiltIn(text, STORED_LANGUAGE, language);
  // A member's course session names its prerequisites by their titles.
  if (key === "required" && this.course_id && Array.isArray(value)) return value.map(translate);
  if (!value || typeof value !== "string") return value;
  const isCourseInvitation = key === "subject" && this.kind === "course";
  if (BUILT_IN_FIELD.test(key) || isCourseInvitation) return translate(value);
  return translateRootName.call(this, key, value);
}

/**
 * The replacer for `JSON.stringify`, which translates built-in texts back.
 * @param {string} key
 * @param {unknown} value
 */
export function restoreField(key, value) {
  if (typeof value !== "string" || !BUILT_IN_FIELD.test(key)) return value;
  return translateBuiltIn(value, language, STORED_LANGUAGE);
}
