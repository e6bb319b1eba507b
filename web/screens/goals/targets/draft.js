/**
 * The unsaved state of the page on which an officer divides a target.
 *
 * A unit can divide its target for a goal among its children, which are the units one level down. A district's 1,000
 * conversations may become 600 for one branch and 400 for another. Each child's target is then a part, and all the
 * parts together are the breakdown.
 *
 * The officer can type parts by hand, and can ask the server for a proposal, which divides the rest of the target among
 * the other children. The server stores nothing until the draft is saved.
 */

import { post, put } from "../../../api/client.js";
import { MAX_TARGET } from "./changes.js";

/**
 * The breakdown that the server has stored: the unit's `target` and its `children`.
 * @typedef {Metrics["BreakDownResponse"]} Breakdown
 */
/**
 * One child. Its `target` is its stored part, or null if it has none.
 * @typedef {Metrics["PartResponse"]} Child
 */
/**
 * How a proposal divides: in proportion to the children's "members" or "population", or into "even" parts.
 * @typedef {Metrics["BreakDownRequest"]["by"]} Basis
 */

export const BREAKDOWN_ENDPOINT = "/metrics/targets/{key}/{year}/{unit}/break-down";

/**
 * Returns the parts as the API takes them, which is without the children that have none.
 * @param {{unit: string, target: number | null}[]} children
 */
const toRequestParts = (children) =>
  children.flatMap(({ unit, target }) => (target === null ? [] : [{ unit, target }]));

/**
 * Returns 1200 for "1 200", null for an empty text, and NaN for anything but a whole number within the limit.
 * @param {string} text
 */
function parseTarget(text) {
  const digits = text.replace(/\s/g, "");
  if (!digits) return null;
  const isValid = /^\d+$/.test(digits) && Number(digits) <= MAX_TARGET;
  return isValid ? Number(digits) : Number.NaN;
}

export class Draft {
  /**
   * What the officer has typed, by the child's unit code.
   * @type {Map<string, string>}
   */
  typed = new Map();
  /**
   * The parts of the current proposal, by the child's unit code. Undefined if there is no proposal.
   * @type {Map<string, number | null> | undefined}
   */
  #proposed;
  /**
   * The basis of the current proposal.
   * @type {Basis | undefined}
   */
  basis;
  /** Rises with each request for a proposal and with each discard, so that an outdated response can be ignored. */
  #requestNumber = 0;

  /**
   * @param {{key: string, year: number, unit: string}} path The endpoint's parameters. `key` is the goal's key.
   */
  constructor(path) {
    this.path = path;
  }

  get isChanged() {
    return this.typed.size > 0 || this.basis !== undefined;
  }

  /** Callers must check this before they call `propose` or `save`. */
  get isValid() {
    const typedTargets = [...this.typed.values()].map(parseTarget);
    return !typedTargets.some(Number.isNaN);
  }

  /**
   * Returns the text of a child's field: what is typed, or else what is proposed, or else what is stored.
   * @param {Child} child
   */
  textOf(child) {
    const typedText = this.typed.get(child.unit);
    if (typedText !== undefined) return typedText;
    const target = this.#proposed ? this.#proposed.get(child.unit) : child.target;
    return String(target ?? "");
  }

  /** @param {Child} child */
  targetOf(child) {
    return parseTarget(this.textOf(child));
  }

  /**
   * Returns how much of the target is left to divide, which is negative if the parts exceed it. An empty or invalid
   * field counts as 0.
   * @param {Breakdown} stored
   */
  remainder({ target, children }) {
    const sumOfParts = children.reduce((sum, child) => sum + (this.targetOf(child) || 0), 0);
    return (target ?? 0) - sumOfParts;
  }

  /**
   * Fetches a proposal. The typed parts stay fixed, and a child whose field was emptied gets nothing.
   * @param {Basis} basis
   */
  async propose(basis) {
    const requestNumber = ++this.#requestNumber;
    const fixed = [...this.typed].map(([unit, text]) => ({ unit, target: parseTarget(text) || 0 }));
    const proposal = await post(BREAKDOWN_ENDPOINT, { path: this.path, body: { by: basis, fixed, preview: true } });
    if (requestNumber !== this.#requestNumber) return;
    this.#proposed = new Map(proposal.children.map(({ unit, target }) => [unit, target]));
    this.basis = basis;
  }

  discard() {
    this.#requestNumber += 1;
    this.typed.clear();
    this.#proposed = undefined;
    this.basis = undefined;
  }

  /**
   * Stores the parts that the fields show, and returns the function that undoes that.
   * @param {Breakdown} stored
   */
  async save({ children }) {
    const { path } = this;
    const parts = toRequestParts(children.map((child) => ({ unit: child.unit, target: this.targetOf(child) })));
    await put(BREAKDOWN_ENDPOINT, { path, body: { parts, force: false } });
    this.discard();

    // A child that has closed down is not `open`. The server accepts it only while it still has a part, so if this save
    // removed its part, the undo must leave it out.
    const unitsWithPart = new Set(parts.map((part) => part.unit));
    const restorable = children.filter((child) => child.open || unitsWithPart.has(child.unit));
    const earlierParts = toRequestParts(restorable);
    // `force` allows parts that add up to more than the target, as the earlier ones may have if the target was lowered.
    return () => put(BREAKDOWN_ENDPOINT, { path, body: { parts: earlierParts, force: true } });
  }
}
