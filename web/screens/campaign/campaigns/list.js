/** The campaigns that a unit takes part in, with its progress. */

/** @import { Stored } from "./campaign_form.js" */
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

/**
 * Starts to load the campaigns, and returns the function that renders them if there are any.
 * @param {string} unit
 */
export function createCampaignsCard(unit) {
  const list = createPagedResource(async (cursor) => {
    const { items, next } = await get("/campaign/campaigns", { query: { unit, limit: 3, cursor } });
    return { items: await Promise.all(items.map((campaign) => withProgress(campaign, unit))), next };
  });
  /** @param {Row} row */
  const renderNameCell = (row) => html`<a href=${buildUrl(`/doors/campaigns/${row.id}`)}>${row.name}</a>
    <small class="detail">${unitName(row.unit)}</small>`;
  /** @type {Table<Row>} */
  const table = new Table({
    label: t("doors.section.campaigns"),
    key: (row) => row.id,
    empty: nothing,
    columns: [
      { label: t("campaigns.campaign"), cell: renderNameCell },
      { label: t("doors.status"), cell: renderStageTag, onPhone: "unlabelled" },
      { label: t("campaigns.period"), cell: formatCampaignPeriod, onPhone: "unlabelled" },
      { label: t("campaigns.conversations"), cell: (row) => renderCountCell(row.progress), isNumber: true },
      { label: t("campaigns.of_goal"), cell: (row) => renderShareCell(row, row.progress) },
    ],
  });
  const renderContent = () => renderResource(list, ({ items, loadMore }) => table.render(items, { loadMore }));
  return () =>
    list.error || list.value?.items.length ? card({ title: t("doors.section.campaigns") }, renderContent()) : nothing;
}
