/**
 * The table. It pages, sorts and selects, and becomes cards on a phone.
 *
 * What "Show more" does depends on whether the browser has the whole list:
 *
 * - While the server has further rows, the table shows every loaded row, and the button loads the next page.
 * - Once the list is complete, the table shows the first `#rowLimit` rows, and the button raises that limit.
 */

import { t } from "../texts/common/index.js";
import { compareTexts, formatNumber } from "../texts/formats.js";
import { html, nothing, repeat } from "./html.js";
import { button } from "./layout.js";
/** @import { Content } from "../types.js" */
import { rerender } from "./render.js";

const PAGE_ROWS = 50;
/** A table with at most this many rows is seen at a glance, and does not say how many they are. */
const SHORT_ROWS = 20;
const MIN_ROWS_FOR_SORT_MENU = 6;
/** How many rows of the server's last page are shown as soon as it arrives. Any further rows need "Show more". */
const LAST_PAGE_ALLOWANCE_ROWS = PAGE_ROWS * 4;

/**
 * The first column names the row. A column without a label holds the row's buttons.
 * @template Row
 * @typedef {object} Column
 * @property {string} [label]
 * @property {(row: Row) => Content} cell
 * @property {(row: Row) => string | number | null | undefined} [sortBy] Rows without a value come last.
 * @property {boolean} [isNumber]
 * @property {"unlabelled" | "hidden"} [onPhone] Shortens the cards of a long list.
 */

/**
 * Create a table once for a screen, and call `render` each time that the screen is rendered.
 * @template Row
 */
export class Table {
  /**
   * The keys of the selected rows.
   * @type {Set<string>}
   */
  selected = new Set();
  /** How many rows of a complete list are shown. "Show more" raises it. */
  #rowLimit = PAGE_ROWS;
  /** @type {Column<Row> | undefined} */
  #sortColumn;
  #isAscending = true;

  /**
   * With `checkboxLabel`, rows can be selected. It returns the row's name for its checkbox's label, or null to leave the box out.
   * @param {{label: string, key: (row: Row) => string, columns: Column<Row>[], empty: Content, checkboxLabel?: (row: Row) => string | null}} options
   */
  constructor(options) {
    this.options = options;
  }

  /**
   * While the server has further rows, pass `loadMore`, which loads them, and `total`, which is how many it has in all.
   * Once the list is complete, leave `loadMore` out. Only then can the table sort the rows, and page them by itself.
   * @param {Row[]} rows
   * @param {{total?: number | undefined, loadMore?: (() => unknown) | null}} server
   */
  render(rows, { total, loadMore } = {}) {
    if (loadMore) {
      // The next page may complete the list, and the limit then starts to apply. Raise it now, or a table that shows
      // 150 rows would shrink to 50 when its last 30 arrive.
      this.#rowLimit = rows.length + LAST_PAGE_ALLOWANCE_ROWS;
      return this.#renderView({ shown: rows, totalRows: total, sortable: [], loadMore });
    }
    if (!rows.length) return html`<div class="no-rows" data-total="0">${this.options.empty}</div>`;
    const shown = this.#sort(rows).slice(0, this.#rowLimit);
    const sortable = this.options.columns.filter((column) => column.sortBy);
    return this.#renderView({ shown, totalRows: rows.length, sortable, loadMore: null });
  }

  /**
   * Selects rows for the user. It also lifts the row limit, so that nobody acts on a selected row that they cannot see.
   * @param {Row[]} rows
   */
  select(rows) {
    for (const row of rows) this.selected.add(this.options.key(row));
    this.#rowLimit = Infinity;
    rerender();
  }

