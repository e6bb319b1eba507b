/** Tells an officer what became of an invitation, from the server's answer. */

import { lookUp } from "../../api/client.js";
import { compareTexts, formatInstant } from "../../texts/formats.js";
import { storedText } from "../../texts/stored/index.js";
import { t } from "./texts/index.js";

const MAX_NAMED = 10;

/** @type {(count: number, sendAt: string | null) => string} */
function describeReach(count, sendAt) {
  if (sendAt)
    return `${t("mailings.scheduled_about", { when: formatInstant(sendAt) })} ${t("invite.would_reach", { count })}`;
  return count ? t("invite.done", { count }) : t("invite.nobody");
}

/** @param {Mail["AudienceResponse"]} audience */
function describeSkipped({ no_address, bounced_before, unsubscribed }) {
  const count = no_address + bounced_before;
  return [
    count && t("invite.skipped.no_address", { count }),
    unsubscribed && t("invite.skipped.unsubscribed", { count: unsubscribed }),
  ].filter(Boolean);
}

/**
 * Names the first of the skipped members. The invitation is stored by now, so a failure only leaves the names out.
 * @param {string[]} ids
 */
async function nameSkipped(ids) {
  if (!ids.length) return "";
  const request = { body: { members: ids.slice(0, MAX_NAMED) }, purpose: storedText("purpose.missed") };
  const { items } = await lookUp("/membership/names/search", request).catch(() => ({ items: [] }));
  const names = items.map(({ name }) => name).sort(compareTexts);
  const key = names.length < ids.length ? "invite.skipped.some_names" : "invite.skipped.names";
  return names.length ? t(key, { names: names.join(", ") }) : "";
}

/**
 * Returns the action's result, which says how many the invitation reaches, and whom it skips.
 * @param {Mail["StartedInvitation"]} invitation
 * @param {string} [consequence] A sentence about what follows, if the invitation reaches anybody.
 */
export async function confirmInvitation({ send_at, audience, skipped_ids }, consequence) {
  const skipped = describeSkipped(audience);
  const reach = [describeReach(audience.recipients, send_at), audience.recipients && consequence];
  const sentences = [...reach, ...skipped, await nameSkipped(skipped_ids)];
  return { successMessage: sentences.filter(Boolean).join(" "), isIncomplete: skipped.length > 0 };
}
