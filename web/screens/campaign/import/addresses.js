/**
 * The form that makes areas from a list of postal addresses. The officer types the list, or fills it from a file, and
 * chooses how large an area may be. Saving cuts the list into areas, and creates them one by one.
 *
 * Each line is an entrance, such as "4 Main Street; 3; 2" for three floors with two doors each. An entrance without
 * `floors` has an unknown number of doors, so its area is limited by addresses instead, and is reported as a tally.
 */

/** @import { Fields, Values } from "../../../parts/fields.js" */
/** @import { Area } from "../status.js" */
/** @import { FileContent } from "./address_file.js" */
/** @import { Listed } from "./address_list.js" */
/** @import { Table } from "./tables.js" */
import { getAll, patch, post, remove } from "../../../api/client.js";
import { ApiError, hasCode, newId } from "../../../api/requests.js";
import { redraw } from "../../../parts/drawing.js";
import { Invalid } from "../../../parts/errors.js";
import { openForm } from "../../../parts/form.js";
import { html, nothing } from "../../../parts/html.js";
import { countDoors } from "../floors.js";
import { t } from "../texts/index.js";
import { ADDRESSES, listAddresses, mapSearchUrl, openAddresses } from "./address_file.js";
import { plain } from "./address_lines.js";
import { planAreas, readAddresses } from "./address_list.js";
import { MappedFile } from "./mapped_file.js";

/** @typedef {{area?: Area, district?: Campaign["DistrictResponse"]}} Origin The area or election district from which the form is opened. */

/** What one volunteer reaches in a canvass. They only set the size of areas. */
const CANVASS = { doors: 60, addresses: 40, voters: 100 };
const MIN_ADDRESSES = 3;
const MAX_QUOTED = 3;
const EXAMPLES = /** @type {const} */ (["house", "even", "uneven", "flat", "unknown"]);

/** Deletes areas. It can be repeated after a failure. @param {string[]} ids */
export async function deleteAreas(ids) {
  for (const area_id of ids) {
    await remove("/campaign/areas/{area_id}", { path: { area_id } }).catch((error) => {
      if (!hasCode(error, "not_found")) throw error;
    });
  }
}

const listHint = () => [
  t("addresses.list_hint"),
  EXAMPLES.map(
    (kind) => html`<br><b class="nowrap">${t(`addresses.line.${kind}`)}</b> – ${t(`addresses.example.${kind}`)}`,
  ),
];

/**
 * Opens the form. An `area`, which has no addresses yet, becomes the first of the areas.
 * @param {string} unit
 * @param {Origin} origin
 */
export function openAddressForm(unit, origin = {}) {
  const draft = new Draft(unit, origin);
  return openForm({
    title: t("addresses.title"),
    isWide: true,
    submit: t("addresses.create"),
    fields: (fields) => draft.view(fields),
    save: (values) => draft.save(values),
  });
}

/** @param {Listed} address */
const hasUnknownDoors = ({ entrance }) => !entrance.floors;

/** The form's fields as they stand, from which it previews the areas and finally creates them. */
class Draft {
  /** The text of the address list. */
  list = "";
  maxDoors = CANVASS.doors;
  /** Null until the officer changes it. @type {number | null} */
  maxAddresses = null;
  /** Whether volunteers are to report each door as a visit, instead of a tally. */
  isByDoor = false;
  /** A line such as "4-10 Main Street" is doubtful. The officer answers whether such lines are "one" door or "unknown". */
  doubtfulAnswer = "";
  /** What was left out when the list was filled from a file. @type {Omit<FileContent, "list">} */
  leftOut = { streetless: 0, duplicates: 0, differing: [] };
  /** The areas that the last attempt to save may have created. @type {string[]} */
  createdIds = [];
  /** The id of the text area that holds the list. */
  listId = "";

  /**
   * @param {string} unit
   * @param {Origin} origin
   */
  constructor(unit, { area, district }) {
    this.unit = unit;
    this.area = area;
    this.district = district;
    this.districtCode = district?.code ?? area?.district;
    this.borders = district?.borders ?? (area?.polygon ? [area.polygon] : []);
    const read = (/** @type {Table} */ table) => listAddresses(table, this.borders);
    const reader = { name: /** @type {const} */ ("addresses"), layout: ADDRESSES, open: openAddresses, read };
    // The file's field, with a choice of what each of its columns means.
    this.file = new MappedFile(unit, reader, (content) => this.showFile(content));
  }

  /** @param {Partial<Draft>} changes */
  update(changes) {
    Object.assign(this, changes);
    redraw();
  }

  /** Returns the list's entrances, without floors for the doubtful ones. Raises Invalid for the first line that is wrong. */
  read() {
    const isUnknown = (/** @type {Listed} */ address) => address.isDoubtful && this.doubtfulAnswer !== "one";
    return readAddresses(this.list).map((address) =>
      isUnknown(address) ? { ...address, entrance: { label: address.entrance.label } } : address,
    );
  }

