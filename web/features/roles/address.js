/** The e-mail address to which an invitation would go. Whoever changed it could take the role, so a change stands out. */

import { get } from "../../api/client.js";
import { addDays, dayOf, formatInstant, today } from "../../texts/formats.js";
import { html, nothing } from "../../ui/html.js";
import { createStaticResource } from "../../ui/resource.js";
import { t } from "./texts/index.js";

/** @typedef {Membership["AddressResponse"]} Address */

const RECENT_DAYS = 30;

/** @param {string} member_id */
export const loadEmailAddress = (member_id) =>
  createStaticResource(() => get("/membership/members/{member_id}/address", { path: { member_id } }));

/** @param {string} text */
const renderWarning = (text) => html`<p class="ds-alert" data-color="warning">${text}</p>`;

/** @param {Address} address */
function renderOrigin({ set_in, set_at, set_by, set_by_name }) {
  if (!set_at) return html`<p class="soft">${t("roles.address.unchanged")}</p>`;
  const who = set_by === "person" && set_by_name ? set_by_name : t(`roles.address.by_${set_by}`);
  const params = { time: formatInstant(set_at), who };
  const text = t(`roles.address.${set_in}`, params);
  const isRecent = dayOf(set_at) >= addDays(today(), -RECENT_DAYS);
  return isRecent ? renderWarning(`${text} ${t("roles.address.recent")}`) : html`<p class="soft">${text}</p>`;
}

/** @param {Address} address */
function renderLowerChanges({ warnings }) {
  const lines = warnings.map(({ cause, at, by_name }) => {
    const params = { time: formatInstant(at), who: by_name ?? t("roles.address.by_unknown") };
    return html`<li>${t(`roles.address.${cause}`, params)}</li>`;
  });
  return html`<div class="ds-alert" data-color="warning">
    <p><b>${t("roles.address.lower")}</b></p>
    <ul class="ds-list">${lines}</ul>
    <p>${t("roles.address.lower_advice")}</p>
  </div>`;
}

/** @param {Address} address */
export function renderAddressFacts(address) {
  const lower = address.warnings.length ? renderLowerChanges(address) : nothing;
  if (!address.email) return html`${renderWarning(t("roles.address.none"))}${lower}`;
  const isCovered = address.warnings.some(({ at }) => !address.set_at || at === address.set_at);
  const lead = t(address.is_shared ? "roles.address.is" : "roles.address.goes_to");
  return html`<p>${lead} <b class="anywhere">${address.email}</b></p>
    ${lower}${isCovered ? nothing : renderOrigin(address)}
    ${address.is_shared ? renderWarning(t("roles.address.shared")) : nothing}
    ${address.was_shared && !address.is_shared ? renderWarning(t("roles.address.was_shared")) : nothing}
    ${address.has_bounced ? renderWarning(t("roles.address.bounced")) : nothing}`;
}
