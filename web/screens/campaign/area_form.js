/**
 * The form in which an officer creates or changes an area, which is a set of doors for one volunteer to knock on.
 *
 * The officer either types only a total `door_count`, or lists the `entrances` of the area's buildings:
 *
 *     address          floors   doors per floor    the entrance in the API
 *     4 Main Street    3        2                  { label, floors: 3, doors: 2 }
 *     6 Main Street    3        1, 3, 2            { label, floors: 3, doors_by_floor: [1, 3, 2] }
 *     8 Main Street                                { label }, since nobody has counted its doors
 *
 * The area's `mode` says what volunteers report: the outcome at each door ("visits"), or only totals ("tally"). Visits
 * need entrances whose doors are all counted. The officer can also draw the area's border (`polygon`) on a map.
 */

/** @import { Fields, Values } from "../../ui/fields.js" */
/** @import { MutationResult } from "../../ui/mutation.js" */
/** @import { Area } from "./status.js" */
import { get, getAll, patch, post, remove } from "../../api/client.js";
import { limits } from "../../api/limits/campaign.js";
import { ApiError } from "../../api/requests.js";
import { ValidationError } from "../../ui/errors.js";
import { openFormDialog } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { button } from "../../ui/layout.js";
import { rerender } from "../../ui/render.js";
import { formatDoorsPerFloor, readEntrance } from "./floors.js";
import { t } from "./texts/index.js";

/** Whether the installation has a server for map tiles. Without one, no border can be drawn. */
const canDrawBorders = document.querySelector("meta[name=map-tiles]") !== null;

/** @param {AreaForm} form */
const presentationOf = (form) => ({
  isWide: true,
  submitLabel: t("doors.save_area"),
  limits: limits.AreaRequest,
  fields: (/** @type {Fields} */ fields) => form.render(fields),
});

/** @param {string} unit The code of the part of the party, such as a branch, to which the area belongs. */
export function createArea(unit) {
  const form = new AreaForm(unit);
  return openFormDialog({
    ...presentationOf(form),
    title: t("doors.new_area"),
    save: (values) => form.create(values),
    change: (values, first) => form.change(values, first),
  });
}

/** @param {() => Area} latestArea Returns the area as the page has it. */
export function changeArea(latestArea) {
  const { unit, name } = latestArea();
  const form = new AreaForm(unit, latestArea);
  return openFormDialog({
    ...presentationOf(form),
    title: t("doors.change_title", { name }),
    change: (values, first) => form.change(values, first),
    formatError: (error) => form.describeNewerAddresses(error),
  });
}

/**
 * Returns the entrance in one row of the form. Throws ValidationError if its floors and doors do not fit together.
 *
 * @param {Values} values
 * @param {number} index
 * @returns {Campaign["Entrance"]}
 */
function readEntranceRow(values, index) {
  const label = values.text(`entrances.${index}.label`);
  const floorsField = `entrances.${index}.floors`;
  const doorsField = `entrances.${index}.doors`;
  const isUncounted = !values.text(floorsField) && !values.text(doorsField);
  if (isUncounted) return { label };
  const entrance = readEntrance(label, values.number(floorsField), values.text(doorsField));
  if (!entrance) throw new ValidationError({ [doorsField]: t("doors.invalid_doors") });
  return entrance;
}

/** @param {number} count */
const indexesUpTo = (count) => [...Array(count).keys()];

/**
 * @param {Values} values
 * @returns {Campaign["AreaChange"]}
 */
function readDoors(values) {
  if (values.get("has_only_door_count")) {
    return { door_count: values.number("door_count") || null, entrances: [], mode: "tally" };
  }
  const entrances = indexesUpTo(values.get("entrance_count")).map((index) => readEntranceRow(values, index));
  const mode = values.isChecked("mode") ? "visits" : "tally";
  const areAllCounted = entrances.every((entrance) => "floors" in entrance);
  if (mode === "visits" && !areAllCounted) throw new ValidationError({ mode: t("doors.count_first") });
  return { entrances, mode };
}

/** @param {Values} values */
const readArea = (values) => ({ ...readDoors(values), name: values.text("name"), polygon: values.get("polygon") });

class AreaForm {
  /**
   * The module that draws the map, while the map is open. Null while it is closed.
   *
   * @type {typeof import("./map.js") | null}
   */
  shownMap = null;
  hasMapFailedToLoad = false;

  /**
   * @param {string} unit
   * @param {() => Area} [latestArea]
   */
  constructor(unit, latestArea) {
    this.unit = unit;
    this.latestArea = latestArea;
  }

