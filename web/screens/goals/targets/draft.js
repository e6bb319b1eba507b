/** A breakdown that is being edited. Nothing is stored until it is saved. */

/** @import { View } from "../../../features/goals/target_links.js" */
import { post, put } from "../../../api/client.js";
import { MAX_TARGET } from "./changes.js";

/** @typedef {Metrics["BreakDownResponse"]} Breakdown */
/** @typedef {Metrics["PartResponse"]} Part */
/** @typedef {Metrics["BreakDownRequest"]["by"]} Basis */

export const ADDRESS = "/metrics/targets/{key}/{year}/{unit}/break-down";

/**
 * Returns the parts that have a target.
 * @param {{unit: string, target: number | null}[]} parts
 */
const withTargets = (parts) => parts.flatMap(({ unit, target }) => (target === null ? [] : [{ unit, target }]));

/**
 * Returns null for an empty text, and NaN for one that is no target.
 * @param {string} text
 */
function parse(text) {
  const digits = text.replace(/\s/g, "");
  if (!digits) return null;
  return /^\d+$/.test(digits) && Number(digits) <= MAX_TARGET ? Number(digits) : Number.NaN;
}

export class Draft {
  /**
   * What the user has typed, by unit.
   * @type {Map<string, string>}
   */
  typed = new Map();
  /**
   * The proposed targets, by unit.
   * @type {Map<string, number | null> | undefined}
   */
  #proposed;
  /**
   * What the proposal is divided by.
   * @type {Basis | undefined}
   */
  basis;
  #latest = 0;

  /** @param {View & {key: string}} path */
  constructor(path) {
    this.path = path;
  }

  get isChanged() {
    return this.typed.size > 0 || this.basis !== undefined;
  }

  get isValid() {
    return ![...this.typed.values()].map(parse).some(Number.isNaN);
  }

  /** @param {Part} part */
  textOf = ({ unit, target }) =>
    this.typed.get(unit) ?? String((this.#proposed ? this.#proposed.get(unit) : target) ?? "");

  /** @param {Part} part */
  targetOf = (part) => parse(this.textOf(part));

  /** @param {Breakdown} stored */
  remainder = ({ target, children }) => children.reduce((rest, part) => rest - (this.targetOf(part) || 0), target ?? 0);

  /**
   * Divides what the typed targets leave among the other units.
   * @param {Basis} by
   */
  async propose(by) {
    const attempt = ++this.#latest;
    const fixed = [...this.typed].map(([unit, text]) => ({ unit, target: parse(text) || 0 }));
    const { children } = await post(ADDRESS, { path: this.path, body: { by, fixed, preview: true } });
    if (attempt !== this.#latest) return;
    this.#proposed = new Map(children.map(({ unit, target }) => [unit, target]));
    this.basis = by;
  }

  discard() {
    this.#latest += 1;
    this.typed.clear();
    this.#proposed = undefined;
    this.basis = undefined;
  }

  /**
   * Stores exactly what is shown, and returns the function that takes it back.
   * @param {Breakdown} stored
   */
  async save({ children }) {
    const { path } = this;
    const parts = withTargets(children.map((part) => ({ unit: part.unit, target: this.targetOf(part) })));
    await put(ADDRESS, { path, body: { parts, force: false } });
    this.discard();
    // A closed unit that has lost its part cannot get one again.
    const before = children.filter(({ unit, open }) => open || parts.some((part) => part.unit === unit));
    return () => put(ADDRESS, { path, body: { parts: withTargets(before), force: true } });
  }
}
