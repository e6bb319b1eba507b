/** `/fees`: who has paid, and who has not. */

/** @import { Screen } from "../../../types.js" */
/** @import { Column } from "../../../parts/table.js" */
import { get, put } from "../../../api/client.js";
import { hasScope } from "../../../api/session.js";
import { addressOf, addressWith } from "../../../parts/address.js";
import { openForm } from "../../../parts/form.js";
import { html, nothing } from "../../../parts/html.js";
import { button, card, empty, page, tag } from "../../../parts/layout.js";
import { load, loadPages, part } from "../../../parts/loading.js";
import { listMenu } from "../../../parts/menus.js";
import { act } from "../../../parts/notice.js";
import { pickByName } from "../../../parts/pickers.js";
import { Table } from "../../../parts/table.js";
import { dayCell, withUnit } from "../../../subjects/roles/cells.js";
import { t } from "../../../texts/app/index.js";
import { addDays, firstDay, formatDay, today } from "../../../texts/formats.js";
import { programme } from "../../../texts/programme.js";
import { storedText } from "../../../texts/stored/index.js";
import { readCounts } from "./count.js";
import { endMemberships, feeSystemButtons } from "./fee_system.js";
import { lapsesBar } from "./lapses.js";

/** @typedef {Membership["ListedFee"]} Fee */

const LISTS = /** @type {const} */ ([
  "unpaid",
  "lapsed",
  "lapsed_officers",
  "never_paid",
  "missing",
  "unknown",
  "paid",
]);
const HIDDEN_IF_EMPTY = ["lapsed", "lapsed_officers", "unknown"];
const purpose = storedText("purpose.fees");

/** A payment in the last two months of a year is usually for the next. */
let paidUntil = `${addDays(today(), 61).slice(0, 4)}-12-31`;

/**
 * @param {Fee} member
 * @param {string | null} day
 */
async function save({ id, name, paid_until: before }, day) {
  /** @param {string | null} paid_until */
  const set = (paid_until) =>
    put("/membership/members/{member_id}/fee", { path: { member_id: id }, body: { paid_until }, purpose });
  await set(day);
  const done = day ? t("fees.recorded", { name, day: formatDay(day) }) : t("fees.removed", { name });
  return { done, undo: () => set(before), rowId: id };
}

/**
 * @param {Fee} member
 * @param {string | null} value
 */
function openFee(member, value) {
  const { name, paid_until: before } = member;
  const min = firstDay(member.joined_on);
  const field = { type: "date", value, min, isOptional: Boolean(before), invalid: t("person.paid_invalid") };
  return openForm({
    title: name,
    fields: (f) => html`
      <p>${before ? t("fees.now", { day: formatDay(before) }) : t("fees.now_unknown")}</p>
      ${f.input("paid_until", t("person.paid_until"), field)}
      ${member.is_confirmed ? nothing : html`<p class="ds-alert" data-color="info">${t("fees.confirms")}</p>`}`,
    save: (values) => save(member, values.text("paid_until") || null),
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
  /** @param {Fee} each */
  const nameCell = (each) =>
    withUnit(
      html`${mayEnd ? html`<a href=${addressOf(`/members/${each.id}`)}>${each.name}</a>` : each.name}
        ${each.is_confirmed ? nothing : tag(t("fees.unconfirmed"), "warning")}`,
      each.unit,
      unit,
    );
  /** @param {Fee} each */
  const action = (each) =>
    name === "paid"
      ? button(t("tasks.change"), () => openFee(each, each.paid_until), { variant: "tertiary", about: each.name })
      : button(t("fees.mark_paid"), () => recordPayment(each), { about: each.name });
  return [
    { label: t("roles.who"), cell: nameCell },
    name === "unknown" || name === "never_paid"
      ? { label: t("fees.joined"), cell: (each) => dayCell(each.joined_on) ?? t("person.unknown") }
      : { label: t("fees.paid_until"), cell: (each) => dayCell(each.paid_until) ?? t("fees.list.never_paid") },
    name === "missing"
      ? { label: t("fees.missing_since"), cell: (each) => dayCell(each.missing_since) }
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

/** @type {Screen} */
export default function fees({ session, unit, query }) {
  const name = LISTS.find((each) => each === query.get("list")) ?? "unpaid";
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
    key: (each) => each.id,
    columns: columnsOf(name, unit, mayEnd),
    empty: empty(t(`fees.empty.${name}`)),
    ...(mayEnd && { selectAs: (each) => each.name }),
  });
  /** A registrar keeps an empty list of the lapsed, where an ending is undone. @param {(typeof LISTS)[number]} each */
  const isShown = (each) =>
    !HIDDEN_IF_EMPTY.includes(each) ||
    each === name ||
    counts.value?.[each] ||
    (each === "lapsed" && isRegistrar && counts.value?.paid);
  const entries = () =>
    LISTS.filter(isShown).map((each) => ({
      label: t(`fees.list.${each}`),
      address: addressWith({ list: each === "unpaid" ? null : each }),
      isCurrent: each === name,
      count: counts.value?.[each],
    }));
  const tools = () => {
    const items = rows.value?.items ?? [];
    if (!items.length || name === "paid") return nothing;
    const ticked = items.filter(({ id }) => table.selected.has(id));
    if (name === "missing") return missingBar(ticked, mayEnd ? table.selected : null);
    const count = programme.fees.grace_days;
    const about =
      name === "never_paid" ? t("fees.never_paid_about") : name === "unpaid" && count && t("fees.grace", { count });
    return html`${about ? html`<p class="soft">${about}</p>` : nothing}${dayField()}`;
  };
  const actions = html`${button(t("fees.system.import"), addressOf("/members/import"), { variant: "primary" })}
    ${button(t("fees.find"), () => findMember(unit.code), { icon: "search" })}`;
  // A treasurer has only this tab, and the menu calls it by its own name.
  const title = t(hasScope(session.scopes, "membership:welcome") ? "calls.title" : "fees.title");
  const content = () => html`${listMenu(t("frame.list"), entries())}${lapses()}${tools()}
    ${part(rows, ({ items, more }) => table.view(items, { more, total: counts.value?.[name] }))}`;
  return () => {
    const count = counts.value?.lacking;
    const lacking = count ? t("fees.system.lacks", { count }) : t("fees.system.lacks_nothing");
    return page(
      { title, actions, more: feeSystemButtons(unit, count, hasScope(session.scopes, "membership:export")) },
      html`${card({}, content())}<p class="soft">${counts.value ? lacking : nothing} ${t("members.logged")}</p>`,
    );
  };
}