  get area() {
    return this.latestArea?.();
  }

  /** @param {Partial<AreaForm>} changes */
  update(changes) {
    Object.assign(this, changes);
    rerender();
  }

  /** @param {Fields} fields */
  render(fields) {
    const storedCount = this.area?.entrances.length;
    const entranceCount = fields.state("entrance_count", storedCount || 1).value;
    const listsEntrances = !fields.state("has_only_door_count", storedCount === 0).value;
    const renderRows = () => indexesUpTo(entranceCount).map((index) => this.renderEntranceRow(fields, index));
    return html`
      ${this.renderNameField(fields)}
      ${listsEntrances ? renderRows() : this.renderDoorCountField(fields)}
      ${listsEntrances ? html`<p class="soft">${t("doors.per_floor_hint")}</p>` : nothing}
      <div class="buttons">${this.renderEntranceButtons(fields, entranceCount, !listsEntrances)}</div>
      ${listsEntrances ? this.renderModeField(fields) : nothing}
      ${canDrawBorders ? this.renderBorderField(fields) : nothing}`;
  }

  /** @param {Fields} fields */
  renderNameField(fields) {
    return fields.input("name", t("doors.name"), {
      value: this.area?.name,
      hint: t("doors.name_hint"),
    });
  }

  /** @param {Fields} fields */
  renderDoorCountField(fields) {
    // A border is enough to describe an area. If the field is then left empty, the number of doors stays unknown.
    const hasBorder = Boolean(this.area?.polygon ?? this.shownMap);
    const options = { type: "number", value: this.area?.door_count, isOptional: hasBorder };
    return fields.input("door_count", t("doors.door_count"), options);
  }

  /**
   * @param {Fields} fields
   * @param {number} index
   */
  renderEntranceRow(fields, index) {
    /** @type {Partial<Campaign["Entrance"]>} */
    const stored = this.area?.entrances[index] ?? {};
    // An address that was imported without its doors may stay uncounted.
    const isOptional = Boolean(stored.label) && !stored.floors;
    const labelOptions = { ...limits.Entrance.label, value: stored.label };
    const floorsOptions = { ...limits.Entrance.floors, type: "number", value: stored.floors, isOptional };
    const doorsOptions = { value: formatDoorsPerFloor(stored), isOptional };
    return html`<div class="entrance" role="group" aria-label=${t("doors.entrance_number", { number: index + 1 })}>
      ${fields.input(`entrances.${index}.label`, t("doors.address"), labelOptions)}
      ${fields.input(`entrances.${index}.floors`, t("doors.floors"), floorsOptions)}
      ${fields.input(`entrances.${index}.doors`, t("doors.per_floor"), doorsOptions)}
    </div>`;
  }

  /**
   * Renders the buttons that add an entrance, remove the last one, and switch between entrances and a total.
   *
   * @param {Fields} fields
   * @param {number} entranceCount
   * @param {boolean} hasOnlyDoorCount Whether the form asks for a total of doors instead of entrances.
   */
  renderEntranceButtons(fields, entranceCount, hasOnlyDoorCount) {
    const { area } = this;
    const addEntrance = () => fields.set("entrance_count", entranceCount + 1);
    const removeEntrance = () => fields.set("entrance_count", entranceCount - 1);
    const switchKind = () => fields.set("has_only_door_count", !hasOnlyDoorCount);
    const canAdd = !hasOnlyDoorCount;
    const canRemove = !hasOnlyDoorCount && entranceCount > 1;
    // A new area can do without addresses only if a map can tell where it is. A stored area keeps the addresses it has.
    const canSwitch = area ? !area.entrances.length : canDrawBorders;
    const switchLabel = t(hasOnlyDoorCount ? "doors.use_addresses" : "doors.use_number");
    return html`
      ${canAdd ? button(t("doors.add_entrance"), addEntrance, { icon: "plus", isRepeatable: true }) : nothing}
      ${canRemove ? button(t("doors.remove_entrance"), removeEntrance, { icon: "minus", variant: "tertiary", isRepeatable: true }) : nothing}
      ${canSwitch ? button(switchLabel, switchKind, { variant: "tertiary" }) : nothing}`;
  }

  /** @param {Fields} fields */
  renderModeField(fields) {
    const options = { value: this.area?.mode === "visits", hint: t("doors.by_door_hint") };
    return fields.checkbox("mode", t("doors.by_door"), options);
  }

