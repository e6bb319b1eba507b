/**
 * Lists the rows of a spreadsheet of members that an officer is importing, with one person on each row.
 * `upload` is the import (`import` is a reserved word).
 *
 * The rows are filtered by their `status`, which is what the import does with them, or by a "finding". A finding is a
 * warning, rejection or question that the server has about some of the rows, such as "invalid e-mail address".
 *
 * Each of the file's columns has been mapped to a field of the member register, such as `email`. A row has:
 *
 *     number       its row number in the spreadsheet
 *     values       the file's texts, by field
 *     fields       the names of the fields that it changes or, if it is rejected, that are invalid
 *     roles        the roles that it gives the person, as the server has understood them, such as "Chair, Lund"
 *     advice       why it is rejected, if it is
 *     member_id    null until the person is in the register
 */

/** @import { Import } from "./imports.js" */
import { get } from "../../../api/client.js";
import { language } from "../../../texts/language.js";
import { html } from "../../../ui/html.js";
import { card, emptyState, tabs } from "../../../ui/layout.js";
import { createStaticResource, renderResource } from "../../../ui/resource.js";
import { Table } from "../../../ui/table.js";
import { buildUrl, currentUrlWith, readQuery } from "../../../ui/url.js";
import { t } from "../texts/index.js";
import { fieldName, IMPORT_PURPOSE, importPathOption } from "./imports.js";

/** @typedef {Membership["ImportRowResponse"]} Row */
/** @typedef {{status: Row["status"]} | {finding: string}} Filter */

const STATUSES = /** @type {const} */ (["created", "changed", "ended", "rejected", "unchanged"]);
/** Ended memberships and rejected rows are the most important to check. */
const STATUSES_BY_IMPORTANCE = /** @type {const} */ (["ended", "rejected", "created", "changed", "unchanged"]);
const PAGE_ROWS = 50;
/** Where the person belongs, since when, and in what role. */
const OVERVIEW_FIELDS = ["unit", "association", "joined_on", "left_on", "roles"];
/** The server lists this in `fields` when the row is invalid as a whole, and not because of one field. */
const WHOLE_ROW = "body";

/** @param {Row} row */
export const rowLabel = ({ values }) => values.name || values.member_number || values.email || t("import.nameless");

/** @param {Row} row */
const renderPersonCell = (row) =>
  row.member_id ? html`<a href=${buildUrl(`/members/${row.member_id}`)}>${rowLabel(row)}</a>` : rowLabel(row);

/**
 * Returns the text to show for each field.
 *
 * @param {Row} row
 * @param {string | null} onlyField
 */
function textsByField({ values, roles }, onlyField) {
  /** @type {Record<string, string>} */
  const texts = { ...values, roles: roles.join("; ") };
  // If the row gives no role, the file's own text matters only in a list about roles, where it shows what was not used.
  if (!texts.roles && onlyField === "roles") texts.roles = values.roles ?? "";
  if (texts.street && texts.house_number) texts.street += ` ${texts.house_number}`;
  return texts;
}

/**
 * Returns the fields that matter for a row's status.
 *
 * @param {Row} row
 * @param {Record<string, string>} texts
 */
function relevantFields(row, texts) {
  if (row.status === "created" || row.status === "unchanged") return OVERVIEW_FIELDS.filter((field) => texts[field]);
  return row.fields.filter((field) => field !== WHOLE_ROW);
}

/**
 * @param {string} field
 * @param {string | undefined} text
 */
function formatField(field, text) {
  // An import can exempt a member from the fee, but never ends an exemption. So the label "Owes no fee" says it all.
  if (field === "is_fee_exempt") return fieldName(field);
  return `${fieldName(field)}: ${text || "–"}`;
}

/**
 * @param {Row} row
 * @param {string | null} onlyField
 */
function renderDetailsCell(row, onlyField) {
  const texts = textsByField(row, onlyField);
  const shownFields = onlyField ? [onlyField] : relevantFields(row, texts);
  const details = shownFields.map((field) => formatField(field, texts[field]));
  const advice = row.advice && html`<small class="detail">${row.advice}</small>`;
  return html`<span class="anywhere">${details.join(" · ")}</span>${advice}`;
}

/**
 * Starts to load the first page of rows. Calling the resource's `refetch` appends the next page, whose cursor is `next`.
 *
 * Members can see a log of who has read their details, and for what `purpose`. Each request adds to that log, so this
 * is a static resource, which is not fetched again after every change.
 *
 * @param {Import} upload
 * @param {Filter} filter
 * @param {number} limit The size of a page.
 */
export function createRowsResource(upload, filter, limit = PAGE_ROWS) {
  /** @type {{items: Row[], next?: string | null}} */
  let loaded = { items: [] };
  return createStaticResource(async () => {
    const { items: earlierRows, next: cursor } = loaded;
    const page = await get("/membership/imports/{import_id}/rows", {
      ...importPathOption(upload),
      query: { ...filter, language, limit, cursor: cursor || undefined },
      purpose: IMPORT_PURPOSE,
    });
    loaded = { items: [...earlierRows, ...page.items], next: page.next };
    return loaded;
  });
}

/**
 * Starts to load rows, and returns the function that renders their table.
 *
 * @param {Import} upload
 * @param {Filter} filter
 * @param {string} label The table's name for screen readers.
 * @param {number} total How many rows match the filter.
 * @param {string | null} onlyField The field that a finding is about, or null to show each row's relevant fields.
 */
export function createRowsTable(upload, filter, label, total, onlyField = null) {
  const rows = createRowsResource(upload, filter);
  const loadNextPage = rows.refetch;
  /** @type {Table<Row>} */
  const table = new Table({
    label,
    key: (row) => String(row.number),
    columns: [
      { label: t("import.person"), cell: renderPersonCell },
      { label: t("import.row"), cell: (row) => row.number },
      { label: t("import.details"), cell: (row) => renderDetailsCell(row, onlyField) },
    ],
    empty: emptyState(t("import.no_rows")),
  });
  return () =>
    renderResource(rows, ({ items, next }) => table.render(items, { total, loadMore: next ? loadNextPage : null }));
}

/**
 * Starts to load rows, and returns the function that renders a card with a tab for each status. A tab is a link, such
 * as `?rows=rejected`, which loads the page again.
 *
 * @param {Import} upload
 */
export function createRowsCard(upload) {
  const { counts } = upload;
  const statusInUrl = STATUSES.find((status) => status === readQuery().get("rows"));
  const mostImportantWithRows = STATUSES_BY_IMPORTANCE.find((status) => counts[status]);
  const shownStatus = statusInUrl ?? mostImportantWithRows ?? "created";
  const tabLinks = STATUSES.map((status) => ({
    label: t(`import.rows.${status}`),
    href: currentUrlWith({ rows: status }),
    isCurrent: status === shownStatus,
    count: counts[status],
  }));
  const label = t(`import.rows.${shownStatus}`);
  const renderTable = createRowsTable(upload, { status: shownStatus }, label, counts[shownStatus]);
  return () => card({}, html`${tabs(t("import.rows"), tabLinks)}${renderTable()}`);
}
