/** The party's topics, as choices in a form and as bars. */

/** @import { Fields } from "../parts/fields.js" */
import { getAll } from "../api/client.js";
import { html } from "../parts/html.js";
import { bar } from "../parts/layout.js";
import { capitalise, compareTexts, formatNumber } from "../texts/formats.js";

/** The topics that are offered. */
export async function readTopics() {
  const topics = await getAll("/campaign/topics", {});
  return topics.filter((topic) => !topic.alias_of && !topic.retired).map((topic) => topic.word);
}

/**
 * Tick boxes, folded away since there are many.
 * @param {Fields} fields
 * @param {{summary: string, label: string, hint: string, invalid: string, words: string[], values: string[]}} options
 */
export function topicChoices(fields, { summary, label, words, ...options }) {
  const all = [...new Set([...words, ...options.values])].sort(compareTexts);
  const choices = all.map((value) => ({ value, label: capitalise(value) }));
  return html`<details class="topic-choices" ?open=${options.values.length > 0}><summary>${summary}</summary>
    ${fields.choices("topics", label, choices, { ...options, isOptional: true })}</details>`;
}

/** @param {{topic: string, conversations: number}[]} topics */
export function topicBars(topics) {
  const most = Math.max(...topics.map((each) => each.conversations));
  return html`<ul class="topic-bars">${topics.map(
    ({ topic, conversations }) =>
      html`<li><span>${capitalise(topic)}</span> ${bar(conversations / most)} <b>${formatNumber(conversations)}</b></li>`,
  )}</ul>`;
}
