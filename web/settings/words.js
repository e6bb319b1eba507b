/** The party's shared words: topics of conversations, and members' interests and competences. */

/** @import { Resource } from "../parts/loading.js" */
import { getAll, post } from "../api/client.js";
import { Invalid } from "../parts/errors.js";
import { openForm } from "../parts/form.js";
import { html } from "../parts/html.js";
import { button, card, tag } from "../parts/layout.js";
import { load, part } from "../parts/loading.js";
import { capitalise, compareTexts } from "../texts/formats.js";
import { t } from "../texts/text.js";

/** @typedef {"topic" | "interest" | "competence"} Kind */
/** @typedef {{word: string, label: string}} Word */

/** @type {Kind[]} */
const KINDS = ["topic", "interest", "competence"];

/**
 * @param {Kind} kind
 * @returns {Promise<Word[]>}
 */
async function readWords(kind) {
  if (kind !== "topic") return getAll("/membership/vocabulary", { query: { kind } });
  const topics = await getAll("/campaign/topics", {});
  return topics.filter((topic) => !topic.alias_of).map(({ word }) => ({ word, label: capitalise(word) }));
}

/** @param {Kind} kind */
function addWord(kind) {
  return openForm({
    title: t(`words.${kind}.add`),
    submit: t("words.add"),
    fields: (fields) =>
      fields.input("word", t("words.word"), {
        maxLength: 50,
        hint: t("words.final"),
        invalid: t("words.invalid"),
        apiNames: ["words", "label"],
      }),
    save: async (values) => {
      const label = capitalise(values.text("word").normalize().replace(/\s+/g, " "));
      const word = label.toLowerCase();
      const known = await readWords(kind);
      if (known.some((each) => [each.word, each.label.toLowerCase()].includes(word)))
        throw new Invalid({ word: t("words.exists") });
      if (kind === "topic") await post("/campaign/topics", { body: { words: [word] } });
      else await post("/membership/vocabulary", { body: { kind, word, label } });
      return { done: t("words.added", { word: label }) };
    },
  });
}

/**
 * @param {Kind} kind
 * @param {Resource<Word[]>} words
 */
function wordCard(kind, words) {
  const title = t(`words.${kind}`);
  const add = button(t("words.add"), () => addWord(kind), { icon: "plus", about: title });
  /** @param {Word[]} all */
  const list = (all) => {
    const labels = all.map((each) => each.label).sort(compareTexts);
    return html`<ul class="words">${labels.map((label) => html`<li>${tag(label)}</li>`)}</ul>
      <p class="soft">${t("table.total", { count: all.length })}</p>`;
  };
  return card({ title, actions: add }, html`<p class="soft">${t(`words.${kind}.about`)}</p>${part(words, list)}`);
}

/** Starts to load the words, and returns the function that draws their cards. */
export function wordCards() {
  const lists = KINDS.map((kind) => ({ kind, words: load(() => readWords(kind)) }));
  return () => lists.map(({ kind, words }) => wordCard(kind, words));
}
