/** The import of election districts: choose a file, tick districts, and get an area for each. */

/** @import { Unit } from "../../../types.js" */
/** @import { Area } from "../status.js" */
/** @import { District } from "./district_file.js" */
import { getAll, post, remove } from "../../../api/client.js";
import { ApiError, newId } from "../../../api/requests.js";
import { redraw } from "../../../parts/drawing.js";
import { Invalid } from "../../../parts/errors.js";
import { Form } from "../../../parts/form.js";
import { html, nothing } from "../../../parts/html.js";
import { button, card } from "../../../parts/layout.js";
import { load, part } from "../../../parts/loading.js";
import { Table } from "../../../parts/table.js";
import { t } from "../../../texts/app/index.js";
import { programme } from "../../../texts/programme.js";
import { areaLink } from "../status.js";
import { readDistricts } from "./district_file.js";

/** @typedef {District & {id: string, problem?: string}} Row */

/** A district has 1,000 to 2,000 voters. */
const USUAL_DOORS = 800;

/** Deletes areas. It can be repeated after a failure. @param {string[]} ids */
export async function deleteAreas(ids) {
  for (const area_id of ids) {
    await remove("/campaign/areas/{area_id}", { path: { area_id } }).catch((error) => {
      if (!(error instanceof ApiError && error.status === 404)) throw error;
    });
  }
}

export class Districts {
  /** @type {{total: number, own: Row[]} | null} */
  #file = null;
  #progress = "";

  /** @param {Unit} unit */
  constructor(unit) {
    this.unit = unit;
    const query = { unit: unit.code };
    this.areas = load(async () => (unit.kind === "branch" ? getAll("/campaign/areas", { query }) : []));
    const file = { type: "file", accept: ".json,.geojson", hint: t("districts.file_hint") };
    this.fileForm = new Form({
      submit: t("districts.read"),
      fields: (f) => f.input("file", t("districts.file"), file),
      save: ({ data }) => this.#read(/** @type {File} */ (data.get("file"))),
    });
    const doors = { type: "number", min: 1, max: 100_000, value: USUAL_DOORS, hint: t("districts.doors_hint") };
    this.importForm = new Form({
      submit: t("districts.import"),
      fields: (f) => f.input("households", t("districts.doors"), doors),
      save: (values) => this.#importTicked(values.number("households")),
    });
    /** @type {Table<Row>} */
    this.table = new Table({
      label: t("districts.title"),
      key: (row) => row.id,
      selectAs: (row) => row.name,
      empty: nothing,
      columns: [
        { label: t("doors.name"), cell: (row) => row.name },
        { label: t("districts.code"), cell: (row) => row.code },
        { label: t("doors.area"), cell: (row) => this.#areaCell(row) },
      ],
    });
  }

  fileView() {
    if (this.unit.kind !== "branch") return html`<p>${t("districts.choose_branch")}</p>`;
    return html`<p>${t("districts.about")}</p>${this.fileForm.view()}`;
  }

  /** Null until a file has been read. */
  listView() {
    if (!this.#file) return null;
    const { total, own } = this.#file;
    const tickAll = () => {
      for (const row of own) this.table.selected.add(row.id);
      redraw();
    };
    const closeFile = () => {
      this.#file = null;
      redraw();
      document.querySelector("main")?.focus();
    };
    return card(
      {
        title: t("districts.in_unit", { name: this.unit.name }),
        actions: [
          button(t("districts.other_file"), closeFile, { variant: "tertiary" }),
          button(t("districts.tick_all"), tickAll),
        ],
      },
      part(
        this.areas,
        () => html`<p>${t("districts.found", { own: own.length, total })}</p>${this.table.view(own)}
          <p role="status">${this.#progress || t("districts.ticked", { count: this.table.selected.size })}</p>
          ${this.importForm.view()}`,
      ),
    );
  }

  /** A divided district has a number after its name. @type {(row: Row) => Area | undefined} */
  #areaOf = (row) =>
    this.areas.value?.find(({ name, exclusive }) => !exclusive && [row.name, `${row.name} 1`].includes(name));

  /** @param {Row} row */
  #areaCell(row) {
    const area = this.#areaOf(row);
    if (area) return areaLink(area);
    return row.problem ? html`<span class="ds-validation-message">${row.problem}</span>` : nothing;
  }

  /** @param {File} file */
  async #read(file) {
    this.table.selected.clear();
    const { total, own } = await readDistricts(file, this.unit);
    this.#file = { total, own: own.map((district) => ({ ...district, id: newId() })) };
  }

  /** @param {number} households */
  async #importTicked(households) {
    const rows = this.#file?.own.filter((row) => this.table.selected.has(row.id) && !this.#areaOf(row)) ?? [];
    if (!rows.length) throw new Invalid({ selection: t("districts.tick_first") });
    /** @type {string[]} */
    const ids = [];
    try {
      for (const [index, row] of rows.entries()) {
        this.#progress = t("districts.progress", { number: index + 1, total: rows.length });
        redraw();
        ids.push(...(await this.#import(row, households)));
      }
    } finally {
      this.#progress = "";
    }
    const refused = rows.filter((row) => row.problem);
    if (!ids.length) throw new Invalid({ selection: refused[0].problem ?? "" });
    this.table.selected.clear();
    const sentences = [t("districts.created", { count: ids.length })];
    if (refused.length) sentences.push(t("districts.refused", { count: refused.length }));
    return { done: sentences.join(" "), undo: () => deleteAreas(ids) };
  }

  /**
   * Returns the ids of the district's areas. If its border is refused, it has none, and the row says why.
   * @param {Row} row
   * @param {number} households
   */
  async #import(row, households) {
    const { id, name, geometry } = row;
    row.problem = "";
    try {
      const body = { id, unit: this.unit.code, name, households, geometry };
      return (await post("/campaign/election-districts", { body })).areas.map((area) => area.id);
    } catch (error) {
      if (!(error instanceof ApiError && [413, 422].includes(error.status)) || error.errors.unit) throw error;
      row.problem = t(error.more.problem === "projection" ? "districts.projection" : "districts.bad_border", {
        projection: programme.country.projection ?? "",
      });
      return [];
    }
  }
}
