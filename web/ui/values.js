/** What a form's fields hold at one moment, and how that differs from what they held before. */

import { newId, randomId } from "../api/requests.js";

/**
 * Values by the field's name. A control holds a text, a list of texts, a boolean or a file, and `Fields.state` anything.
 * @typedef {Map<string, any>} ValueMap
 */

/** JSON has no form for these, and would make all of them equal. */
const comparable = (/** @type {string} */ _key, /** @type {unknown} */ value) => {
  if (value instanceof File) return [value.name, value.size, value.lastModified];
  return value instanceof Map || value instanceof Set ? [...value] : value;
};

/** @type {(one: unknown, other: unknown) => boolean} */
export const isSame = (one, other) =>
  one === other || JSON.stringify(one, comparable) === JSON.stringify(other, comparable);

export class Values {
  #values;
  #original;
  #stored;
  #ids;

  /**
   * @param {ValueMap} values
   * @param {object} context
   * @param {ValueMap} [context.original] What the fields held before the user edited them.
   * @param {ValueMap} [context.stored] What the server has. It differs from `original` once an attempt has been stored.
   * @param {Map<string, string>} [context.ids] The ids that the form has handed out, by their purpose.
   */
  constructor(values, { original = values, stored = original, ids = new Map() } = {}) {
    this.#values = values;
    this.#original = original;
    this.#stored = stored;
    this.#ids = ids;
  }

  /** The id of what the form creates. It stays the same until the form is saved. */
  get id() {
    return this.idFor("");
  }

  /** As `id`, but without the time in it: for something anonymous, or to make a code or a secret from. */
  get randomId() {
    return this.idFor("random", randomId);
  }

  /**
   * As `id`, for each further thing that the form creates.
   * @param {string} purpose
   */
  idFor(purpose, makeId = newId) {
    const id = this.#ids.get(purpose) ?? makeId();
    this.#ids.set(purpose, id);
    return id;
  }

  names = () => [...this.#values.keys()];
  /**
   * The value as it is, such as a file or what `Fields.state` holds. Undefined if the field is not shown.
   * @param {string} name
   */
  get = (name) => this.#values.get(name);
  /**
   * The text, trimmed.
   * @param {string} name
   */
  text = (name) => String(this.get(name) ?? "").trim();
  /**
   * Null for an empty field.
   * @param {string} name
   */
  optional = (name) => this.text(name) || null;
  /**
   * 0 for an empty field.
   * @param {string} name
   */
  number = (name) => Number(this.text(name));
  /** @param {string} name */
  isChecked = (name) => this.get(name) === true;
  /**
   * The chosen values of a field with choices.
   * @param {string} name
   * @returns {string[]}
   */
  all = (name) => [this.get(name) ?? []].flat();

  /**
   * Returns the part of a request's body that the user has changed, and the body that undoes it. Sending only `changes`
   * keeps what others have changed meanwhile.
   *
   * For example, the user renames "A" to "B" and gets no answer, although "B" is stored. She then restores "A" and
   * changes the day. `changes` has the name and the day, and `earlier` has only the day.
   * @template {Record<string, unknown>} T
   * @param {(values: Values) => T} toBody Builds the whole body.
   * @returns {{changes: Partial<T>, earlier: Partial<T>, replaced: Partial<T>}} `replaced` has the stored value of each change.
   */
  diff(toBody) {
    const bodyOf = (/** @type {ValueMap} */ values) => toBody(new Values(values, { ids: this.#ids }));
    const body = toBody(this);
    /**
     * Returns the values in `source` of the parts in which `body` and `other` differ.
     * @type {(other: T, source?: T) => Partial<T>}
     */
    function differing(other, source = other) {
      const names = Object.keys(body).filter((name) => body[name] !== undefined && !isSame(body[name], other[name]));
      return /** @type {Partial<T>} */ (Object.fromEntries(names.map((name) => [name, source[name]])));
    }
    const stored = bodyOf(this.#stored);
    const original = this.#original;
    return {
      changes: differing(stored, body),
      replaced: differing(stored),
      // Built only on demand, because a form that creates starts with empty fields, of which no body can be made.
      get earlier() {
        return differing(bodyOf(original));
      },
    };
  }
}
