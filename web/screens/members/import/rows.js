/** The rows of a file, by their status or by a finding. */

/** @import { Import } from "./imports.js" */
import { get } from "../../../api/client.js";
import { language } from "../../../texts/language.js";
import { html } from "../../../ui/html.js";
import { card, emptyState, tabs } from "../../../ui/layout.js";
import { createStaticResource, renderResource } from "../../../ui/resource.js";
import { Table } from "../../../ui/table.js";
import { buildUrl, currentUrlWith, readQuery } from "../../../ui/url.js";
import { t } from "../texts/index.js";
import { fieldName, IMPORT_PURPOSE, pathOf } from "./imports.js";

/** @typedef {Membership["ImportRowResponse"]} Row */
/** @typedef {{status: Row["status"]} | {finding: string}} Filter */

const STATUSES = /** @type {const} */ (["created", "changed", "ended", "rejected", "unchanged"]);
const PAGE_ROWS = 50;
const MAIN_FIELDS = ["unit", "association", "joined_on", "left_on", "roles"];

/** @param {Row} row */
export const rowLabel = ({ values }) => values.name || values.member_number || values.email || t("import.nameless");

/** @param {Row} row */
const renderPersonCell = (row) =>
  row.member_id ? html`<a href=${buildUrl(`/members/${row.member_id}`)}>${rowLabel(row)}</a>` : rowLabel(row);

/**
 * Shows the cell of `field`, or else the cells that matter. A role is shown with its unit.
 * @param {Row} row
 * @param {string | null} field
 */
function renderDetailsCell({ status, values, fields, roles, advice }, field) {
  /** @type {Record<string, string>} */
  const cells = { ...values, roles: roles.join("; ") || (field === "roles" ? (values.roles ?? "") : "") };
  if (cells.street && cells.house_number) cells.street += ` ${cells.house_number}`;
  const showsMainFields = status === "created" || status === "unchanged";
  const usual = showsMainFields ? MAIN_FIELDS.filter((mainField) => cells[mainField]) : fields;
  const shown = field ? [field] : usual.filter((usualField) => usualField !== "body");
  const pairs = shown.map((shownField) => {
    const label = fieldName(shownField);
    if (shownField === "is_fee_exempt") return label;
    return `${label}: ${cells[shownField] || "–"}`;
  });
  return html`<span class="anywhere">${pairs.join(" · ")}</span>${advice && html`<small class="detail">${advice}</small>`}`;
}

/**
 * Loads the first page of rows. Each `refetch()` appends the next page.
 * The rows are not read again after a change, because the access log records each reading.
 * @param {Import} upload
 * @param {Filter} filter
 */
export function loadRows(upload, filter, limit = PAGE_ROWS) {
  /** @type {{items: Row[], next?: string | null}} */
  let list = { items: [] };
  return createStaticResource(async () => {
    const before = list;
    const query = { ...filter, language, limit, ...(before.next ? { cursor: before.next } : {}) };
    const page = await get("/membership/imports/{import_id}/rows", {
      ...pathOf(upload),
      query,
      purpose: IMPORT_PURPOSE,
    });
    list = { items: [...before.items, ...page.items], next: page.next };
    return list;
  });
}

/**
 * Starts to load rows, and returns the function that renders them.
 * @param {Import} upload
 * @param {Filter} filter
 * @param {string} label
 * @param {number} total
 * @param {string | null} field The only field to show for each row, or null for the usual fields.
 */
export function createRowsTable(upload, filter, label, total, field = null) {
  const list = loadRows(upload, filter);
  /** @type {Table<Row>} */
  const table = new Table({
    label,
    key: (row) => String(row.number),
    columns: [
      { label: t("import.person"), cell: renderPersonCell },
      { label: t("import.row"), cell: (row) => row.number },
      { label: t("import.details"), cell: (row) => renderDetailsCell(row, field) },
    ],
    empty: emptyState(t("import.no_rows")),
  });
  return () =>
    renderResource(list, ({ items, next }) => table.render(items, { total, loadMore: next ? list.refetch : null }));
}

/**
 * Starts to load the rows of the chosen tab, and returns the function that renders them.
 * @param {Import} upload
 */
export function createRowsCard(upload) {
  const { counts } = upload;
  const byPriority = /** @type {const} */ (["ended", "rejected", ...STATUSES]);
  const firstWithRows = byPriority.find((rowStatus) => counts[rowStatus]);
  const chosen = STATUSES.find((rowStatus) => rowStatus === readQuery().get("rows"));
  const status = chosen ?? firstWithRows ?? "created";
  const entries = STATUSES.map((rowStatus) => ({
    label: t(`import.rows.${rowStatus}`),
    href: currentUrlWith({ rows: rowStatus }),
    isCurrent: rowStatus === status,
    count: counts[rowStatus],
  }));
  const renderRows = createRowsTable(upload, { status }, t(`import.rows.${status}`), counts[status]);
  return () => card({}, html`${tabs(t("import.rows"), entries)}${renderRows()}`);
}
