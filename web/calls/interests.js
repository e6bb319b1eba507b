/** The field for what a member is interested in. */

/** @import { Fields, Values } from "../parts/fields.js" */
import { getAll } from "../api/client.js";
import { loadStyles, redraw } from "../frame/drawing.js";
import { html, nothing } from "../parts/html.js";
import { t } from "../texts/text.js";

await loadStyles(new URL("calls.css", import.meta.url));

export class InterestsField {
  /** @type {Membership["WordResponse"][] | undefined} */
  #words;
  #known;

  /** @param {string[]} known The member's interests so far. */
  constructor(known) {
    this.#known = known;
  }

  /** The form never waits for the words, and does without the field if they fail. */
  load() {
    const show = (/** @type {Membership["WordResponse"][]} */ words) => {
      this.#words = words;
      redraw();
    };
    getAll("/membership/vocabulary", { query: { kind: "interest" } }).then(show, () => {});
  }

  /** @param {Values} values */
  changes(values) {
    const ticked = this.#words ? values.all("interests") : this.#known;
    return {
      added: ticked.filter((word) => !this.#known.includes(word)),
      removed: this.#known.filter((word) => !ticked.includes(word)),
    };
  }

  /** @param {Fields} fields */
  view(fields) {
    if (!this.#words?.length) return nothing;
    const choices = this.#words.map(({ word, label }) => ({ value: word, label }));
    const field = fields.choices("interests", t("calls.interests"), choices, { values: this.#known, isOptional: true });
    return html`<div class="call-interests">${field}</div>`;
  }
}
