/**
 * The form for a new or changed area: its name, its doors, and its border on a map.
 *
 * The doors are either a list of entrances, or only a number. With entrances, the area's `mode` can be "visits", in which
 * volunteers report each door. In the mode "tally", they report only totals.
 */

/** @import { Fields, Values } from "../../ui/fields.js" */
/** @import { Area } from "./status.js" */
import { get, getAll, patch, post, remove } from "../../api/client.js";
import { ApiError, newId } from "../../api/requests.js";
import { ValidationError } from "../../ui/errors.js";
import { diffValues, openFormDialog } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { button } from "../../ui/layout.js";
import { rerender } from "../../ui/render.js";
import { readEntrance, writeDoors } from "./floors.js";
import { t } from "./texts/index.js";

const hasMap = document.querySelector("meta[name=map-tiles]") !== null;

/**
 * Opens the form for a new area of the unit, or for changing `area`.
 * @param {string} unit
 * @param {Area} [area]
 */
export function openAreaForm(unit, area) {
  const draft = new Draft(unit, area);
  return openFormDialog({
    title: area ? t("doors.change_title", { name: area.name }) : t("doors.new_area"),
    isWide: true,
    submitLabel: t("doors.save_area"),
    fields: (fields) => draft.render(fields),
    save: (values) => draft.save(values).catch((error) => draft.raiseAtField(error)),
  });
}

class Draft {
  newAreaId = newId();
  /**
   * The map, while it is shown.
   * @type {typeof import("./map.js") | null}
   */
  map = null;
  hasMapFailed = false;

  /**
   * @param {string} unit
   * @param {Area} [area]
   */
  constructor(unit, area) {
    this.unit = unit;
    this.area = area;
    this.entranceCount = area?.entrances.length || 1;
    this.hasOnlyDoorCount = area?.entrances.length === 0;
  }

  /** @param {Partial<Draft>} changes */
  update(changes) {
    Object.assign(this, changes);
    rerender();
  }

  /** @param {Fields} f */
  render(f) {
    const { area, hasOnlyDoorCount } = this;
    const name = {
      value: area?.name,
      maxLength: 200,
      hint: t("doors.name_hint"),
      errorMessage: t("doors.invalid_text"),
    };
    const mode = { value: area?.mode === "visits", hint: t("doors.by_door_hint") };
    return html`
      ${f.input("name", t("doors.name"), name)}
      ${hasOnlyDoorCount ? this.doorCountField(f) : this.indexes().map((index) => this.entranceFields(f, index))}
      ${hasOnlyDoorCount ? nothing : html`<p class="soft">${t("doors.per_floor_hint")}</p>`}
      <div class="buttons">${this.doorButtons()}</div>
      ${hasOnlyDoorCount ? nothing : f.checkbox("mode", t("doors.by_door"), mode)}
      ${hasMap ? this.borderField(f) : nothing}`;
  }

  /** @param {Fields} f */
  doorCountField(f) {
    const hasBorder = Boolean(this.area?.polygon ?? this.map);
    const options = { type: "number", min: 1, max: 100_000, value: this.area?.door_count, isOptional: hasBorder };
    return f.input("door_count", t("doors.door_count"), options);
  }

  indexes = () => [...Array(this.entranceCount).keys()];

  /**
   * @param {Fields} f
   * @param {number} index
   */
  entranceFields(f, index) {
    const { label, floors, ...doors } = this.area?.entrances[index] ?? {};
    // An address from a file has no doors until somebody counts them.
    const isOptional = Boolean(label) && !floors;
    const count = { type: "number", min: 1, max: 50 };
    return html`<div class="entrance" role="group" aria-label=${t("doors.entrance_number", { number: index + 1 })}>
      ${f.input(`entrances.${index}.label`, t("doors.address"), { value: label, maxLength: 100, errorMessage: t("doors.invalid_text") })}
      ${f.input(`entrances.${index}.floors`, t("doors.floors"), { ...count, value: floors, isOptional })}
      ${f.input(`entrances.${index}.doors`, t("doors.per_floor"), { value: writeDoors(doors), isOptional })}
    </div>`;
  }

  doorButtons() {
    const { area, hasOnlyDoorCount, entranceCount } = this;
    /** @param {number} step */
    const addEntrances = (step) => () => this.update({ entranceCount: entranceCount + step });
    // A new area can do without addresses only if a map can tell where it is. A stored area keeps the addresses it has.
    const canSwitch = area ? !area.entrances.length : hasMap;
    const switchLabel = t(hasOnlyDoorCount ? "doors.use_addresses" : "doors.use_number");
    return html`
      ${hasOnlyDoorCount ? nothing : button(t("doors.add_entrance"), addEntrances(1), { icon: "plus", isRepeatable: true })}
      ${hasOnlyDoorCount || entranceCount < 2 ? nothing : button(t("doors.remove_entrance"), addEntrances(-1), { icon: "minus", variant: "tertiary", isRepeatable: true })}
      ${canSwitch ? button(switchLabel, () => this.update({ hasOnlyDoorCount: !hasOnlyDoorCount }), { variant: "tertiary" }) : nothing}`;
  }

