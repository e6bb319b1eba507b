/** The party's shared words: topics of conversations, and members' interests and competences. */

/** @import { Resource } from "../../ui/resource.js" */
import { getAll, patch, post } from "../../api/client.js";
import { limits } from "../../api/limits/membership.js";
import { capitalise, compareTexts } from "../../texts/formats.js";
import { topicName, withLabels } from "../../texts/names.js";
import { ValidationError } from "../../ui/errors.js";
import { openFormDialog } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, tag } from "../../ui/layout.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { t } from "./texts/index.js";

/** @typedef {"topic" | "interest" | "competence"} Kind */
/** @typedef {{word: string, label: string, retired?: boolean}} Word */

/** @type {Kind[]} */
const KINDS = ["topic", "interest", "competence"];

/**
 * @param {Kind} kind
 * @returns {Promise<Word[]>}
 */
async function fetchWords(kind) {
  if (kind !== "topic") return withLabels(await getAll("/membership/vocabulary", { query: { kind } }));
  const topics = await getAll("/campaign/topics", {});
  return topics
    .filter((topic) => !topic.alias_of)
    .map(({ word, retired }) => ({ word, retired, label: capitalise(topicName(word)) }));
}

/** @param {Kind} kind */
function addWord(kind) {
  return openFormDialog({
    title: t(`words.${kind}.add`),
    submitLabel: t("words.add"),
    fields: (fields) =>
      fields.input("word", t("words.word"), {
        ...limits.WordRequest.word,
        hint: t("words.final"),
        errorMessage: t("words.invalid"),
        apiNames: ["words", "label"],
      }),
    save: async (values) => {
      const label = capitalise(values.text("word").normalize().replace(/\s+/g, " "));
      const word = label.toLowerCase();
      const known = await fetchWords(kind);
      if (known.some((knownWord) => [knownWord.word, knownWord.label.toLowerCase()].includes(word)))
        throw new ValidationError({ word: t("words.exists") });
      if (kind === "topic") await post("/campaign/topics", { body: { words: [word] } });
      else await post("/membership/vocabulary", { body: { kind, word, label } });
      return { successMessage: t("words.added", { word: label }) };
    },
  });
}

/** @param {Partial<Record<string, boolean>>} isRetiredByWord Only the topics that change. */
async function storeRetired(isRetiredByWord) {
  const topics = Object.entries(isRetiredByWord).map(([word, isRetired]) => ({ word, retired: Boolean(isRetired) }));
  if (topics.length) await patch("/campaign/topics", { body: { topics } });
}

/** @param {Word[]} topics */
function chooseTopics(topics) {
  const choices = topics
    .map(({ word, label }) => ({ value: word, label }))
    .sort((a, b) => compareTexts(a.label, b.label));
  const offeredWords = topics.filter((topic) => !topic.retired).map((topic) => topic.word);
  return openFormDialog({
    title: t("words.topic.choose"),
    fields: (fields) =>
      fields.choices("offered", t("words.topic.offered"), choices, {
        values: offeredWords,
        hint: t("words.topic.choose_hint"),
      }),
    change: async (values) => {
      const { changes, earlier } = values.diff((from) =>
        Object.fromEntries(topics.map(({ word }) => [word, !from.all("offered").includes(word)])),
      );
      await storeRetired(changes);
      return { successMessage: t("words.topic.saved"), undo: () => storeRetired(earlier) };
    },
  });
}

/**
 * @param {Kind} kind
 * @param {Resource<Word[]>} words
 */
function renderWordCard(kind, words) {
  const title = t(`words.${kind}`);
  const add = button(t("words.add"), () => addWord(kind), { icon: "plus", ariaContext: title });
  /** @param {Word[]} all */
  const renderList = (all) => {
    const labels = all
      .filter((word) => !word.retired)
      .map((word) => word.label)
      .sort(compareTexts);
    const retired = all.filter((word) => word.retired).map((word) => topicName(word.word));
    return html`<ul class="words">${labels.map((label) => html`<li>${tag(label)}</li>`)}</ul>
      ${retired.length ? html`<p class="soft">${t("words.topic.retired", { words: retired.join(", ") })}</p>` : nothing}
      ${kind === "topic" ? html`<div>${button(t("words.topic.choose"), () => chooseTopics(all))}</div>` : nothing}`;
  };
  return card(
    { title, actions: add },
    html`<p class="soft">${t(`words.${kind}.about`)}</p>${renderResource(words, renderList)}`,
  );
}

/** Starts to load the words, and returns the function that renders their cards. */
export function createWordCards() {
  const lists = KINDS.map((kind) => ({ kind, words: createResource(() => fetchWords(kind)) }));
  return () => lists.map(({ kind, words }) => renderWordCard(kind, words));
}
