/** The names of the programme's topics, competences and kinds of course, and fields with a text by language. */

import { translate } from "./language.js";
import { programme } from "./programme.js";

/**
 * Head office's own topics, and those that the programme has dropped, are shown as they are stored.
 * @param {string} word
 */
export const topicName = (word) => translate(programme.topics[word]) || word.replaceAll("_", " ");

/** @param {string} kind */
export const courseKindName = (kind) => translate(programme.course_kinds[kind]);

/**
 * Returns the interests and competences with their labels in the user's language.
 * @template {{kind: string, word: string, label: string}} Word
 * @param {Word[]} words
 */
export const withLabels = (words) =>
  words.map((word) => {
    const name = translate((word.kind === "interest" ? programme.topics : programme.competences)[word.word]);
    return { ...word, label: name ? name.charAt(0).toUpperCase() + name.slice(1) : word.label };
  });

/** @type {<T>(value: (language: string) => T) => Record<string, T>} */
export const byLanguage = (value) => Object.fromEntries(programme.languages.map((code) => [code, value(code)]));

/**
 * Returns the label of a field that has a twin for each language.
 * @type {(label: string, language: string) => string}
 */
export const inLanguage = (label, language) =>
  programme.languages.length > 1 ? `${label} (${programme.language_names[language]})` : label;
