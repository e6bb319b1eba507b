/** The dialog that chooses which of a unit's areas belong to a campaign. An area belongs to one campaign at most. */

import { getAll, patch } from "../../../api/client.js";
import { compareTexts } from "../../../texts/formats.js";
import { openFormDialog } from "../../../ui/form.js";
import { html, nothing } from "../../../ui/html.js";
import { runMutation } from "../../../ui/mutation.js";
import { t } from "../texts/index.js";

/**
 * @param {{area_id: string, campaign_id: string | null}[]} moves A null takes the area out of its campaign.
 */
async function moveAreas(moves) {
  for (const { area_id, campaign_id } of moves) {
    await patch("/campaign/areas/{area_id}", { path: { area_id }, body: { campaign_id } });
  }
}

/**
 * @param {string} campaignId
 * @param {string} unit
 */
export const chooseAreas = (campaignId, unit) =>
  runMutation(async () => {
    const areas = await getAll("/campaign/areas", { query: { unit } });
    areas.sort((a, b) => compareTexts(a.name, b.name));
    const choices = areas.map(({ id, name, campaign_id }) => {
      const isInOtherCampaign = campaign_id && campaign_id !== campaignId;
      return { value: id, label: name, hint: isInOtherCampaign ? t("campaigns.in_other") : null };
    });
    const currentIds = areas.filter((area) => area.campaign_id === campaignId).map((area) => area.id);
    const hint = t(areas.length ? "campaigns.areas_hint" : "campaigns.no_areas");
    const options = { values: currentIds, isOptional: true, hint };
    openFormDialog({
      title: t("campaigns.choose_areas"),
      fields: (fields) =>
        html`${areas.length > 1 ? fields.checkbox("all", t("campaigns.all_areas", { count: areas.length })) : nothing}
          ${fields.choices("areas", t("doors.areas"), choices, options)}`,
      save: async (values) => {
        const isChosen = (/** @type {string} */ id) => values.isChecked("all") || values.all("areas").includes(id);
        const changed = areas.filter(({ id }) => isChosen(id) !== currentIds.includes(id));
        await moveAreas(changed.map(({ id }) => ({ area_id: id, campaign_id: isChosen(id) ? campaignId : null })));
        return {
          successMessage: t("campaigns.areas_saved"),
          undo: () => moveAreas(changed.map(({ id, campaign_id }) => ({ area_id: id, campaign_id }))),
        };
      },
    });
  });
