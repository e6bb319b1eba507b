/** The page of the link that deletes a visitor's request. */

import { post } from "../../../api/client.js";
import { t } from "../../../texts/public/index.js";
/** @import { Content } from "../../../types.js" */
import { html } from "../../../ui/html.js";
import { button, messagePage } from "../../../ui/layout.js";
import { runMutation } from "../../../ui/mutation.js";
import { getHashParam } from "../../../ui/url.js";

/** @param {Content} onward */
export function createRemovalView(onward) {
  const token = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/.exec(getHashParam("w")?.toLowerCase() ?? "")?.[0];
  // The service accepts any token, so a cut link would seem to have deleted something.
  if (!token) return () => messagePage(t("meet.cut_link"), t("meet.cut_link_about"), onward);
  let isRemoved = false;
  const remove = () =>
    runMutation(async () => {
      await post("/membership/interest/withdraw", { body: { token }, token: null });
      isRemoved = true;
    });
  const buttons = html`${button(t("meet.remove"), remove, { variant: "primary", isDestructive: true })}${onward}`;
  return () =>
    isRemoved
      ? messagePage(t("meet.removed"), null, onward)
      : messagePage(t("meet.remove"), t("meet.remove_about"), buttons);
}