  /** @param {{shown: Row[], totalRows: number | undefined, sortable: Column<Row>[], loadMore: (() => unknown) | null}} list */
  #renderView({ shown, totalRows, sortable, loadMore }) {
    const { label, key, columns, checkboxLabel } = this.options;
    return html`
      ${sortable.length && shown.length >= MIN_ROWS_FOR_SORT_MENU ? this.#renderSortMenu(sortable) : nothing}
      <div class="table" data-total=${totalRows ?? nothing}>
        <table class="ds-table" data-color="neutral" aria-label=${label}>
          <thead><tr>
            ${checkboxLabel ? html`<td class="tick">${this.#renderCheckbox(t("table.select_all"), shown)}</td>` : nothing}
            ${columns.map((column) => this.#renderHeader(column, sortable.includes(column)))}
          </tr></thead>
          <tbody>${repeat(shown, key, (row) => this.#renderRow(row))}</tbody>
        </table>
      </div>
      ${this.#renderFooter(shown.length, totalRows, loadMore)}`;
  }

  /** @param {Row[]} rows */
  #sort(rows) {
    const sortBy = this.#sortColumn?.sortBy;
    if (!sortBy) return rows;
    return [...rows].sort((first, second) => {
      const a = sortBy(first) ?? null;
      const b = sortBy(second) ?? null;
      if (a === null) return b === null ? 0 : 1;
      if (b === null) return -1;
      const order = typeof a === "number" ? a - Number(b) : compareTexts(a, String(b));
      return this.#isAscending ? order : -order;
    });
  }

  /** @param {Column<Row> | undefined} column */
  #sortOn(column) {
    this.#isAscending = column === this.#sortColumn ? !this.#isAscending : true;
    this.#sortColumn = column;
    rerender();
  }

  /**
   * For a phone, whose cards have no headers to tap. The first option is "unsorted".
   * @param {Column<Row>[]} columns
   */
  #renderSortMenu(columns) {
    const choose = (/** @type {Event & {target: HTMLSelectElement}} */ event) =>
      this.#sortOn(columns[event.target.selectedIndex - 1]);
    return html`<label class="sort-menu">${t("table.sort")}
      <select class="ds-input" @change=${choose}>
        <option>–</option>${columns.map((column) => html`<option .selected=${column === this.#sortColumn}>${column.label}</option>`)}
      </select></label>`;
  }

  /**
   * @param {Column<Row>} column
   * @param {boolean} isSortable
   */
  #renderHeader(column, isSortable) {
    const direction = this.#isAscending ? "ascending" : "descending";
    const order = column === this.#sortColumn ? direction : "none";
    const label = column.label ?? html`<span class="ds-sr-only">${t("table.actions")}</span>`;
    return html`<th scope="col" class=${column.isNumber ? "number" : nothing} aria-sort=${isSortable ? order : nothing}>
      ${isSortable ? html`<button type="button" @click=${() => this.#sortOn(column)}>${label}</button>` : label}</th>`;
  }

  /** @param {Row} row */
  #renderRow(row) {
    const { columns, checkboxLabel } = this.options;
    const cells = columns.map(({ label, cell, isNumber, onPhone }, index) => {
      const content = cell(row) ?? nothing;
      if (index === 0) return html`<th scope="row">${content}</th>`;
      if (!label) return html`<td class="actions"><div class="buttons">${content}</div></td>`;
      const isBlank = content === nothing || content === "";
      const filledClass = isNumber ? "number" : nothing;
      return html`<td class=${isBlank ? "blank" : filledClass} data-label=${label}
        data-phone=${onPhone ?? nothing}><div>${content}</div></td>`;
    });
    const name = checkboxLabel?.(row) ?? null;
    const tick = name === null ? nothing : this.#renderCheckbox(t("table.select", { name }), [row]);
    return html`<tr tabindex="-1">${checkboxLabel ? html`<td class="tick">${tick}</td>` : nothing}${cells}</tr>`;
  }

  /**
   * @param {string} label
   * @param {Row[]} rows
   */
  #renderCheckbox(label, rows) {
    const keys = rows.filter((row) => this.options.checkboxLabel?.(row) !== null).map(this.options.key);
    const isChecked = keys.length > 0 && keys.every((key) => this.selected.has(key));
    const toggle = () => {
      for (const key of keys) {
        if (isChecked) this.selected.delete(key);
        else this.selected.add(key);
      }
      rerender();
    };
    return html`<input class="ds-input" data-color="accent" type="checkbox" aria-label=${label} .checked=${isChecked} @change=${toggle}>`;
  }

  /**
   * @param {number} shownCount
   * @param {number | undefined} total
   * @param {(() => unknown) | null} [loadMore]
   */
  #renderFooter(shownCount, total, loadMore) {
    const showMore = async (/** @type {MouseEvent} */ event) => {
      // `#renderView` puts the footer right after the table.
      const table = /** @type {Element} */ (event.target).closest(".table-foot")?.previousElementSibling;
      this.#rowLimit += PAGE_ROWS;
      await loadMore?.();
      rerender();
      // The keyboard goes on from the first new row.
      table?.querySelector("tbody")?.rows[shownCount]?.focus({ preventScroll: true });
    };
    if (!loadMore && shownCount === total)
      return shownCount > SHORT_ROWS
        ? html`<div class="table-foot"><p>${t("table.total", { count: shownCount })}</p></div>`
        : nothing;
    const text =
      total === undefined
        ? t("table.shown_first", { count: shownCount })
        : t("table.shown", { shown: formatNumber(shownCount), count: total });
    return html`<div class="table-foot"><p>${text}</p>${button(t("table.more"), showMore, { variant: "tertiary" })}</div>`;
  }
}
