import { get } from "../api/client.js";
import { getUnit } from "../api/session.js";
import { rerender } from "./render.js";

/** Stands for a name that is loading, so that no heading or link is empty. */
const LOADING = "…";

/** @type {Map<string, string>} */
const names = new Map();

/**
 * One request names all branches, which most rows of a long list belong to.
 * @type {Promise<void> | undefined}
 */
let branches;

async function loadBranches() {
  const { items } = await get("/access/branches", { token: null }).catch(() => ({ items: [] }));
  cacheNames(items);
  rerender();
}

/** Loads the branches' names once. A screen saves a round trip if it calls this before its rows have arrived. */
export const loadBranchNames = () => (branches ??= loadBranches());

/**
 * Spares a long list one request for each district or closed unit.
 * @param {{code: string, name: string}[]} units
 */
export function cacheNames(units) {
  for (const { code, name } of units) names.set(code, name);
}

/** @param {string} code */
async function loadName(code) {
  await loadBranchNames();
  if (names.get(code) !== LOADING) return;
  const { name } = await getUnit(code).catch(() => ({ name: code }));
  names.set(code, name);
  rerender();
}

/**
 * Returns a unit's name for a template. It is an ellipsis until the name has loaded, and the code if that fails.
 * @param {string} code
 */
export function unitName(code) {
  if (!names.has(code)) {
    names.set(code, LOADING);
    loadName(code);
  }
  return names.get(code) ?? LOADING;
}
