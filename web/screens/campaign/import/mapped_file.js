/** The part of a form that reads a file, lets the officer map its columns, and remembers those choices for the unit. */

/** @import { Fields } from "../../../ui/fields.js" */
/** @import { MutationResult } from "../../../ui/mutation.js" */
/** @import { FetchRows, Layout, Remembered, Table } from "./columns.js" */
import { get, put } from "../../../api/client.js";
import { limits } from "../../../api/limits/membership.js";
import { ApiError, ServiceUnavailableError } from "../../../api/requests.js";
import { renderColumnFields } from "../../../features/files/columns.js";
import { mustChooseEncoding, renderEncodingChoice } from "../../../features/files/encodings.js";
import { renderNotes } from "../../../features/files/notes.js";
import { ValidationError } from "../../../ui/errors.js";
import { html, nothing } from "../../../ui/html.js";
import { button } from "../../../ui/layout.js";
import { secondStep } from "../../../ui/mutation.js";
import { rerender } from "../../../ui/render.js";
import { t } from "../texts/index.js";
import { UploadedFile } from "./uploaded_file.js";

/**
 * @template Content
 * @typedef {object} Reader
 * @property {"addresses" | "borders" | "results"} name
 * @property {Layout} layout
 * @property {(file: File, remembered: Remembered, fetchRows: FetchRows) => Promise<Table>} open
 * @property {(table: Table) => Content} read Throws ValidationError if the table cannot be used as it is mapped.
 */

/**
 * One attempt to open the chosen file. The service detects the sheet and the encoding, unless the officer has `chosen` them.
 * @typedef {object} Opening
 * @property {UploadedFile} upload
 * @property {Pick<Campaign["TableRequest"], "sheet" | "encoding">} chosen
 * @property {Campaign["TableResponse"]} [found] What the service has read. GeoJSON is not sent to it.
 * @property {boolean} [hasFailed] Whether a request has failed, which says nothing about the file.
 */

/** @type {Partial<Record<Campaign["TableProblem"]["kind"], string>>} */
const PROBLEMS = {
  damaged: t("import.problem.damaged"),
  quotation_mark: t("import.problem.quotation_mark"),
  encoding: t("columns.other_encoding"),
  sheet: t("columns.choose_sheet"),
  too_complex: t("columns.too_complex"),
};
const MAX_HEADER_LENGTH = limits.MappedColumn.header.maxLength;

/** @template Content */
export class MappedFile {
  /** @type {Table | null} */
  #table = null;
  /**
   * The file that was chosen last, while it is opened and afterwards.
   * @type {Promise<Table> | null}
   */
  #openedTable = null;
  /** @type {Opening | null} */
  #opening = null;
  /**
   * The officer's own choices, by header.
   * @type {Map<string, string>}
   */
  #choices = new Map();
  #needsMapping = false;
  #isOpening = false;

  /**
   * @param {string} unit
   * @param {Reader<Content>} reader
   * @param {(content: Content | null, fields: Fields) => void} [onRead] Called after each change, with null if the file is unusable.
   */
  constructor(unit, reader, onRead) {
    this.unit = unit;
    this.reader = reader;
    this.onRead = onRead;
  }

  /**
   * Renders the field `file`, and the columns of the chosen file.
   * @param {Fields} f
   * @param {string} label
   * @param {Parameters<Fields["input"]>[2]} options
   */
  render(f, label, options) {
    const onChange = () => {
      const file = f.values.get("file");
      return this.#open(f, file ? { upload: new UploadedFile(file, this.unit), chosen: {} } : null);
    };
    const input = f.input("file", label, { ...options, type: "file", onChange });
    const waiting = this.#isOpening
      ? html`<p class="ds-alert" data-color="info" role="status">${t("columns.opening")}</p>`
      : nothing;
    return html`${input}${waiting}${this.#renderReading(f)}${this.#table ? this.#renderColumns(f, this.#table) : nothing}`;
  }

