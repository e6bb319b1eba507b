/** The field for the interests of a member or a task. The vocabulary is too long for tick boxes. */

/** @import { Fields } from "../../parts/fields.js" */
import { getAll } from "../../api/client.js";
import { redraw } from "../../parts/drawing.js";
import { noteChange } from "../../parts/form.js";
import { html } from "../../parts/html.js";
import { button } from "../../parts/layout.js";
import { pick } from "../../parts/pickers.js";
import { topicName, withLabels } from "../../texts/names.js";
import { t } from "./texts/index.js";

export class InterestsField {
  /** @type {Membership["WordResponse"][] | undefined} */
  #words;
  #known;
  #chosen;

  /** @param {string[]} known The interests so far. */
  constructor(known) {
    this.#known = known;
    this.#chosen = new Set(known);
    // Until the labels have come, the words stand in for them.
    if (known.length) this.#readWords().then(redraw, () => {});
  }

  get chosen() {
    return [...this.#chosen];
  }

  get changes() {
    return {
      added: [...this.#chosen].filter((word) => !this.#known.includes(word)),
      removed: this.#known.filter((word) => !this.#chosen.has(word)),
    };
  }

  async #readWords() {
    this.#words ??= withLabels(await getAll("/membership/vocabulary", { query: { kind: "interest" } }));
    return this.#words;
  }

  async #add() {
    const search = async (/** @type {string} */ text) =>
      (await this.#readWords()).filter(
        ({ word, label }) => !this.#chosen.has(word) && label.toLowerCase().includes(text.toLowerCase()),
      );
    const title = t("calls.interest_add");
    const label = t("calls.interest_search");
    const picked = await pick({ title, label, search, name: (interest) => interest.label });
    if (!picked) return;
    this.#chosen.add(picked.word);
    noteChange();
    redraw();
  }

  /** @param {string} word */
  #removeButton(word) {
    const label = this.#words?.find((interest) => interest.word === word)?.label ?? topicName(word);
    const remove = () => {
      this.#chosen.delete(word);
      noteChange();
      redraw();
    };
    return button(label, remove, { variant: "tertiary", icon: "x", about: t("calls.remove") });
  }

  /**
   * @param {Fields} fields
   * @param {{hint?: string, invalid?: string}} texts
   */
  view(fields, texts = {}) {
    const field = fields.declare("interests", t("calls.interests"), { ...texts, isOptional: true });
    return html`<fieldset class="choices" id=${field.id} tabindex="-1" aria-describedby=${field.describedBy}>
      <legend class="ds-label">${field.label}</legend>${field.hint}
      <div class="buttons">
        ${button(t("calls.interest_add"), () => this.#add(), { icon: "plus" })}
        ${[...this.#chosen].map((word) => this.#removeButton(word))}
      </div>${field.error}</fieldset>`;
  }
}