  /** The list so far, or nothing while it has a fault. */
  readDraft() {
    try {
      return this.read();
    } catch (error) {
      if (error instanceof Invalid) return [];
      throw error;
    }
  }

  /**
   * Suggests how many addresses hold a canvass's 100 voters. In an election district with 1,500 voters at 90 addresses,
   * that is 6. Without a number of voters, it suggests the most that a volunteer reaches.
   * @param {Listed[]} listed
   */
  suggestAddresses(listed) {
    const voters = this.district?.eligible ?? null;
    if (voters === null) return CANVASS.addresses;
    const byVoters = Math.round((CANVASS.voters * listed.length) / voters);
    return Math.min(CANVASS.addresses, Math.max(MIN_ADDRESSES, byVoters));
  }

  /** The most doors, and the most addresses with unknown doors, that an area may have. @param {Listed[]} listed */
  size(listed) {
    const addresses = this.maxAddresses ?? this.suggestAddresses(listed);
    return { doors: Math.max(1, this.maxDoors), addresses: Math.max(1, addresses) };
  }

  /** Says which addresses are left out: those without a street, and those that repeat another. @param {Listed[]} listed */
  warnings(listed) {
    const { streetless, duplicates, differing } = this.leftOut;
    const repeatedFlats = listed.reduce((sum, { flats }) => sum + flats.length - new Set(flats).size, 0);
    const count = duplicates + repeatedFlats;
    const columns = differing.join(", ");
    return html`
      ${streetless ? html`<p class="ds-alert" data-color="warning">${t("addresses.streetless", { count: streetless })}</p>` : nothing}
      ${count ? html`<p class="ds-alert" data-color=${columns ? "warning" : "info"}>${t("columns.duplicates", { count })} ${columns && t("addresses.duplicates_hint", { columns })}</p>` : nothing}`;
  }

  /** @param {Fields} f */
  view(f) {
    const listed = this.readDraft();
    const name = {
      value: (this.area ?? this.district)?.name,
      maxLength: 190,
      hint: t("addresses.name_hint"),
      invalid: t("doors.invalid_text"),
    };
    const search = this.borders.length
      ? html`<a href=${mapSearchUrl(this.borders)} target="_blank" rel="noreferrer">${t("addresses.search")}</a> ${t("addresses.export")}`
      : t("addresses.file_hint");
    const file = { accept: ".xlsx,.csv,.txt,.tsv,.json,.geojson", isOptional: true, hint: search };
    this.listId = f.idOf("list");
    return html`
      ${f.input("name", t("doors.name"), name)}
      ${this.file.view(f, t("addresses.file"), file)}
      ${f.textarea("list", t("addresses.list"), { rows: 7, hint: listHint(), onChange: (list) => this.update({ list }) })}
      ${this.warnings(listed)}
      ${this.doubtfulQuestion(f, listed)}
      ${this.sizeFields(f, listed)}
      <p role="status"><b>${this.preview(listed)}</b></p>`;
  }

  /**
   * @param {Fields} f
   * @param {Listed[]} listed
   */
  doubtfulQuestion(f, listed) {
    const doubtful = listed.filter((address) => address.isDoubtful);
    if (!doubtful.length) return nothing;
    const quoted = doubtful
      .slice(0, MAX_QUOTED)
      .map(({ line, entrance }) => html`${t("addresses.line", { line })} <b>${entrance.label}</b><br>`);
    const answers = /** @type {const} */ (["unknown", "one"]);
    return f.choices(
      "answer",
      t("addresses.doubtful", { count: doubtful.length }),
      answers.map((value) => ({ value, label: t(`addresses.answer.${value}`) })),
      {
        value: this.doubtfulAnswer,
        hint: [quoted, t("addresses.doubtful_hint")],
        onChange: (doubtfulAnswer) => this.update({ doubtfulAnswer }),
      },
    );
  }

  /**
   * @param {Fields} f
   * @param {Listed[]} listed
   */
  sizeFields(f, listed) {
    const unknown = listed.filter(hasUnknownDoors).length;
    const { doors, addresses } = this.size(listed);
    const count = this.district?.eligible;
    const ofDoors = () =>
      f.input("doors", t("addresses.size"), {
        ...{ type: "number", min: 1, max: 1000, value: doors },
        onChange: (text) => this.update({ maxDoors: Number(text) }),
      });
    const ofAddresses = () =>
      f.input("addresses", t("addresses.size_addresses"), {
        ...{ type: "number", min: 1, max: 100, value: addresses },
        hint: count ? t("addresses.size_voters", { count, voters: CANVASS.voters }) : t("addresses.size_hint"),
        onChange: (text) => this.update({ maxAddresses: Number(text) }),
      });
    const byDoor = () =>
      f.checkbox("mode", t("doors.by_door"), {
        value: this.isByDoor,
        hint: t(unknown ? "addresses.partly_by_door" : "doors.by_door_hint"),
        onChange: (isByDoor) => this.update({ isByDoor }),
      });
    const isUncounted = unknown && unknown === listed.length;
    return html`${isUncounted ? nothing : ofDoors()}
      ${unknown ? ofAddresses() : nothing}
      ${isUncounted ? html`<p class="soft">${t("addresses.no_door_by_door")}</p>` : byDoor()}`;
  }

