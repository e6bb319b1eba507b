/** Shows a volunteer what to say, which is the text of the campaign that their area or their canvass belongs to. */

import { sendAsPhone } from "../../api/requests.js";
import { readState, saveState } from "../../canvass/storage.js";
import { html, nothing } from "../../lib/lit-html/lit-html.js";
import { t } from "../../texts/volunteer/index.js";
import { status, storeSession } from "./sender.js";

// The canvass's campaign is stored on the phone, so that its text can be shown offline.
let campaign = await readState("campaign");

export async function refreshCampaign() {
  if (!status.session?.campaign_id) return;
  try {
    /** @type {Campaign["CanvassCampaignResponse"]} */
    const response = await sendAsPhone(storeSession, "/campaign/canvass-campaign");
    campaign = response.campaign;
    await saveState("campaign", campaign);
  } catch {
    // The volunteer can work without the newest text.
  }
}

/** @param {string | null | undefined} text */
export const renderAdvice = (text) =>
  text ? html`<details><summary>${t("area.advice")}</summary><p>${text}</p></details>` : nothing;

/** The stored campaign may be that of an earlier canvass. */
export const renderCanvassAdvice = () =>
  campaign?.text && campaign.id === status.session?.campaign_id
    ? html`<div class="card">${renderAdvice(campaign.text)}</div>`
    : nothing;
