/** How a campaign stands, in the list and on its own page. */

import { formatDay, formatNumber, formatPercent, today } from "../../../texts/formats.js";
/** @import { Stored } from "./campaign_form.js" */
import { html } from "../../../ui/html.js";
import { bar, tag } from "../../../ui/layout.js";
import { t } from "../texts/index.js";

/** @param {Stored} campaign */
export function campaignStage({ starts_on, ends_on, ended_on }) {
  if (ended_on || (ends_on && ends_on < today())) return "over";
  return starts_on > today() ? "planned" : "open";
}

/** @param {Stored} campaign */
export function renderStageTag(campaign) {
  const stage = campaignStage(campaign);
  return tag(
    t(`campaigns.stage.${stage}`),
    /** @type {const} */ ({ planned: "info", open: "success", over: "neutral" })[stage],
  );
}

/** @param {Stored} campaign */
export function formatCampaignPeriod({ starts_on, ends_on, ended_on }) {
  const last = ended_on ?? ends_on;
  return last ? `${formatDay(starts_on)} – ${formatDay(last)}` : t("campaigns.from", { day: formatDay(starts_on) });
}

/**
 * The share of the campaign's days that have passed, while it runs and has a last day.
 * @param {Stored} campaign
 */
export function paceOf(campaign) {
  if (campaignStage(campaign) !== "open" || !campaign.ends_on) return undefined;
  const since = (/** @type {string} */ day) => Date.parse(day) - Date.parse(campaign.starts_on);
  return since(today()) / (since(campaign.ends_on) + 86_400_000);
}

/**
 * @param {Stored} campaign
 * @param {number} share
 */
export function renderCampaignBar(campaign, share) {
  const mark = paceOf(campaign);
  return bar(share, { mark, isBehind: share < (mark ?? 0) });
}

/** @param {Campaign["CampaignChildResponse"]} progress */
export const renderCountCell = ({ conversations, target }) =>
  html`${formatNumber(conversations)}${target ? html` <span class="soft nowrap">${t("doors.of", { count: target })}</span>` : null}`;

/**
 * @param {Stored} campaign
 * @param {Campaign["CampaignChildResponse"]} progress
 */
export const renderShareCell = (campaign, { share }) =>
  share === null
    ? null
    : html`<span class="progress">${renderCampaignBar(campaign, share)}${formatPercent(share)}</span>`;
