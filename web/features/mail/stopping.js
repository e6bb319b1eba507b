/** Stops a mailing, whether or not it has started. */

import { post } from "../../api/client.js";
import { t } from "./texts/index.js";

/**
 * Returns the action's result, which says how far the mailing had come. It may have gone on since the page was loaded.
 * @param {{id: string}} mailing
 */
export async function stopMailing({ id }) {
  const request = { path: { message_id: id }, body: {} };
  const { stopped_at, deliveries } = await post("/mail/messages/{message_id}/stop", request);
  if (!stopped_at) return { successMessage: t("mailings.stop_too_late"), isIncomplete: true };
  const gone = deliveries.filter(({ state }) => ["sent", "unknown", "bounced"].includes(state));
  const count = gone.reduce((sum, group) => sum + group.count, 0);
  return { successMessage: count ? t("mailings.stop_done_after", { count }) : t("mailings.stop_done") };
}
