/** `/fees`: who has paid, and who has not. It shows one of `LISTS` at a time, and an officer records payments in its rows. */

/** @import { Screen } from "../../../types.js" */
/** @import { Column } from "../../../parts/table.js" */
import { get, post, put } from "../../../api/client.js";
import { hasScope } from "../../../api/session.js";
import { addressOf, addressWith } from "../../../parts/address.js";
import { redraw } from "../../../parts/drawing.js";
import { openForm } from "../../../parts/form.js";
import { html, nothing } from "../../../parts/html.js";
import { button, card, countLink, empty, page, tag } from "../../../parts/layout.js";
import { load, loadPages, part } from "../../../parts/loading.js";
import { listMenu } from "../../../parts/menus.js";
import { act } from "../../../parts/notice.js";
import { pickByName } from "../../../parts/pickers.js";
import { Table } from "../../../parts/table.js";
import { openReminder } from "../../../subjects/mail/fee_reminder.js";
import { dayCell, withUnit } from "../../../subjects/roles/cells.js";
import { addDays, firstDay, formatDay, today } from "../../../texts/formats.js";
import { programme } from "../../../texts/programme.js";
import { storedText } from "../../../texts/stored/index.js";
import { t } from "../texts/index.js";
import { readCounts } from "./count.js";
import { endMemberships, feeSystemButtons } from "./fee_system.js";
import { lapsesBar } from "./lapses.js";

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
const purpose = storedText("purpose.fees");

/**
 * The day until which a row's button records a payment. The officer can change it in `dayField`, above the table.
 * It starts as the end of this year, or of the next in November and December, when payments are usually for that.
 */
let paidUntil = `${addDays(today(), 61).slice(0, 4)}-12-31`;

/**
 * @param {Fee} member
 * @param {string | null} day
 */
async function save(member, day) {
  const { id, name, paid_until: before, revision } = member;
  /** The server moves `paid_until` backwards, as a correction or an undo does, only if it gets the `revision`. @param {Membership["FeeRequest"]} body */
  const set = (body) => put("/membership/members/{member_id}/fee", { path: { member_id: id }, body, purpose });
  const saved = await set({ paid_until: day, revision });
  const done = day ? t("fees.recorded", { name, day: formatDay(day) }) : t("fees.removed", { name });
  const undo = () => set({ paid_until: before, revision: saved.revision });
  if (!saved.awaits_reinstatement) return { done, undo, rowId: id };
  const next = button(t("fees.reinstate"), () => act(() => reinstate(member)), { variant: "primary" });
  return { done: t("fees.awaits", { name }), next, undo, rowId: id };
}

/**
 * @param {Fee} member
 * @param {boolean} isExempt
 */
async function saveExemption({ id, name }, isExempt) {
  /** @param {boolean} is_fee_exempt */
  const set = (is_fee_exempt) =>
    put("/membership/members/{member_id}/fee-exemption", { path: { member_id: id }, body: { is_fee_exempt } });
  await set(isExempt);
  const done = t(isExempt ? "fees.exempted" : "fees.exemption_ended", { name });
  return { done, undo: () => set(!isExempt), rowId: id };
}

/** @param {Fee} member */
async function reinstate({ id, name }) {
  await post("/membership/members/{member_id}/reinstate", { path: { member_id: id }, body: {} });
  return { done: t("fees.reinstated", { name }), rowId: id };
}

/**
 * @param {Fee} member
 * @param {string | null} value
 */
function openFee(member, value) {
  const { name, paid_until: before } = member;
  const min = firstDay(member.joined_on);
  const field = { type: "date", value, min, isOptional: Boolean(before), invalid: t("person.paid_invalid") };
  const wasExempt = member.is_fee_exempt;
  let isExempt = wasExempt;
  /** @param {boolean} isTicked */
  function onChange(isTicked) {
    isExempt = isTicked;
    redraw();
  }
  // The form saves either a payment or an exemption, so that exempting never records the suggested day.
  const isPayment = () => member.status === "left" || !(wasExempt || isExempt);
  const warning = member.is_confirmed ? nothing : html`<p class="ds-alert" data-color="info">${t("fees.confirms")}</p>`;
  return openForm({
    title: name,
    fields: (f) => html`
      <p>${before ? t("fees.now", { day: formatDay(before) }) : t("fees.now_unknown")}</p>
      ${isPayment() ? html`${f.input("paid_until", t("person.paid_until"), field)}${warning}` : nothing}
      ${member.status === "left" ? nothing : f.checkbox("is_fee_exempt", t("fees.exempt"), { value: wasExempt, onChange })}`,
    save: (values) => (isPayment() ? save(member, values.text("paid_until") || null) : saveExemption(member, isExempt)),
  });
}

/**
 * Records a payment with one tap, except where the form is needed. A payment confirms an unconfirmed member, which
 * cannot be undone, so the form warns of that first. The form also lets the officer check a day in the past.
 * @param {Fee} member
 */
function recordPayment(member) {
  const needsForm = !member.is_confirmed || paidUntil < today();
  return needsForm ? openFee(member, paidUntil) : act(() => save(member, paidUntil));
}

/** @param {string} unit */
async function findMember(unit) {
  const hit = await pickByName(t("fees.find"), { unit, purpose });
  if (!hit) return;
  await act(async () => {
    const [member] = (await get("/membership/fees", { query: { unit, member_id: hit.id }, purpose })).items;
    if (!member) return { done: t("fees.not_listed") };
    openFee(member, paidUntil > (member.paid_until ?? "") ? paidUntil : member.paid_until);
    return undefined;
  });
}

/** @param {Event & {target: HTMLInputElement}} event */
function chooseDay(event) {
  paidUntil = event.target.value;
}

const dayField = () => html`<label class="buttons"><span class="soft">${t("fees.day")}</span>
  <input class="ds-input day" type="date" min=${today()} .value=${paidUntil} @input=${chooseDay}></label>`;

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
      ? button(t("tasks.change"), () => openFee(fee, fee.paid_until), { variant: "tertiary", about })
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
 * @param {Set<string> | null} selected Null if the user may end none.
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
  // A registrar undoes the ending of lapsed memberships on that list, which is empty by then. So it stays in the menu,
  // unless the unit records no payments at all.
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
  return html`${about ? html`<p class="soft">${about}</p>` : nothing}${dayField()}`;
}

/** @type {Screen} */
export default function fees({ session, unit, query }) {
  const name = LISTS.find((listName) => listName === query.get("list")) ?? "unpaid";
  const isRegistrar = hasScope(session.scopes, "membership:write");
  // A registrar can tick members who are missing from the fee system, and end their memberships.
  const mayEnd = name === "missing" && isRegistrar;
  const aboutLapsed = () => (name === "lapsed" ? html`<p class="soft">${t("lapses.for_registrar")}</p>` : nothing);
  const lapses = name === "lapsed" && isRegistrar ? lapsesBar(unit) : aboutLapsed;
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
    ${button(t("fees.find"), () => findMember(unit.code), { icon: "search" })}`;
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
