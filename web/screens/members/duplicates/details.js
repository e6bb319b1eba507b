/**
 * The table that shows two records of the member register side by side, before an officer merges them into one.
 *
 * The officer chooses the `kept` record, which remains, and the other record is merged into it. The server says what the
 * `result` would be, and the table strikes out each value that the result lacks.
 */

import { formatPersonalNumber } from "../../../features/members/personal_numbers.js";
import { addressLines } from "../../../features/members/postal_address.js";
import { formatDay, formatPhone } from "../../../texts/formats.js";
import { html, nothing } from "../../../ui/html.js";
import { unitName } from "../../../ui/unit_name.js";
import { t } from "../texts/index.js";

/** @typedef {Membership["ComparedMember"]} Member */
/** @typedef {Membership["MergedDetails"]} Details */
/**
 * One row of the table.
 *
 * @typedef {object} Detail
 * @property {string} label
 * @property {(details: Details) => string | null | undefined} format Returns an empty value if the record lacks the detail.
 */

/** @param {Details} member */
export const memberName = (member) => member.personal.name ?? "–";

/** @param {Details} member */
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
    format: ({ personal }) => formatPersonalNumber(personal.personal_number ?? ""),
  },
  {
    label: t("duplicates.birth_date"),
    format: ({ personal }) => formatOptionalDay(personal.birth_date),
  },
  { label: t("duplicates.email"), format: ({ personal }) => personal.email },
  {
    label: t("duplicates.phone"),
    format: ({ personal }) => personal.phone && formatPhone(personal.phone),
  },
  {
    label: t("duplicates.address"),
    format: ({ personal }) => addressLines(personal).join(", "),
  },
  { label: t("duplicates.member_number"), format: ({ personal }) => personal.member_number },
  { label: t("duplicates.union"), format: ({ personal }) => personal.union?.organisation },
  { label: t("duplicates.unit"), format: (member) => unitName(member.unit) },
  {
    label: t("duplicates.joined_on"),
    format: (member) => formatOptionalDay(member.joined_on) ?? t("person.unknown"),
  },
  { label: t("duplicates.status"), format: formatStatus },
  {
    label: t("duplicates.paid_until"),
    format: (member) => formatOptionalDay(member.paid_until),
  },
];

/** @param {string | null | undefined} value */
const renderLostValue = (value) => html`<del>${value}</del><span class="ds-sr-only">${t("duplicates.lost")}</span>`;

/**
 * @param {Detail} detail
 * @param {Member[]} members
 * @param {Membership["MergePreview"]} merge
 */
function renderRow(detail, members, merge) {
  if (!members.some(detail.format)) return nothing;
  const cells = members.map((member) => {
    const value = detail.format(member);
    const isLost = value && value !== detail.format(merge.result);
    const content = isLost ? renderLostValue(value) : value;
    return html`<td class=${member.id === merge.into ? "kept" : nothing}>${content || "–"}</td>`;
  });
  return html`<tr><th scope="row">${detail.label}</th>${cells}</tr>`;
}

/**
 * @param {Member[]} members Both records, in the order of the columns.
 * @param {Membership["MergePreview"]} merge
 * @param {(id: string) => void} onKeep Called when the officer chooses which record to keep.
 */
export function renderComparison(members, merge, onKeep) {
  const columnHeaders = members.map((member, index) => {
    const isKept = member.id === merge.into;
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
