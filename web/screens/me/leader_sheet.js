/** The sheet, which tells an activity's leader who has signed up. It is rendered as a list, or as fields for checking who came. */

/** @import { Fields, Values } from "../../ui/fields.js" */
import { html } from "../../ui/html.js";
import { emptyState, itemList } from "../../ui/layout.js";
import { t } from "./texts/index.js";

/** @typedef {Campaign["LedActivity"]} Activity */
/** @typedef {Membership["NamedSheet"]} Sheet */

/**
 * The sheet begins with the leader. People of other units have no name on it, and get a number.
 * @param {Sheet} sheet
 */
function people({ entries }) {
  const [leader, ...participants] = entries;
  const unnamed = participants.filter(({ name }) => name === null || name === undefined);
  /** @param {Sheet["entries"][number]} person */
  const nameOrNumber = (person) => person.name ?? t("activities.no_name", { number: unnamed.indexOf(person) + 1 });
  return entries.map((person) => ({
    ...person,
    name: person === leader ? t("leading.self") : nameOrNumber(person),
    about: [person.is_waiting && t("activities.in_queue"), !person.is_member && t("activities.prospect")]
      .filter(Boolean)
      .join(" · "),
  }));
}

/** @type {(fields: Fields, activity: Activity, sheet: Sheet) => unknown} */
export function renderSheetFields(fields, { status, version }, sheet) {
  // From the first edit on, the form keeps the version that was shown, even if the page loads a newer report behind it.
  const shownVersion = fields.state("version", version);
  const keepVersion = () => shownVersion.set(shownVersion.value);
  const isRecorded = status === "held";
  // Until the attendance is recorded, the members who have a seat are checked in advance.
  const checked = sheet.entries.filter((person) => (isRecorded ? person.came : person.is_member && !person.is_waiting));
  const choices = people(sheet).map(({ id, name, about }) => ({ value: id, label: name, hint: about }));
  const guests = { type: "number", value: sheet.guests, hint: t("leading.guests_hint"), onChange: keepVersion };
  const present = {
    values: checked.map(({ id }) => id),
    hint: isRecorded ? null : t("leading.present_hint"),
    errorMessage: t("leading.list_changed"),
    onChange: keepVersion,
  };
  return html`
    ${fields.choices("present", t("leading.present"), choices, present)}
    ${fields.input("guests", t("leading.guests"), guests)}`;
}

/**
 * The server refuses the report if somebody else has reported since `version`.
 * @param {Values} values
 */
export function readSheet(values) {
  // After such a refusal the form shows the newer report, and counts that as the earlier value of each field.
  const { earlier } = values.diff((all) => ({ version: all.number("version") }));
  const version = earlier.version ?? values.number("version");
  return { present: values.all("present"), guests: values.number("guests"), version };
}

/**
 * Renders the names of the members who have signed up. The leader is always on the sheet, but is listed only if `count`
 * includes them.
 * @param {Sheet} sheet
 * @param {number} count The number of members who have a seat.
 */
export function renderMemberList(sheet, count) {
  const members = people(sheet).filter((person) => person.is_member);
  const others = members.slice(1);
  const hasLeaderSignedUp = count > others.filter((person) => !person.is_waiting).length;
  const listed = hasLeaderSignedUp ? members : others;
  if (!listed.length) return emptyState(t("leading.no_signups"));
  return itemList(listed.map(({ name, about }) => ({ title: name, description: about })));
}

/** @param {Sheet} sheet */
export function renderGuestList(sheet) {
  const guests = people(sheet).filter((person) => !person.is_member);
  return itemList(guests.map(({ name }) => ({ title: name })));
}
