/** The ways to the form for hosting an activity, and the member's waiting offers. */

/** @import { Card } from "./cards.js" */
import { get, remove } from "../../api/client.js";
import { coverTile } from "../../parts/cover.js";
import { openDialog } from "../../parts/dialog.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, dateBadge, rows } from "../../parts/layout.js";
import { load } from "../../parts/loading.js";
import { act } from "../../parts/notice.js";
import { materialOf } from "../../subjects/activities/material.js";
import { formatTime } from "../../texts/formats.js";
import { leaderOffer } from "./leader_offer.js";
import { t } from "./texts/index.js";

export const loadHosting = () => load(() => get("/campaign/me/hosting", {}));

/** @param {Campaign["VersionRequest"]} template */
export const showPlan = (template) => openDialog(template.title, () => materialOf(template));

/** The invitation to host, if the member has anything to choose from. @param {Campaign["OwnHosting"] | undefined} hosting */
export function hostRows(hosting) {
  if (!hosting?.templates.length) return [];
  const lead = coverTile("host", "users");
  const end = button(t("hosting.begin"), "/me/host");
  return [{ lead, title: t("hosting.invitation"), about: t("hosting.invitation_about"), end }];
}

/** @param {Campaign["HostOfferResponse"]} offer */
function waitingRow({ id, title, starts_at, place }) {
  const withdraw = async () => {
    await remove("/campaign/me/host-offers/{offer_id}", { path: { offer_id: id } });
    return { done: t("leading.offer_withdrawn") };
  };
  const end = button(t("hosting.withdraw"), () => act(withdraw), { about: title, variant: "tertiary" });
  const about = html`${formatTime(starts_at)} · ${place ?? t("activities.mode.remote")}<br>${t("hosting.waiting")}`;
  return { lead: dateBadge(starts_at), title, about, end };
}

/** @returns {Card} */
export function hostingCard() {
  const hosting = loadHosting();
  const offerToLead = leaderOffer();
  return () => {
    const entries = [...hostRows(hosting.value), ...(hosting.value?.offers ?? []).map(waitingRow)];
    const offer = offerToLead();
    if (!entries.length && offer === nothing) return nothing;
    return card({ title: t("leading.offer_title") }, html`${entries.length ? rows(entries) : nothing}${offer}`);
  };
}
