/**
 * The table in which officers see which of the units directly below their own need support.
 *
 * Units form a tree: the party has districts, a district has branches, and a branch can have associations.
 *
 * Each row is a `UnitSummary`, the membership service's summary of one unit:
 *
 * - `need` is a score, with a point for each reason to give support, such as a vacant role or a loss of members.
 * - `heard_on` is the last day in the past year with any recorded activity, such as a meeting or a new member, or null.
 * - `silent` is true if the unit should have recorded some activity in the last 90 days, but has not.
 * - `follow_up_on` is the next day on which to follow up a support agreement, which is a note of what help the unit was
 *   promised by a unit above it.
 */

/** @import { Column } from "../../../ui/table.js" */
/** @import { OverdueToDos } from "./undone.js" */
import { get } from "../../../api/client.js";
import { reasonsOf } from "../../../features/needs.js";
import { compareTexts, formatDay, formatNumber, today } from "../../../texts/formats.js";
import { html, nothing } from "../../../ui/html.js";
import { emptyState, tag } from "../../../ui/layout.js";
import { createResource } from "../../../ui/resource.js";
import { Table } from "../../../ui/table.js";
import { buildUrl } from "../../../ui/url.js";
import { t } from "../texts/index.js";
import { renderAssociationMenu } from "./associations.js";
import { renderOverdueLines } from "./undone.js";

/** @typedef {Membership["NeedResponse"]} UnitSummary */

/**
 * The kinds of unit that are expected to record their work in this application. If one of them has no members here, it
 * has not started. Another kind, such as an association, may be active without recording anything.
 */
const REPORTING_KINDS = ["party", "district", "branch"];

/**
 * Loads the units directly below a unit. Those with members come first, in the service's order, which is the greatest
 * need first. The others follow by name.
 *
 * @param {string} unit
 */
export const loadNeeds = (unit) =>
  createResource(async () => {
    const { items } = await get("/membership/support-needs", { query: { unit } });
    const withMembers = items.filter((row) => row.members);
    const withoutMembers = items.filter((row) => !row.members);
    withoutMembers.sort((a, b) => compareTexts(a.name, b.name));
    return [...withMembers, ...withoutMembers];
  });

/** @param {string} code */
export const unitUrl = (code) => buildUrl(`/units/${code}`);

/** @param {UnitSummary} row */
const memberChange = (row) => row.members - row.members_a_year_ago;

/**
 * Returns the change in members over a year, such as "+3" or "−2".
 *
 * @param {UnitSummary} row
 */
export function formatChange(row) {
  const change = memberChange(row);
  return change > 0 ? `+${formatNumber(change)}` : formatNumber(change);
}

/**
 * Returns the day of the last activity. Without one, it says "Not in a year" if activity was expected, and otherwise "–".
 *
 * @param {UnitSummary} row
 */
export function formatLastActive(row) {
  if (row.heard_on) return formatDay(row.heard_on);
  return row.silent ? t("units.never_active") : "–";
}

/**
 * @param {UnitSummary} row
 * @param {{isReporting: boolean}} options Whether the unit is of one of the `REPORTING_KINDS`.
 */
function reasonTags(row, { isReporting }) {
  if (row.members) return reasonsOf(row).map((reason) => tag(reason, "warning"));
  return isReporting ? [tag(t("goals.state.not_started"), "neutral")] : [];
}

/** @param {unknown[]} tags */
const renderTags = (tags) => (tags.length ? html`<div class="buttons">${tags}</div>` : nothing);

/**
 * Shows why a unit needs support, on the unit's own page.
 *
 * @param {UnitSummary} row
 * @param {string} kind The unit's kind.
 */
export function renderReasons(row, kind) {
  const isReporting = REPORTING_KINDS.includes(kind);
  return renderTags(reasonTags(row, { isReporting }));
}

/**
 * @param {string} day The day on which to follow up an agreement.
 * @param {string} [text]
 */
export function renderFollowUpTag(day, text = formatDay(day)) {
  const isDue = day <= today();
  return tag(html`<span class="nowrap">${text}</span>`, isDue ? "warning" : "info");
}

/**
 * @param {string} emptyText
 * @param {{code: string, kind: string}} parent The unit whose child units are the rows.
 * @param {OverdueToDos} overdueToDos For each unit, the to-dos that have waited for more than a week.
 * @returns {Table<UnitSummary>}
 */
export function createUnitTable(emptyText, parent, overdueToDos) {
  // A row does not say its unit's kind. Below a branch it is an association, and otherwise a district or a branch.
  const listsAssociations = parent.kind === "branch";

  /** @param {UnitSummary} row */
  function renderState(row) {
    const tags = reasonTags(row, { isReporting: !listsAssociations });
    return html`<div>${renderTags(tags)}${renderOverdueLines(overdueToDos, row.unit)}</div>`;
  }

  /** @type {Column<UnitSummary>[]} */
  const columns = [
    {
      label: t("units.unit"),
      cell: (row) => html`<a href=${unitUrl(row.unit)}>${row.name}</a>`,
      sortBy: (row) => row.name,
    },
    {
      label: t("units.state"),
      cell: renderState,
      sortBy: ({ need: score }) => -score, // Negated, so that an ascending sort puts the greatest need first.
      onPhone: "unlabelled",
    },
    {
      label: t("units.members"),
      cell: (row) => formatNumber(row.members),
      sortBy: (row) => row.members,
      isNumber: true,
    },
    { label: t("units.change"), cell: formatChange, sortBy: memberChange, isNumber: true },
    {
      label: t("units.last_active"),
      cell: (row) => html`<span class="nowrap">${formatLastActive(row)}</span>`,
      sortBy: (row) => row.heard_on ?? "",
    },
    {
      label: t("units.follow_up"),
      cell: (row) => row.follow_up_on && renderFollowUpTag(row.follow_up_on),
      sortBy: (row) => row.follow_up_on,
    },
  ];
  if (listsAssociations) columns.push({ cell: (row) => renderAssociationMenu(parent.code, row) });

  return new Table({ label: t("units.title"), key: (row) => row.unit, empty: emptyState(emptyText), columns });
}
