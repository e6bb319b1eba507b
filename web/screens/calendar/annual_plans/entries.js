/** What a unit's view of the annual plan and head office's editor share. */

/** @import { Unit } from "../../../types.js" */
/** @import { Fields, Values } from "../../../ui/fields.js" */
import { getAll } from "../../../api/client.js";
import { compareTexts, formatDate, formatDay, today } from "../../../texts/formats.js";
import { html } from "../../../ui/html.js";
import { t } from "../texts/index.js";

/** @typedef {Campaign["EntryPlanned"]} Entry */
/** @typedef {Campaign["AnnualPlanResponse"]} AnnualPlan */

/** @type {(first: string, last: string, year: number) => boolean} */
export const touchesYear = (first, last, year) => first <= `${year}-12-31` && last >= `${year}-01-01`;

/** @param {Unit} unit */
export const canOwnAnnualPlan = ({ kind }) => kind === "party" || kind === "district";

/** @type {(first: Entry, second: Entry) => number} */
export const byStart = (first, second) =>
  compareTexts(first.from, second.from) || compareTexts(first.title, second.title);

/**
 * Returns the published annual plans that a unit follows in a year.
 * @param {Unit} unit
 * @param {number} year
 */
export async function getPublished(unit, year) {
  return (await getAll("/campaign/annual-plans", { query: { unit: unit.code } }))
    .filter((annualPlan) => annualPlan.published_at && touchesYear(annualPlan.starts_on, annualPlan.ends_on, year))
    .filter((annualPlan) => unit.kind !== "party" || annualPlan.unit === unit.code);
}

/** @param {Pick<Entry, "from" | "to">} entry */
export const formatEntryPeriod = ({ from, to }) => `${formatDay(from)} – ${formatDay(to)}`;

/**
 * The year's twelve months, with those of the entry marked.
 * @param {Entry} entry
 * @param {number} year
 */
export function renderMonths(entry, year) {
  const period = formatEntryPeriod(entry);
  const cells = Array.from({ length: 12 }, (_, index) => {
    const month = `${year}-${String(index + 1).padStart(2, "0")}`;
    const isWithin = entry.from.slice(0, 7) <= month && month <= entry.to.slice(0, 7);
    return html`<span class="${isWithin ? "within" : ""} ${today().startsWith(month) ? "now" : ""}"
      >${formatDate(`${month}-15`, { month: "narrow" })}</span>`;
  });
  return html`<span class="months" role="img" aria-label=${period} title=${period}>${cells}</span>`;
}

/**
 * @param {Fields} fields
 * @param {AnnualPlan} annualPlan
 * @param {{title?: string, from: string, to: string}} entry
 */
export function renderEntryFields(fields, annualPlan, { title, from, to }) {
  const name = {
    value: title,
    isOptional: title === undefined,
  };
  const day = { type: "date", min: annualPlan.starts_on, max: annualPlan.ends_on };
  return html`
    ${fields.input("title", t("annual_plan.name"), { ...name, hint: name.isOptional && t("annual_plan.name_hint") })}
    <div class="columns">
      ${fields.input("from", t("annual_plan.from"), { ...day, value: from })}
      ${fields.input("to", t("annual_plan.to"), { ...day, value: to, errorMessage: t("annual_plan.invalid_to") })}
    </div>`;
}

/** @param {Values} values */
export const entryValues = (values) => ({
  title: values.text("title"),
  from: values.text("from"),
  to: values.text("to"),
});
