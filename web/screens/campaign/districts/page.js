/**
 * `/doors/districts`: helps the officers of a branch (the party in one municipality) choose where to knock on doors.
 *
 * An election district is the election authority's smallest area for counting votes. The officers first import a file
 * with the districts' borders, and then one with an election's results. A district then has a `potential`, which
 * estimates the votes to gain: if 400 people did not vote and the party got 30 % of the votes, it is 120.
 *
 * To begin on a district, an officer opens it and divides it into areas, each a set of doors for one volunteer. The
 * district's `areas` is their number.
 */

/** @import { Screen, Unit } from "../../../types.js" */
/** @import { Measure } from "./district.js" */
import { get } from "../../../api/client.js";
import { html, nothing } from "../../../ui/html.js";
import { button, card, emptyState, itemList, page, tag } from "../../../ui/layout.js";
import { loadStyles } from "../../../ui/render.js";
import { createResource, renderResource } from "../../../ui/resource.js";
import { Table } from "../../../ui/table.js";
import { buildUrl } from "../../../ui/url.js";
import { t } from "../texts/index.js";
import { electionSettings } from "./borders_file.js";
import { formatMeasure, MEASURES, measureLabel, openDistrict } from "./district.js";
import { openBordersForm, openResultsForm } from "./forms.js";
import { DistrictMap } from "./map.js";

await loadStyles(new URL("../doors.css", import.meta.url));

/** @typedef {Campaign["DistrictResponse"]} District */

const MAX_SUGGESTIONS = 3;

/** @type {Screen} */
export default function districtsPage({ unit }) {
  const heading = { title: t("districts.page"), back: { label: t("tab.doors"), href: buildUrl("/doors") } };
  if (unit.kind !== "branch") return () => page(heading, card({}, emptyState(t("districts.choose_branch"))));
  const resource = createResource(() => get("/campaign/election-districts", { query: { unit: unit.code } }));
  const map = new DistrictMap((district) => openDistrict(unit.code, district));
  const tableWithoutResults = createDistrictTable(unit, { hasResults: false });
  const tableWithResults = createDistrictTable(unit, { hasResults: true });

  /** @param {Campaign["DistrictsResponse"]} response */
  function renderContent({ election: electionName, districts }) {
    if (!districts.length) return renderOfferToImportBorders(unit);
    // The officer names the election when importing its results.
    const hasResults = Boolean(electionName);
    const suggested = suggestDistricts(districts);
    const whereToBegin = hasResults ? renderSuggestions(unit, suggested) : renderOfferToImportResults(unit);
    const table = hasResults ? tableWithResults : tableWithoutResults;
    const mapCard = card({}, [map.render(districts, suggested), renderSourceLine(electionName)]);
    return html`<div class="columns wide">
        ${card({ title: t("districts.begin") }, whereToBegin)}${mapCard}
      </div>
      ${card({}, table.render(districts))}`;
  }

  return () => {
    const hasResults = Boolean(resource.value?.election);
    const hasDistricts = Boolean(resource.value?.districts.length);
    // The page itself offers the first import of each file, and the menu offers to replace it.
    const menuItems = [
      hasResults && button(t("districts.read_results"), () => openResultsForm(unit)),
      hasDistricts && button(t("districts.read_borders"), () => openBordersForm(unit, { isReplacing: true })),
    ];
    return page({ ...heading, menuItems }, renderResource(resource, renderContent));
  };
}

/** @param {Unit} unit */
function renderOfferToImportBorders(unit) {
  const importBorders = () => openBordersForm(unit, { isReplacing: false });
  const importButton = button(t("districts.read_borders"), importBorders, { variant: "primary" });
  return card({}, emptyState(t("districts.about", { source: electionSettings.source }), importButton));
}

/** @param {Unit} unit */
function renderOfferToImportResults(unit) {
  const importButton = button(t("districts.read_results"), () => openResultsForm(unit), { variant: "primary" });
  return emptyState(t("districts.no_results"), importButton);
}

/**
 * Credits the `source`, which is the authority that publishes the files.
 *
 * @param {string | null} electionName
 */
function renderSourceLine(electionName) {
  const source = t("districts.source", { source: electionSettings.source });
  return html`<p class="soft">${source}${electionName ? `, ${electionName}` : ""}</p>`;
}

/**
 * Returns the most promising districts among those on which nobody has begun.
 *
 * @param {District[]} districts In the server's order, which is the highest potential first.
 */
function suggestDistricts(districts) {
  const candidates = districts.filter(({ areas, potential }) => potential && areas === 0);
  return candidates.slice(0, MAX_SUGGESTIONS);
}

/**
 * @param {Unit} unit
 * @param {District[]} districts
 */
function renderSuggestions(unit, districts) {
  const rows = districts.map((district, index) => ({
    title: district.name,
    description: t("districts.suggestion", { count: district.potential ?? 0 }),
    trailing: button(t("districts.choose"), () => openDistrict(unit.code, district), {
      variant: index === 0 ? "primary" : "secondary",
      ariaContext: district.name,
    }),
  }));
  return html`${rows.length ? itemList(rows) : html`<p>${t("districts.all_begun")}</p>`}
    <p class="soft">${t("districts.potential_about")} ${t("districts.without_areas")}</p>`;
}

/** @param {District} district */
function renderNameCell({ name, borders }) {
  const warning = borders.length ? nothing : tag(t("districts.no_border"), "warning");
  return html`${name} ${warning}`;
}

/**
 * @param {Measure} measure The turnout, the party's share of the votes, or the potential.
 */
const createResultColumn = (measure) => ({
  label: measureLabel(measure),
  /** @param {District} district */
  cell: (district) => formatMeasure(measure, district[measure]),
  /** @param {District} district */
  sortBy: (district) => district[measure],
  isNumber: true,
});

/**
 * @param {Unit} unit
 * @param {{hasResults: boolean}} options
 * @returns {Table<District>}
 */
function createDistrictTable(unit, { hasResults }) {
  const resultColumns = hasResults ? MEASURES.map(createResultColumn) : [];
  /** @param {District} district */
  const renderOpenButton = (district) =>
    button(t("action.open"), () => openDistrict(unit.code, district), {
      variant: "tertiary",
      ariaContext: district.name,
    });
  return new Table({
    label: t("districts.page"),
    key: (district) => district.code,
    empty: nothing,
    columns: [
      { label: t("doors.name"), cell: renderNameCell, sortBy: (district) => district.name },
      ...resultColumns,
      { label: t("doors.areas"), cell: ({ areas }) => areas || "", sortBy: ({ areas }) => areas, isNumber: true },
      { cell: renderOpenButton },
    ],
  });
}
