/** Tells an officer what became of an invitation, from the server's answer. */

import { formatInstant } from "../../texts/formats.js";
import { t } from "./texts/index.js";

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
 * Returns the action's result, which says how many the invitation reaches, and whom it skips.
 * @param {Mail["StartedInvitation"]} invitation
 * @param {string} [consequence] A sentence about what follows, if the invitation reaches anybody.
 */
export function confirmInvitation({ send_at, audience }, consequence) {
  const skipped = describeSkipped(audience);
  const sentences = [describeReach(audience.recipients, send_at), ...skipped, audience.recipients && consequence];
  return { successMessage: sentences.filter(Boolean).join(" "), isIncomplete: skipped.length > 0 };
}
