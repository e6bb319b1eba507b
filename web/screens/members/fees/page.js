/** `/fees`: who has paid, and who has not. It shows one of `LISTS` at a time, and an officer records payments in its rows. */

/** @import { Screen } from "../../../types.js" */
/** @import { Column } from "../../../ui/table.js" */
import { get } from "../../../api/client.js";
import { limits } from "../../../api/limits/membership.js";
import { hasScope } from "../../../api/session.js";
import { openReminder } from "../../../features/mail/fee_reminder.js";
import { renderDayCell, withUnit } from "../../../features/roles/cells.js";
import { programme } from "../../../texts/programme.js";
import { html, nothing } from "../../../ui/html.js";
import { button, card, countLink, emptyState, page, tag } from "../../../ui/layout.js";
import { listMenu } from "../../../ui/menus.js";
import { runMutation } from "../../../ui/mutation.js";
import { createPagedResource, createResource, renderResource } from "../../../ui/resource.js";
import { Table } from "../../../ui/table.js";
import { buildUrl, currentUrlWith } from "../../../ui/url.js";
import { t } from "../texts/index.js";
import { fetchFeeCounts } from "./count.js";
import { openEndMembershipsForm, renderDownloadChangesButton } from "./fee_system.js";
import { createLapsesBar } from "./lapses.js";
import {
  FEES_PURPOSE,
  findAndOpenFee,
  openFeeForm,
  recordPayment,
  reinstate,
  renderPaidUntilField,
} from "./payments.js";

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
  const renderNameCell = (fee) =>
    withUnit(
      html`${linksToMembers ? html`<a href=${buildUrl(`/members/${fee.id}`)}>${fee.name}</a>` : fee.name}
        ${fee.is_confirmed ? nothing : tag(t("fees.unconfirmed"), "warning")}`,
      fee.unit,
      unit,
    );
  /** @param {Fee} fee */
  function renderAction(fee) {
    const ariaContext = fee.name;
    if (name === "to_reinstate")
      return button(t("fees.reinstate"), () => runMutation(() => reinstate(fee)), { ariaContext });
    return SETTLED.includes(name)
      ? button(t("tasks.change"), () => openFeeForm(fee, fee.paid_until), { variant: "tertiary", ariaContext })
      : button(t("fees.mark_paid"), () => recordPayment(fee), { ariaContext });
  }
  return [
    { label: t("roles.who"), cell: renderNameCell },
    WITHOUT_PAYMENT.includes(name)
      ? { label: t("fees.joined"), cell: (fee) => renderDayCell(fee.joined_on) ?? t("person.unknown") }
      : { label: t("fees.paid_until"), cell: (fee) => renderDayCell(fee.paid_until) ?? t("fees.list.never_paid") },
    name === "missing"
      ? { label: t("fees.missing_since"), cell: (fee) => renderDayCell(fee.missing_since) }
      : { cell: renderAction },
  ];
}

/**
 * Says what the list of the missing is, and offers to end the checked memberships.
 * @param {Fee[]} checked
 * @param {Set<string> | null} selected The ids of `checked`, or null if the user may not end memberships.
 */
function renderMissingBar(checked, selected) {
  const count = checked.length;
  const { maxItems } = limits.DeparturesRequest.member_ids;
  if (count > maxItems) return html`<p role="alert">${t("members.too_many_chosen", { count: maxItems })}</p>`;
  const content =
    selected && count
      ? html`<b role="status">${t("members.chosen", { count })}</b>
        ${button(t("fees.end.open"), () => openEndMembershipsForm(checked, () => selected.clear()))}`
      : html`<span class="soft">${t(selected ? "fees.missing_tick" : "fees.missing_about")}</span>`;
  return html`<div class="buttons list-actions ${count ? "chosen" : ""}">${content}</div>`;
}

/**
 * Links from "unpaid" to "due", which has most of the payments to record in January.
 * @param {number | undefined} count
 */
const renderDueLink = (count) =>
  count ? html`<p>${countLink(count, currentUrlWith({ list: "due" }), t("fees.due", { count }))}</p>` : nothing;

/**
 * The menu of lists, with their counts.
 * @param {ListName} current
 * @param {Membership["FeeCounts"] | undefined} counts
 * @param {boolean} isRegistrar
 */
