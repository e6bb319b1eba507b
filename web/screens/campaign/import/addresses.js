/**
 * The form that makes areas from a list of postal addresses. The officer types the list, or fills it from a file, and
 * chooses how large an area may be. The form previews the areas, and `AreaBatch` stores them.
 *
 * Each line is an entrance, such as "4 Main Street; 3; 2" for three floors with two doors each. An entrance without
 * `floors` has an unknown number of doors, so its area is limited by addresses instead, and is reported as a tally.
 */

import { ValidationError } from "../../../ui/errors.js";
import { openFormDialog } from "../../../ui/form.js";
import { html, nothing } from "../../../ui/html.js";
/** @import { Fields, Values } from "../../../ui/fields.js" */
/** @import { Area } from "../status.js" */
/** @import { FileContent } from "./address_rows.js" */
/** @import { Listed } from "./address_list.js" */
/** @import { Table } from "./tables.js" */
import { rerender } from "../../../ui/render.js";
import { countDoors } from "../floors.js";
import { t } from "../texts/index.js";
import { ADDRESSES, mapSearchUrl, openAddresses } from "./address_file.js";
import { readAddresses } from "./address_list.js";
import { listAddresses } from "./address_rows.js";
import { AreaBatch } from "./area_batch.js";
import { hasUnknownDoors, planAreas } from "./area_plan.js";
import { MappedFile } from "./mapped_file.js";

/**
 * The area or election district from which the form is opened.
 * @typedef {{area?: Area, district?: Campaign["DistrictResponse"]}} Origin
 */

/** What one volunteer reaches in one canvass, from which the form suggests the size of an area. */
const PER_VOLUNTEER = { doors: 60, addresses: 40, voters: 100 };
const MIN_ADDRESSES = 3;
const MAX_QUOTED = 3;
const EXAMPLES = /** @type {const} */ (["house", "even", "uneven", "flat", "unknown"]);

const renderListHint = () => [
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
  return openFormDialog({
    title: t("addresses.title"),
    isWide: true,
    submitLabel: t("addresses.create"),
    fields: (fields) => draft.render(fields),
    save: (values) => draft.save(values),
  });
}

/** The form's fields as they stand, from which it previews the areas and finally creates them. */
class Draft {
  /** The text of the address list. */
  list = "";
  maxDoors = PER_VOLUNTEER.doors;
  /**
   * Null until the officer changes it, and `suggestAddresses` applies meanwhile.
   * @type {number | null}
   */
  maxAddresses = null;
  /** Whether volunteers are to report each door as a visit, instead of a tally. */
  isByDoor = false;
  /** A line such as "4-10 Main Street" is doubtful. The officer answers whether such lines are "one" door or "unknown", and "" means no answer yet. */
  doubtfulAnswer = "";
  /**
   * What was left out when the list was filled from a file.
   * @type {Omit<FileContent, "list">}
   */
  leftOut = { streetless: 0, duplicates: 0, differing: [] };
  /** The id of the text area that holds the list. */
  listId = "";

  /**
   * @param {string} unit
   * @param {Origin} origin
   */
  constructor(unit, { area, district }) {
    this.suggestedName = (area ?? district)?.name;
    /** How many may vote in the election district, or null if that is unknown. */
    this.voters = district?.eligible ?? null;
    this.batch = new AreaBatch(unit, district?.code ?? area?.district, area);
    this.borders = district?.borders ?? (area?.polygon ? [area.polygon] : []);
    const read = (/** @type {Table} */ table) => listAddresses(table, this.borders);
    const reader = { name: /** @type {const} */ ("addresses"), layout: ADDRESSES, open: openAddresses, read };
    // The file's field, with a choice of what each of its columns means.
    this.file = new MappedFile(unit, reader, (content) => this.fillListFromFile(content));
  }

  /** @param {Partial<Draft>} changes */
  update(changes) {
    Object.assign(this, changes);
    rerender();
  }

  /**
   * Returns the list's entrances. A doubtful one gets unknown doors, unless the officer has answered "one".
   * Throws ValidationError for the first line that is wrong.
   */
  readList() {
    const isUnknown = (/** @type {Listed} */ address) => address.isDoubtful && this.doubtfulAnswer !== "one";
    return readAddresses(this.list).map((address) =>
      isUnknown(address) ? { ...address, entrance: { label: address.entrance.label } } : address,
    );
  }

  /** While the officer is typing, a list with a fault counts as empty. */
  readListOrEmpty() {
    try {
      return this.readList();
    } catch (error) {
      if (error instanceof ValidationError) return [];
      throw error;
    }
  }

