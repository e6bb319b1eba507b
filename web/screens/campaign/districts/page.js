/** `/doors/districts`: a branch's election districts with their results, and where to begin. */

/** @import { Screen, Unit } from "../../../types.js" */
import { get } from "../../../api/client.js";
import { addressOf } from "../../../parts/address.js";
import { loadStyles } from "../../../parts/drawing.js";
import { html, nothing } from "../../../parts/html.js";
import { button, card, empty, page, rows, tag } from "../../../parts/layout.js";
import { load, part } from "../../../parts/loading.js";
import { Table } from "../../../parts/table.js";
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
  const heading = { title: t("districts.page"), back: { label: t("tab.doors"), address: addressOf("/doors") } };
  if (unit.kind !== "branch") return () => page(heading, card({}, empty(t("districts.choose_branch"))));
  const resource = load(() => get("/campaign/election-districts", { query: { unit: unit.code } }));
  const map = new DistrictMap((district) => openDistrict(unit.code, district));
  const plainTable = districtTable(unit, { hasResults: false });
  const resultsTable = districtTable(unit, { hasResults: true });

  /** @param {Campaign["DistrictsResponse"]} response */
  function content({ election, districts }) {
    const { source } = elections;
    if (!districts.length) {
      const read = button(t("districts.read_borders"), () => openBordersForm(unit, false), { variant: "primary" });
      return card({}, empty(t("districts.about", { source }), read));
    }
    const read = button(t("districts.read_results"), () => openResultsForm(unit), { variant: "primary" });
    const suggested = districts.filter(({ areas, potential }) => potential && !areas).slice(0, SUGGESTIONS);
    const start = election ? suggestion(unit, suggested) : empty(t("districts.no_results"), read);
    const credit = html`<p class="soft">${t("districts.source", { source })}${election ? `, ${election}` : ""}</p>`;
    return html`<div class="columns wide">
        ${card({ title: t("districts.begin") }, start)}${card({}, [map.view(districts, suggested), credit])}
      </div>
      ${card({}, (election ? resultsTable : plainTable).view(districts))}`;
  }

  return () => {
    const { election, districts } = resource.value ?? {};
    const more = [
      election && button(t("districts.read_results"), () => openResultsForm(unit)),
      districts?.[0] && button(t("districts.read_borders"), () => openBordersForm(unit, true)),
    ];
    return page({ ...heading, more }, part(resource, content));
  };
}

/**
 * @param {Unit} unit
 * @param {District[]} districts
 */
function suggestion(unit, districts) {
  const entries = districts.map((district, index) => ({
    title: district.name,
    about: t("districts.suggestion", { count: district.potential ?? 0 }),
    end: button(t("districts.choose"), () => openDistrict(unit.code, district), {
      variant: index === 0 ? "primary" : "secondary",
      about: district.name,
    }),
  }));
  return html`${entries.length ? rows(entries) : html`<p>${t("districts.all_begun")}</p>`}
    <p class="soft">${t("districts.potential_about")} ${t("districts.without_areas")}</p>`;
}

/**
 * @param {Unit} unit
 * @param {{hasResults: boolean}} options
 * @returns {Table<District>}
 */
function districtTable(unit, { hasResults }) {
  /** @param {District} district */
  const nameCell = (district) =>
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
      { label: t("doors.name"), cell: nameCell, sortBy: (district) => district.name },
      ...(hasResults ? figures : []),
      { label: t("doors.areas"), cell: ({ areas }) => areas || "", sortBy: ({ areas }) => areas, isNumber: true },
      {
        cell: (district) =>
          button(t("action.open"), () => openDistrict(unit.code, district), {
            variant: "tertiary",
            about: district.name,
          }),
      },
    ],
  });
}
