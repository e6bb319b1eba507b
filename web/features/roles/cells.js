/** What the lists of tasks, mentors and nominations show about people, units and interests. */

/** @import { Content } from "../../types.js" */
/** @import { NamedUnit } from "./holders.js" */
import { getAll } from "../../api/client.js";
import { t } from "../../texts/app/index.js";
import { capitalise, compareTexts, formatDay } from "../../texts/formats.js";
import { withLabels } from "../../texts/names.js";
import { storedText } from "../../texts/stored/index.js";
import { html, nothing } from "../../ui/html.js";
import { unitName } from "../../ui/unit_name.js";
import { buildUrl } from "../../ui/url.js";

export const ROLE_PURPOSES = {
  tasks: storedText("purpose.tasks"),
  mentors: storedText("purpose.mentorships"),
  nominations: storedText("purpose.nominations"),
};

/**
 * It is missing if the person is erased, or belongs to another unit.
 * @typedef {string | null | undefined} Name
 */

/** @param {Name} name */
export const displayName = (name) => name ?? t("roles.hidden_name");

/**
 * @param {string} id
 * @param {Name} name
 */
export const renderPersonLink = (id, name) =>
  name ? html`<a href=${buildUrl(`/members/${id}`)}>${name}</a>` : html`<span class="soft">${displayName(name)}</span>`;

/**
 * Names a row's unit beneath the content, unless it is the screen's own.
 * @param {Content} content
 * @param {string} code
 * @param {NamedUnit} unit
 */
export const withUnit = (content, code, unit) =>
  html`${content}${code === unit.code ? nothing : html`<small class="detail">${unitName(code)}</small>`}`;

/** @param {string | null | undefined} day */
export const renderDayCell = (day) => day && html`<span class="nowrap">${formatDay(day)}</span>`;

/**
 * Returns the party's interests or competences, as choices.
 * @param {"interest" | "competence"} kind
 */
export async function fetchVocabularyChoices(kind) {
  const words = withLabels(await getAll("/membership/vocabulary", { query: { kind } }));
  const choices = words.map(({ word, label }) => ({ value: word, label: capitalise(label) }));
  return choices.sort((a, b) => compareTexts(a.label, b.label));
}

/**
 * @param {string[]} words
 * @param {{value: string, label: string}[] | undefined} choices
 */
export const labelsOf = (words, choices) =>
  words.map((word) => choices?.find(({ value }) => value === word)?.label ?? capitalise(word)).join(", ");
