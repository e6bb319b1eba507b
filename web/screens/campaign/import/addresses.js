/**
 * The form that divides a list of postal addresses into areas. An area is a set of doors for one volunteer to knock on.
 * The officer types the list or fills it from a file, chooses how large an area may be, and sees a preview.
 *
 * Each address is one `entrance` of a building, whose doors are either counted or unknown:
 *
 *     line of the list       its doors
 *     2 Garden Road          counted: one
 *     4 Main Street; 3; 2    counted: three floors with two doors each
 *     8 High Road flat 1101  counted: each of the entrance's `flats` has a line of its own, and is one door
 *     10 Main Street; ?      unknown
 *     4-10 Main Street       doubtful: it gives no doors, but looks like several houses. The form asks the officer
 *                            whether such lines are one door each, and treats them as unknown until then.
 *
 * An area's size has two limits: a number of doors for the addresses whose doors are counted, and a number of addresses
 * for those whose doors are unknown.
 *
 * Volunteers report either the outcome at each door ("by door"), or only an area's totals. Reporting by door is
 * possible only where the doors are counted.
 *
 * The areas belong to a `unit`, which is the code of a part of the party, such as a branch. They can lie in an election
 * district, which is the election authority's smallest area for counting votes.
 */

/** @import { Fields, Values } from "../../../ui/fields.js" */
/** @import { Area } from "../status.js" */
/** @import { ListedAddress } from "./address_list.js" */
/** @import { FileContent } from "./address_rows.js" */
/** @import { Reader } from "./mapped_file.js" */
import { ValidationError } from "../../../ui/errors.js";
import { openFormDialog } from "../../../ui/form.js";
import { html, nothing } from "../../../ui/html.js";
import { rerender } from "../../../ui/render.js";
import { countDoors } from "../floors.js";
import { t } from "../texts/index.js";
import { ADDRESS_LAYOUT, mapSearchUrl, openAddresses } from "./address_file.js";
import { readAddresses } from "./address_list.js";
import { listAddresses } from "./address_rows.js";
import { AreaBatch } from "./area_batch.js";
import { hasUnknownDoors, planAreas } from "./area_plan.js";
import { MappedFile } from "./mapped_file.js";

/**
 * Where the form is opened from.
 * @typedef {object} Origin
 * @property {Area} [area] An existing area without addresses. It is renamed, and gets the first group of addresses.
 * @property {Campaign["DistrictResponse"]} [district] The election district in which the addresses lie.
 */

/** What one volunteer reaches on one occasion. The form suggests an area of that size. */
const PER_VOLUNTEER = { doors: 60, addresses: 40, voters: 100 };
const MIN_SUGGESTED_ADDRESSES = 3;
const MAX_QUOTED_LINES = 3;
const EXAMPLE_LINES = /** @type {const} */ (["house", "even", "uneven", "flat", "unknown"]);
/** The officer's answer to what the doubtful lines mean. */
const ANSWER = /** @type {const} */ ({ notYet: "", oneDoor: "one", unknownDoors: "unknown" });

/**
 * @param {string} unit
 * @param {Origin} origin
 */
export function openAddressForm(unit, origin = {}) {
  const form = new AddressForm(unit, origin);
  return openFormDialog({
    title: t("addresses.title"),
    isWide: true,
    submitLabel: t("addresses.create"),
    fields: (fields) => form.render(fields),
    save: (values) => form.save(values),
  });
}

/**
 * Returns the address without its floors and doors, which is how unknown doors are represented.
 *
 * @param {ListedAddress} address
 * @returns {ListedAddress}
 */
const withUnknownDoors = (address) => ({ ...address, entrance: { label: address.entrance.label } });

/**
 * Suggests how many addresses hold one volunteer's 100 voters. With 1,500 voters at 90 addresses, that is 6.
 *
 * @param {number} addressCount
 * @param {number | null} voters
 */
function suggestMaxAddresses(addressCount, voters) {
  if (voters === null) return PER_VOLUNTEER.addresses;
  const byVoters = Math.round((PER_VOLUNTEER.voters * addressCount) / voters);
  const atLeastMinimum = Math.max(MIN_SUGGESTED_ADDRESSES, byVoters);
  return Math.min(PER_VOLUNTEER.addresses, atLeastMinimum);
}

/**
 * Counts the lines that repeat a flat, as when "8 Main Street flat 1101" is listed twice.
 *
 * @param {ListedAddress[]} addresses
 */
const countRepeatedFlats = (addresses) =>
  addresses.reduce((sum, { flats }) => sum + flats.length - new Set(flats).size, 0);

function renderListHint() {
  const examples = EXAMPLE_LINES.map(
    (kind) => html`<br><b class="nowrap">${t(`addresses.line.${kind}`)}</b> – ${t(`addresses.example.${kind}`)}`,
  );
  return [t("addresses.list_hint"), examples];
}

/**
 * @param {number} count How many of the file's rows were left out for having no street.
 */
