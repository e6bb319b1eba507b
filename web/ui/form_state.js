/**
 * The one place where a form's values live. Each time that a field is rendered, it says what its default is, which is
 * usually the stored value. The state adds the user's edits, so a field that she has not touched follows newer data.
 */

/** @import { ValueMap } from "./values.js" */
import { isSame, Values } from "./values.js";

/**
 * @typedef {object} Field
 * @property {unknown} defaultValue
 * @property {(value: any) => unknown} restrict Turns a value into one that the field can show, such as one of its choices.
 */

export class FormState {
  /**
   * Every field that has been rendered.
   * @type {Map<string, Field>}
   */
  #fields = new Map();
  /**
   * The fields of the latest rendering. A field that is hidden keeps its edit, but is not saved.
   * @type {Set<string>}
   */
  #shown = new Set();
  /**
   * `original` is what the field held when the user began to edit it.
   * @type {Map<string, {value: unknown, original: unknown}>}
   */
  #edits = new Map();
  /** @type {Map<string, string>} */
  #ids = new Map();

  beginRendering() {
    this.#shown.clear();
  }

  /**
   * Notes that a field is shown, and returns its value.
   * @param {string} name
   * @param {unknown} defaultValue
   * @param {Field["restrict"]} restrict
   */
  show(name, defaultValue, restrict = (value) => value) {
    this.#fields.set(name, { defaultValue, restrict });
    this.#shown.add(name);
    return this.get(name);
  }

  /** @type {(name: string, value: unknown) => any} */
  #restrict = (name, value) => {
    const field = this.#fields.get(name);
    return field ? field.restrict(value) : value;
  };

  /** @param {string} name */
  #defaultOf = (name) => this.#restrict(name, this.#fields.get(name)?.defaultValue);

  /** @param {string} name */
  get(name) {
    const edit = this.#edits.get(name);
    return edit ? this.#restrict(name, edit.value) : this.#defaultOf(name);
  }

  /** @param {string} name */
  #originalOf(name) {
    const edit = this.#edits.get(name);
    return edit && edit.original !== undefined ? edit.original : this.#defaultOf(name);
  }

  /**
   * @param {string} name
   * @param {unknown} value
   */
  set(name, value) {
    this.#edits.set(name, { value, original: this.#originalOf(name) });
  }

  /**
   * Whether the user has changed a field since `saved` was taken, or else since she began.
   * @param {Values} [saved]
   */
  isEdited(saved) {
    const earlierValue = (/** @type {string} */ name) => (saved ? saved.get(name) : this.#originalOf(name));
    const names = [...this.#edits.keys()].filter((name) => !saved || this.#shown.has(name));
    return names.some((name) => !isSame(this.get(name), earlierValue(name)));
  }

  /** The values of all fields, for use while rendering, when it is not yet known which of them will be shown. */
  peek() {
    const names = [...this.#fields.keys(), ...this.#edits.keys()];
    const values = mapOf(names, (name) => this.get(name));
    return new Values(values, { original: mapOf(names, (name) => this.#originalOf(name)), ids: this.#ids });
  }

  /**
   * The values of the fields that are shown.
   * @param {Values} [saved] The values of an attempt that has been stored.
   */
  snapshot(saved) {
    const values = mapOf(this.#shown, (name) => this.get(name));
    const original = mapOf(this.#fields.keys(), (name) => this.#originalOf(name));
    // A field that the user has not touched is no change of hers, even if newer data has arrived since.
    const isUntouched = (/** @type {string} */ name) => this.#shown.has(name) && !this.#edits.has(name);
    const stored = saved && mapOf(saved.names(), (name) => (isUntouched(name) ? values.get(name) : saved.get(name)));
    return new Values(values, { original, stored, ids: this.#ids });
  }

  /**
   * Notes that the form is done, so that it is unchanged and its next save takes new ids.
   * @param {Values} saved
   */
  markSaved(saved) {
    this.#ids = new Map();
    for (const [name, edit] of this.#edits) edit.original = this.#shown.has(name) ? saved.get(name) : this.get(name);
  }

  discardEdits() {
    this.#edits.clear();
  }

  /** Lets the fields show their defaults again, except those that were edited while the form was being saved. */
  forgetSavedEdits() {
    for (const [name, { original }] of this.#edits) if (isSame(this.get(name), original)) this.#edits.delete(name);
  }

  /**
   * Returns the edited fields whose stored values somebody else has changed, with the newer values. From now on, the
   * user's edits count as changes of those.
   */
  adoptNewerValues() {
    /** @type {ValueMap} */
    const newer = new Map();
    for (const [name, edit] of this.#edits) {
      const stored = this.#defaultOf(name);
      if (!isSame(stored, this.#originalOf(name))) newer.set(name, stored);
      edit.original = stored;
    }
    return newer;
  }
}

/** @type {(names: Iterable<string>, read: (name: string) => unknown) => ValueMap} */
const mapOf = (names, read) => new Map([...names].map((name) => [name, read(name)]));
