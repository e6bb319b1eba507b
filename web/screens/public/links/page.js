/** Chooses the screen for a guest's personal link. A branch's public page forwards such links here. */

import { publicPaths } from "../../../texts/programme.js";
import { t } from "../../../texts/public/index.js";
import { button } from "../../../ui/layout.js";
/** @import { PublicContext, Screen } from "../../../types.js" */
import { getHashParam } from "../../../ui/url.js";
import { createConfirmationView } from "./confirmation.js";
import { createRemovalView } from "./removal.js";
import { createSubscriptionView } from "./subscription.js";
import { createWithdrawalView } from "./withdrawal.js";

/** @type {Screen<PublicContext>} */
export default function personalLink({ path }) {
  addEventListener("hashchange", () => location.reload());
  const onward = button(t("meet.to_activities"), path.unit ? `${publicPaths.meet}/${path.unit}` : publicPaths.meet);
  const guestToken = getHashParam("s");
  const confirmationToken = getHashParam("g");
  const subscriptionToken = getHashParam("m");
  if (guestToken !== null) return createWithdrawalView(guestToken, onward);
  if (confirmationToken !== null) return createConfirmationView(confirmationToken, onward);
  return subscriptionToken === null ? createRemovalView(onward) : createSubscriptionView(subscriptionToken, onward);
}
