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

/** @import { Values } from "../../../ui/fields.js" */
/** @import { MutationResult } from "../../../ui/mutation.js" */
import { lookUp, patch } from "../../../api/client.js";
import { t } from "../texts/index.js";
import { MAX_TARGET, undoSave } from "./changes.js";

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
/**
 * Parts by the child's unit code. Null means that the child has none.
 * @typedef {Record<string, number | null | undefined>} Parts
 */
/**
 * @typedef {object} Draft
 * @property {Record<string, string>} typed What the officer has typed, by the child's unit code.
 * @property {{basis: Basis, parts: Parts} | null} proposal
 */
/**
 * The endpoint's parameters. `key` is the goal's key.
 * @typedef {{key: string, year: number, unit: string}} Path
 */

export const BREAKDOWN_ENDPOINT = "/metrics/targets/{key}/{year}/{unit}/break-down";

/** @type {Draft} */
export const EMPTY_DRAFT = { typed: {}, proposal: null };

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

/** @param {Draft} draft */
export const isChanged = ({ typed, proposal }) => Object.keys(typed).length > 0 || proposal !== null;

/** @param {Draft} draft */
export const isValid = ({ typed }) => !Object.values(typed).map(parseTarget).some(Number.isNaN);

/**
 * Returns the text of a child's field: what is typed, or else what is proposed, or else what is stored.
 * @type {(draft: Draft, child: Child) => string}
 */
export const textOf = ({ typed, proposal }, { unit, target }) =>
  typed[unit] ?? String((proposal ? proposal.parts[unit] : target) ?? "");

/** @type {(draft: Draft, child: Child) => number | null} */
export const targetOf = (draft, child) => parseTarget(textOf(draft, child));

/**
 * Returns how much of the target is left to divide, which is negative if the parts exceed it. An empty or invalid
 * field counts as 0.
 * @type {(draft: Draft, stored: Breakdown) => number}
 */
export function remainderOf(draft, { target, children }) {
  const sumOfParts = children.reduce((sum, child) => sum + (targetOf(draft, child) || 0), 0);
  return (target ?? 0) - sumOfParts;
}

/**
 * The typed parts stay fixed, and a child whose field was emptied gets nothing. The draft must be valid.
 * @type {(path: Path, draft: Draft, basis: Basis) => Promise<Draft["proposal"]>}
 */
export async function fetchProposal(path, { typed }, basis) {
  const fixed = Object.entries(typed).map(([unit, text]) => ({ unit, target: parseTarget(text) || 0 }));
  const { children } = await lookUp(BREAKDOWN_ENDPOINT, { path, body: { by: basis, fixed, preview: true } });
  return { basis, parts: Object.fromEntries(children.map(({ unit, target }) => [unit, target])) };
}

/**
 * Stores the parts that the officer has changed. The form's field "draft" must be valid.
 * @param {Path} path
 * @param {Child[]} children
 * @param {Values} values
 * @param {MutationResult} [first]
 * @returns {Promise<MutationResult>}
 */
export async function saveDraft(path, children, values, first) {
  /** @type {(version: Values) => Parts} */
  const readParts = (version) =>
    Object.fromEntries(children.map((child) => [child.unit, targetOf(version.get("draft"), child)]));
  const shown = readParts(values);
  const { changes, replaced } = values.diff(readParts);
  // A proposal is a choice of every part. Saving a part that was set for an earlier year confirms it for this year.
  const hasProposal = values.get("draft").proposal !== null;
  for (const { unit, carried_from } of first ? [] : children) {
    if (hasProposal || carried_from) changes[unit] = shown[unit];
  }
  // The server refuses to replace a part that is no longer `earlier`. After `first`, `children` may be outdated.
  const stored = first ? replaced : Object.fromEntries(children.map(({ unit, target }) => [unit, target]));
  const parts = Object.entries(changes).map(([unit, target = null]) => ({ unit, target, earlier: stored[unit] }));
  await patch(BREAKDOWN_ENDPOINT, { path, body: { id: values.id, parts } });
  return { successMessage: t("targets.broken_down"), undo: () => undoSave(path, values.id) };
}
