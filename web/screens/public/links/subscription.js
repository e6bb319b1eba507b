/** The page of the link that confirms a request for mailings. Opening it changes nothing, since mail scanners open links. */

/** @import { Content } from "../../../types.js" */
import { post } from "../../../api/client.js";
import { hasErrorCode } from "../../../api/requests.js";
import { carryVisitor, confirmed } from "../../../api/visitor.js";
import { t } from "../../../texts/public/index.js";
import { html } from "../../../ui/html.js";
import { button, messagePage } from "../../../ui/layout.js";
import { runMutation } from "../../../ui/mutation.js";
import { shownNotice } from "../../../ui/privacy_notice.js";

/** @type {(subscription_token: string, onward: Content) => () => Content} */
export function createSubscriptionView(subscription_token, onward) {
  const privacy = shownNotice();
  /** @type {"open" | "confirmed" | "refused"} */
  let state = "open";
  const confirm = () =>
    runMutation(async () => {
      const body = { subscription_token, notice_version: privacy.version() };
      try {
        const result = await post("/membership/interest/confirm", { body, token: null });
        if (result.confirmed) confirmed.write({ ...result.confirmed, form: "mailings" });
        state = "confirmed";
      } catch (error) {
        if (!hasErrorCode(error, "not_found", "invalid")) throw error;
        state = "refused";
      }
    });
  return () => {
    if (state === "confirmed") {
      const carrying = html`<div @click=${carryVisitor}>${onward}</div>`;
      return messagePage(t("meet.subscribed"), t("meet.subscribed_about"), carrying);
    }
    if (state === "refused") return messagePage(t("meet.bad_link"), t("meet.subscribe_again"), onward);
    const agree = button(t("meet.subscribe"), confirm, { variant: "primary" });
    return html`${messagePage(t("meet.subscribe_title"), t("meet.subscribe_about"), agree)}${privacy.link()}`;
  };
}
