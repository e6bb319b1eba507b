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
import { limits } from "../../../api/limits/campaign.js";
import { MAX_MEGABYTES, TABLE_FILES } from "../../../features/files/upload.js";
import { ValidationError } from "../../../ui/errors.js";
import { openFormDialog } from "../../../ui/form.js";
import { html, nothing } from "../../../ui/html.js";
import { rerender } from "../../../ui/render.js";
import { countDoors, MAX_AREA_DOORS } from "../floors.js";
import { t } from "../texts/index.js";
import { ADDRESS_LAYOUT, mapSearchUrl, openAddresses } from "./address_file.js";
import { readAddresses } from "./address_list.js";
import { listAddresses } from "./address_rows.js";
import { fetchUnitAreas, importAddresses } from "./area_import.js";
import { hasUnknownDoors, planAreas } from "./area_plan.js";
import { listSome } from "./columns.js";
import { separateKnown } from "./known_addresses.js";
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
/** The characters of an area's name that are kept for its number. */
const ROOM_FOR_NUMBER = 10;
const EXAMPLE_LINES = /** @type {const} */ (["house", "even", "uneven", "flat", "unknown"]);
/** The officer's answer to what the doubtful lines mean. */
const ANSWER = /** @type {const} */ ({ oneDoor: "one", unknownDoors: "unknown" });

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
 * @param {string[]} addresses Those that were left out for having no position.
 */
function renderPositionlessAlert(addresses) {
  if (!addresses.length) return nothing;
  const text = t("addresses.positionless", { count: addresses.length, examples: listSome(addresses) });
  return html`<p class="ds-alert" data-color="warning">${text}</p>`;
}

/**
 * @param {string[]} addresses Those that are in the list without a house number.
 */
