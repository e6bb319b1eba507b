/** The field for the interests of a member or a task. The vocabulary is too long for checkboxes. */

/** @import { FieldOptions, Fields } from "../../ui/fields.js" */
import { getAll } from "../../api/client.js";
import { topicName, withLabels } from "../../texts/names.js";
import { html } from "../../ui/html.js";
import { button } from "../../ui/layout.js";
import { openPicker } from "../../ui/pickers.js";
import { rerender } from "../../ui/render.js";
import { t } from "./texts/index.js";

/** @type {Membership["WordResponse"][] | undefined} */
let vocabulary;
let areLabelsRequested = false;

async function fetchVocabulary() {
  vocabulary ??= withLabels(await getAll("/membership/vocabulary", { query: { kind: "interest" } }));
  return vocabulary;
}

/**
 * Until the labels have come, the words stand in for them.
 * @param {string} word
 */
function labelOf(word) {
  if (!areLabelsRequested) fetchVocabulary().then(rerender, () => {});
  areLabelsRequested = true;
  return vocabulary?.find((interest) => interest.word === word)?.label ?? topicName(word);
}

/** @param {string[]} chosen */
function pickInterest(chosen) {
  const search = async (/** @type {string} */ text) =>
    (await fetchVocabulary()).filter(
      ({ word, label }) => !chosen.includes(word) && label.toLowerCase().includes(text.toLowerCase()),
    );
  const texts = { title: t("calls.interest_add"), label: t("calls.interest_search") };
  return openPicker({ ...texts, search, name: (interest) => interest.label });
}

/**
 * Renders the field "interests", whose value is a list of words.
 * @param {Fields} fields
 * @param {string[]} stored
 * @param {FieldOptions} options
 */
export function interestsField(fields, stored, options = {}) {
  const chosen = fields.state("interests", stored);
  const field = fields.declare("interests", t("calls.interests"), { ...options, isOptional: true });
  async function add() {
    const picked = await pickInterest(chosen.value);
    if (picked) chosen.set([...chosen.value, picked.word]);
  }
  const removeButtons = chosen.value.map((word) => {
    const remove = () => chosen.set(chosen.value.filter((other) => other !== word));
    return button(labelOf(word), remove, { variant: "tertiary", icon: "x", ariaContext: t("calls.remove") });
  });
  return html`<fieldset class="choices" id=${field.id} tabindex="-1" aria-describedby=${field.describedBy}>
    <legend class="ds-label">${field.label}</legend>${field.hint}
    <div class="buttons">${button(t("calls.interest_add"), add, { icon: "plus" })} ${removeButtons}</div>${field.error}</fieldset>`;
}
