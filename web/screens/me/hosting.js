/** The ways to the form for hosting an activity, and the member's waiting offers. */

/** @import { Card } from "./cards.js" */
import { get, remove } from "../../api/client.js";
import { renderMaterial } from "../../features/activities/material.js";
import { formatTime } from "../../texts/formats.js";
import { coverTile } from "../../ui/cover.js";
import { openDialog } from "../../ui/dialog.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, dateBadge, itemList } from "../../ui/layout.js";
import { runMutation } from "../../ui/mutation.js";
import { createResource } from "../../ui/resource.js";
import { createLeaderOfferView } from "./leader_offer.js";
import { t } from "./texts/index.js";

export const loadHosting = () => createResource(() => get("/campaign/me/hosting", {}));

/** @param {Campaign["VersionRequest"]} template */
export const showPlan = (template) => openDialog(template.title, () => renderMaterial(template));

/**
 * The invitation to host, if the member has anything to choose from.
 * @param {Campaign["OwnHosting"] | undefined} hosting
 */
export function hostRows(hosting) {
  if (!hosting?.templates.length) return [];
  const leading = coverTile("host", "users");
  const trailing = button(t("hosting.begin"), "/me/host");
  return [{ leading, title: t("hosting.invitation"), description: t("hosting.invitation_about"), trailing }];
}

/** @param {Campaign["HostOfferResponse"]} offer */
function waitingRow({ id, title, starts_at, place }) {
  const withdraw = async () => {
    await remove("/campaign/me/host-offers/{offer_id}", { path: { offer_id: id } });
    return { successMessage: t("leading.offer_withdrawn") };
  };
  const trailing = button(t("hosting.withdraw"), () => runMutation(withdraw), {
    ariaContext: title,
    variant: "tertiary",
  });
  const description = html`${formatTime(starts_at)} · ${place ?? t("activities.mode.remote")}<br>${t("hosting.waiting")}`;
  return { leading: dateBadge(starts_at), title, description, trailing };
}

/** @returns {Card} */
export function createHostingCard() {
  const hosting = loadHosting();
  const renderOfferToLead = createLeaderOfferView();
  return () => {
    const entries = [...hostRows(hosting.value), ...(hosting.value?.offers ?? []).map(waitingRow)];
    const offer = renderOfferToLead();
    if (!entries.length && offer === nothing) return nothing;
    return card({ title: t("leading.offer_title") }, html`${entries.length ? itemList(entries) : nothing}${offer}`);
  };
}
