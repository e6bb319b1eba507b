/** The page of the link that deletes a visitor's request. */

import { post } from "../../../api/client.js";
import { receipts, typed } from "../../../api/visitor.js";
import { linkValue } from "../../../parts/address.js";
/** @import { Content } from "../../../types.js" */
import { html } from "../../../parts/html.js";
import { button, deadEnd } from "../../../parts/layout.js";
import { act } from "../../../parts/notice.js";
import { t } from "../../../texts/public/index.js";

/** @param {Content} onward */
export function removal(onward) {
  const token = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/.exec(linkValue("w")?.toLowerCase() ?? "")?.[0];
  // The service accepts any token, so a cut link would seem to have deleted something.
  if (!token) return () => deadEnd(t("meet.cut_link"), t("meet.cut_link_about"), onward);
  let isRemoved = false;
  const remove = () =>
    act(async () => {
      await post("/membership/interest/withdraw", { body: { token }, token: null });
      typed.write(null);
      receipts.write(receipts.read()?.filter((receipt) => receipt.token !== token) ?? null);
      isRemoved = true;
    });
  const buttons = html`${button(t("meet.remove"), remove, { variant: "primary", isDestructive: true })}${onward}`;
  return () =>
    isRemoved ? deadEnd(t("meet.removed"), null, onward) : deadEnd(t("meet.remove"), t("meet.remove_about"), buttons);
}
