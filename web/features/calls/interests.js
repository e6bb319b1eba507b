/** The field for the interests of a member or a task. The vocabulary is too long for checkboxes. */

/** @import { Fields } from "../../ui/fields.js" */
import { getAll } from "../../api/client.js";
import { topicName, withLabels } from "../../texts/names.js";
import { markFormDirty } from "../../ui/form.js";
import { html } from "../../ui/html.js";
import { button } from "../../ui/layout.js";
import { openPicker } from "../../ui/pickers.js";
import { rerender } from "../../ui/render.js";
import { t } from "./texts/index.js";

export class InterestsField {
  /** @type {Membership["WordResponse"][] | undefined} */
  #vocabulary;
  #initial;
  #chosen;

  /**
   * @param {string[]} initial The interests so far.
   */
  constructor(initial) {
    this.#initial = initial;
    this.#chosen = new Set(initial);
    // Until the labels have come, the words stand in for them.
    if (initial.length) this.#fetchVocabulary().then(rerender, () => {});
  }

  get chosen() {
    return [...this.#chosen];
  }

  get changes() {
    return {
      added: [...this.#chosen].filter((word) => !this.#initial.includes(word)),
      removed: this.#initial.filter((word) => !this.#chosen.has(word)),
    };
  }

  async #fetchVocabulary() {
    this.#vocabulary ??= withLabels(await getAll("/membership/vocabulary", { query: { kind: "interest" } }));
    return this.#vocabulary;
  }

  async #add() {
    const search = async (/** @type {string} */ text) =>
      (await this.#fetchVocabulary()).filter(
        ({ word, label }) => !this.#chosen.has(word) && label.toLowerCase().includes(text.toLowerCase()),
      );
    const title = t("calls.interest_add");
    const label = t("calls.interest_search");
    const picked = await openPicker({ title, label, search, name: (interest) => interest.label });
    if (!picked) return;
    this.#chosen.add(picked.word);
    markFormDirty();
    rerender();
  }

  /** @param {string} word */
  #renderRemoveButton(word) {
    const label = this.#vocabulary?.find((interest) => interest.word === word)?.label ?? topicName(word);
    const remove = () => {
      this.#chosen.delete(word);
      markFormDirty();
      rerender();
    };
    return button(label, remove, { variant: "tertiary", icon: "x", ariaContext: t("calls.remove") });
  }

  /**
   * @param {Fields} fields
   * @param {{hint?: string, errorMessage?: string}} texts
   */
  render(fields, texts = {}) {
    const field = fields.declare("interests", t("calls.interests"), { ...texts, isOptional: true });
    return html`<fieldset class="choices" id=${field.id} tabindex="-1" aria-describedby=${field.describedBy}>
      <legend class="ds-label">${field.label}</legend>${field.hint}
      <div class="buttons">
        ${button(t("calls.interest_add"), () => this.#add(), { icon: "plus" })}
        ${[...this.#chosen].map((word) => this.#renderRemoveButton(word))}
      </div>${field.error}</fieldset>`;
  }
}
