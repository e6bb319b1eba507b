/** The forms that read a file with the election districts' borders, and one with an election's results. */

/** @import { Unit } from "../../../types.js" */
/** @import { Table } from "../import/tables.js" */
import { put } from "../../../api/client.js";
import { ApiError } from "../../../api/requests.js";
import { programme } from "../../../texts/programme.js";
import { ValidationError } from "../../../ui/errors.js";
import { openFormDialog } from "../../../ui/form.js";
import { html, nothing } from "../../../ui/html.js";
import { MappedFile } from "../import/mapped_file.js";
import { t } from "../texts/index.js";
import { BORDERS, elections, openBorders, readBorders } from "./borders_file.js";
import { openResults, RESULTS, readResults } from "./results_file.js";

const { source } = elections;

/**
 * @param {Unit} unit
 * @param {boolean} isReplacing
 */
export function openBordersForm(unit, isReplacing) {
  const projection = programme.country.projection ?? "WGS 84";
  const errorMessage = t("districts.bad_borders", { projection });
  const options = { accept: ".json,.geojson", hint: t("districts.file_hint"), apiNames: ["districts"], errorMessage };
  const read = (/** @type {Table} */ table) => readBorders(table, unit);
  const file = new MappedFile(unit.code, { name: "borders", layout: BORDERS, open: openBorders, read });
  return openFormDialog({
    title: t("districts.read_borders"),
    isWide: true,
    submitLabel: t("districts.read"),
    fields: (f) => html`${isReplacing ? html`<p>${t("districts.replaces")}</p>` : nothing}
      ${file.render(f, t("districts.file", { source }), options)}`,
    save: async () => {
      const body = { unit: unit.code, districts: await file.read() };
      await file.remember();
      const { districts } = await put("/campaign/election-districts", { body });
      const withoutBorder = districts.filter(({ borders }) => !borders.length).length;
      const refused = withoutBorder ? ` ${t("districts.refused", { count: withoutBorder })}` : "";
      return { successMessage: t("districts.created", { count: districts.length }) + refused };
    },
  });
}

/** @param {Unit} unit */
export function openResultsForm(unit) {
  const hint = t("districts.results_hint");
  const options = {
    accept: ".xlsx,.csv,.tsv,.txt",
    hint,
    apiNames: ["results"],
    errorMessage: t("districts.bad_results"),
  };
  const read = (/** @type {Table} */ table) => readResults(table, unit);
  const file = new MappedFile(unit.code, { name: "results", layout: RESULTS, open: openResults, read });
  const election = { maxLength: 100, hint: t("districts.election_hint"), errorMessage: t("doors.invalid_text") };
  return openFormDialog({
    title: t("districts.read_results"),
    isWide: true,
    submitLabel: t("districts.read"),
    fields: (f) => html`${file.render(f, t("districts.file", { source }), options)}
      ${f.input("election", t("districts.election"), election)}`,
    save: async (values) => {
      const { results, unplaced, duplicates } = await file.read();
      await file.remember();
      const body = { unit: unit.code, election: values.text("election"), results };
      await put("/campaign/election-results", { body }).catch(explainResults);
      const rest = unplaced ? ` ${t("districts.unplaced", { count: unplaced })}` : "";
      const repeated = duplicates ? ` ${t("columns.duplicates", { count: duplicates })}` : "";
      return { successMessage: t("districts.results_read", { count: results.length }) + rest + repeated };
    },
  });
}

/**
 * Rethrows the error, as ValidationError if it lists districts that suggest a file from another election.
 * @param {unknown} error
 */
function explainResults(error) {
  const names = error instanceof ApiError ? error.more.districts : undefined;
  if (!Array.isArray(names)) throw error;
  throw new ValidationError({ file: t("districts.other_election", { count: names.length, name: names[0] }) });
}
