/**
 * `/members`: a unit's named lists of members, with filters and a search.
 *
 * This module only renders. The state is in a `MemberList`: `listName` is the chosen list among `listNames`. It loads `rows`,
 * `counts` (of each named list, with the filters applied), `childUnits` and `vocabulary` (the interests and competences).
 * Its methods `setSearchText` and `setFilter` also reload the rows.
 */

import { limits } from "../../api/limits/membership.js";
import { WORD_KINDS } from "../../features/mail/selection.js";
import { compareTexts } from "../../texts/formats.js";
import { isInUse } from "../../texts/programme.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, emptyState, page } from "../../ui/layout.js";
import { listMenu } from "../../ui/menus.js";
import { loadStyles, rerender } from "../../ui/render.js";
import { renderResource } from "../../ui/resource.js";
import { Table } from "../../ui/table.js";
/** @import { Screen } from "../../types.js" */
/** @import { Filter, Member, Rows } from "./list.js" */
import { buildUrl, currentUrlWith } from "../../ui/url.js";
import { columnsOf, lowerUnitsLabel } from "./columns.js";
import { MemberList } from "./list.js";
import { renderSelectionBar, renderWholeListButtons } from "./list_actions.js";
import { registerMember } from "./new_member.js";
import { t } from "./texts/index.js";

await loadStyles(new URL("list.css", import.meta.url));

/**
 * A search replaces the named list and its filters.
 * @param {MemberList} list
 */
const isSearching = (list) => Boolean(list.searchText);

/**
 * Members are checked in order to invite them, which former members cannot be.
 * @param {MemberList} list
 */
const hasCheckboxes = (list) => list.may("mail:invite") && list.listName !== "left";

/**
 * The access log records each hit, so the box searches on submit, and not while typing.
 * @param {MemberList} list
 */
function renderSearchBox(list) {
  const label = t(list.may("membership:contacts") ? "members.search_label" : "members.search_name");
  const submit = (/** @type {SubmitEvent & {target: HTMLFormElement}} */ event) => {
    event.preventDefault();
    list.setSearchText(String(new FormData(event.target).get("text")));
  };
  const onInput = (/** @type {Event & {target: HTMLInputElement}} */ event) => {
    const isEmptied = !event.target.value;
    if (isSearching(list) && isEmptied) list.setSearchText("");
  };
  const clear = (/** @type {MouseEvent} */ event) => {
    /** @type {HTMLButtonElement} */ (event.currentTarget).form?.reset();
    list.setSearchText("");
  };
  return html`<form class="toolbar" role="search" @submit=${submit}>
    <input class="ds-input" type="search" name="text" autocomplete="off" maxlength=${limits.SearchRequest.name.maxLength} @input=${onInput}
      aria-label=${label} placeholder=${label}>
    <button class="ds-button" data-variant="secondary">${t("calls.search")}</button>
    ${isSearching(list) ? button(t("calls.search_clear"), clear, { variant: "tertiary" }) : nothing}
  </form>`;
}

/**
 * @param {MemberList} list
 * @param {Filter} name
 * @param {string} label
 * @param {{value: string, label: string}[]} choices
 */
function renderFilterMenu(list, name, label, choices) {
  const choose = (/** @type {Event & {target: HTMLSelectElement}} */ event) => list.setFilter(name, event.target.value);
  const canBeCleared = name !== "order"; // A list always has an order.
  return html`<select class="ds-input" aria-label=${label} @change=${choose}>
    ${canBeCleared ? html`<option value="">${label}</option>` : nothing}
    ${choices.map(({ value, label }) => html`<option value=${value} ?selected=${value === list.filters[name]}>${label}</option>`)}
  </select>`;
}

/** @param {MemberList} list */
function renderFilters(list) {
  const units = list.childUnits.value?.map(({ code, name }) => ({ value: code, label: name })) ?? [];
  const words = [...(list.vocabulary.value ?? [])].sort((a, b) => compareTexts(a.label, b.label));
  const wordMenus = WORD_KINDS.map((kind) => {
    const choices = words.filter((word) => word.kind === kind).map(({ word, label }) => ({ value: word, label }));
    const hasLoaded = list.vocabulary.value !== undefined;
    if (hasLoaded && !choices.length) return nothing;
    return renderFilterMenu(list, kind, t(`members.filter.${kind}`), choices);
  });
  const orders = /** @type {const} */ (["name", "joined"]).map((value) => ({
    value,
    label: t(`members.order.${value}`),
  }));
  return html`<div class="list-filters ${list.showsFilters ? "shown" : ""}">
    ${units.length ? renderFilterMenu(list, "within", lowerUnitsLabel(list), units) : nothing} ${wordMenus}
    ${list.canSortByName ? renderFilterMenu(list, "order", t("table.sort"), orders) : nothing}
  </div>`;
}

