/** The second step: confirm the sheet, and what each column holds. */

/** @import { Fields, Values } from "../../../ui/fields.js" */
/** @import { Import, ShowImport } from "./imports.js" */
import { get, post } from "../../../api/client.js";
import { limits } from "../../../api/limits/membership.js";
import { newId } from "../../../api/requests.js";
import { renderColumnFields } from "../../../features/files/columns.js";
import { mustChooseEncoding, renderEncodingChoice } from "../../../features/files/encodings.js";
import { renderNotes } from "../../../features/files/notes.js";
import { compareTexts } from "../../../texts/formats.js";
import { ValidationError } from "../../../ui/errors.js";
import { Form, openFormDialog } from "../../../ui/form.js";
import { html, nothing } from "../../../ui/html.js";
import { button, card } from "../../../ui/layout.js";
import { runMutation } from "../../../ui/mutation.js";
import { createStaticResource, renderResource } from "../../../ui/resource.js";
import { t } from "../texts/index.js";
import { fieldName, importPathOption, renderCancelButton } from "./imports.js";

/** @typedef {Membership["ImportTableResponse"]} FileTable */

/**
 * The header row that the uploader last chose on this page. The server detects whatever a request leaves out, so the next form starts with it.
 * @type {number | null}
 */
let lastHeaderRow = null;

/** @param {Import} upload */
export const fetchTable = (upload) => get("/membership/imports/{import_id}/table", importPathOption(upload));

/**
 * Renders the choice of encoding, if the file is not Unicode. Another choice has the file read again.
 * @param {Import} upload
 * @param {FileTable} table
 * @param {ShowImport} showImport
 */
export function renderEncodings(upload, { readings, chosen_encoding, header_row }, showImport) {
  /** @param {FileTable["readings"][number]["encoding"]} encoding */
  const choose = (encoding) =>
    runMutation(async () => {
      const body = { id: newId(), header_row, encoding };
      showImport(await post("/membership/imports/{import_id}/read", { ...importPathOption(upload), body }));
    });
  return renderEncodingChoice(readings, chosen_encoding, choose);
}

/**
 * Returns the options of a form that says where the table is.
 * @param {Import} upload
 * @param {FileTable} table
 * @param {ShowImport} showImport
 */
export function layoutFormOptions(upload, { sheets, sheet, readings, chosen_encoding }, showImport) {
  const names = sheets.map((name) => ({ value: name, label: name }));
  const header = { type: "number", isOptional: true, hint: t("import.header_hint"), value: lastHeaderRow };
  return {
    submitLabel: t("import.read_again"),
    limits: limits.LayoutRequest,
    /** @param {Fields} fields */
    fields: (fields) => html`
      ${sheets.length ? fields.select("sheet", t("import.sheet"), [{ value: "", label: "–" }, ...names], { value: sheet }) : nothing}
      ${fields.input("header_row", t("import.header_row"), header)}`,
    /** @param {Values} values */
    change: async (values) => {
      const body = {
        id: values.id,
        // A sheet's name can end with a space, so compare with the untrimmed value.
        sheet: sheets.find((name) => name === values.get("sheet")) ?? null,
        header_row: values.number("header_row") || null,
        // After a failure there are no readings, and the chosen encoding may be its cause.
        encoding: readings.length ? chosen_encoding : null,
      };
      lastHeaderRow = body.header_row;
      showImport(await post("/membership/imports/{import_id}/read", { ...importPathOption(upload), body }));
    },
  };
}

/**
 * Returns the register's field that was chosen for each column, or null for a column without one.
 * Throws ValidationError if two columns have a field that cannot be repeated, or if no chosen field identifies a person.
 * @param {FileTable} table
 * @param {Values} values
 */
function chosenFields({ columns, key_fields, repeatable_fields }, values) {
  const fields = columns.map((_, index) => values.optional(`fields.${index}`));
  const repeated = fields.flatMap((field, index) =>
    field && !repeatable_fields.includes(field) && fields.indexOf(field) < index
      ? [[`fields.${index}`, t("import.repeated", { field: fieldName(field) })]]
      : [],
  );
  if (repeated.length) throw new ValidationError(Object.fromEntries(repeated));
  if (!fields.some((field) => field && key_fields.includes(field)))
    throw new ValidationError({ fields: t("import.no_key", { fields: key_fields.map(fieldName).join(", ") }) });
  return fields;
}

/**
 * Starts to load the table, and returns the function that renders the step.
 * @param {Import} upload
 * @param {ShowImport} showImport
 */
export function createColumnsStep(upload, showImport) {
  const tableAndForm = createStaticResource(async () => {
    const table = await fetchTable(upload);
    const known = table.fields.map((value) => ({ value, label: fieldName(value) }));
    known.sort((a, b) => compareTexts(a.label, b.label));
    const form = new Form({
      submitLabel: t("import.preview"),
      secondary: renderCancelButton(upload),
      fields: (fields) => renderColumnFields(fields, table.columns, known),
      change: async (values) => {
        const body = { id: values.id, fields: chosenFields(table, values), answers: table.answers };
        showImport(await post("/membership/imports/{import_id}/preview", { ...importPathOption(upload), body }));
      },
    });
    return { table, form };
  });
  return () =>
    renderResource(tableAndForm, ({ table, form }) => {
      const label = t(table.sheets.length ? "import.change_sheet" : "import.change_reading");
      const change = () => openFormDialog({ title: label, ...layoutFormOptions(upload, table, showImport) });
      const sheet = table.sheet ? t("import.sheet_is", { sheet: table.sheet }) : "";
      const rest = mustChooseEncoding(table.readings, table.chosen_encoding)
        ? html`<div class="buttons">${renderCancelButton(upload)}</div>`
        : form.render();
      return card(
        { title: t("import.columns"), actions: button(label, change) },
        html`<p class="soft">${sheet} ${t("import.columns_about", { row: table.header_row ?? 1 })}</p>
          ${renderNotes(table)}${renderEncodings(upload, table, showImport)}${rest}`,
      );
    });
}
