/** Interests and competences, as tags and as checkboxes. */

/** @import { Fields } from "../../ui/fields.js" */
import { getAll } from "../../api/client.js";
import { t } from "../../texts/app/index.js";
import { capitalise, compareTexts } from "../../texts/formats.js";
import { withLabels } from "../../texts/names.js";
import { html, nothing } from "../../ui/html.js";
import { tag } from "../../ui/layout.js";
import { createResource } from "../../ui/resource.js";

/** @typedef {"interests" | "competences"} Name */

export class Vocabulary {
  #words;

  /** @param {"/membership/vocabulary" | "/membership/me/vocabulary"} path */
  constructor(path = "/membership/vocabulary") {
    this.#words = createResource(async () => withLabels(await getAll(path, {})));
  }

  /**
   * Returns the choices. The person's own words are always among them, so that a form cannot drop one.
   * @param {Name} name
   * @param {string[]} own
   */
  #choices(name, own) {
    const known = (this.#words.value ?? []).filter(({ kind }) => `${kind}s` === name);
    const labels = new Map(known.map(({ word, label }) => [word, label]));
    return [...new Set([...own, ...labels.keys()])]
      .map((value) => ({ value, label: capitalise(labels.get(value) ?? value) }))
      .sort((a, b) => compareTexts(a.label, b.label));
  }

  /** @type {(name: Name, own: string[]) => [string, unknown]} */
  fact = (name, own) => {
    const tags = this.#choices(name, own).flatMap(({ value, label }) => (own.includes(value) ? [tag(label)] : []));
    return [t(`person.${name}`), tags.length ? html`<div class="buttons">${tags}</div>` : null];
  };

  /** @type {(fields: Fields, name: Name, own: string[]) => unknown} */
  field = (fields, name, own) => {
    const choices = this.#choices(name, own);
    const boxes = fields.choices(name, t(`person.${name}`), choices, { values: own, isOptional: true });
    const folded = html`<details class="words"><summary>${t(`person.choose_${name}`)}</summary>${boxes}</details>`;
    return choices.length ? folded : nothing;
  };
}

/**
 * Returns the checked words, with the earlier ones in their stored order. Unchanged ticks then give an equal list.
 * @param {string[]} own
 * @param {string[]} checked
 */
export const checkedInStoredOrder = (own, checked) => [
  ...new Set([...own.filter((word) => checked.includes(word)), ...checked]),
];
