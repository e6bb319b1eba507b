/** Links to the page of targets. */

import { thisYear } from "../../texts/formats.js";
import { button } from "../../ui/layout.js";
import { buildUrl } from "../../ui/url.js";
import { t } from "./texts/index.js";

/** @typedef {{unit: string, year: number}} UnitAndYear */

/**
 * The URL of a unit's targets, or of one goal's breakdown.
 * @param {UnitAndYear} unitAndYear
 * @param {string} [goal]
 */
export const targetsUrl = ({ unit, year }, goal) =>
  buildUrl("/goals/targets", { unit, year: year === thisYear() ? null : year, goal });

/**
 * @param {string} unit
 * @param {"primary" | "secondary"} variant
 */
export const renderBreakDownButton = (unit, variant) =>
  button(t("units.break_down"), targetsUrl({ unit, year: thisYear() }), { variant, icon: "target" });