function renderFeeListMenu(current, counts, isRegistrar) {
  // Ending the lapsed memberships empties the list "lapsed", but the button that undoes it is on that list. So a registrar
  // keeps the list in the menu, unless the unit records no payments at all.
  const keepsLapsed = isRegistrar && counts?.paid;
  /** @param {ListName} name */
  const isShown = (name) =>
    !HIDDEN_IF_EMPTY.includes(name) || name === current || counts?.[name] || (name === "lapsed" && keepsLapsed);
  const entries = LISTS.filter(isShown).map((name) => ({
    label: t(`fees.list.${name}`),
    href: currentUrlWith({ list: name === "unpaid" ? null : name }),
    isCurrent: name === current,
    count: counts?.[name],
  }));
  return listMenu(t("shell.list"), entries);
}

/**
 * Explains a list in which payments are recorded, if it needs that.
 * @param {ListName} name
 */
function explanationOf(name) {
  if (name === "never_paid") return t("fees.never_paid_about");
  const count = programme.fees.grace_days;
  return name === "due" && count ? t("fees.grace", { count }) : "";
}

/**
 * What stands between the menu and the table.
 * @param {ListName} name
 * @param {Fee[]} items
 * @param {Set<string> | null} selected The ids of the checked rows, or null if rows cannot be checked.
 */
function renderTools(name, items, selected) {
  if (!items.length || SETTLED.includes(name)) return nothing;
  if (name === "to_reinstate") return html`<p class="soft">${t("fees.to_reinstate_about")}</p>`;
  const checked = items.filter(({ id }) => selected?.has(id));
  if (name === "missing") return renderMissingBar(checked, selected);
  const about = explanationOf(name);
  return html`${about ? html`<p class="soft">${about}</p>` : nothing}${renderPaidUntilField()}`;
}

/**
 * Only a registrar can end lapsed memberships, and other officers are told so. Returns the function that renders this.
 * @param {import("../../../types.js").Unit} unit
 * @param {boolean} isRegistrar
 */
const createLapsesBarOrHint = (unit, isRegistrar) =>
  isRegistrar ? createLapsesBar(unit) : () => html`<p class="soft">${t("lapses.for_registrar")}</p>`;

/** @type {Screen} */
export default function fees({ session, unit, query }) {
  const name = LISTS.find((listName) => listName === query.get("list")) ?? "unpaid";
  const isRegistrar = hasScope(session.scopes, "membership:write");
  // A registrar can check members who are missing from the fee system, and end their memberships.
  const mayEnd = name === "missing" && isRegistrar;
  const renderLapses = name === "lapsed" ? createLapsesBarOrHint(unit, isRegistrar) : () => nothing;
  const counts = createResource(() => fetchFeeCounts(unit));
  const rows = createPagedResource((cursor) =>
    get("/membership/fees", { query: { unit: unit.code, fee_list: name, limit: 50, cursor }, purpose: FEES_PURPOSE }),
  );
  /** @type {Table<Fee>} */
  const table = new Table({
    label: t(`fees.list.${name}`),
    key: (fee) => fee.id,
    columns: columnsOf(name, unit, mayEnd),
    empty: emptyState(t(`fees.empty.${name}`)),
    ...(mayEnd && { checkboxLabel: (fee) => fee.name }),
  });
  const renderListTools = () => renderTools(name, rows.value?.items ?? [], mayEnd ? table.selected : null);
  const actions = html`${button(t("fees.system.import"), buildUrl("/members/import"), { variant: "primary" })}
    ${button(t("fees.find"), () => findAndOpenFee(unit.code), { icon: "search" })}`;
  const title = t("members.title");
  const remind = WITH_REMINDER.includes(name)
    ? button(t("fee_reminder.title"), () => openReminder(unit), { icon: "mail" })
    : nothing;
  const renderContent =
    () => html`<div class="buttons">${renderFeeListMenu(name, counts.value, isRegistrar)}${remind}</div>
    ${name === "unpaid" ? renderDueLink(counts.value?.due) : nothing}${renderLapses()}${renderListTools()}
    ${renderResource(rows, ({ items, loadMore }) => table.render(items, { loadMore, total: counts.value?.[name] }))}`;
  const mayExport = hasScope(session.scopes, "membership:export");
  // `lacking` counts the members whose details the party's fee system has yet to get.
  return () =>
    page(
      { title, actions, menuItems: [renderDownloadChangesButton(unit, counts.value?.lacking, mayExport)] },
      html`${card({}, renderContent())}<p class="soft">${t("members.logged")}</p>`,
    );
}
