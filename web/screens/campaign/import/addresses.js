/** The form that makes areas from a list of addresses. */

/** @import { Fields, Values } from "../../../parts/fields.js" */
/** @import { Area } from "../status.js" */
/** @import { Listed } from "./address_list.js" */
import { patch, post } from "../../../api/client.js";
import { ApiError, newId } from "../../../api/requests.js";
import { redraw } from "../../../parts/drawing.js";
import { Invalid } from "../../../parts/errors.js";
import { openForm } from "../../../parts/form.js";
import { html } from "../../../parts/html.js";
import { t } from "../../../texts/app/index.js";
import { countDoors } from "../floors.js";
import { divide, readAddresses } from "./address_list.js";
import { readText } from "./district_file.js";
import { deleteAreas } from "./districts.js";

const USUAL_DOORS = 60;
const MAX_BYTES = 1_000_000;
const EXAMPLES = /** @type {const} */ (["house", "even", "uneven", "flat"]);

const listHint = () => [
  t("addresses.list_hint"),
  EXAMPLES.map(
    (kind) => html`<br><b class="nowrap">${t(`addresses.line.${kind}`)}</b> – ${t(`addresses.example.${kind}`)}`,
  ),
];

/**
 * Opens the form. With `area`, which has only a number of doors, that becomes the first of the areas.
 * @param {string} unit
 * @param {Area} [area]
 */
export function openAddressForm(unit, area) {
  const draft = new Draft(unit, area);
  return openForm({
    title: t("addresses.title"),
    isWide: true,
    submit: t("addresses.create"),
    fields: (fields) => draft.view(fields),
    save: (values) => draft.save(values),
  });
}

class Draft {
  list = "";
  maxDoors = USUAL_DOORS;
  /** The areas that the last attempt may have created. @type {string[]} */
  ids = [];

  /**
   * @param {string} unit
   * @param {Area} [area]
   */
  constructor(unit, area) {
    this.unit = unit;
    this.area = area;
  }

  /** @param {Partial<Draft>} changes */
  update(changes) {
    Object.assign(this, changes);
    redraw();
  }

  /** @param {Fields} f */
  view(f) {
    const name = {
      value: this.area?.name,
      maxLength: 190,
      hint: t("addresses.name_hint"),
      invalid: t("doors.invalid_text"),
    };
    const file = { type: "file", accept: ".csv,.txt,.tsv", isOptional: true, onChange: () => this.openFile(f) };
    const size = { type: "number", min: 1, max: 1000, value: USUAL_DOORS };
    return html`
      ${f.input("name", t("doors.name"), name)}
      ${f.textarea("list", t("addresses.list"), { rows: 7, hint: listHint(), onChange: (list) => this.update({ list }) })}
      ${f.input("file", t("addresses.file"), file)}
      ${f.input("size", t("addresses.size"), { ...size, onChange: (text) => this.update({ maxDoors: Number(text) }) })}
      ${f.checkbox("mode", t("doors.by_door"), { hint: t("doors.by_door_hint") })}
      <p role="status"><b>${this.preview()}</b></p>`;
  }

  /** Puts the file's text into the list, where it can be corrected. @param {Fields} f */
  async openFile(f) {
    const input = (/** @type {string} */ name) =>
      /** @type {HTMLInputElement} */ (document.getElementById(f.idOf(name)));
    const file = input("file").files?.[0];
    const list = file && file.size <= MAX_BYTES ? await readText(file).catch(() => "") : "";
    f.errors.delete("file");
    if (list && !list.includes("\0")) input("list").value = list;
    else if (file) f.setErrors({ file: t("addresses.bad_file") });
    this.update({ list: input("list").value });
  }

  preview() {
    try {
      const listed = readAddresses(this.list);
      const doors = listed.reduce((sum, { entrance }) => sum + countDoors(entrance), 0);
      return t("addresses.preview", { entrances: listed.length, doors, areas: divide(listed, this.maxDoors).length });
    } catch (error) {
      if (error instanceof Invalid) return "";
      throw error;
    }
  }

  /** @param {Values} values */
  async save(values) {
    const groups = divide(readAddresses(this.list), values.number("size"));
    /** @type {Area["mode"]} */
    const mode = values.isTicked("mode") ? "visits" : "tally";
    await this.deleteCreated();
    try {
      // The existing area is changed last, when nothing else can fail.
      const order = [...groups.keys()];
      for (const index of this.area ? [...order.slice(1), 0] : order) {
        const name = groups.length > 1 ? `${values.text("name")} ${index + 1}` : values.text("name");
        const body = { name, mode, entrances: groups[index].map(({ entrance }) => entrance) };
        await this.store(body, index).catch((error) => explain(error, groups[index]));
      }
    } catch (error) {
      await this.deleteCreated();
      throw error;
    }
    return { done: t("addresses.created", { count: groups.length }), undo: () => this.undo() };
  }

  /**
   * @param {Pick<Area, "name" | "mode" | "entrances">} body
   * @param {number} index
   */
  async store(body, index) {
    const { area, unit } = this;
    if (area && index === 0) return patch("/campaign/areas/{area_id}", { path: { area_id: area.id }, body });
    const id = newId();
    this.ids.push(id);
    return post("/campaign/areas", { body: { ...body, id, unit, campaign_id: area?.campaign_id } });
  }

  async deleteCreated() {
    await deleteAreas(this.ids);
    this.ids = [];
  }

  async undo() {
    await this.deleteCreated();
    if (!this.area) return;
    const { id, name, households, mode, entrances } = this.area;
    await patch("/campaign/areas/{area_id}", { path: { area_id: id }, body: { name, households, mode, entrances } });
  }
}

/**
 * Raises the error again, as Invalid if it concerns the list.
 * @param {unknown} error
 * @param {Listed[]} group
 */
function explain(error, group) {
  if (!(error instanceof ApiError)) throw error;
  const field = Object.keys(error.errors).find((name) => name.startsWith("entrances"));
  if (!field) throw error;
  if (error.status === 409) throw new Invalid({ list: t("doors.doors_in_use") });
  const [, index] = field.split(".");
  const problem = t(index ? "doors.invalid_text" : "doors.too_many_doors");
  throw new Invalid({ list: `${t("addresses.line", { line: group[Number(index ?? 0)].line })} ${problem}` });
}
