/** The party's shared words: topics of conversations, and members' interests and competences. */

/** @import { Resource } from "../../parts/loading.js" */
import { getAll, patch, post } from "../../api/client.js";
import { Invalid } from "../../parts/errors.js";
import { openForm } from "../../parts/form.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, tag } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { capitalise, compareTexts } from "../../texts/formats.js";
import { topicName, withLabels } from "../../texts/names.js";
import { t } from "./texts/index.js";

/** @typedef {"topic" | "interest" | "competence"} Kind */
/** @typedef {{word: string, label: string, retired?: boolean}} Word */

/** @type {Kind[]} */
const KINDS = ["topic", "interest", "competence"];

/**
 * @param {Kind} kind
 * @returns {Promise<Word[]>}
 */
async function readWords(kind) {
  if (kind !== "topic") return withLabels(await getAll("/membership/vocabulary", { query: { kind } }));
  const topics = await getAll("/campaign/topics", {});
  return topics
    .filter((topic) => !topic.alias_of)
    .map(({ word, retired }) => ({ word, retired, label: capitalise(topicName(word)) }));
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
      if (known.some((knownWord) => [knownWord.word, knownWord.label.toLowerCase()].includes(word)))
        throw new Invalid({ word: t("words.exists") });
      if (kind === "topic") await post("/campaign/topics", { body: { words: [word] } });
      else await post("/membership/vocabulary", { body: { kind, word, label } });
      return { done: t("words.added", { word: label }) };
    },
  });
}

/** @param {Word[]} topics */
function chooseTopics(topics) {
  /** @type {(changed: Word[], isUndo: boolean) => Promise<void>} */
  const toggle = async (changed, isUndo) => {
    for (const { word, retired } of changed) {
      const wasRetired = Boolean(retired);
      await patch("/campaign/topics/{word}", { path: { word }, body: { retired: isUndo ? wasRetired : !wasRetired } });
    }
  };
  const choices = topics
    .map(({ word, label }) => ({ value: word, label }))
    .sort((a, b) => compareTexts(a.label, b.label));
  const values = topics.filter((topic) => !topic.retired).map((topic) => topic.word);
  return openForm({
    title: t("words.topic.choose"),
    fields: (fields) =>
      fields.choices("offered", t("words.topic.offered"), choices, { values, hint: t("words.topic.choose_hint") }),
    save: async (form) => {
      // A topic has changed if it was retired and is now ticked, or was offered and is now unticked.
      const changed = topics.filter(({ word, retired }) => form.all("offered").includes(word) === retired);
      await toggle(changed, false);
      return { done: t("words.topic.saved"), undo: () => toggle(changed, true) };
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
    const labels = all
      .filter((word) => !word.retired)
      .map((word) => word.label)
      .sort(compareTexts);
    const retired = all.filter((word) => word.retired).map((word) => topicName(word.word));
    return html`<ul class="words">${labels.map((label) => html`<li>${tag(label)}</li>`)}</ul>
      ${retired.length ? html`<p class="soft">${t("words.topic.retired", { words: retired.join(", ") })}</p>` : nothing}
      ${kind === "topic" ? html`<div>${button(t("words.topic.choose"), () => chooseTopics(all))}</div>` : nothing}`;
  };
  return card({ title, actions: add }, html`<p class="soft">${t(`words.${kind}.about`)}</p>${part(words, list)}`);
}

/** Starts to load the words, and returns the function that draws their cards. */
export function wordCards() {
  const lists = KINDS.map((kind) => ({ kind, words: load(() => readWords(kind)) }));
  return () => lists.map(({ kind, words }) => wordCard(kind, words));
}
