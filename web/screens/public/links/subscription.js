/** The page of the link that confirms a request for mailings. Opening it changes nothing, since mail scanners open links. */

/** @import { Content } from "../../../types.js" */
import { post } from "../../../api/client.js";
import { hasCode } from "../../../api/requests.js";
import { confirmed } from "../../../api/visitor.js";
import { html } from "../../../parts/html.js";
import { button, deadEnd } from "../../../parts/layout.js";
import { act } from "../../../parts/notice.js";
import { shownNotice } from "../../../parts/privacy_notice.js";
import { t } from "../../../texts/public/index.js";

/** @type {(subscription_token: string, onward: Content) => () => Content} */
export function subscription(subscription_token, onward) {
  const privacy = shownNotice();
  /** @type {"open" | "confirmed" | "refused"} */
  let state = "open";
  const confirm = () =>
    act(async () => {
      const body = { subscription_token, notice_version: privacy.version() };
      try {
        const result = await post("/membership/interest/confirm", { body, token: null });
        if (result.confirmed) confirmed.write({ ...result.confirmed, form: "mailings", at: Date.now() });
        state = "confirmed";
      } catch (error) {
        if (!hasCode(error, "not_found", "invalid")) throw error;
        state = "refused";
      }
    });
  return () => {
    if (state === "confirmed") return deadEnd(t("meet.subscribed"), t("meet.subscribed_about"), onward);
    if (state === "refused") return deadEnd(t("meet.bad_link"), t("meet.subscribe_again"), onward);
    const agree = button(t("meet.subscribe"), confirm, { variant: "primary" });
    return html`${deadEnd(t("meet.subscribe_title"), t("meet.subscribe_about"), agree)}${privacy.link()}`;
  };
}