function renderStreetlessAlert(count) {
  if (!count) return nothing;
  return html`<p class="ds-alert" data-color="warning">${t("addresses.streetless", { count })}</p>`;
}

/**
 * @param {number} count How many addresses were left out for repeating another.
 * @param {string[]} differingColumns The file's unused columns in which the repeated rows differ.
 */
function renderDuplicatesAlert(count, differingColumns) {
  if (!count) return nothing;
  const columns = differingColumns.join(", ");
  const mayBeSeparateHomes = columns !== "";
  const colour = mayBeSeparateHomes ? "warning" : "info";
  const hint = mayBeSeparateHomes ? t("addresses.duplicates_hint", { columns }) : "";
  return html`<p class="ds-alert" data-color=${colour}>${t("columns.duplicates", { count })} ${hint}</p>`;
}

class AddressForm {
  listText = "";
  /** The id of the text area that holds `listText`. */
  listElementId = "";
  /** @type {string} */
  doubtfulAnswer = ANSWER.notYet;
  maxDoors = PER_VOLUNTEER.doors;
  /**
   * Null until the officer types a limit. Meanwhile, the form suggests one that follows the list.
   *
   * @type {number | null}
   */
  chosenMaxAddresses = null;
  isByDoor = false;
  /**
   * How many of the file's rows had no street, how many were duplicates, and the unused columns in which those differ.
   *
   * @type {Omit<FileContent, "list">}
   */
  leftOutOfFile = { streetless: 0, duplicates: 0, differing: [] };

  /**
   * @param {string} unit
   * @param {Origin} origin
   */
  constructor(unit, { area, district }) {
    this.suggestedName = (area ?? district)?.name;
    /** How many may vote in the election district, or null if that is unknown. */
    this.voters = district?.eligible ?? null;
    /** The outlines on the map within which the addresses should lie. Empty if there are none. */
    this.borders = district?.borders ?? (area?.polygon ? [area.polygon] : []);
    /** Stores the new areas, and can remove them again. */
    this.batch = new AreaBatch(unit, district?.code ?? area?.district, area);
    /** @type {Reader<FileContent>} */
    const fileReader = {
      name: "addresses",
      layout: ADDRESS_LAYOUT,
      open: openAddresses,
      read: (table) => listAddresses(table, this.borders),
    };
    /** The field for a file, in which the officer also says what each of the file's columns means. */
    this.file = new MappedFile(unit, fileReader, (content) => this.fillListFromFile(content));
  }

  /** @param {Partial<AddressForm>} changes */
  update(changes) {
    Object.assign(this, changes);
    rerender();
  }

  /**
   * Puts the file's addresses into the text area, where the officer can correct them.
   *
   * @param {FileContent | null} content Null if the file is unusable.
   */
  fillListFromFile(content) {
    const textArea = /** @type {HTMLTextAreaElement | null} */ (document.getElementById(this.listElementId));
    if (!content || !textArea) return;
    textArea.value = content.list;
    this.update({ listText: content.list, leftOutOfFile: content });
  }

  /** Returns the list's addresses. Throws ValidationError for the first line that is wrong. */
  parseList() {
    const addresses = readAddresses(this.listText); // Gives each doubtful address one door.
    if (this.doubtfulAnswer === ANSWER.oneDoor) return addresses;
    return addresses.map((address) => (address.isDoubtful ? withUnknownDoors(address) : address));
  }

  /** A half-typed line is often wrong, so until the officer saves, a faulty list just counts as empty. */
  parseListOrEmpty() {
    try {
      return this.parseList();
    } catch (error) {
      if (error instanceof ValidationError) return [];
      throw error;
    }
  }

  /** @param {ListedAddress[]} addresses */
  sizeLimits(addresses) {
    const maxAddresses = this.chosenMaxAddresses ?? suggestMaxAddresses(addresses.length, this.voters);
    return { doors: Math.max(1, this.maxDoors), addresses: Math.max(1, maxAddresses) };
  }

  /** @param {Values} values */
  async save(values) {
    const addresses = this.parseList();
    await this.file.remember(); // Keeps the meaning of the columns for the unit's next file.
    const choices = { name: values.text("name"), size: this.sizeLimits(addresses), isByDoor: this.isByDoor };
    // The batch skips any address that an existing area of the election district already has.
    const { areaCount, skippedCount } = await this.batch.store(addresses, choices);
    const sentences = [t("addresses.created", { count: areaCount })];
    if (skippedCount) sentences.push(t("addresses.known", { count: skippedCount }));
    return { successMessage: sentences.join(" "), undo: () => this.batch.undo() };
  }

  /** @param {Fields} fields */
  render(fields) {
    const addresses = this.parseListOrEmpty();
    const { streetless, duplicates, differing } = this.leftOutOfFile;
    return html`
      ${this.renderNameField(fields)}
      ${this.renderFileField(fields)}
      ${this.renderListField(fields)}
      ${renderStreetlessAlert(streetless)}
      ${renderDuplicatesAlert(duplicates + countRepeatedFlats(addresses), differing)}
      ${this.renderDoubtfulQuestion(fields, addresses)}
      ${this.renderAreaOptions(fields, addresses)}
      <p role="status"><b>${this.formatPreview(addresses)}</b></p>`;
  }

