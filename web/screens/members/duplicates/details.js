/**
 * The table that shows two records of the member register side by side, before an officer merges them into one.
 *
 * The officer chooses the `kept` record, which remains, and the `dropped` record is merged into it. The server fills the
 * kept record's gaps from the dropped record. Where both have a value and the values differ, one is lost, and the table
 * strikes it out. That is usually the dropped record's value, but `DETAILS` has the exceptions.
 *
 * A record's `status` is "member", or "left" for a former member. `personal` has its name and other personal details.
 */

import { formatPersonalNumber } from "../../../features/members/personal_numbers.js";
import { addressLines } from "../../../features/members/postal_address.js";
import { formatDay, formatPhone } from "../../../texts/formats.js";
import { html, nothing } from "../../../ui/html.js";
import { unitName } from "../../../ui/unit_name.js";
import { t } from "../texts/index.js";

/** @typedef {Membership["ShownMemberResponse"]} Member */
/** @typedef {{kept: Member, dropped: Member}} Merge */
/**
 * One row of the table.
 *
 * @typedef {object} Detail
 * @property {string} label
 * @property {(member: Member) => string | null | undefined} format Returns an empty value if the record lacks the detail.
 * @property {(merge: Merge) => boolean} [droppedWinsIf] Whether the dropped record's value replaces the kept record's.
 */

/** @param {Member} member */
export const memberName = (member) => member.personal?.name ?? "–";

/**
 * Whether the person has left and joined again under a new record: for example, the kept record left in 2019, and the
 * dropped record joined in 2024. Such a merge renews the kept record, with the new membership and contact details.
 *
 * @param {Merge} merge
 */
export function isRejoin({ kept, dropped }) {
  const joinedAfterLeaving = (dropped.joined_on ?? "") >= (kept.left_on ?? "");
  return kept.status === "left" && dropped.status === "member" && joinedAfterLeaving;
}

/**
 * `paid_until` is the last day that the membership fee is paid for, and the later day wins.
 *
 * @param {Merge} merge
 */
const isDroppedPaidLonger = ({ kept, dropped }) => (kept.paid_until ?? "") < (dropped.paid_until ?? "");

/**
 * A birth date can be only a year or a month, and "1980-01-02" then replaces "1980".
 *
 * @param {Merge} merge
 */
function isDroppedBirthDateMoreExact({ kept, dropped }) {
  const keptDate = kept.personal?.birth_date ?? "";
  const droppedDate = dropped.personal?.birth_date ?? "";
  return droppedDate.startsWith(keptDate);
}

/** @param {Member} member */
function formatStatus({ left_on, reason }) {
  if (!left_on) return t("duplicates.member");
  const departure = t("duplicates.left", { day: formatDay(left_on) });
  return reason ? `${departure}: ${t(`members.reason.${reason}`)}` : departure;
}

/** @param {string | null | undefined} day */
const formatOptionalDay = (day) => day && formatDay(day);

/** @type {Detail[]} */
const DETAILS = [
  { label: t("duplicates.name"), format: memberName },
  {
    label: t("duplicates.personal_number"),
    format: ({ personal }) => formatPersonalNumber(personal?.personal_number ?? ""),
  },
  {
    label: t("duplicates.birth_date"),
    format: ({ personal }) => formatOptionalDay(personal?.birth_date),
    droppedWinsIf: isDroppedBirthDateMoreExact,
  },
  { label: t("duplicates.email"), format: ({ personal }) => personal?.email, droppedWinsIf: isRejoin },
  {
    label: t("duplicates.phone"),
    format: ({ personal }) => personal?.phone && formatPhone(personal.phone),
    droppedWinsIf: isRejoin,
  },
  {
    label: t("duplicates.address"),
    format: ({ personal }) => addressLines(personal ?? {}).join(", "),
    droppedWinsIf: isRejoin,
  },
  { label: t("duplicates.member_number"), format: ({ personal }) => personal?.member_number },
  { label: t("duplicates.union"), format: ({ personal }) => personal?.union?.organisation },
  { label: t("duplicates.unit"), format: (member) => unitName(member.unit), droppedWinsIf: isRejoin },
  {
    label: t("duplicates.joined_on"),
    // "Unknown" counts as a value, because the server does not fill in a missing day of joining.
    format: (member) => formatOptionalDay(member.joined_on) ?? t("person.unknown"),
    droppedWinsIf: isRejoin,
  },
  { label: t("duplicates.status"), format: formatStatus, droppedWinsIf: isRejoin },
  {
    label: t("duplicates.paid_until"),
    format: (member) => formatOptionalDay(member.paid_until),
    droppedWinsIf: isDroppedPaidLonger,
  },
];

/**
 * Returns the record whose value is lost, or null if the values do not conflict.
 *
 * @param {Detail} detail
 * @param {Merge} merge
 */
function findLosingRecord({ format, droppedWinsIf }, merge) {
  const keptValue = format(merge.kept);
  const droppedValue = format(merge.dropped);
  if (!keptValue || !droppedValue || keptValue === droppedValue) return null;
  return droppedWinsIf?.(merge) ? merge.kept : merge.dropped;
}

/** @param {string | null | undefined} value */
const renderLostValue = (value) => html`<del>${value}</del><span class="ds-sr-only">${t("duplicates.lost")}</span>`;

/**
 * @param {Detail} detail
 * @param {Member[]} members
 * @param {Merge} merge
 */
function renderRow(detail, members, merge) {
  if (!members.some(detail.format)) return nothing;
  const losingRecord = findLosingRecord(detail, merge);
  const cells = members.map((member) => {
    const value = detail.format(member);
    const content = member === losingRecord ? renderLostValue(value) : value;
    return html`<td class=${member === merge.kept ? "kept" : nothing}>${content || "–"}</td>`;
  });
  return html`<tr><th scope="row">${detail.label}</th>${cells}</tr>`;
}

/**
 * @param {Member[]} members Both records, in the order of the columns.
 * @param {Merge} merge The same two records, by their part in the merge.
 * @param {(id: string) => void} onKeep Called when the officer chooses which record to keep.
 */
export function renderComparison(members, merge, onKeep) {
  const columnHeaders = members.map((member, index) => {
    const isKept = member === merge.kept;
    return html`<th scope="col" class=${isKept ? "kept" : nothing}><label>
      <input class="ds-input" type="radio" name="kept" value=${member.id} .checked=${isKept} @change=${() => onKeep(member.id)}>
      ${t("duplicates.keep", { number: index + 1 })}</label></th>`;
  });
  const rows = DETAILS.map((detail) => renderRow(detail, members, merge));
  return html`<table class="comparison" aria-label=${t("duplicates.details")}>
    <thead><tr><td></td>${columnHeaders}</tr></thead>
    <tbody>${rows}</tbody>
  </table>`;
}