  /** @param {Fields} fields */
  renderBorderField(fields) {
    // The map is no ordinary input, so the field is declared in order to get an id and a place for its error.
    const field = fields.declare("polygon", t("doors.border"), { errorMessage: t("doors.invalid_border") });
    const storedBorder = this.area?.polygon ?? null;
    const border = fields.state("polygon", storedBorder);
    if (this.shownMap) {
      const closeMap = () => {
        border.set(storedBorder);
        this.update({ shownMap: null });
      };
      const closeButton = button(t("doors.without_map"), closeMap, { variant: "tertiary" });
      return html`${field.error}${this.shownMap.renderEditor(field.id, closeButton)}`;
    }
    const failure = html`<p class="ds-alert" data-color="warning" role="alert">${t("doors.no_map")}</p>`;
    return html`
      <div class="buttons">
        ${button(t("doors.draw"), () => this.openMap(border.set), { icon: "map-pin" })}<span class="soft">${t("doors.map_about")}</span>
      </div>
      ${this.hasMapFailedToLoad ? failure : nothing}`;
  }

  /** @param {(polygon: Campaign["GeoPolygon"] | null) => void} onChange */
  async openMap(onChange) {
    const loading = Promise.all([import("./map.js"), getAll("/campaign/areas", { query: { unit: this.unit } })]);
    const loaded = await loading.catch(() => null);
    if (!loaded) return this.update({ shownMap: null, hasMapFailedToLoad: true });
    const [map, areas] = loaded;
    // Render first, because `showBorder` needs the map's element on the page.
    this.update({ shownMap: map, hasMapFailedToLoad: false });
    const neighbours = areas.filter(({ id }) => id !== this.area?.id);
    map.showBorder(this.area?.polygon, neighbours, onChange);
  }

  /** @param {Values} values */
  checkBorder(values) {
    if (this.shownMap && !values.get("polygon")) throw new ValidationError({ polygon: t("doors.invalid_border") });
  }

  /** @param {Values} values */
  async create(values) {
    this.checkBorder(values);
    const body = { ...readArea(values), id: values.id, unit: this.unit };
    const { name } = await post("/campaign/areas", { body }).catch((error) => this.rethrowAsFieldError(error));
    const undo = () => remove("/campaign/areas/{area_id}", { path: { area_id: body.id } });
    return { successMessage: t("doors.saved", { name }), undo };
  }

  /** @type {(values: Values, first?: MutationResult) => Promise<MutationResult>} */
  async change(values, first) {
    this.checkBorder(values);
    const path = { area_id: this.area?.id ?? values.id };
    const { entrances } = readArea(values);
    const { changes, earlier } = values.diff(readArea);
    // New entrances make the server recount `door_count`, so the undo must send the old count with the old entrances.
    const stored = first?.stored ?? { door_count: this.area?.door_count };
    const undoBody = earlier.entrances ? { ...earlier, ...stored, earlier_entrances: entrances } : earlier;
    const body = { ...changes, earlier_entrances: first ? undefined : earlier.entrances };
    const { name } = await patch("/campaign/areas/{area_id}", { path, body }).catch((error) =>
      this.rethrowAsFieldError(error),
    );
    const undo = () => patch("/campaign/areas/{area_id}", { path, body: undoBody });
    return { successMessage: t("doors.saved", { name }), undo, stored };
  }

  /**
   * Lists the addresses that somebody else has saved, since the form may have too few rows to show them.
   *
   * @param {ApiError} error
   */
  describeNewerAddresses({ code }) {
    if (code !== "stale_revision") return undefined;
    return t("doors.addresses_changed", {
      addresses: this.area?.entrances.map(({ label }) => label).join("; ") || "–",
    });
  }

  /**
   * Turns two of the server's refusals into errors at a field, and rethrows any other error as it is.
   *
   * @param {unknown} error
   * @returns {Promise<never>}
   */
  async rethrowAsFieldError(error) {
    if (!(error instanceof ApiError) || error.code === "stale_revision") throw error;
    // The entrances as a whole were refused: volunteers are using the old doors, or there are too many. The list has no
    // field of its own, so the error goes in its first row.
    if (error.errors.entrances) {
      const message = t(error.code === "doors_in_use" ? "refusal.doors_in_use" : "doors.too_many_doors");
      throw new ValidationError({ "entrances.0.floors": message });
    }
    // If the border overlaps another area, the response names that area among its further members (`more`).
    const overlappedId = error.more.area_id;
    if (typeof overlappedId !== "string") throw error;
    const overlapped = await get("/campaign/areas/{area_id}", { path: { area_id: overlappedId } });
    this.shownMap?.showOverlap(overlapped);
    throw new ValidationError({ polygon: t("doors.crosses", { name: overlapped.name }) });
  }
}
