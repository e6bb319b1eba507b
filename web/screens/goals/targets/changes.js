/** Turns what is entered for targets and baselines into one request, and its undo. */

/** @import { Values } from "../../../ui/fields.js" */
/** @import { UnitAndYear } from "../../../features/goals/target_links.js" */
import { patch } from "../../../api/client.js";
import { isShare } from "../../../features/goals/goal_card.js";
import { diffValues } from "../../../ui/form.js";
import { t } from "../texts/index.js";

/** @typedef {Metrics["ListedTarget"]} Target */
/** @typedef {Omit<Metrics["GoalChange"], "key">} Settings */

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
 * Saves the values that differ from the stored ones in one request, so that either all are stored or none.
 * @param {UnitAndYear} path
 * @param {[Target, Settings][]} entered
 */
export async function saveGoals(path, entered) {
  const edits = entered.map(([goal, settings]) => {
    /** @type {Settings} */
    const stored = { target: assignedTarget(goal), local_target: goal.local_target, baseline: ownBaseline(goal) };
    const { changes, earlier } = diffValues(stored, settings);
    // Saving a target that was carried over confirms it for this year, also if the number is the same.
    if (goal.carried_from && settings.target !== undefined) changes.target = settings.target;
    if (goal.local_carried_from && settings.local_target !== undefined) changes.local_target = settings.local_target;
    return { key: /** @type {Metrics["GoalChange"]["key"]} */ (goal.key), changes, earlier };
  });
  /** @param {"changes" | "earlier"} side */
  const send = (side, force = false) => {
    const goals = edits.map((edit) => ({ key: edit.key, ...edit[side] }));
    return patch("/metrics/targets/{year}/{unit}", { path, body: { goals, force } });
  };
  await send("changes");
  return { successMessage: t("targets.saved"), undo: () => send("earlier", true) };
}
