/** The columns of a list of members. */

import { formatDay } from "../../texts/formats.js";
import { html, nothing } from "../../ui/html.js";
import { mailLink, phoneLink, tag } from "../../ui/layout.js";
/** @import { Column } from "../../ui/table.js" */
/** @import { Member, MemberList } from "./list.js" */
import { buildUrl } from "../../ui/url.js";
import { t } from "./texts/index.js";

const STEP_COLOURS = /** @type {const} */ ({
  fee: "warning",
  welcome_call: "warning",
  introduction: "info",
  education: "info",
  first_activity: "info",
  first_task: "neutral",
  done: "success",
});

/** @param {Member} member */
const renderNameCell = (member) => html`<a href=${buildUrl(`/members/${member.id}`)}>${member.name}</a>`;

/**
 * Shows the best way to reach a current member.
 * @param {Member} member
 */
function renderContactCell({ details, left_on }) {
  if (!details || left_on) return nothing;
  if (details.do_not_call) return html`<span class="soft">${t("calls.do_not_call")}</span>`;
  if (details.phone) return phoneLink(details.phone);
  if (details.email_bounced) return tag(t("calls.bounced"), "warning");
  return details.email ? html`<span class="anywhere">${mailLink(details.email)}</span>` : nothing;
}

/** @param {Member} member */
function renderStatusCell({ left_on, details, next_step: step }) {
  if (!left_on) return step && tag(t(`members.step.${step}`), STEP_COLOURS[step]);
  const reason = details?.reason && html`<small class="detail">${t(`members.reason.${details.reason}`)}</small>`;
  return html`${t("members.left_on", { day: formatDay(left_on) })}${reason}`;
}

/**
 * The name of the column and the filter for the units below.
 * @param {MemberList} list
 */
export const lowerUnitsLabel = ({ unit }) =>
  t(unit.kind === "party" ? "unit.district" : unit.kind === "district" ? "unit.branch" : "unit.association");

/**
 * @param {MemberList} list
 * @returns {Column<Member>[]}
 */
export function columnsOf(list) {
  const isLeft = list.listName === "left" && !list.searchText;
  /** @type {(Column<Member> | false)[]} */
  const columns = [
    { label: t("members.column.name"), cell: renderNameCell },
    Boolean(list.childUnits.value?.length) && {
      label: list.canSortByName ? lowerUnitsLabel(list) : t("members.column.unit"),
      cell: (member) => (member.unit === list.unit.code ? "" : member.unit_name),
      onPhone: "unlabelled",
    },
    {
      label: t("members.column.joined"),
      cell: (member) =>
        html`<span class="nowrap">${member.joined_on ? formatDay(member.joined_on) : t("person.unknown")}</span>`,
      onPhone: "hidden",
    },
    list.may("membership:contacts") &&
      !isLeft && {
        label: t("members.column.contact"),
        cell: renderContactCell,
        onPhone: list.searchText ? "unlabelled" : "hidden",
      },
    { label: t(isLeft ? "calls.status.left" : "members.column.step"), cell: renderStatusCell, onPhone: "unlabelled" },
  ];
  return columns.filter((column) => column !== false);
}
