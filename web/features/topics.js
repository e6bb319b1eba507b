/** The party's topics, as choices in a form and as bars. */

/** @import { Fields } from "../ui/fields.js" */
import { getAll } from "../api/client.js";
import { capitalise, compareTexts } from "../texts/formats.js";
import { topicName } from "../texts/names.js";
import { html } from "../ui/html.js";
import { countBars } from "../ui/layout.js";

/** The topics that are offered. */
export async function fetchTopics() {
  const topics = await getAll("/campaign/topics", {});
  return topics.filter((topic) => !topic.alias_of && !topic.retired).map((topic) => topic.word);
}

/**
 * Returns the choices of a menu, in the order of the user's alphabet.
 * @param {string[]} words
 */
export const topicOptions = (words) =>
  words.map((value) => ({ value, label: capitalise(topicName(value)) })).sort((a, b) => compareTexts(a.label, b.label));

/**
 * Tick boxes, folded away since there are many.
 * @param {Fields} fields
 * @param {{summary: string, label: string, hint: string, errorMessage: string, words: string[], values: string[]}} options
 */
export function renderTopicChoices(fields, { summary, label, words, ...options }) {
  const all = [...new Set([...words, ...options.values])];
  const choices = topicOptions(all);
  return html`<details class="topic-choices" ?open=${options.values.length > 0}><summary>${summary}</summary>
    ${fields.choices("topics", label, choices, { ...options, isOptional: true })}</details>`;
}

/** @typedef {{topic: string, conversations: number, months: Map<string, number>}} TopicYear */

/**
 * Returns one row for each topic that came up in the months of these days, the most common first.
 * @param {string} unit
 * @param {string} from
 * @param {string} to
 */
export async function fetchTopicCounts(unit, from, to) {
  const query = { unit, from, to };
  /** @type {Map<string, TopicYear>} */
  const rows = new Map();
  for (const { topic, month, conversations } of await getAll("/campaign/conversations/topics", { query })) {
    const row = rows.get(topic) ?? { topic, conversations: 0, months: new Map() };
    row.conversations += conversations;
    row.months.set(month, conversations);
    rows.set(topic, row);
  }
  return [...rows.values()].sort((a, b) => b.conversations - a.conversations);
}

/** @type {(unit: string, year: number) => Promise<TopicYear[]>} */
export const fetchTopicsOfYear = (unit, year) => fetchTopicCounts(unit, `${year}-01-01`, `${year}-12-31`);

/** @param {{topic: string, conversations: number}[]} topics */
export function renderTopicBars(topics) {
  const entries = topics.map(({ topic, conversations }) => ({
    label: capitalise(topicName(topic)),
    count: conversations,
  }));
  return countBars(entries, { isQuiet: true });
}
