/** How far the units below have come with the annual plan. They are sorted by name, not ranked. */

/** @import { Unit } from "../../../types.js" */
import { get } from "../../../api/client.js";
import { compareTexts, formatNumber } from "../../../texts/formats.js";
import { html, nothing } from "../../../ui/html.js";
import { card, emptyState } from "../../../ui/layout.js";
import { createResource, renderResource } from "../../../ui/resource.js";
import { Table } from "../../../ui/table.js";
import { currentUrlWith } from "../../../ui/url.js";
import { t } from "../texts/index.js";
import { getPublished } from "./entries.js";

/** @typedef {Campaign["UnitAdoption"]} Adoption */

/** @returns {Table<Adoption>} */
function newTable() {
  /** @type {(label: string, name: "activities_held" | "activities_planned") => {label: string, cell: (row: Adoption) => string, isNumber: true}} */
  const count = (label, name) => ({ label, cell: (row) => formatNumber(row[name]), isNumber: true });
  return new Table({
    label: t("annual_plan.units"),
    key: (row) => row.unit,
    columns: [
      {
        label: t("annual_plan.unit"),
        cell: (row) => html`<a href=${currentUrlWith({ unit: row.unit })}>${row.name}</a>`,
      },
      { label: t("annual_plan.begun"), cell: (row) => t("annual_plan.of", { some: row.planned, all: row.entries }) },
      count(t("annual_plan.held"), "activities_held"),
      count(t("annual_plan.planned"), "activities_planned"),
    ],
    empty: emptyState(t("annual_plan.no_units")),
  });
}

/**
 * Loads one card for each annual plan of the year, and returns the function that renders them.
 * @param {Unit} unit
 * @param {number} year
 */
export function createAdoptionCards(unit, year) {
  /** @type {Table<Adoption>[]} */
  const tables = [];
  const annualPlans = createResource(async () => {
    const reads = (await getPublished(unit, year)).map(async ({ id = "", title }) => {
      const request = { path: { plan_id: id }, query: { unit: unit.code } };
      const { children } = await get("/campaign/annual-plans/{plan_id}/adoption", request);
      const units = children.filter((childUnit) => childUnit.entries).sort((a, b) => compareTexts(a.name, b.name));
      return { title, units };
    });
    return Promise.all(reads);
  });
  /** @type {(annualPlan: {title: string, units: Adoption[]}, index: number) => unknown} */
  const renderEntry = ({ title, units }, index) => {
    tables[index] ??= newTable();
    return card({ title: t("annual_plan.adoption", { title }) }, tables[index].render(units));
  };
  return () =>
    annualPlans.value || annualPlans.error ? renderResource(annualPlans, (all) => all.map(renderEntry)) : nothing;
}
