/** Saves the edits of an activity's form, for one date or also for the later dates of its series, and undoes them. */

/** @import { Values } from "../../ui/fields.js" */
/** @import { Activity } from "./activity_form.js" */
import { patch, post } from "../../api/client.js";
import { isSame } from "../../ui/values.js";
import { readEditable } from "./activity_fields.js";

/** @typedef {Campaign["ActivityChange"]} Changes */
/** @typedef {Campaign["ActivityResponse"]} SeriesDate */

/**
 * Returns what the officer has changed, and what undoes it. With `earlier_partners`, the server keeps the partners that
 * somebody else has ticked meanwhile.
 * @param {Values} values
 * @returns {{changes: Changes, earlier: Changes}}
 */
export function readChanges(values) {
  const { changes, earlier, replaced } = values.diff(readEditable);
  if (changes.partners) Object.assign(changes, { earlier_partners: replaced.partners });
  if (earlier.partners) Object.assign(earlier, { earlier_partners: values.all("partners") });
  return { changes, earlier };
}

/** @type {(activity_id: string, body: Changes) => Promise<unknown>} */
export const patchOneDate = (activity_id, body) =>
  patch("/campaign/activities/{activity_id}", { path: { activity_id }, body });

/** @type {(activity_id: string, body: Changes) => Promise<{items: SeriesDate[]}>} */
export const patchThisAndLaterDates = (activity_id, body) =>
  patch("/campaign/activities/{activity_id}/series", { path: { activity_id }, body });

/**
 * Returns the dates that differ after a change of their series, each with its earlier values in the fields that differ.
 * @param {Activity[]} datesBefore
 * @param {SeriesDate[]} datesAfter
 * @param {(keyof SeriesDate)[]} names The fields to compare.
 * @returns {Campaign["DateReversal"][]}
 */
export function findReversals(datesBefore, datesAfter, names) {
  const reversals = [];
  for (const after of datesAfter) {
    const before = datesBefore.find(({ id }) => id === after.id) ?? after;
    const changedNames = names.filter((name) => !isSame(before[name], after[name]));
    const earlier = Object.fromEntries(changedNames.map((name) => [name, before[name]]));
    if (changedNames.length) reversals.push({ activity_id: after.id, earlier_partners: after.partners, ...earlier });
  }
  return reversals;
}

/** @type {(activity_id: string, dates: Campaign["DateReversal"][]) => Promise<unknown>} */
export const revertDates = (activity_id, dates) =>
  post("/campaign/activities/{activity_id}/series/revert", { path: { activity_id }, body: { dates } });
