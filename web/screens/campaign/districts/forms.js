/** The forms that read the files of borders and results, and the dialog of one district. */

/** @import { Unit } from "../../../types.js" */
/** @import { Table } from "../import/tables.js" */
/** @import { District } from "./page.js" */
import { post, put } from "../../../api/client.js";
import { ApiError, newId } from "../../../api/requests.js";
import { outline } from "../../../canvass/outline.js";
import { openDialog } from "../../../parts/dialog.js";
import { Invalid } from "../../../parts/errors.js";
import { openForm } from "../../../parts/form.js";
import { html, nothing } from "../../../parts/html.js";
import { button, facts } from "../../../parts/layout.js";
import { act } from "../../../parts/notice.js";
import { formatNumber, formatShare } from "../../../texts/formats.js";
import { programme } from "../../../texts/programme.js";
import { deleteAreas, openAddressForm } from "../import/addresses.js";
import { MappedFile } from "../import/mapped_file.js";
import { t } from "../texts/index.js";
import { BORDERS, elections, openBorders, readBorders } from "./borders_file.js";
import { openResults, RESULTS, readResults } from "./results_file.js";

const { source } = elections;
const [party] = elections.party;

/** The figures of a district, in the order that the list shows them. */
export const MEASURES = /** @type {const} */ (["turnout", "share", "potential"]);

/** @typedef {typeof MEASURES[number]} Measure */

/** @param {Measure} measure */
export const measureLabel = (measure) => t(`districts.measure.${measure}`, { party });

/** @type {(measure: Measure, value: number | null | undefined) => string} */
export function formatMeasure(measure, value) {
  if (typeof value !== "number") return "";
  return measure === "potential" ? formatNumber(value) : formatShare(value);
}

/**
 * @param {Unit} unit
 * @param {boolean} isReplacing
 */
export function openBordersForm(unit, isReplacing) {
  const projection = programme.country.projection ?? "WGS 84";
  const invalid = t("districts.bad_borders", { projection });
  const look = { accept: ".json,.geojson", hint: t("districts.file_hint"), apiNames: ["districts"], invalid };
  const read = (/** @type {Table} */ table) => readBorders(table, unit);
  const file = new MappedFile(unit.code, { name: "borders", layout: BORDERS, open: openBorders, read });
  return openForm({
    title: t("districts.read_borders"),
    isWide: true,
    submit: t("districts.read"),
    fields: (f) => html`${isReplacing ? html`<p>${t("districts.replaces")}</p>` : nothing}
      ${file.view(f, t("districts.file", { source }), look)}`,
    save: async () => {
      const body = { unit: unit.code, districts: await file.read() };
      await file.remember();
      const { districts } = await put("/campaign/election-districts", { body });
      const withoutBorder = districts.filter(({ borders }) => !borders.length).length;
      const refused = withoutBorder ? ` ${t("districts.refused", { count: withoutBorder })}` : "";
      return { done: t("districts.created", { count: districts.length }) + refused };
    },
  });
}

/** @param {Unit} unit */
export function openResultsForm(unit) {
  const hint = t("districts.results_hint");
  const look = { accept: ".xlsx,.csv,.tsv,.txt", hint, apiNames: ["results"], invalid: t("districts.bad_results") };
  const read = (/** @type {Table} */ table) => readResults(table, unit);
  const file = new MappedFile(unit.code, { name: "results", layout: RESULTS, open: openResults, read });
  const election = { maxLength: 100, hint: t("districts.election_hint"), invalid: t("doors.invalid_text") };
  return openForm({
    title: t("districts.read_results"),
    isWide: true,
    submit: t("districts.read"),
    fields: (f) => html`${file.view(f, t("districts.file", { source }), look)}
      ${f.input("election", t("districts.election"), election)}`,
    save: async (values) => {
      const { results, unplaced, duplicates } = await file.read();
      await file.remember();
      const body = { unit: unit.code, election: values.text("election"), results };
      await put("/campaign/election-results", { body }).catch(explainResults);
      const rest = unplaced ? ` ${t("districts.unplaced", { count: unplaced })}` : "";
      const repeated = duplicates ? ` ${t("columns.duplicates", { count: duplicates })}` : "";
      return { done: t("districts.results_read", { count: results.length }) + rest + repeated };
    },
  });
}

/** Rethrows the error, as Invalid if it lists districts that suggest a file from another election. @param {unknown} error */
function explainResults(error) {
  const names = error instanceof ApiError ? error.more.districts : undefined;
  if (!Array.isArray(names)) throw error;
  throw new Invalid({ file: t("districts.other_election", { count: names.length, name: names[0] }) });
}

/**
 * Creates an area with only an outline for each part of the district.
 * @param {string} unit
 * @param {District} district
 */
async function createOutlines(unit, { code, name, borders }) {
  const ids = borders.map(() => newId());
  try {
    for (const [index, polygon] of borders.entries()) {
      // The area is not exclusive, because simplified borders overlap a little, and officers draw smaller areas within them.
      const area = { id: ids[index], unit, district: code, polygon, exclusive: false };
      await post("/campaign/areas", { body: { ...area, name: index ? `${name} (${index + 1})` : name } });
    }
  } catch (error) {
    await deleteAreas(ids);
    throw error;
  }
  return { done: t("districts.outlined", { count: ids.length }), undo: () => deleteAreas(ids) };
}

/**
 * @param {string} unit
 * @param {District} district
 * @param {unknown} areaList Links to the district's areas, if the caller has them.
 */
export async function openDistrict(unit, district, areaList = nothing) {
  const { name, borders, eligible, areas } = district;
  const figures = facts([
    [t("districts.eligible"), eligible && formatNumber(eligible)],
    ...MEASURES.map(
      (measure) => /** @type {[string, string]} */ ([measureLabel(measure), formatMeasure(measure, district[measure])]),
    ),
  ]);
  const choice = await openDialog(
    name,
    (close) => html`${figures}
      ${district.potential ? html`<p class="soft">${t("districts.potential_about")}</p>` : nothing}
      ${borders.length ? outline(borders, t("doors.border")) : nothing}${areaList}
      <p>${areas ? t("districts.has_areas", { count: areas }) : t("districts.next")}</p>
      <div class="buttons">
        ${button(t("addresses.title"), () => close("addresses"), { variant: "primary" })}
        ${borders.length && !areas ? button(t("districts.without_addresses"), () => close("outline")) : nothing}
      </div>`,
  );
  if (choice === "addresses") await openAddressForm(unit, { district });
  if (choice === "outline") await act(() => createOutlines(unit, district));
}
