/** The page on which a guest confirms a sign-up. Opening it changes nothing, since mail scanners open links. */

/** @import { Content } from "../../../types.js" */
import { post } from "../../../api/client.js";
import { hasErrorCode } from "../../../api/requests.js";
import { t } from "../../../texts/public/index.js";
import { button, messagePage } from "../../../ui/layout.js";
import { runMutation } from "../../../ui/mutation.js";

/** @type {(confirmation_token: string, onward: Content) => () => Content} */
export function createConfirmationView(confirmation_token, onward) {
  /** @type {"open" | "confirmed" | "refused"} */
  let state = "open";
  const confirm = () =>
    runMutation(async () => {
      try {
        await post("/membership/interest/confirm-signup", { body: { confirmation_token }, token: null });
        state = "confirmed";
      } catch (error) {
        if (!hasErrorCode(error, "not_found", "invalid")) throw error;
        state = "refused";
      }
    });
  return () => {
    if (state === "confirmed") return messagePage(t("meet.subscribed"), t("meet.own_confirmed"), onward);
    if (state === "refused") return messagePage(t("meet.bad_link"), t("meet.bad_link_about"), onward);
    const agree = button(t("meet.own"), confirm, { variant: "primary" });
    return messagePage(t("meet.own_title"), t("meet.own_about"), agree);
  };
}