/** @param {MemberList} list */
function renderNobody(list) {
  if (isSearching(list)) return emptyState(t("calls.search_none", { unit: list.unit.name }));
  if (!list.isFiltered()) return emptyState(t(`members.none.${list.listName}`));
  return emptyState(
    t("members.none_filtered"),
    button(t("members.clear_filters"), buildUrl("/members", { list: list.listName })),
  );
}

/**
 * @param {MemberList} list
 * @param {Table<Member>} table
 * @param {Rows | null} rows Null if the text cannot be searched for, for example because it is too short.
 */
function renderResults(list, table, rows) {
  if (!rows) return emptyState(t(list.may("membership:contacts") ? "calls.search_short" : "members.search_short"));
  // The table is created once, so that it keeps its ticks. These two options follow the list, so each rendering sets them.
  // New columns would make the table forget which one it sorts by, but here the server does the sorting.
  table.options.empty = renderNobody(list);
  table.options.columns = columnsOf(list);
  const loadMore = rows.next ? () => list.loadNextPage() : null;
  const truncatedNotice = html`<p class="ds-alert" data-color="info" role="status">${t("calls.search_more")}</p>`;
  return html`${rows.truncated ? truncatedNotice : nothing}
    ${table.render(rows.items, { total: list.counts.value?.[list.listName], loadMore })}`;
}

/** @param {MemberList} list */
function heading(list) {
  const isRegistrar = list.may("membership:write");
  const hasOfficials = isInUse("union") && list.may("membership:personal");
  return {
    title: t("members.title"),
    actions:
      list.may("membership:register") &&
      button(t("members.new"), () => registerMember(list), { variant: "primary", icon: "plus" }),
    menuItems: [
      isRegistrar && button(t("members.to_import"), buildUrl("/members/import")),
      list.may("membership:roll") && button(t("roll.title"), buildUrl("/members/voting-roll")),
      hasOfficials && button(t("members.officials"), buildUrl("/members/union-officials")),
      // These appear only when the counts have loaded. They come last, so that they move no entry of an open menu.
      ...renderWholeListButtons(list).menuItems,
    ],
  };
}

/**
 * The menu of the named lists, such as "new" and "unpaid".
 * @param {MemberList} list
 */
function renderNamedListsMenu(list) {
  const entries = list.listNames.map((listName) => ({
    label: t(`members.list.${listName}`),
    href: currentUrlWith({ list: listName === "all" ? null : listName }),
    isCurrent: listName === list.listName && !isSearching(list),
    count: list.counts.value?.[listName],
  }));
  return listMenu(t("shell.list"), entries);
}

/** @param {MemberList} list */
function renderShowFiltersButton(list) {
  if (list.showsFilters || isSearching(list)) return nothing;
  const showFilters = () => {
    list.showsFilters = true;
    rerender();
    /** @type {HTMLElement | null} */ (document.querySelector(".list-filters select"))?.focus();
  };
  return html`<span class="show-filters">${button(t("members.filter"), showFilters, { variant: "tertiary" })}</span>`;
}

/**
 * An officer who may not write to the whole list is told to check members instead.
 * @param {MemberList} list
 */
function renderWriteButtonOrHint(list) {
  const writeButton = renderWholeListButtons(list).writeButton;
  if (writeButton) return writeButton;
  const hasRowsToCheck = hasCheckboxes(list) && list.rows.value?.items.length;
  return hasRowsToCheck && !list.may("mail:send") ? html`<span class="soft">${t("members.tick")}</span>` : nothing;
}

/**
 * The bar above the table while no member is checked.
 * @param {MemberList} list
 */
function renderListBar(list) {
  const canRecordFees = list.listName === "unpaid" && !isSearching(list) && list.may("membership:fees");
  const fees = canRecordFees ? button(t("members.to_fees"), buildUrl("/fees"), { variant: "tertiary" }) : nothing;
  return html`${renderNamedListsMenu(list)}${renderShowFiltersButton(list)}
    ${renderWriteButtonOrHint(list)}${fees}`;
}

/** @type {Screen} */
export default function members(context) {
  const list = new MemberList(context);
  const checkboxLabel = (/** @type {Member} */ member) => member.name;
  /** @type {Table<Member>} */
  const table = new Table({
    label: t("members.title"),
    key: (member) => member.id,
    // `renderResults` sets the columns and the empty view.
    columns: [],
    empty: nothing,
    ...(hasCheckboxes(list) ? { checkboxLabel } : {}),
  });
  // The two bars take the same place, so that the rows do not move when a member is checked.
  const renderContent = () => html`
    <div class="list-tools">${renderSearchBox(list)}${isSearching(list) ? nothing : renderFilters(list)}</div>
    <div class="buttons list-actions member-bar ${table.selected.size ? "chosen" : ""}">
      ${table.selected.size ? renderSelectionBar(list, table.selected) : renderListBar(list)}</div>
    ${renderResource(list.rows, (rows) => renderResults(list, table, rows))}`;
  return () => page(heading(list), html`${card({}, renderContent())}<p class="soft">${t("members.logged")}</p>`);
}