  /**
   * Suggests how many addresses hold one volunteer's 100 voters. In an election district with 1,500 voters at 90 addresses,
   * that is 6. Without a number of voters, it suggests the most that a volunteer reaches.
   * @param {Listed[]} listed
   */
  suggestAddresses(listed) {
    const { voters } = this;
    if (voters === null) return PER_VOLUNTEER.addresses;
    const byVoters = Math.round((PER_VOLUNTEER.voters * listed.length) / voters);
    return Math.min(PER_VOLUNTEER.addresses, Math.max(MIN_ADDRESSES, byVoters));
  }

  /**
   * The most doors, and the most addresses with unknown doors, that an area may have.
   * @param {Listed[]} listed
   */
  size(listed) {
    const addresses = this.maxAddresses ?? this.suggestAddresses(listed);
    return { doors: Math.max(1, this.maxDoors), addresses: Math.max(1, addresses) };
  }

  /**
   * Says which addresses are left out: those without a street, and those that repeat another.
   * @param {Listed[]} listed
   */
  warnings(listed) {
    const { streetless, duplicates, differing } = this.leftOut;
    const repeatedFlats = listed.reduce((sum, { flats }) => sum + flats.length - new Set(flats).size, 0);
    const count = duplicates + repeatedFlats;
    // Rows that differ in a column that was not read may be separate homes, so their notice is a warning.
    const columns = differing.join(", ");
    return html`
      ${streetless ? html`<p class="ds-alert" data-color="warning">${t("addresses.streetless", { count: streetless })}</p>` : nothing}
      ${count ? html`<p class="ds-alert" data-color=${columns ? "warning" : "info"}>${t("columns.duplicates", { count })} ${columns && t("addresses.duplicates_hint", { columns })}</p>` : nothing}`;
  }

  /** @param {Fields} f */
  render(f) {
    const listed = this.readListOrEmpty();
    const name = {
      value: this.suggestedName,
      maxLength: 190,
      hint: t("addresses.name_hint"),
      errorMessage: t("doors.invalid_text"),
    };
    const search = this.borders.length
      ? html`<a href=${mapSearchUrl(this.borders)} target="_blank" rel="noreferrer">${t("addresses.search")}</a> ${t("addresses.export")}`
      : t("addresses.file_hint");
    const file = { accept: ".xlsx,.csv,.txt,.tsv,.json,.geojson", isOptional: true, hint: search };
    this.listId = f.idOf("list");
    return html`
      ${f.input("name", t("doors.name"), name)}
      ${this.file.render(f, t("addresses.file"), file)}
      ${f.textarea("list", t("addresses.list"), { rows: 7, hint: renderListHint(), onChange: (list) => this.update({ list }) })}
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
    const hasUnknown = listed.some(hasUnknownDoors);
    const { doors, addresses } = this.size(listed);
    const { voters } = this;
    const maxDoorsField = () =>
      f.input("doors", t("addresses.size"), {
        type: "number",
        min: 1,
        max: 1000,
        value: doors,
        onChange: (text) => this.update({ maxDoors: Number(text) }),
      });
    const maxAddressesField = () =>
      f.input("addresses", t("addresses.size_addresses"), {
        type: "number",
        min: 1,
        max: 100,
        value: addresses,
        hint: voters
          ? t("addresses.size_voters", { count: voters, voters: PER_VOLUNTEER.voters })
          : t("addresses.size_hint"),
        onChange: (text) => this.update({ maxAddresses: Number(text) }),
      });
    const byDoorField = () =>
      f.checkbox("mode", t("doors.by_door"), {
        value: this.isByDoor,
        hint: t(hasUnknown ? "addresses.partly_by_door" : "doors.by_door_hint"),
        onChange: (isByDoor) => this.update({ isByDoor }),
      });
    const areAllUnknown = hasUnknown && listed.every(hasUnknownDoors);
    return html`${areAllUnknown ? nothing : maxDoorsField()}
      ${hasUnknown ? maxAddressesField() : nothing}
      ${areAllUnknown ? html`<p class="soft">${t("addresses.no_door_by_door")}</p>` : byDoorField()}`;
  }

  /**
   * Puts the file's addresses into the list, where they can be corrected.
   * @param {FileContent | null} content
   */
  fillListFromFile(content) {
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
    const listed = this.readList();
    await this.file.remember();
    const choices = { name: values.text("name"), size: this.size(listed), isByDoor: this.isByDoor };
    const { areaCount, skippedCount } = await this.batch.store(listed, choices);
    const skipped = skippedCount ? ` ${t("addresses.known", { count: skippedCount })}` : "";
    return { successMessage: t("addresses.created", { count: areaCount }) + skipped, undo: () => this.batch.undo() };
  }
}