  /**
   * Puts the file's addresses into the list, where they can be corrected.
   * @param {FileContent | null} content
   */
  showFile(content) {
    const list = /** @type {HTMLTextAreaElement | null} */ (document.getElementById(this.listId));
    if (!content || !list) return;
    list.value = content.list;
    this.update({ list: content.list, leftOut: content });
  }

  /** @param {Listed[]} listed */
  preview(listed) {
    if (!listed.length) return "";
    const counts = { entrances: listed.length, areas: planAreas(listed, this.size(listed), this.isByDoor).length };
    if (listed.some(hasUnknownDoors)) return t("addresses.preview_unknown", counts);
    const doors = listed.reduce((sum, { entrance }) => sum + countDoors(entrance), 0);
    return t("addresses.preview", { ...counts, doors });
  }

  /** @param {Values} values */
  async save(values) {
    const all = this.read();
    await this.file.remember();
    // An earlier attempt may have failed halfway, and have been unable to clean up.
    await this.deleteCreated();
    const { listed, existingAreaCount } = await this.withoutKnown(all);
    const groups = planAreas(listed, this.size(all), this.isByDoor);
    try {
      await this.storeAll(groups, values.text("name"), existingAreaCount);
    } catch (error) {
      await this.deleteCreated();
      throw error;
    }
    const known = all.length > listed.length ? ` ${t("addresses.known", { count: all.length - listed.length })}` : "";
    return { done: t("addresses.created", { count: groups.length }) + known, undo: () => this.undo() };
  }

  /**
   * Stores an area for each group of addresses. If the district has two areas already, they are "Centrum 3" and so on.
   * @param {Listed[][]} groups
   * @param {string} commonName
   * @param {number} existingAreaCount
   */
  async storeAll(groups, commonName, existingAreaCount) {
    const isNumbered = existingAreaCount + groups.length > 1;
    const indexes = [...groups.keys()];
    // The first group goes into `this.area`, if there is one. Change that last, when nothing else can fail.
    const order = this.area ? [...indexes.slice(1), 0] : indexes;
    for (const index of order) {
      const group = groups[index];
      const name = isNumbered ? `${commonName} ${existingAreaCount + index + 1}` : commonName;
      const mode = this.isByDoor && !group.some(hasUnknownDoors) ? "visits" : "tally";
      const entrances = group.map(({ entrance }) => entrance);
      await this.store({ name, mode, entrances }, index).catch((error) => explain(error, group));
    }
  }

  /**
   * Leaves out the addresses that the district's areas have, so that no door is knocked twice. Counts those areas.
   * @param {Listed[]} all
   */
  async withoutKnown(all) {
    const stored = this.districtCode
      ? await getAll("/campaign/areas", { query: { unit: this.unit, district: this.districtCode } })
      : [];
    const known = new Set(stored.flatMap(({ entrances }) => entrances.map(({ label }) => plain(label))));
    const listed = all.filter(({ entrance }) => !known.has(plain(entrance.label)));
    if (!listed.length) throw new Invalid({ list: t("addresses.all_known") });
    return { listed, existingAreaCount: stored.filter(({ entrances }) => entrances.length).length };
  }

  /**
   * @param {Pick<Area, "name" | "mode" | "entrances">} body
   * @param {number} index
   */
  async store(body, index) {
    const { area, unit } = this;
    if (area && index === 0) return patch("/campaign/areas/{area_id}", { path: { area_id: area.id }, body });
    const id = newId();
    this.createdIds.push(id);
    return post("/campaign/areas", {
      body: { ...body, id, unit, district: this.districtCode, campaign_id: area?.campaign_id },
    });
  }

  async deleteCreated() {
    await deleteAreas(this.createdIds);
    this.createdIds = [];
  }

  async undo() {
    await this.deleteCreated();
    if (!this.area) return;
    const { id, name, door_count, mode, entrances } = this.area;
    await patch("/campaign/areas/{area_id}", { path: { area_id: id }, body: { name, door_count, mode, entrances } });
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
  if (error.code === "doors_in_use") throw new Invalid({ list: t("refusal.doors_in_use") });
  const [, index] = field.split(".");
  const problem = t(index ? "doors.invalid_text" : "doors.too_many_doors");
  throw new Invalid({ list: `${t("addresses.line", { line: group[Number(index ?? 0)].line })} ${problem}` });
}
