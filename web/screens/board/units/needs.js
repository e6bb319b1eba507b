/** The table of units, with the reasons why they need support. */

import { get } from "../../../api/client.js";
import { reasonsOf } from "../../../features/needs.js";
import { compareTexts, formatDay, formatNumber, today } from "../../../texts/formats.js";
import { html, nothing } from "../../../ui/html.js";
import { emptyState, tag } from "../../../ui/layout.js";
import { createResource } from "../../../ui/resource.js";
import { Table } from "../../../ui/table.js";
import { buildUrl } from "../../../ui/url.js";
import { t } from "../texts/index.js";
import { renderAssociationButtons } from "./associations.js";
import { renderUndoneLines } from "./undone.js";

/** @typedef {Membership["NeedResponse"]} Need */

/**
 * Loads the units one level down, the greatest need first. Those without members follow by name.
 * @param {string} unit
 */
export const loadNeeds = (unit) =>
  createResource(async () => {
    const { items } = await get("/membership/support-needs", { query: { unit } });
    const unstarted = items.filter(({ members }) => !members).sort((a, b) => compareTexts(a.name, b.name));
    return [...items.filter(({ members }) => members), ...unstarted];
  });

/** @param {string} code */
export const unitUrl = (code) => buildUrl(`/units/${code}`);

/** @param {Need} need */
const changeOf = (need) => need.members - need.members_a_year_ago;

/**
 * `+3` or `−2` members in a year.
 * @param {Need} need
 */
export const formatChange = (need) => `${changeOf(need) > 0 ? "+" : ""}${formatNumber(changeOf(need))}`;

/** @param {Need} need */
export function lastActive(need) {
  if (need.heard_on) return formatDay(need.heard_on);
  return need.silent ? t("units.never_active") : "–";
}

/**
 * Only these kinds of unit are tagged "not started" when they have no members. Another kind, such as an association,
 * may be active without Samtal hearing of it.
 * @param {string} kind
 */
const isFullyKnown = (kind) => ["party", "district", "branch"].includes(kind);

/** @type {(need: Need, kind: string) => unknown} */
export function renderReasons(need, kind) {
  if (!need.members && !isFullyKnown(kind)) return nothing;
  if (!need.members) return html`<div class="buttons">${tag(t("goals.state.not_started"), "neutral")}</div>`;
  const tags = reasonsOf(need).map((reason) => tag(reason, "warning"));
  return tags.length ? html`<div class="buttons">${tags}</div>` : nothing;
}

/**
 * Shows the day to follow up an agreement, as a warning once that day has come.
 * @param {string} day
 */
export const renderFollowUpTag = (day, text = formatDay(day)) =>
  tag(html`<span class="nowrap">${text}</span>`, day <= today() ? "warning" : "info");

/**
 * @param {string} emptyText
 * @param {{code: string, kind: string}} parent The units below a branch are associations, which can be changed here.
 * @param {import("./undone.js").Undone} undone
 * @returns {Table<Need>}
 */
export const needTable = (emptyText, parent, undone) =>
  new Table({
    label: t("units.title"),
    key: (need) => need.unit,
    empty: emptyState(emptyText),
    columns: [
      {
        label: t("units.unit"),
        cell: (need) => html`<a href=${unitUrl(need.unit)}>${need.name}</a>`,
        sortBy: (need) => need.name,
      },
      {
        label: t("units.state"),
        cell: (need) =>
          html`<div>
            ${renderReasons(need, parent.kind === "branch" ? "association" : "branch")}${renderUndoneLines(undone, need.unit)}
          </div>`,
        sortBy: (need) => -need.need,
        onPhone: "unlabelled",
      },
      {
        label: t("units.members"),
        cell: (need) => formatNumber(need.members),
        sortBy: (need) => need.members,
        isNumber: true,
      },
      { label: t("units.change"), cell: formatChange, sortBy: changeOf, isNumber: true },
      {
        label: t("units.last_active"),
        cell: (need) => html`<span class="nowrap">${lastActive(need)}</span>`,
        sortBy: (need) => need.heard_on ?? "",
      },
      {
        label: t("units.follow_up"),
        cell: (need) => need.follow_up_on && renderFollowUpTag(need.follow_up_on),
        sortBy: (need) => need.follow_up_on,
      },
      ...(parent.kind === "branch"
        ? [{ cell: (/** @type {Need} */ need) => renderAssociationButtons(parent.code, need) }]
        : []),
    ],
  });