  /** @param {Fields} f */
  borderField(f) {
    const field = f.declare("polygon", t("doors.border"), { errorMessage: t("doors.invalid_border") });
    if (this.map) {
      const close = button(t("doors.without_map"), () => this.update({ map: null }), { variant: "tertiary" });
      return html`${field.error}${this.map.view(field.id, close)}`;
    }
    return html`
      <div class="buttons">
        ${button(t("doors.draw"), () => this.openMap(), { icon: "map-pin" })}<span class="soft">${t("doors.map_about")}</span>
      </div>
      ${this.hasMapFailed ? html`<p class="ds-alert" data-color="warning" role="alert">${t("doors.no_map")}</p>` : nothing}`;
  }

  async openMap() {
    const loading = Promise.all([import("./map.js"), getAll("/campaign/areas", { query: { unit: this.unit } })]);
    const loaded = await loading.catch(() => null);
    if (!loaded) return this.update({ map: null, hasMapFailed: true });
    const [map, areas] = loaded;
    // This puts the map's element on the page, which `show` needs.
    this.update({ map, hasMapFailed: false });
    const neighbours = areas.filter(({ id }) => id !== this.area?.id);
    map.showBorder(this.area?.polygon, neighbours);
  }

  /**
   * @param {Values} values
   * @returns {Campaign["AreaChange"]}
   */
  readDoors(values) {
    if (this.hasOnlyDoorCount) return { door_count: values.number("door_count") || null };
    const entrances = this.indexes().map((index) => {
      const label = `entrances.${index}.label`;
      const floors = `entrances.${index}.floors`;
      const doors = `entrances.${index}.doors`;
      if (!values.text(floors) && !values.text(doors)) return { label: values.text(label) };
      const entrance = readEntrance(values.text(label), values.number(floors), values.text(doors));
      if (!entrance) throw new ValidationError({ [doors]: t("doors.invalid_doors") });
      return entrance;
    });
    const mode = values.isChecked("mode") ? "visits" : "tally";
    if (mode === "visits" && entrances.some((entrance) => !("floors" in entrance)))
      throw new ValidationError({ mode: t("doors.count_first") });
    return { entrances, mode };
  }

  /** Returns undefined if the map is closed, which leaves a stored border as it is. */
  readBorder() {
    if (!this.map) return undefined;
    const polygon = this.map.finishAndReadBorder();
    if (!polygon) throw new ValidationError({ polygon: t("doors.invalid_border") });
    return polygon;
  }

  /** @param {Values} values */
  async save(values) {
    const polygon = this.readBorder();
    const body = { ...this.readDoors(values), name: values.text("name"), polygon };
    const successMessage = t("doors.saved", { name: body.name });
    const path = { area_id: this.area?.id ?? this.newAreaId };
    if (!this.area) {
      await post("/campaign/areas", { body: { ...body, id: this.newAreaId, unit: this.unit } });
      return { successMessage, undo: () => remove("/campaign/areas/{area_id}", { path }) };
    }
    const { name, door_count, entrances, mode } = this.area;
    /** @type {Campaign["AreaChange"]} */
    const stored = { name, door_count, entrances, mode, polygon: this.area.polygon };
    const { changes, earlier } = diffValues(stored, /** @type {Campaign["AreaChange"]} */ (body));
    // If the change gave the area its first entrances, the undo must also restore its number of doors.
    const before = earlier.entrances ? { ...earlier, door_count } : earlier;
    await patch("/campaign/areas/{area_id}", { path, body: changes });
    return { successMessage, undo: () => patch("/campaign/areas/{area_id}", { path, body: before }) };
  }

  /**
   * Shows two refusals at a field: one about the entrances as a whole, and one about a border that crosses another area.
   * @param {unknown} error
   */
  async raiseAtField(error) {
    if (!(error instanceof ApiError)) throw error;
    if (error.errors.entrances) {
      throw new ValidationError({
        "entrances.0.floors": t(error.code === "doors_in_use" ? "refusal.doors_in_use" : "doors.too_many_doors"),
      });
    }
    // The refusal of a border names the area that it crosses.
    const crossedId = error.more.area_id;
    if (typeof crossedId !== "string") throw error;
    const crossed = await get("/campaign/areas/{area_id}", { path: { area_id: crossedId } });
    this.map?.showCrossing(crossed);
    throw new ValidationError({ polygon: t("doors.crosses", { name: crossed.name }) });
  }
}