function renderNumberlessAlert(addresses) {
  if (!addresses.length) return nothing;
  const text = t("addresses.numberless", { examples: listSome(addresses) });
  return html`<p class="ds-alert" data-color="warning">${text}</p>`;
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

/**
 * Returns the list's addresses. Throws ValidationError for the first line that is wrong.
 *
 * @param {Values} values
 */
function parseList(values) {
  // The text is not trimmed, so that its lines keep their numbers. This gives each doubtful address one door.
  const addresses = readAddresses(values.get("list") ?? "");
  if (values.text("answer") === ANSWER.oneDoor) return addresses;
  return addresses.map((address) => (address.isDoubtful ? withUnknownDoors(address) : address));
}

/**
 * A half-typed line is often wrong, so until the officer saves, a faulty list just counts as empty.
 *
 * @param {Values} values
 */
function parseListOrEmpty(values) {
  try {
    return parseList(values);
  } catch (error) {
    if (error instanceof ValidationError) return [];
    throw error;
  }
}

/**
 * Returns how large an area may be. A limit whose field is not shown limits none of the addresses.
 *
 * @param {Values} values
 */
const readSize = (values) => ({
  doors: Math.max(1, values.number("doors")),
  addresses: Math.max(1, values.number("addresses")),
});

class AddressForm {
  /**
   * The file's rows that had no street or no position, or were duplicates, and the unused columns in which those differ.
   *
   * @type {Omit<FileContent, "list">}
   */
  leftOutOfFile = { streetless: 0, positionless: [], numberless: [], duplicates: 0, differing: [] };
  /**
   * The areas that the unit has already, once they have loaded.
   *
   * @type {Area[]}
   */
  unitAreas = [];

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
    this.destination = { unit, district: district?.code ?? area?.district ?? null, areaId: area?.id };
    this.loadingAreas = fetchUnitAreas(unit).then((areas) => {
      this.unitAreas = areas;
      rerender();
    });
    /** @type {Reader<FileContent>} */
    const fileReader = {
      name: "addresses",
      layout: ADDRESS_LAYOUT,
      open: openAddresses,
      read: (table) => listAddresses(table, this.borders),
    };
    /** The field for a file, in which the officer also says what each of the file's columns means. */
    this.file = new MappedFile(unit, fileReader, (content, fields) => this.fillListFromFile(content, fields));
  }

  /**
   * Puts the file's addresses into the text area, where the officer can correct them.
   *
   * @param {FileContent | null} content Null if the file is unusable.
   * @param {Fields} fields
   */
  fillListFromFile(content, fields) {
    if (!content) return;
    this.leftOutOfFile = content;
    fields.set("list", content.list);
  }

  /** @param {Values} values */
  async save(values) {
    await this.loadingAreas;
    const destination = { ...this.destination, unitAreas: this.unitAreas };
    const result = await importAddresses(parseList(values), destination, {
      name: values.text("name"),
      size: readSize(values),
      isByDoor: values.isChecked("mode"),
      idFor: (purpose) => values.idFor(purpose),
    });
    return this.file.remember(result); // Keeps the meaning of the columns for the unit's next file.
  }

  /** @param {Fields} fields */
  render(fields) {
    const addresses = parseListOrEmpty(fields.values);
    const { streetless, positionless, numberless, duplicates, differing } = this.leftOutOfFile;
    return html`
      ${this.renderNameField(fields)}
      ${this.renderFileField(fields)}
      ${fields.textarea("list", t("addresses.list"), { rows: 7, hint: renderListHint() })}
      ${renderStreetlessAlert(streetless)}
      ${renderPositionlessAlert(positionless)}
      ${renderNumberlessAlert(numberless)}
      ${renderDuplicatesAlert(duplicates + countRepeatedFlats(addresses), differing)}
      ${this.renderDoubtfulQuestion(fields, addresses)}
      ${this.renderAreaOptions(fields, addresses)}
      <p role="status"><b>${this.formatPreview(addresses, fields.values)}</b></p>`;
  }

  /** @param {Fields} fields */
  renderNameField(fields) {
    return fields.input("name", t("doors.name"), {
      value: this.suggestedName,
      maxLength: limits.ImportedArea.name.maxLength - ROOM_FOR_NUMBER,
      hint: t("addresses.name_hint"),
    });
  }

  /** @param {Fields} fields */
  renderFileField(fields) {
    // With borders, the officer can get a file by exporting the addresses around them from OpenStreetMap.
    const hint = this.borders.length
      ? html`<a href=${mapSearchUrl(this.borders)} target="_blank" rel="noreferrer">${t("addresses.search")}</a> ${t("addresses.export")}`
      : t("addresses.file_hint", { limit: MAX_MEGABYTES });
    const accept = `${TABLE_FILES},.json,.geojson`;
    return this.file.render(fields, t("addresses.file"), { accept, isOptional: true, hint });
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
      hint: [quotedLines, t("addresses.doubtful_hint")],
    });
  }

  /**
   * Shows only the options that apply to the list's addresses. An empty list gets those for counted doors.
   *
   * @param {Fields} fields
   * @param {ListedAddress[]} addresses
   */
  renderAreaOptions(fields, addresses) {
    const someAreUnknown = addresses.some(hasUnknownDoors);
    const allAreUnknown = someAreUnknown && addresses.every(hasUnknownDoors);
    const notByDoorNote = html`<p class="soft">${t("addresses.no_door_by_door")}</p>`;
    return html`
      ${allAreUnknown ? nothing : this.renderMaxDoorsField(fields)}
      ${someAreUnknown ? this.renderMaxAddressesField(fields, suggestMaxAddresses(addresses.length, this.voters)) : nothing}
      ${allAreUnknown ? notByDoorNote : this.renderByDoorField(fields, someAreUnknown)}`;
  }

  /** @param {Fields} fields */
  renderMaxDoorsField(fields) {
    const options = { type: "number", min: 1, max: MAX_AREA_DOORS, value: PER_VOLUNTEER.doors };
    return fields.input("doors", t("addresses.size"), options);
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
      max: limits.ImportedArea.entrances.maxItems,
      value,
      hint,
    });
  }

  /**
   * @param {Fields} fields
   * @param {boolean} someAreUnknown
   */
  renderByDoorField(fields, someAreUnknown) {
    return fields.checkbox("mode", t("doors.by_door"), {
      hint: t(someAreUnknown ? "addresses.partly_by_door" : "doors.by_door_hint"),
    });
  }

  /**
   * Counts what the list adds to the unit's areas.
   *
   * @param {ListedAddress[]} listed
   * @param {Values} values
   */
  formatPreview(listed, values) {
    if (!listed.length) return "";
    const { added, known } = separateKnown(listed, this.unitAreas);
    const aboutKnown = known.length ? ` ${t("addresses.preview_known", { count: known.length })}` : "";
    return this.formatCounts(added, values) + aboutKnown;
  }

  /**
   * @param {ListedAddress[]} addresses
   * @param {Values} values
   */
  formatCounts(addresses, values) {
    const areas = planAreas(addresses, readSize(values), values.isChecked("mode"));
    const counts = { entrances: addresses.length, areas: areas.length };
    if (addresses.some(hasUnknownDoors)) return t("addresses.preview_unknown", counts);
    const doors = addresses.reduce((sum, { entrance }) => sum + countDoors(entrance), 0);
    return t("addresses.preview", { ...counts, doors });
  }
}
