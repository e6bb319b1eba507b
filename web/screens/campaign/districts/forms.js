/** The forms that read a file with the election districts' borders, and one with an election's results. */

/** @import { Unit } from "../../../types.js" */
/** @import { Table } from "../import/columns.js" */
import { put } from "../../../api/client.js";
import { limits } from "../../../api/limits/campaign.js";
import { ApiError } from "../../../api/requests.js";
import { MAX_MEGABYTES, TABLE_FILES } from "../../../features/files/upload.js";
import { programme } from "../../../texts/programme.js";
import { ValidationError } from "../../../ui/errors.js";
import { openFormDialog } from "../../../ui/form.js";
import { html, nothing } from "../../../ui/html.js";
import { MappedFile } from "../import/mapped_file.js";
import { t } from "../texts/index.js";
import { BORDERS_LAYOUT, electionSettings, openBorders, readBorders } from "./borders_file.js";
import { openResults, RESULTS_LAYOUT, readResults } from "./results_file.js";
import { thinBorders } from "./thinning.js";

const { source } = electionSettings;

/**
 * @param {Unit} unit
 * @param {{isReplacing: boolean}} options
 */
export function openBordersForm(unit, { isReplacing }) {
  const fileOptions = {
    accept: ".json,.geojson",
    hint: t("districts.file_hint"),
    apiNames: ["districts"],
  };
  const read = (/** @type {Table} */ table) => readBorders(table, unit);
  const file = new MappedFile(unit.code, { name: "borders", layout: BORDERS_LAYOUT, open: openBorders, read });
  return openFormDialog({
    title: t("districts.read_borders"),
    isWide: true,
    submitLabel: t("districts.read"),
    fields: (f) => html`${isReplacing ? html`<p>${t("districts.replaces")}</p>` : nothing}
      ${file.render(f, t("districts.file", { source }), fileOptions)}`,
    change: async () => {
      const body = { unit: unit.code, districts: thinBorders(await file.read()) };
      const { districts } = await put("/campaign/election-districts", { body }).catch(rethrowAsProjectionError);
      const withoutBorder = districts.filter(({ borders }) => !borders.length).length;
      const borderNote = withoutBorder ? ` ${t("districts.refused", { count: withoutBorder })}` : "";
      return file.remember({ successMessage: t("districts.created", { count: districts.length }) + borderNote });
    },
  });
}

/**
 * Rethrows the error, as ValidationError if the borders have the wrong projection. The form quotes any other reason.
 * @param {unknown} error
 * @returns {never}
 */
function rethrowAsProjectionError(error) {
  if (!(error instanceof ApiError) || error.more.problem !== "projection") throw error;
  const projection = programme.country.projection ?? "WGS 84";
  throw new ValidationError({ file: t("districts.other_projection", { projection }) });
}

/** @param {Unit} unit */
export function openResultsForm(unit) {
  const hint = t("districts.results_hint", { limit: MAX_MEGABYTES });
  const fileOptions = {
    accept: TABLE_FILES,
    hint,
    apiNames: ["results"],
    errorMessage: t("districts.bad_results"),
  };
  const read = (/** @type {Table} */ table) => readResults(table, unit);
  const file = new MappedFile(unit.code, {
    name: "results",
    layout: RESULTS_LAYOUT,
    open: (_, remembered, fetchRows) => openResults(fetchRows, unit, remembered),
    read,
  });
  const electionOptions = { hint: t("districts.election_hint") };
  return openFormDialog({
    title: t("districts.read_results"),
    isWide: true,
    submitLabel: t("districts.read"),
    limits: limits.ElectionResultsRequest,
    fields: (f) => html`${file.render(f, t("districts.file", { source }), fileOptions)}
      ${f.input("election", t("districts.election"), electionOptions)}`,
    change: async (values) => {
      const { results, unplaced, duplicates } = await file.read();
      const body = { unit: unit.code, election: values.text("election"), results };
      await put("/campaign/election-results", { body }).catch(rethrowAsFileError);
      const unplacedNote = unplaced.count ? ` ${t("districts.unplaced", unplaced)}` : "";
      const duplicatesNote = duplicates ? ` ${t("columns.duplicates", { count: duplicates })}` : "";
      const successMessage = t("districts.results_read", { count: results.length }) + unplacedNote + duplicatesNote;
      return file.remember({ successMessage });
    },
  });
}

/**
 * Rethrows the error, as ValidationError if it lists districts that suggest a file from another election.
 * @param {unknown} error
 */
function rethrowAsFileError(error) {
  const names = error instanceof ApiError ? error.more.districts : undefined;
  if (!Array.isArray(names)) throw error;
  throw new ValidationError({ file: t("districts.other_election", { count: names.length, name: names[0] }) });
}
