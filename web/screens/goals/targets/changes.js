/** Turns what is entered for targets and baselines into one request, and its undo. */

/** @import { Values } from "../../../ui/fields.js" */
/** @import { UnitAndYear } from "../../../features/goals/target_links.js" */
/** @import { MutationResult } from "../../../ui/mutation.js" */
import { patch, post } from "../../../api/client.js";
import { goalName, isShare } from "../../../features/goals/goal_card.js";
import { t } from "../texts/index.js";

/** @typedef {Metrics["ListedTarget"]} Target */
/** @typedef {Metrics["GoalSettings"]} Settings */

export const MAX_TARGET = 1_000_000_000;

/** @param {Target} goal */
export const maxOf = (goal) => (isShare(goal) ? 100 : MAX_TARGET);

/**
 * The target that somebody has set, and not a default.
 * @param {Target} goal
 */
export const assignedTarget = (goal) => (goal.target_from === "set" || goal.carried_from ? goal.target : null);

/**
 * A share is entered in whole per cent.
 * @param {Target} goal
 * @param {number | null} value
 */
export function toField(goal, value) {
  if (value === null || !isShare(goal)) return value;
  const percent = Math.round(value * 100);
  return value < 1 ? Math.min(percent, 99) : percent;
}

/**
 * Returns a field's number, or null if it is empty. An untouched share keeps its decimals.
 * @param {Values} values
 * @param {string} name
 * @param {Target} goal
 * @param {number | null} before
 */
export function fromField(values, name, goal, before) {
  if (!values.text(name)) return null;
  const entered = values.number(name);
  if (entered === toField(goal, before)) return before;
  return isShare(goal) ? entered / 100 : entered;
}

/**
 * The baseline that somebody has set, and not a default.
 * @param {Target} goal
 */
export function ownBaseline({ baseline: value, baseline_source: source }) {
  return value === null || source === null || ["programme", "first_wave"].includes(source) ? null : { value, source };
}

/**
 * Whether the programme states the target, as a number that the officer adopts by saving it.
 * @param {Target} goal
 */
export const isStatedByProgramme = (goal) => goal.target_from === "programme" && goal.divisible;

/**
 * Returns what a form changes in one goal. The server refuses it if a value that it sets has changed since `earlier`.
 * @param {Target} goal
 * @param {Values} values
 * @param {(values: Values, goal: Target) => Settings} readSettings
 * @param {boolean} isFollowUp Whether the form has stored a version, which `goal` may not show.
 */
function describeChange(goal, values, readSettings, isFollowUp) {
  const key = /** @type {Metrics["GoalChange"]["key"]} */ (goal.key);
  const entered = readSettings(values, goal);
  const { changes, earlier } = values.diff((version) => readSettings(version, goal));
  const isAdopted = "target" in entered && isStatedByProgramme(goal);
  if (isAdopted) earlier.target = null;
  if (isFollowUp) return { key, ...changes };
  // Saving a target that was carried over confirms it for this year, also if the number is the same.
  if (goal.carried_from || isAdopted) changes.target = entered.target;
  if (goal.local_carried_from) changes.local_target = entered.local_target;
  const stored = { target: assignedTarget(goal), local_target: goal.local_target, ...earlier };
  return { key, ...changes, earlier: stored };
}

/**
 * Undoes the save with this id, and names what somebody else has changed since.
 * @param {UnitAndYear} unitAndYear
 * @param {string} id
 */
export async function undoSave({ unit, year }, id) {
  const { kept } = await post("/metrics/targets/{year}/{unit}/undo", { path: { unit, year }, body: { id } });
  if (!kept.length) return;
  const names = new Set(kept.map((setting) => (setting.unit === unit ? goalName(setting.goal) : setting.name)));
  return { successMessage: t("targets.undone_except", { names: [...names].join(", ") }), isIncomplete: true };
}

/**
 * Saves what a form has changed in one request, so that either all is stored or nothing.
 * @param {UnitAndYear} path
 * @param {Target[]} goals
 * @param {(values: Values, goal: Target) => Settings} readSettings
 * @param {Values} values
 * @param {MutationResult} [first]
 */
export async function saveGoals(path, goals, readSettings, values, first) {
  const changes = goals.map((goal) => describeChange(goal, values, readSettings, Boolean(first)));
  await patch("/metrics/targets/{year}/{unit}", { path, body: { id: values.id, goals: changes } });
  return { successMessage: t("targets.saved"), undo: () => undoSave(path, values.id) };
}
