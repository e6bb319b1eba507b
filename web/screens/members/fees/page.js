/** `/fees`: who has paid, and who has not. It shows one of `LISTS` at a time, and an officer records payments in its rows. */

/** @import { Screen } from "../../../types.js" */
/** @import { Column } from "../../../parts/table.js" */
import { get } from "../../../api/client.js";
import { hasScope } from "../../../api/session.js";
import { addressOf, addressWith } from "../../../parts/address.js";
import { html, nothing } from "../../../parts/html.js";
import { button, card, countLink, empty, page, tag } from "../../../parts/layout.js";
import { load, loadPages, part } from "../../../parts/loading.js";
import { listMenu } from "../../../parts/menus.js";
import { act } from "../../../parts/notice.js";
import { Table } from "../../../parts/table.js";
import { openReminder } from "../../../subjects/mail/fee_reminder.js";
import { dayCell, withUnit } from "../../../subjects/roles/cells.js";
import { programme } from "../../../texts/programme.js";
import { t } from "../texts/index.js";
import { readCounts } from "./count.js";
import { endMemberships, feeSystemButtons } from "./fee_system.js";
import { lapsesBar } from "./lapses.js";
import { findAndOpenFee, openFeeForm, paidUntilField, purpose, recordPayment, reinstate } from "./payments.js";

/** @typedef {Membership["ListedFee"]} Fee */

const LISTS = /** @type {const} */ ([
  "unpaid", // Still owes the fee after the grace period.
  "due", // Owes the fee, but is within the grace period.
  "to_reinstate", // The membership was ended as unpaid, and has been paid for since.
  "lapsed", // Still unpaid after the lapse period.
  "lapsed_officers", // Lapsed, and holds an office.
  "never_paid", // Due or unpaid, without any earlier payment.
  "missing", // Absent from the fee system's latest complete file, so may have left.
  "unknown", // Samtal has no information about the fee.
  "paid",
  "exempt", // Owes no fee, such as an honorary member.
  "ended", // The membership was ended as unpaid.
]);
/** @typedef {(typeof LISTS)[number]} ListName */

const HIDDEN_IF_EMPTY = ["due", "lapsed", "lapsed_officers", "unknown", "to_reinstate", "exempt", "ended"];
/** The lists of members who owe nothing. */
const SETTLED = ["paid", "exempt"];
/** The lists that show the day of joining, since they have no payment to show. */
const WITHOUT_PAYMENT = ["unknown", "never_paid", "exempt"];
const WITH_REMINDER = ["unpaid", "never_paid", "lapsed"];

/**
 * @param {ListName} name
 * @param {import("../../../types.js").Unit} unit
 * @param {boolean} linksToMembers
 * @returns {Column<Fee>[]}
 */
function columnsOf(name, unit, linksToMembers) {
  /** @param {Fee} fee */
  const nameCell = (fee) =>
    withUnit(
      html`${linksToMembers ? html`<a href=${addressOf(`/members/${fee.id}`)}>${fee.name}</a>` : fee.name}
        ${fee.is_confirmed ? nothing : tag(t("fees.unconfirmed"), "warning")}`,
      fee.unit,
      unit,
    );
  /** @param {Fee} fee */
  function action(fee) {
    const about = fee.name;
    if (name === "to_reinstate") return button(t("fees.reinstate"), () => act(() => reinstate(fee)), { about });
    return SETTLED.includes(name)
      ? button(t("tasks.change"), () => openFeeForm(fee, fee.paid_until), { variant: "tertiary", about })
      : button(t("fees.mark_paid"), () => recordPayment(fee), { about });
  }
  return [
    { label: t("roles.who"), cell: nameCell },
    WITHOUT_PAYMENT.includes(name)
      ? { label: t("fees.joined"), cell: (fee) => dayCell(fee.joined_on) ?? t("person.unknown") }
      : { label: t("fees.paid_until"), cell: (fee) => dayCell(fee.paid_until) ?? t("fees.list.never_paid") },
    name === "missing"
      ? { label: t("fees.missing_since"), cell: (fee) => dayCell(fee.missing_since) }
      : { cell: action },
  ];
}

/**
 * Says what the list of the missing is, and offers to end the ticked memberships.
 * @param {Fee[]} ticked
 * @param {Set<string> | null} selected The ids of `ticked`, or null if the user may not end memberships.
 */
function missingBar(ticked, selected) {
  const count = ticked.length;
  const content =
    selected && count
      ? html`<b role="status">${t("members.chosen", { count })}</b>
        ${button(t("fees.end.open"), () => endMemberships(ticked, selected))}`
      : html`<span class="soft">${t(selected ? "fees.missing_tick" : "fees.missing_about")}</span>`;
  return html`<div class="buttons list-actions ${count ? "chosen" : ""}">${content}</div>`;
}

