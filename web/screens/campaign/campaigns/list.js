/** The campaigns that a unit takes part in, with its progress. */

/** @import { Stored } from "./campaign_form.js" */
import { get } from "../../../api/client.js";
import { addressOf } from "../../../parts/address.js";
import { html, nothing } from "../../../parts/html.js";
import { card } from "../../../parts/layout.js";
import { loadPages, part } from "../../../parts/loading.js";
import { Table } from "../../../parts/table.js";
import { unitName } from "../../../parts/unit_name.js";
import { isWithin } from "../sections.js";
import { t } from "../texts/index.js";
import { countCell, periodOf, shareCell, stageTag } from "./progress.js";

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

/** Starts to load the campaigns, and returns the function that draws them if there are any. @param {string} unit */
export function campaignsCard(unit) {
  const list = loadPages(async (cursor) => {
    const { items, next } = await get("/campaign/campaigns", { query: { unit, limit: 3, cursor } });
    return { items: await Promise.all(items.map((campaign) => withProgress(campaign, unit))), next };
  });
  /** @param {Row} row */
  const nameCell = (row) => html`<a href=${addressOf(`/doors/campaigns/${row.id}`)}>${row.name}</a>
    <small class="detail">${unitName(row.unit)}</small>`;
  /** @type {Table<Row>} */
  const table = new Table({
    label: t("doors.section.campaigns"),
    key: (row) => row.id,
    empty: nothing,
    columns: [
      { label: t("campaigns.campaign"), cell: nameCell },
      { label: t("doors.status"), cell: stageTag, onPhone: "unlabelled" },
      { label: t("campaigns.period"), cell: periodOf, onPhone: "unlabelled" },
      { label: t("campaigns.conversations"), cell: (row) => countCell(row.progress), isNumber: true },
      { label: t("campaigns.of_goal"), cell: (row) => shareCell(row, row.progress) },
    ],
  });
  const view = () => part(list, ({ items, more }) => table.view(items, { more }));
  return () =>
    list.error || list.value?.items.length ? card({ title: t("doors.section.campaigns") }, view()) : nothing;
}
