/** `/doors/districts`: a branch's election districts with their results, and where to begin. */

/** @import { Screen, Unit } from "../../../types.js" */
import { get } from "../../../api/client.js";
import { html, nothing } from "../../../ui/html.js";
import { button, card, emptyState, itemList, page, tag } from "../../../ui/layout.js";
import { loadStyles } from "../../../ui/render.js";
import { createResource, renderResource } from "../../../ui/resource.js";
import { Table } from "../../../ui/table.js";
import { buildUrl } from "../../../ui/url.js";
import { t } from "../texts/index.js";
import { elections } from "./borders_file.js";
import { formatMeasure, MEASURES, measureLabel, openDistrict } from "./district.js";
import { openBordersForm, openResultsForm } from "./forms.js";
import { DistrictMap } from "./map.js";

await loadStyles(new URL("../doors.css", import.meta.url));

/** @typedef {Campaign["DistrictResponse"]} District */

const SUGGESTIONS = 3;

/** @type {Screen} */
export default function districtsPage({ unit }) {
  const heading = { title: t("districts.page"), back: { label: t("tab.doors"), href: buildUrl("/doors") } };
  if (unit.kind !== "branch") return () => page(heading, card({}, emptyState(t("districts.choose_branch"))));
  const resource = createResource(() => get("/campaign/election-districts", { query: { unit: unit.code } }));
  const map = new DistrictMap((district) => openDistrict(unit.code, district));
  const plainTable = districtTable(unit, { hasResults: false });
  const resultsTable = districtTable(unit, { hasResults: true });

  /** @param {Campaign["DistrictsResponse"]} response */
  function renderContent({ election, districts }) {
    const { source } = elections;
    if (!districts.length) {
      const read = button(t("districts.read_borders"), () => openBordersForm(unit, false), { variant: "primary" });
      return card({}, emptyState(t("districts.about", { source }), read));
    }
    const read = button(t("districts.read_results"), () => openResultsForm(unit), { variant: "primary" });
    const suggested = districts.filter(({ areas, potential }) => potential && !areas).slice(0, SUGGESTIONS);
    const start = election ? renderSuggestion(unit, suggested) : emptyState(t("districts.no_results"), read);
    const credit = html`<p class="soft">${t("districts.source", { source })}${election ? `, ${election}` : ""}</p>`;
    return html`<div class="columns wide">
        ${card({ title: t("districts.begin") }, start)}${card({}, [map.render(districts, suggested), credit])}
      </div>
      ${card({}, (election ? resultsTable : plainTable).render(districts))}`;
  }

  return () => {
    const { election, districts } = resource.value ?? {};
    const menuItems = [
      election && button(t("districts.read_results"), () => openResultsForm(unit)),
      districts?.[0] && button(t("districts.read_borders"), () => openBordersForm(unit, true)),
    ];
    return page({ ...heading, menuItems }, renderResource(resource, renderContent));
  };
}

/**
 * @param {Unit} unit
 * @param {District[]} districts
 */
function renderSuggestion(unit, districts) {
  const entries = districts.map((district, index) => ({
    title: district.name,
    description: t("districts.suggestion", { count: district.potential ?? 0 }),
    trailing: button(t("districts.choose"), () => openDistrict(unit.code, district), {
      variant: index === 0 ? "primary" : "secondary",
      ariaContext: district.name,
    }),
  }));
  return html`${entries.length ? itemList(entries) : html`<p>${t("districts.all_begun")}</p>`}
    <p class="soft">${t("districts.potential_about")} ${t("districts.without_areas")}</p>`;
}

/**
 * @param {Unit} unit
 * @param {{hasResults: boolean}} options
 * @returns {Table<District>}
 */
function districtTable(unit, { hasResults }) {
  /** @param {District} district */
  const renderNameCell = (district) =>
    html`${district.name} ${district.borders.length ? nothing : tag(t("districts.no_border"), "warning")}`;
  const figures = MEASURES.map((measure) => ({
    label: measureLabel(measure),
    cell: (/** @type {District} */ district) => formatMeasure(measure, district[measure]),
    sortBy: (/** @type {District} */ district) => district[measure],
    isNumber: true,
  }));
  return new Table({
    label: t("districts.page"),
    key: (district) => district.code,
    empty: nothing,
    columns: [
      { label: t("doors.name"), cell: renderNameCell, sortBy: (district) => district.name },
      ...(hasResults ? figures : []),
      { label: t("doors.areas"), cell: ({ areas }) => areas || "", sortBy: ({ areas }) => areas, isNumber: true },
      {
        cell: (district) =>
          button(t("action.open"), () => openDistrict(unit.code, district), {
            variant: "tertiary",
            ariaContext: district.name,
          }),
      },
    ],
  });
}
