/** Changes or cancels one date of an activity, or also the later dates of its series, and says what the server did. */

/** @import { Values } from "../../ui/fields.js" */
/** @import { MutationResult } from "../../ui/mutation.js" */
import { patch, post } from "../../api/client.js";
import { formatDay, formatLongDay } from "../../texts/formats.js";
import { readEditable } from "./activity_fields.js";
import { hasRule } from "./details.js";
import { includesLaterDates } from "./series.js";
import { t } from "./texts/index.js";

/** @typedef {Campaign["ActivityChange"]} Changes */
/** @typedef {{id: string, kind: string}} Edited */

/**
 * Returns what the officer has changed. With `earlier_partners`, the server keeps the partners that somebody else has
 * ticked meanwhile.
 * @param {Values} values
 * @returns {Changes}
 */
export function readChanges(values) {
  const { changes, replaced } = values.diff(readEditable);
  return changes.partners ? { ...changes, earlier_partners: replaced.partners } : changes;
}

/** @type {(activity_id: string, body: Changes) => Promise<unknown>} */
export const patchOneDate = (activity_id, body) =>
  patch("/campaign/activities/{activity_id}", { path: { activity_id }, body });

/** @type {(activity_id: string, body: Campaign["SeriesChange"]) => Promise<Campaign["EditResult"]>} */
export const patchDates = (activity_id, body) =>
  patch("/campaign/activities/{activity_id}/series", { path: { activity_id }, body });

/** @param {Values} values */
const readEdit = (values) => ({ edit_id: values.id, only_this: !includesLaterDates(values) });

/** @type {(activity: Edited, values: Values) => Promise<MutationResult>} */
export async function changeDates(activity, values) {
  const result = await patchDates(activity.id, { ...readEdit(values), ...readChanges(values) });
  return describeEdit("changed", activity, values.id, result);
}

/** @type {(activity: Edited, values: Values, reason: Campaign["SeriesCancelRequest"]["reason"]) => Promise<MutationResult>} */
export async function cancelDates(activity, values, reason) {
  const request = { path: { activity_id: activity.id }, body: { ...readEdit(values), reason } };
  const result = await post("/campaign/activities/{activity_id}/series/cancel", request);
  return describeEdit("cancelled", activity, values.id, result);
}

/**
 * Lists the days of each label, such as "10 March, 17 March" for the dates that were skipped for one reason.
 * @template {string} Label
 * @param {[Label, string][]} pairs Each has a label and a day.
 * @returns {[Label, string][]}
 */
function daysByLabel(pairs) {
  const labels = [...new Set(pairs.map(([label]) => label))];
  return labels.map((label) => [
    label,
    pairs.flatMap(([other, day]) => (other === label ? formatDay(day) : [])).join(", "),
  ]);
}

/** @type {(verb: "changed" | "cancelled", activity: Edited, editId: string, result: Campaign["EditResult"]) => MutationResult} */
function describeEdit(verb, { id, kind }, editId, { days, skipped, is_announced, tells_participants }) {
  const [first] = days;
  const done = first
    ? t(`activities.${verb}`, { count: days.length, day: formatLongDay(first) })
    : t("activities.as_before");
  const skippedDays = daysByLabel(skipped.map(({ reason, day }) => [reason, day]));
  const sentences = [
    done,
    ...skippedDays.map(([reason, list]) => t(`activities.skipped.${reason}`, { days: list })),
    tells_participants && t("activities.told"),
    is_announced && hasRule(kind, "decides") && t("activities.summoned_told"),
  ];
  const successMessage = sentences.filter(Boolean).join(" ");
  if (!first) return { successMessage };
  return { successMessage, undo: () => undoEdit(id, editId) };
}

/** @type {(activity_id: string, edit_id: string) => Promise<MutationResult | undefined>} */
async function undoEdit(activity_id, edit_id) {
  const request = { path: { activity_id }, body: { edit_id } };
  const { kept } = await post("/campaign/activities/{activity_id}/series/revert", request);
  if (!kept.length) return undefined;
  const keptDays = daysByLabel(kept.map(({ part, day }) => [part, day]));
  const parts = keptDays.map(([part, days]) => `${t(`activities.kept.${part}`)} (${days})`).join(", ");
  return { successMessage: t("activities.undone_except", { parts }), isIncomplete: true };
}
