/** How a template's meetings have gone. */

import { t } from "../../texts/app/index.js";
import { formatNumber } from "../../texts/formats.js";
import { gradeOf } from "./details.js";

/** @typedef {{meetings: number, participants: number, guests: number, grade?: number | null}} Usage */

/** @type {(people: number, meetings: number) => number | null} */
const average = (people, meetings) => (meetings ? Math.round((people / meetings) * 10) / 10 : null);

/**
 * @param {string} label
 * @param {(usage: Usage) => number | null} sortBy
 */
function column(label, sortBy, format = formatNumber) {
  const cell = (/** @type {Usage} */ usage) => {
    const value = sortBy(usage);
    return value === null ? "" : format(value);
  };
  return { label, cell, sortBy, isNumber: true };
}

/** @param {Usage} usage */
export const averageAttendance = ({ participants, meetings }) => average(participants, meetings);

export const USAGE_COLUMNS = [
  column(t("usage.meetings"), ({ meetings }) => meetings),
  column(t("usage.participants"), averageAttendance),
  column(t("usage.guests"), ({ guests, meetings }) => average(guests, meetings)),
  column(
    t("meetings.grade"),
    ({ grade }) => grade ?? null,
    (grade) => gradeOf({ grade }) ?? "",
  ),
];
