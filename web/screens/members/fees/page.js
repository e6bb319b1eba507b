/** `/fees`: who has paid, and who has not. */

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
  "unpaid",
  "due",
  "to_reinstate",
  "lapsed",
  "lapsed_officers",
  "never_paid",
  "missing",
  "unknown",
  "paid",
  "exempt",
  "ended",
]);
const HIDDEN_IF_EMPTY = ["due", "lapsed", "lapsed_officers", "unknown", "to_reinstate", "exempt", "ended"];
const purpose = storedText("purpose.fees");

/** A payment in the last two months of a year is usually for the next. */
let paidUntil = `${addDays(today(), 61).slice(0, 4)}-12-31`;

/**
 * @param {Fee} member
 * @param {string | null} day
 */
async function save(member, day) {
  const { id, name, paid_until: before, revision } = member;
  /** The revision lets an earlier day, or an undo, lower the fee. @param {Membership["FeeRequest"]} body */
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

/** A confirmation cannot be undone, so it takes the form. @param {Fee} member */
const recordPayment = (member) =>
  member.is_confirmed && paidUntil >= today() ? act(() => save(member, paidUntil)) : openFee(member, paidUntil);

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
 * @param {(typeof LISTS)[number]} name
 * @param {import("../../../types.js").Unit} unit
 * @param {boolean} mayEnd
 * @returns {Column<Fee>[]}
 */
function columnsOf(name, unit, mayEnd) {
  /** @param {Fee} fee */
  const nameCell = (fee) =>
    withUnit(
      html`${mayEnd ? html`<a href=${addressOf(`/members/${fee.id}`)}>${fee.name}</a>` : fee.name}
        ${fee.is_confirmed ? nothing : tag(t("fees.unconfirmed"), "warning")}`,
      fee.unit,
      unit,
    );
  /** @param {Fee} fee */
  function action(fee) {
    const about = fee.name;
    if (name === "to_reinstate") return button(t("fees.reinstate"), () => act(() => reinstate(fee)), { about });
    return name === "paid" || name === "exempt"
      ? button(t("tasks.change"), () => openFee(fee, fee.paid_until), { variant: "tertiary", about })
      : button(t("fees.mark_paid"), () => recordPayment(fee), { about });
  }
  return [
    { label: t("roles.who"), cell: nameCell },
    name === "unknown" || name === "never_paid" || name === "exempt"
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

/** In January, most payments to record are on that other list. @param {number | undefined} count */
const dueLink = (count) =>
  count ? html`<p>${countLink(count, addressWith({ list: "due" }), t("fees.due", { count }))}</p>` : nothing;

/** @type {Screen} */
export default function fees({ session, unit, query }) {
  const name = LISTS.find((listName) => listName === query.get("list")) ?? "unpaid";
  const isRegistrar = hasScope(session.scopes, "membership:write");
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
  /** A registrar keeps an empty list of the lapsed, where an ending is undone. @param {(typeof LISTS)[number]} listName */
  const isShown = (listName) =>
    !HIDDEN_IF_EMPTY.includes(listName) ||
    listName === name ||
    counts.value?.[listName] ||
    (listName === "lapsed" && isRegistrar && counts.value?.paid);
  const entries = () =>
    LISTS.filter(isShown).map((listName) => ({
      label: t(`fees.list.${listName}`),
      address: addressWith({ list: listName === "unpaid" ? null : listName }),
      isCurrent: listName === name,
      count: counts.value?.[listName],
    }));
  const tools = () => {
    const items = rows.value?.items ?? [];
    if (!items.length || name === "paid" || name === "exempt") return nothing;
    if (name === "to_reinstate") return html`<p class="soft">${t("fees.to_reinstate_about")}</p>`;
    const ticked = items.filter(({ id }) => table.selected.has(id));
    if (name === "missing") return missingBar(ticked, mayEnd ? table.selected : null);
    const count = programme.fees.grace_days;
    const about =
      name === "never_paid" ? t("fees.never_paid_about") : name === "due" && count && t("fees.grace", { count });
    return html`${about ? html`<p class="soft">${about}</p>` : nothing}${dayField()}`;
  };
  const actions = html`${button(t("fees.system.import"), addressOf("/members/import"), { variant: "primary" })}
    ${button(t("fees.find"), () => findMember(unit.code), { icon: "search" })}`;
  // A treasurer has only this tab, and the menu calls it by its own name.
  const title = t("members.title");
  const remind = ["unpaid", "never_paid", "lapsed"].includes(name)
    ? button(t("fee_reminder.title"), () => openReminder(unit), { icon: "mail" })
    : nothing;
  const content = () => html`<div class="buttons">${listMenu(t("frame.list"), entries())}${remind}</div>
    ${name === "unpaid" ? dueLink(counts.value?.due) : nothing}${lapses()}${tools()}
    ${part(rows, ({ items, more }) => table.view(items, { more, total: counts.value?.[name] }))}`;
  const mayExport = hasScope(session.scopes, "membership:export");
  return () =>
    page(
      { title, actions, more: feeSystemButtons(unit, counts.value?.lacking, mayExport) },
      html`${card({}, content())}<p class="soft">${t("members.logged")}</p>`,
    );
}
