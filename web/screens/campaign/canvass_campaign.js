/** The part of the dialog for starting a canvass that chooses the campaign for which its conversations count. */

/** @import { Fields } from "../../ui/fields.js" */
/** @import { Area } from "./status.js" */
import { getAll } from "../../api/client.js";
import { getUnit } from "../../api/session.js";
import { html, nothing } from "../../ui/html.js";
import { campaignStage } from "./campaigns/progress.js";
import { t } from "./texts/index.js";

/**
 * A campaign, and the areas that the unit has chosen for it. If there are any, only those are handed out.
 * @typedef {{id: string, name: string, areas: Area[]}} CampaignChoice
 */

/**
 * @param {string} unit
 * @param {string} campaign_id
 */
export async function fetchChosenAreas(unit, campaign_id) {
  const areas = await getAll("/campaign/areas", { query: { unit, campaign_id } });
  // A canvass hands out no areas of the units below.
  return areas.filter((area) => area.unit === unit);
}

/**
 * Returns the running door-knocking campaigns in which the unit takes part.
 * @param {string} unit
 * @returns {Promise<CampaignChoice[]>}
 */
export async function fetchCampaignChoices(unit) {
  const [campaigns, { ancestors }] = await Promise.all([
    getAll("/campaign/campaigns", { query: { unit, method: "door_knocking" } }),
    getUnit(unit),
  ]);
  const running = campaigns.filter(
    (campaign) => campaignStage(campaign) === "open" && [unit, ...ancestors].includes(campaign.unit),
  );
  return Promise.all(running.map(async ({ id, name }) => ({ id, name, areas: await fetchChosenAreas(unit, id) })));
}

/**
 * Renders the field `campaign`. Among several campaigns, the officer must choose, since a wrong one cannot be changed.
 * @param {Fields} fields
 * @param {CampaignChoice[]} campaigns
 * @param {string | undefined} suggestedId
 */
export function renderCampaignField(fields, campaigns, suggestedId) {
  if (!campaigns.length) return html`<p class="soft">${t("doors.no_running_campaign")}</p>`;
  const value = campaigns.length === 1 ? campaigns[0]?.id : suggestedId;
  const choices = [
    ...(value ? [] : [{ value: "", label: "–" }]),
    ...campaigns.map(({ id, name }) => ({ value: id, label: name })),
    { value: "none", label: t("doors.no_campaign") },
  ];
  const field = fields.select("campaign", t("campaigns.campaign"), choices, { value, hint: t("doors.campaign_hint") });
  const count = chosenCampaign(fields.values, campaigns)?.areas.length;
  return html`${field}${count ? html`<p>${t("doors.only_chosen_areas", { count })}</p>` : nothing}`;
}

/**
 * @param {Fields["values"]} values
 * @param {CampaignChoice[]} campaigns
 */
export const chosenCampaign = (values, campaigns) => campaigns.find(({ id }) => id === values.get("campaign"));
