/** Chooses the screen for a guest's personal link. A branch's public page forwards such links here. */

/** @import { PublicContext, Screen } from "../../../types.js" */
import { linkValue } from "../../../parts/address.js";
import { button } from "../../../parts/layout.js";
import { addresses } from "../../../texts/programme.js";
import { t } from "../../../texts/public/index.js";
import { removal } from "./removal.js";
import { subscription } from "./subscription.js";
import { withdrawal } from "./withdrawal.js";

/** @type {Screen<PublicContext>} */
export default function personalLink({ path }) {
  addEventListener("hashchange", () => location.reload());
  const onward = button(t("meet.to_activities"), path.unit ? `${addresses.meet}/${path.unit}` : addresses.meet);
  const guestToken = linkValue("s");
  const subscriptionToken = linkValue("m");
  if (guestToken !== null) return withdrawal(guestToken, onward);
  return subscriptionToken === null ? removal(onward) : subscription(subscriptionToken, onward);
}
