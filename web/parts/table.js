/** The table. It pages, sorts and selects, and becomes cards on a phone. */

import { t } from "../texts/common/index.js";
import { compareTexts, formatNumber } from "../texts/formats.js";
/** @import { Content } from "../types.js" */
import { redraw } from "./drawing.js";
import { html, nothing, repeat } from "./html.js";
import { button } from "./layout.js";

const PAGE_ROWS = 50;
/** A table with at most this many rows is seen at a glance, and does not say how many they are. */
const SHORT_ROWS = 20;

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
 * Create a table once for a screen, and call `view` each time that the screen is drawn.
 * @template Row
 */
export class Table {
  /** The keys of the selected rows. @type {Set<string>} */
  selected = new Set();
  /** How many rows of a complete list are shown. "Show more" raises it. */
  #rowLimit = PAGE_ROWS;
  /** @type {Column<Row> | undefined} */
  #sortColumn;
  #isAscending = true;

  /**
   * With `selectAs`, rows can be selected. It gives a row's name for its tick box, or null if it has none.
   * @param {{label: string, key: (row: Row) => string, columns: Column<Row>[], empty: Content, selectAs?: (row: Row) => string | null}} options
   */
  constructor(options) {
    this.options = options;
  }

  /**
   * If the server has further rows, `more` loads them, and `total` is how many it has in all. Every loaded row is then
   * shown, in the server's order. Without `more` the list is complete, so the table sorts and pages it by itself.
   * @param {Row[]} rows
   * @param {{total?: number | undefined, more?: (() => unknown) | null}} server
   */
  view(rows, { total, more } = {}) {
    const { label, key, columns, empty, selectAs } = this.options;
    if (!rows.length && !more) return html`<div class="no-rows" data-total="0">${empty}</div>`;
    const shown = more ? rows : this.#sort(rows).slice(0, this.#rowLimit);
    // Once the last page has arrived, `#rowLimit` limits the rows. Keep it well ahead, so that no loaded row is hidden then.
    if (more) this.#rowLimit = rows.length + PAGE_ROWS * 4;
    const totalRows = more ? total : rows.length;
    const sortable = more ? [] : columns.filter((column) => column.sortBy);
    return html`
      ${sortable.length && rows.length > 5 ? this.#sortMenu(sortable) : nothing}
      <div class="table" data-total=${totalRows ?? nothing}>
        <table class="ds-table" data-color="neutral" aria-label=${label}>
          <thead><tr>
            ${selectAs ? html`<td class="tick">${this.#tickBox(t("table.select_all"), shown)}</td>` : nothing}
            ${columns.map((column) => this.#header(column, sortable.includes(column)))}
          </tr></thead>
          <tbody>${repeat(shown, key, (row) => this.#row(row))}</tbody>
        </table>
      </div>
      ${this.#footer(shown.length, totalRows, more)}`;
  }

  /** @param {Row[]} rows */
  #sort(rows) {
    const sortBy = this.#sortColumn?.sortBy;
    if (!sortBy) return rows;
    return [...rows].sort((first, second) => {
      const a = sortBy(first) ?? null;
      const b = sortBy(second) ?? null;
      if (a === null || b === null) return Number(a === null) - Number(b === null);
      const order = typeof a === "number" ? a - Number(b) : compareTexts(a, String(b));
      return this.#isAscending ? order : -order;
    });
  }

  /** @param {Column<Row> | undefined} column */
  #sortOn(column) {
    this.#isAscending = column === this.#sortColumn ? !this.#isAscending : true;
    this.#sortColumn = column;
    redraw();
  }

  /** For a phone, whose cards have no headers to tap. The first option is "unsorted". @param {Column<Row>[]} columns */
  #sortMenu(columns) {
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
  #header(column, isSortable) {
    const direction = this.#isAscending ? "ascending" : "descending";
    const order = column === this.#sortColumn ? direction : "none";
    const label = column.label ?? html`<span class="ds-sr-only">${t("table.actions")}</span>`;
    return html`<th scope="col" class=${column.isNumber ? "number" : nothing} aria-sort=${isSortable ? order : nothing}>
      ${isSortable ? html`<button type="button" @click=${() => this.#sortOn(column)}>${label}</button>` : label}</th>`;
  }

  /** @param {Row} row */
  #row(row) {
    const { columns, selectAs } = this.options;
    const cells = columns.map(({ label, cell, isNumber, onPhone }, index) => {
      const content = cell(row) ?? nothing;
      if (index === 0) return html`<th scope="row">${content}</th>`;
      if (!label) return html`<td class="actions"><div class="buttons">${content}</div></td>`;
      const isBlank = content === nothing || content === "";
      return html`<td class=${isBlank ? "blank" : isNumber ? "number" : nothing} data-label=${label}
        data-phone=${onPhone ?? nothing}><div>${content}</div></td>`;
    });
    const name = selectAs?.(row) ?? null;
    const tick = name === null ? nothing : this.#tickBox(t("table.select", { name }), [row]);
    return html`<tr tabindex="-1">${selectAs ? html`<td class="tick">${tick}</td>` : nothing}${cells}</tr>`;
  }

  /**
   * @param {string} label
   * @param {Row[]} rows
   */
  #tickBox(label, rows) {
    const keys = rows.filter((row) => this.options.selectAs?.(row) !== null).map(this.options.key);
    const isTicked = keys.length > 0 && keys.every((key) => this.selected.has(key));
    const toggle = () => {
      for (const key of keys) {
        if (isTicked) this.selected.delete(key);
        else this.selected.add(key);
      }
      redraw();
    };
    return html`<input class="ds-input" data-color="accent" type="checkbox" aria-label=${label} .checked=${isTicked} @change=${toggle}>`;
  }

  /**
   * @param {number} shown
   * @param {number | undefined} total
   * @param {(() => unknown) | null} [more]
   */
  #footer(shown, total, more) {
    const showMore = async (/** @type {MouseEvent} */ event) => {
      const table = /** @type {Element} */ (event.target).closest(".table-foot")?.previousElementSibling;
      this.#rowLimit += PAGE_ROWS;
      await more?.();
      redraw();
      // The keyboard goes on from the first new row.
      table?.querySelector("tbody")?.rows[shown]?.focus({ preventScroll: true });
    };
    if (!more && shown === total)
      return shown > SHORT_ROWS
        ? html`<div class="table-foot"><p>${t("table.total", { count: shown })}</p></div>`
        : nothing;
    const text =
      total === undefined
        ? t("table.shown_first", { count: shown })
        : t("table.shown", { shown: formatNumber(shown), count: total });
    return html`<div class="table-foot"><p>${text}</p>${button(t("table.more"), showMore, { variant: "tertiary" })}</div>`;
  }
}
