/** The campaigns that a unit takes part in, with its progress. */

/** @import { Stored } from "./campaign_form.js" */
/** @import { Column } from "../../../ui/table.js" */
import { get } from "../../../api/client.js";
import { html, nothing } from "../../../ui/html.js";
import { card } from "../../../ui/layout.js";
import { createPagedResource, renderResource } from "../../../ui/resource.js";
import { Table } from "../../../ui/table.js";
import { unitName } from "../../../ui/unit_name.js";
import { buildUrl } from "../../../ui/url.js";
import { isWithin } from "../sections.js";
import { t } from "../texts/index.js";
import { formatCampaignPeriod, renderCountCell, renderShareCell, renderStageTag } from "./progress.js";

/** @typedef {Stored & {progress: Campaign["CampaignProgressResponse"]}} Row */

/**
 * A campaign of a unit below is measured against that unit's goal.
 * @param {Stored} campaign
 * @param {string} chosen
 */
export async function withProgress(campaign, chosen) {
  const unit = (await isWithin(campaign.unit, chosen)) ? campaign.unit : chosen;
  const options = { path: { campaign_id: campaign.id }, query: { unit } };
  return { ...campaign, progress: await get("/campaign/campaigns/{campaign_id}/progress", options) };
}

/** @param {Stored} campaign */
const renderLink = ({ id, name }) => html`<a href=${buildUrl(`/doors/campaigns/${id}`)}>${name}</a>`;

/** @type {Column<Stored>[]} */
const TIME_COLUMNS = [
  { label: t("doors.status"), cell: renderStageTag, onPhone: "unlabelled" },
  { label: t("campaigns.period"), cell: formatCampaignPeriod, onPhone: "unlabelled" },
];

/**
 * Starts to load the campaigns, and returns the function that renders them if there are any.
 * @template {Stored} T
 * @param {string} unit
 * @param {(campaign: Stored) => Promise<T>} toRow
 * @param {Column<T>[]} columns
 */
function createCard(unit, toRow, columns) {
  const list = createPagedResource(async (cursor) => {
    const { items, next } = await get("/campaign/campaigns", { query: { unit, limit: 3, cursor } });
    return { items: await Promise.all(items.map(toRow)), next };
  });
  const table = new Table({ label: t("doors.section.campaigns"), key: (row) => row.id, empty: nothing, columns });
  const renderContent = () => renderResource(list, ({ items, loadMore }) => table.render(items, { loadMore }));
  return () =>
    list.error || list.value?.items.length ? card({ title: t("doors.section.campaigns") }, renderContent()) : nothing;
}

/** @param {string} unit */
export function createCampaignsCard(unit) {
  /** @param {Row} row */
  const renderNameCell = (row) => html`${renderLink(row)} <small class="detail">${unitName(row.unit)}</small>`;
  return createCard(unit, (campaign) => withProgress(campaign, unit), [
    { label: t("campaigns.campaign"), cell: renderNameCell },
    ...TIME_COLUMNS,
    { label: t("campaigns.conversations"), cell: (row) => renderCountCell(row.progress), isNumber: true },
    { label: t("campaigns.of_goal"), cell: (row) => renderShareCell(row, row.progress) },
  ]);
}

/**
 * The same campaigns without their progress, which needs only one request.
 * @param {string} unit
 */
export const createBriefCampaignsCard = (unit) =>
  createCard(unit, async (campaign) => campaign, [
    { label: t("campaigns.campaign"), cell: renderLink },
    ...TIME_COLUMNS,
  ]);
