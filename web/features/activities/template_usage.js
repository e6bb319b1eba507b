/** How a template's activities have gone. */

import { formatNumber } from "../../texts/formats.js";
import { gradeOf } from "./details.js";
import { t } from "./texts/index.js";

/** @typedef {{activities: number, participants: number, guests: number, grade?: number | null}} Usage */

/** @type {(people: number, activities: number) => number | null} */
const average = (people, activities) => (activities ? Math.round((people / activities) * 10) / 10 : null);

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

export const USAGE_COLUMNS = [
  column(t("usage.activities"), ({ activities }) => activities),
  column(t("usage.participants"), ({ participants, activities }) => average(participants, activities)),
  column(t("usage.guests"), ({ guests, activities }) => average(guests, activities)),
  column(
    t("activities.grade"),
    ({ grade }) => grade ?? null,
    (grade) => gradeOf({ grade }) ?? "",
  ),
];
