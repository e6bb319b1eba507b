/** The table that shows two members' details, and which of them a merge would drop. */

import { formatPersonalNumber } from "../../../features/members/personal_numbers.js";
import { addressLines } from "../../../features/members/postal_address.js";
import { formatDay, formatPhone } from "../../../texts/formats.js";
import { html, nothing } from "../../../ui/html.js";
import { unitName } from "../../../ui/unit_name.js";
import { t } from "../texts/index.js";

/** @typedef {Membership["ShownMemberResponse"]} Member */

/** @param {Member} member */
export const memberName = (member) => member.personal?.name ?? "–";

/**
 * Whether the dropped record is a new membership of the former member who is kept.
 * @param {Member} kept
 * @param {Member} dropped
 */
export const isRejoin = (kept, dropped) =>
  kept.status === "left" && dropped.status === "member" && (dropped.joined_on ?? "") >= (kept.left_on ?? "");

/** @param {Member} member */
function status({ left_on, reason }) {
  if (!left_on) return t("duplicates.member");
  const left = t("duplicates.left", { day: formatDay(left_on) });
  return reason ? `${left}: ${t(`members.reason.${reason}`)}` : left;
}

/** @param {string | null | undefined} day */
const dayOrNothing = (day) => day && formatDay(day);

/** @param {Member} member */
const address = ({ personal }) => addressLines(personal ?? {}).join(", ");

/**
 * A merge keeps the remaining member's value, or else takes the other's. It takes the later of two fees.
 * At a rejoin, the values marked `isRenewed` come from the dropped record instead.
 * @type {[string, (member: Member) => string | null | undefined, ("isLatest" | "isRenewed")?][]}
 */
const DETAILS = [
  [t("duplicates.name"), memberName],
  [t("duplicates.personal_number"), ({ personal }) => formatPersonalNumber(personal?.personal_number ?? "")],
  [t("duplicates.birth_date"), ({ personal }) => dayOrNothing(personal?.birth_date)],
  [t("duplicates.email"), ({ personal }) => personal?.email, "isRenewed"],
  [t("duplicates.phone"), ({ personal }) => personal?.phone && formatPhone(personal.phone), "isRenewed"],
  [t("duplicates.address"), address, "isRenewed"],
  [t("duplicates.member_number"), ({ personal }) => personal?.member_number],
  [t("duplicates.union"), ({ personal }) => personal?.union?.organisation],
  [t("duplicates.unit"), (member) => unitName(member.unit), "isRenewed"],
  [t("duplicates.joined_on"), (member) => dayOrNothing(member.joined_on) ?? t("person.unknown"), "isRenewed"],
  [t("duplicates.status"), status, "isRenewed"],
  [t("duplicates.paid_until"), (member) => dayOrNothing(member.paid_until), "isLatest"],
];

/**
 * @param {Member[]} members In the order of the columns.
 * @param {Member} kept
 * @param {Member} dropped
 * @param {(id: string) => void} keep
 */
export function renderComparison(members, kept, dropped, keep) {
  /** @param {typeof DETAILS[number]} detail */
  function renderRow([label, read, rule]) {
    if (!read(kept) && !read(dropped)) return nothing;
    const isOutdated = rule === "isLatest" && (kept.paid_until ?? "") < (dropped.paid_until ?? "");
    const loser = isOutdated || (rule && isRejoin(kept, dropped)) ? kept : dropped;
    const differs = read(kept) && read(dropped) && read(kept) !== read(dropped);
    const cells = members.map((member) => {
      const lost = html`<del>${read(member)}</del><span class="ds-sr-only">${t("duplicates.lost")}</span>`;
      return html`<td class=${member === kept ? "kept" : nothing}>${differs && member === loser ? lost : read(member) || "–"}</td>`;
    });
    return html`<tr><th scope="row">${label}</th>${cells}</tr>`;
  }

  const choices = members.map(
    (member, index) => html`<th scope="col" class=${member === kept ? "kept" : nothing}><label>
      <input class="ds-input" type="radio" name="kept" value=${member.id} .checked=${member === kept} @change=${() => keep(member.id)}>
      ${t("duplicates.keep", { number: index + 1 })}</label></th>`,
  );
  return html`<table class="comparison" aria-label=${t("duplicates.details")}>
    <thead><tr><td></td>${choices}</tr></thead>
    <tbody>${DETAILS.map(renderRow)}</tbody>
  </table>`;
}