/** Links from "unpaid" to "due", which has most of the payments to record in January. @param {number | undefined} count */
const dueLink = (count) =>
  count ? html`<p>${countLink(count, addressWith({ list: "due" }), t("fees.due", { count }))}</p>` : nothing;

/**
 * The menu of lists, with their counts.
 * @param {ListName} current
 * @param {Membership["FeeCounts"] | undefined} counts
 * @param {boolean} isRegistrar
 */
function feeListMenu(current, counts, isRegistrar) {
  // Ending the lapsed memberships empties the list "lapsed", but the button that undoes it is on that list. So a registrar
  // keeps the list in the menu, unless the unit records no payments at all.
  const keepsLapsed = isRegistrar && counts?.paid;
  /** @param {ListName} name */
  const isShown = (name) =>
    !HIDDEN_IF_EMPTY.includes(name) || name === current || counts?.[name] || (name === "lapsed" && keepsLapsed);
  const entries = LISTS.filter(isShown).map((name) => ({
    label: t(`fees.list.${name}`),
    address: addressWith({ list: name === "unpaid" ? null : name }),
    isCurrent: name === current,
    count: counts?.[name],
  }));
  return listMenu(t("frame.list"), entries);
}

/** Explains a list in which payments are recorded, if it needs that. @param {ListName} name */
function explanationOf(name) {
  if (name === "never_paid") return t("fees.never_paid_about");
  const count = programme.fees.grace_days;
  return name === "due" && count ? t("fees.grace", { count }) : "";
}

/**
 * What stands between the menu and the table.
 * @param {ListName} name
 * @param {Fee[]} items
 * @param {Set<string> | null} selected The ids of the ticked rows, or null if rows cannot be ticked.
 */
function toolsOf(name, items, selected) {
  if (!items.length || SETTLED.includes(name)) return nothing;
  if (name === "to_reinstate") return html`<p class="soft">${t("fees.to_reinstate_about")}</p>`;
  const ticked = items.filter(({ id }) => selected?.has(id));
  if (name === "missing") return missingBar(ticked, selected);
  const about = explanationOf(name);
  return html`${about ? html`<p class="soft">${about}</p>` : nothing}${paidUntilField()}`;
}

/**
 * Only a registrar can end lapsed memberships, and other officers are told so. Returns the function that draws this.
 * @param {import("../../../types.js").Unit} unit
 * @param {boolean} isRegistrar
 */
const lapsedTools = (unit, isRegistrar) =>
  isRegistrar ? lapsesBar(unit) : () => html`<p class="soft">${t("lapses.for_registrar")}</p>`;

/** @type {Screen} */
export default function fees({ session, unit, query }) {
  const name = LISTS.find((listName) => listName === query.get("list")) ?? "unpaid";
  const isRegistrar = hasScope(session.scopes, "membership:write");
  // A registrar can tick members who are missing from the fee system, and end their memberships.
  const mayEnd = name === "missing" && isRegistrar;
  const lapses = name === "lapsed" ? lapsedTools(unit, isRegistrar) : () => nothing;
  const counts = load(() => readCounts(unit));
  const rows = loadPages((cursor) =>
    get("/membership/fees", { query: { unit: unit.code, fee_list: name, limit: 50, cursor }, purpose }),
  );
  /** @type {Table<Fee>} */
  const table = new Table({
    label: t(`fees.list.${name}`),
    key: (fee) => fee.id,
    columns: columnsOf(name, unit, mayEnd),
    empty: empty(t(`fees.empty.${name}`)),
    ...(mayEnd && { selectAs: (fee) => fee.name }),
  });
  const tools = () => toolsOf(name, rows.value?.items ?? [], mayEnd ? table.selected : null);
  const actions = html`${button(t("fees.system.import"), addressOf("/members/import"), { variant: "primary" })}
    ${button(t("fees.find"), () => findAndOpenFee(unit.code), { icon: "search" })}`;
  const title = t("members.title");
  const remind = WITH_REMINDER.includes(name)
    ? button(t("fee_reminder.title"), () => openReminder(unit), { icon: "mail" })
    : nothing;
  const content = () => html`<div class="buttons">${feeListMenu(name, counts.value, isRegistrar)}${remind}</div>
    ${name === "unpaid" ? dueLink(counts.value?.due) : nothing}${lapses()}${tools()}
    ${part(rows, ({ items, more }) => table.view(items, { more, total: counts.value?.[name] }))}`;
  const mayExport = hasScope(session.scopes, "membership:export");
  // `lacking` counts the members whose details the party's fee system has yet to get.
  return () =>
    page(
      { title, actions, more: feeSystemButtons(unit, counts.value?.lacking, mayExport) },
      html`${card({}, content())}<p class="soft">${t("members.logged")}</p>`,
    );
}