  /** @param {Fields} fields */
  renderNameField(fields) {
    return fields.input("name", t("doors.name"), {
      value: this.suggestedName,
      maxLength: 190,
      hint: t("addresses.name_hint"),
      errorMessage: t("doors.invalid_text"),
    });
  }

  /** @param {Fields} fields */
  renderFileField(fields) {
    // With borders, the officer can get a file by exporting the addresses around them from OpenStreetMap.
    const hint = this.borders.length
      ? html`<a href=${mapSearchUrl(this.borders)} target="_blank" rel="noreferrer">${t("addresses.search")}</a> ${t("addresses.export")}`
      : t("addresses.file_hint");
    const accept = ".xlsx,.csv,.txt,.tsv,.json,.geojson";
    return this.file.render(fields, t("addresses.file"), { accept, isOptional: true, hint });
  }

  /** @param {Fields} fields */
  renderListField(fields) {
    this.listElementId = fields.idOf("list");
    return fields.textarea("list", t("addresses.list"), {
      rows: 7,
      hint: renderListHint(),
      onChange: (listText) => this.update({ listText }),
    });
  }

  /**
   * @param {Fields} fields
   * @param {ListedAddress[]} addresses
   */
  renderDoubtfulQuestion(fields, addresses) {
    const doubtful = addresses.filter((address) => address.isDoubtful);
    if (!doubtful.length) return nothing;
    const quotedLines = doubtful
      .slice(0, MAX_QUOTED_LINES)
      .map(({ line, entrance }) => html`${t("addresses.line", { line })} <b>${entrance.label}</b><br>`);
    const answers = [
      { value: ANSWER.unknownDoors, label: t("addresses.answer.unknown") },
      { value: ANSWER.oneDoor, label: t("addresses.answer.one") },
    ];
    return fields.choices("answer", t("addresses.doubtful", { count: doubtful.length }), answers, {
      value: this.doubtfulAnswer,
      hint: [quotedLines, t("addresses.doubtful_hint")],
      onChange: (doubtfulAnswer) => this.update({ doubtfulAnswer }),
    });
  }

  /**
   * Shows only the options that apply to the list's addresses. An empty list gets those for counted doors.
   *
   * @param {Fields} fields
   * @param {ListedAddress[]} addresses
   */
  renderAreaOptions(fields, addresses) {
    const limits = this.sizeLimits(addresses);
    const someAreUnknown = addresses.some(hasUnknownDoors);
    const allAreUnknown = someAreUnknown && addresses.every(hasUnknownDoors);
    const notByDoorNote = html`<p class="soft">${t("addresses.no_door_by_door")}</p>`;
    return html`
      ${allAreUnknown ? nothing : this.renderMaxDoorsField(fields, limits.doors)}
      ${someAreUnknown ? this.renderMaxAddressesField(fields, limits.addresses) : nothing}
      ${allAreUnknown ? notByDoorNote : this.renderByDoorField(fields, someAreUnknown)}`;
  }

  /**
   * @param {Fields} fields
   * @param {number} value
   */
  renderMaxDoorsField(fields, value) {
    return fields.input("doors", t("addresses.size"), {
      type: "number",
      min: 1,
      max: 1000,
      value,
      onChange: (text) => this.update({ maxDoors: Number(text) }),
    });
  }

  /**
   * @param {Fields} fields
   * @param {number} value
   */
  renderMaxAddressesField(fields, value) {
    const hint = this.voters
      ? t("addresses.size_voters", { count: this.voters, voters: PER_VOLUNTEER.voters })
      : t("addresses.size_hint");
    return fields.input("addresses", t("addresses.size_addresses"), {
      type: "number",
      min: 1,
      max: 100,
      value,
      hint,
      onChange: (text) => this.update({ chosenMaxAddresses: Number(text) }),
    });
  }

  /**
   * @param {Fields} fields
   * @param {boolean} someAreUnknown
   */
  renderByDoorField(fields, someAreUnknown) {
    return fields.checkbox("mode", t("doors.by_door"), {
      value: this.isByDoor,
      hint: t(someAreUnknown ? "addresses.partly_by_door" : "doors.by_door_hint"),
      onChange: (isByDoor) => this.update({ isByDoor }),
    });
  }

  /** @param {ListedAddress[]} addresses */
  formatPreview(addresses) {
    if (!addresses.length) return "";
    const areas = planAreas(addresses, this.sizeLimits(addresses), this.isByDoor);
    const counts = { entrances: addresses.length, areas: areas.length };
    if (addresses.some(hasUnknownDoors)) return t("addresses.preview_unknown", counts);
    const doors = addresses.reduce((sum, { entrance }) => sum + countDoors(entrance), 0);
    return t("addresses.preview", { ...counts, doors });
  }
}