  /** Returns the content of the file, once it is open. Throws ValidationError if it is unusable. */
  async read() {
    if (!this.#openedTable) throw new ValidationError({ file: t("columns.not_a_table") });
    const isAskedEarly = this.#isOpening;
    const table = await this.#openedTable;
    // An officer who has pressed the button while the file was being read has not seen the notes.
    const hasLostRows = this.#opening?.found?.notes.some((note) => note.startsWith("Not imported:"));
    if (isAskedEarly && hasLostRows) throw new ValidationError({ file: t("columns.read_notes") });
    return this.reader.read(table);
  }

  /**
   * Ends the form's action by storing the officer's choices for the unit's next file.
   * @param {MutationResult} done The result of storing the file's content.
   */
  async remember(done) {
    // Without a header, a column's number says nothing about the next file.
    if (!this.#choices.size || this.#table?.lacksHeader) return done;
    const choices = [...this.#choices].filter(([header]) => header.length <= MAX_HEADER_LENGTH);
    const columns = choices.map(([header, field]) => ({ header: header.replace(/\s+/g, " "), field: field || null }));
    const body = { unit: this.unit, reader: this.reader.name, columns };
    const stillToDo = `${done.successMessage} ${t("columns.not_remembered")}`;
    const result = await secondStep(() => put("/membership/column-mappings", { body }), { done, stillToDo });
    return { ...done, ...result };
  }

  /**
   * Shows how the service has read the file and what it has left out, and offers the other ways to read it.
   * @param {Fields} f
   */
  #renderReading(f) {
    if (!this.#opening) return nothing;
    const { upload, chosen, found, hasFailed } = this.#opening;
    const reopen = (/** @type {Opening["chosen"]} */ choice) => this.#open(f, { upload, chosen: choice, found });
    if (hasFailed) return html`<div>${button(t("columns.send_again"), () => reopen(chosen))}</div>`;
    if (!found) return nothing;
    const sheets = found.sheets.map((name) => ({ value: name, label: name }));
    if (!found.sheet && sheets.length) sheets.unshift({ value: "", label: "–" });
    const sheetOptions = { value: found.sheet, onChange: () => reopen({ sheet: f.values.get("sheet") || null }) };
    return html`${sheets.length > 1 ? f.select("sheet", t("import.sheet"), sheets, sheetOptions) : nothing}
      ${renderNotes(found)}${renderEncodingChoice(found.readings, chosen.encoding, (encoding) => reopen({ encoding }))}`;
  }

  /**
   * @param {Fields} f
   * @param {Table} table
   */
  #renderColumns(f, { columns }) {
    const known = Object.entries(this.reader.layout).map(([value, { label }]) => ({ value, label }));
    /** @type {(index: number, field: string) => void} */
    const change = (index, field) => {
      columns[index].field = field;
      this.#choices.set(columns[index].name, field);
      this.#check(f);
    };
    const used = columns.filter(({ field }) => field).length;
    return html`<details ?open=${this.#needsMapping}>
      <summary>${t("columns.title", { used, all: columns.length })}</summary>
      ${renderColumnFields(f, columns, known, change)}</details>`;
  }

  /**
   * @param {Fields} f
   * @param {Opening | null} opening
   */
  async #open(f, opening) {
    this.#openedTable = opening && this.#openTable(opening);
    this.#opening = opening;
    this.#isOpening = Boolean(opening);
    this.#table = null;
    this.#needsMapping = false;
    this.#choices.clear();
    f.errors.clear();
    rerender();
    // `#check` awaits the same promise below, and shows its error.
    const table = await this.#openedTable?.catch(() => null);
    const hasChosenAnotherFile = opening !== this.#opening;
    if (!opening || hasChosenAnotherFile) return;
    this.#isOpening = false;
    this.#table = table ?? null;
    // The fields still hold what the officer chose for the previous file.
    f.set("sheet", opening.found?.sheet ?? "");
    for (const [index, { field }] of table?.columns.entries() ?? []) f.set(`fields.${index}`, field ?? "");
    this.#needsMapping = Boolean(table?.lacksHeader && table.columns.length > 1);
    await this.#check(f);
  }

  /** @param {Opening} opening */
  async #openTable(opening) {
    const remembered = await this.#recall();
    const knownHeaders = Object.values(this.reader.layout).flatMap(({ names }) => names);
    const headers = [...knownHeaders, ...remembered.map(({ header }) => header)];
    return this.reader.open(opening.upload.file, remembered, async (prefixes = []) => {
      const found = await opening.upload.read({ headers, prefixes, ...opening.chosen }).catch((error) => {
        opening.hasFailed = error instanceof ApiError || error instanceof ServiceUnavailableError;
        throw opening.hasFailed ? new ValidationError({ file: t("columns.not_sent") }) : error;
      });
      opening.found = found;
      if (mustChooseEncoding(found.readings, opening.chosen.encoding))
        throw new ValidationError({ file: t("columns.choose_encoding") });
      if (found.problem) throw new ValidationError({ file: PROBLEMS[found.problem.kind] ?? t("columns.not_a_table") });
      return found;
    });
  }

  /** Returns the unit's earlier choices of columns, or none if the request fails, since a file can be read without them. */
  async #recall() {
    const mappings = await get("/membership/column-mappings", { query: { unit: this.unit } }).catch(() => null);
    return mappings?.[this.reader.name] ?? [];
  }

  /**
   * Reads the file as it is mapped now, and shows what is wrong.
   * @param {Fields} f
   */
  async #check(f) {
    f.errors.delete("file");
    const content = await this.read().catch((error) => {
      if (!(error instanceof ValidationError)) reportError(error);
      f.setErrors(error instanceof ValidationError ? error.fields : { file: t("columns.not_a_table") });
      this.#needsMapping = true;
      return null;
    });
    this.onRead?.(content, f);
    rerender();
  }
}
