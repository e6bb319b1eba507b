/** `/members`: a unit's named lists of members, with filters and a search. */

/** @import { Screen } from "../../types.js" */
/** @import { Filter, Member, Rows } from "./list.js" */
import { addressOf, addressWith } from "../../parts/address.js";
import { loadStyles } from "../../parts/drawing.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, empty, page, tabs } from "../../parts/layout.js";
import { part } from "../../parts/loading.js";
import { Table } from "../../parts/table.js";
import { WORD_KINDS } from "../../subjects/mail/selection.js";
import { placeName } from "../../subjects/posts/holders.js";
import { t } from "../../texts/app/index.js";
import { compareTexts } from "../../texts/formats.js";
import { isInUse } from "../../texts/programme.js";
import { columnsOf, unitLabel } from "./columns.js";
import { MemberList } from "./list.js";
import { actionBar } from "./list_actions.js";
import { registerMember } from "./new_member.js";

await loadStyles(new URL("list.css", import.meta.url));

/** Each hit is logged, so it searches only when asked. @param {MemberList} list */
function searchBox(list) {
  const label = t(list.may("membership:contacts") ? "members.search_label" : "members.search_name");
  const submit = (/** @type {SubmitEvent & {target: HTMLFormElement}} */ event) => {
    event.preventDefault();
    list.find(String(new FormData(event.target).get("text")));
  };
  const onInput = (/** @type {Event & {target: HTMLInputElement}} */ event) =>
    list.text && !event.target.value && list.find("");
  const clear = (/** @type {MouseEvent} */ event) => {
    /** @type {HTMLButtonElement} */ (event.currentTarget).form?.reset();
    list.find("");
  };
  return html`<form class="toolbar" role="search" @submit=${submit}>
    <input class="ds-input" type="search" name="text" autocomplete="off" maxlength="100" @input=${onInput}
      aria-label=${label} placeholder=${label}>
    <button class="ds-button" data-variant="secondary">${t("calls.search")}</button>
    ${list.text ? button(t("calls.search_clear"), clear, { variant: "tertiary" }) : nothing}
  </form>`;
}

/**
 * @param {MemberList} list
 * @param {Filter} name
 * @param {string} label
 * @param {{value: string, label: string}[]} choices
 */
function filterMenu(list, name, label, choices) {
  const choose = (/** @type {Event & {target: HTMLSelectElement}} */ event) => list.filter(name, event.target.value);
  return html`<select class="ds-input" aria-label=${label} @change=${choose}>
    ${name === "order" ? nothing : html`<option value="">${label}</option>`}
    ${choices.map(({ value, label }) => html`<option value=${value} ?selected=${value === list.filters[name]}>${label}</option>`)}
  </select>`;
}

/** @param {MemberList} list */
function filters(list) {
  const units = list.children.value?.map(({ code, name }) => ({ value: code, label: name })) ?? [];
  const words = [...(list.words.value ?? [])].sort((a, b) => compareTexts(a.label, b.label));
  const wordMenus = WORD_KINDS.map((kind) => {
    const choices = words.filter((each) => each.kind === kind).map(({ word, label }) => ({ value: word, label }));
    return list.words.value && !choices.length ? nothing : filterMenu(list, kind, t(`members.filter.${kind}`), choices);
  });
  const orders = /** @type {const} */ (["name", "joined"]).map((value) => ({
    value,
    label: t(`members.order.${value}`),
  }));
  return html`<div class="list-filters">
    ${units.length ? filterMenu(list, "within", unitLabel(list), units) : nothing} ${wordMenus}
    ${list.canSortByName ? filterMenu(list, "order", t("table.sort"), orders) : nothing}
  </div>`;
}

/** @param {MemberList} list */
function nobody(list) {
  if (list.text) return empty(t("calls.search_none", { unit: list.unit.name }));
  const { within, interest, competence } = list.filters;
  if (!(within || interest || competence)) return empty(t(`members.none.${list.name}`));
  return empty(
    t("members.none_filtered"),
    button(t("members.clear_filters"), addressOf("/members", { list: list.name })),
  );
}

/**
 * @param {MemberList} list
 * @param {Table<Member>} table
 * @param {Rows | null} rows
 */
function results(list, table, rows) {
  if (!rows) return empty(t(list.may("membership:contacts") ? "calls.search_short" : "members.search_short"));
  if (!rows.items.length) return nobody(list);
  table.options.columns = columnsOf(list);
  const more = rows.next ? () => list.more() : null;
  const isCut = html`<p class="ds-alert" data-color="info" role="status">${t("calls.search_more")}</p>`;
  return html`${rows.truncated ? isCut : nothing}
    ${table.view(rows.items, { total: list.counts.value?.[list.name], more })}`;
}

/** @param {MemberList} list */
function heading(list) {
  const { within, interest, competence } = list.filters;
  const count = within || interest || competence ? undefined : list.counts.value?.all;
  const forRegistrar = html`${button(t("fees.title"), addressOf("/fees"))}
    ${button(t("members.to_duplicates"), addressOf("/members/duplicates"))}
    ${button(t("members.to_import"), addressOf("/members/import"))}`;
  const add = button(t("members.new"), () => registerMember(list), { variant: "primary", icon: "plus" });
  const officials =
    isInUse("union") && list.may("membership:personal")
      ? button(t("members.officials"), addressOf("/members/union-officials"))
      : nothing;
  return {
    title: t("members.title"),
    subtitle: count === undefined ? list.unit.name : t("members.in_unit", { count, unit: placeName(list.unit) }),
    actions:
      list.may("membership:join") && html`${officials}${list.may("membership:write") ? forRegistrar : nothing}${add}`,
  };
}

/** @type {Screen} */
export default function members(context) {
  const list = new MemberList(context);
  const canTick = list.may("mail:invite") && list.name !== "left";
  /** @type {Table<Member>} */
  const table = new Table({
    label: t("members.title"),
    key: (member) => member.id,
    columns: [],
    empty: nothing,
    ...(canTick && { selectAs: (member) => member.name }),
  });
  const entries = () =>
    list.names.map((name) => ({
      label: t(`members.list.${name}`),
      address: addressWith({ list: name === "all" ? null : name }),
      isCurrent: name === list.name && !list.text,
      count: list.counts.value?.[name],
    }));
  const content = () => html`
    ${tabs(t("members.lists"), entries())}
    <div class="list-tools">${searchBox(list)}${list.text ? nothing : filters(list)}</div>
    ${actionBar(list, table.selected)}
    ${part(list.rows, (rows) => results(list, table, rows))}`;
  return () => page(heading(list), html`${card({}, content())}<p class="soft">${t("members.logged")}</p>`);
}
