/** The part of a form that reads a file, lets the officer map its columns, and remembers those choices for the unit. */

/** @import { Fields } from "../../../ui/fields.js" */
/** @import { MutationResult } from "../../../ui/mutation.js" */
/** @import { Layout, Remembered, Table } from "./tables.js" */
import { get, put } from "../../../api/client.js";
import { limits } from "../../../api/limits/membership.js";
import { renderColumnFields } from "../../../features/files/columns.js";
import { ValidationError } from "../../../ui/errors.js";
import { html, nothing } from "../../../ui/html.js";
import { secondStep } from "../../../ui/mutation.js";
import { rerender } from "../../../ui/render.js";
import { t } from "../texts/index.js";

/**
 * @template Content
 * @typedef {object} Reader
 * @property {"addresses" | "borders" | "results"} name
 * @property {Layout} layout
 * @property {(file: File, remembered: Remembered) => Promise<Table>} open
 * @property {(table: Table) => Content} read Throws ValidationError if the table cannot be used as it is mapped.
 */

const MAX_HEADER_LENGTH = limits.MappedColumn.header.maxLength;

/** @template Content */
export class MappedFile {
  /** @type {Table | null} */
  #table = null;
  /**
   * The file that was chosen last, while it is opened and afterwards.
   * @type {Promise<Table> | null}
   */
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
    const input = f.input("file", label, { ...options, type: "file", onChange: () => this.#open(f) });
    const waiting = this.#isOpening
      ? html`<p class="ds-alert" data-color="info" role="status">${t("columns.opening")}</p>`
      : nothing;
    return html`${input}${waiting}${this.#table ? this.#renderColumns(f, this.#table) : nothing}`;
  }

  /** Returns the content of the file, once it is open. Throws ValidationError if it is unusable. */
  async read() {
    if (!this.#opening) throw new ValidationError({ file: t("columns.not_a_table") });
    return this.reader.read(await this.#opening);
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

  /** @param {Fields} f */
  async #open(f) {
    const file = f.values.get("file");
    const opening = file ? this.#recall().then((remembered) => this.reader.open(file, remembered)) : null;
    this.#opening = opening;
    this.#isOpening = Boolean(opening);
    this.#table = null;
    this.#needsMapping = false;
    this.#choices.clear();
    f.errors.clear();
    rerender();
    // `#check` awaits the same promise below, and shows its error.
    const table = await opening?.catch(() => null);
    const hasChosenAnotherFile = opening !== this.#opening;
    if (!opening || hasChosenAnotherFile) return;
    this.#isOpening = false;
    this.#table = table ?? null;
    // The fields still hold what the officer chose for the previous file.
    for (const [index, { field }] of table?.columns.entries() ?? []) f.set(`fields.${index}`, field ?? "");
    this.#needsMapping = Boolean(table?.lacksHeader && table.columns.length > 1);
    await this.#check(f);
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
