/** The dialog that narrows which areas a campaign's canvasses hand out. An area is chosen for one campaign at most. */

/** @import { Fields, Values } from "../../../ui/fields.js" */
/** @import { MutationResult } from "../../../ui/mutation.js" */
/** @import { Area } from "../status.js" */
import { getAll, post } from "../../../api/client.js";
import { hasErrorCode } from "../../../api/requests.js";
import { compareTexts } from "../../../texts/formats.js";
import { openFormDialog } from "../../../ui/form.js";
import { runMutation } from "../../../ui/mutation.js";
import { t } from "../texts/index.js";

/**
 * The id of each area's campaign, or null for none, by the area's id.
 * @typedef {Record<string, string | null | undefined>} Campaigns
 */

/**
 * @param {string} unit
 * @param {Campaigns} wanted
 * @param {Campaigns} earlier The server refuses to move an area that somebody else has moved from there.
 * @param {boolean} is_undo
 */
function moveAreas(unit, wanted, earlier, is_undo = false) {
  const moves = Object.entries(wanted).map(([area_id, campaign_id = null]) => ({
    area_id,
    campaign_id,
    earlier_campaign_id: earlier[area_id],
  }));
  return post("/campaign/areas/campaigns", { body: { unit, moves, is_undo } });
}

/** @param {string} unit */
async function fetchAreas(unit) {
  const areas = await getAll("/campaign/areas", { query: { unit } });
  return areas.sort((a, b) => compareTexts(a.name, b.name));
}

/** @type {(fields: Fields, areas: Area[], campaignId: string) => unknown} */
function renderFields(fields, areas, campaignId) {
  const choices = areas.map(({ id, name, campaign_id }) => {
    const isInOtherCampaign = campaign_id && campaign_id !== campaignId;
    return { value: id, label: name, hint: isInOtherCampaign ? t("campaigns.in_other") : null };
  });
  const values = areas.filter((area) => area.campaign_id === campaignId).map((area) => area.id);
  const hint = t(areas.length ? "campaigns.areas_hint" : "campaigns.no_areas");
  return fields.choices("areas", t("doors.areas"), choices, { values, isOptional: true, hint });
}

/** @type {(values: Values, areas: Area[], campaignId: string) => Campaigns} */
function readCampaigns(values, areas, campaignId) {
  const chosenIds = new Set(values.all("areas"));
  const campaignOf = (/** @type {Area} */ { id, campaign_id }) => {
    if (chosenIds.has(id)) return campaignId;
    return campaign_id === campaignId ? null : campaign_id;
  };
  return Object.fromEntries(areas.map((area) => [area.id, campaignOf(area)]));
}

/**
 * @param {string} campaignId
 * @param {string} unit
 */
export const chooseAreas = (campaignId, unit) =>
  runMutation(async () => {
    let areas = await fetchAreas(unit);
    /** @type {(values: Values, first?: MutationResult) => Promise<MutationResult>} */
    async function change(values, first) {
      const wanted = readCampaigns(values, areas, campaignId);
      const { changes, earlier } = values.diff((version) => readCampaigns(version, areas, campaignId));
      await moveAreas(unit, changes, first ? {} : earlier).catch(async (error) => {
        // The form reloads the page's data, which does not include this list.
        if (hasErrorCode(error, "stale_revision", "invalid")) areas = await fetchAreas(unit);
        throw error;
      });
      return { successMessage: t("campaigns.areas_saved"), undo: () => moveAreas(unit, earlier, wanted, true) };
    }
    openFormDialog({
      title: t("campaigns.choose_areas"),
      fields: (fields) => renderFields(fields, areas, campaignId),
      change,
    });
  });
