/** The page of the link in a guest's confirmation. Opening it changes nothing, since mail scanners open links. */

/** @import { Content } from "../../../types.js" */
import { lookUp, post } from "../../../api/client.js";
import { hasErrorCode } from "../../../api/requests.js";
import { startTimeOf } from "../../../features/activities/times.js";
import { formatLongDay } from "../../../texts/formats.js";
import { t } from "../../../texts/public/index.js";
import { html, nothing } from "../../../ui/html.js";
import { button, messagePage } from "../../../ui/layout.js";
import { runMutation } from "../../../ui/mutation.js";
import { createResource, renderResource } from "../../../ui/resource.js";

/**
 * Returns null if the link is wrong or too old.
 * @param {string} token
 */
async function fetchSignup(token) {
  try {
    return await lookUp("/campaign/guest-signups/lookup", { body: { token }, token: null });
  } catch (error) {
    if (hasErrorCode(error, "not_found", "invalid")) return null;
    throw error;
  }
}

/** @type {(token: string, onward: Content) => () => Content} */
export function createWithdrawalView(token, onward) {
  const signup = createResource(() => fetchSignup(token));
  const withdraw = (/** @type {boolean} */ series) =>
    runMutation(async () => {
      await post("/campaign/guest-signups/withdraw", { body: { token, series }, token: null });
    });
  /** @param {Campaign["GuestSignup"]} value */
  function renderSignup(value) {
    const description = `${value.title}, ${formatLongDay(value.starts_at)} ${startTimeOf(value).toLowerCase()}.`;
    const isLeft = value.is_withdrawn || value.is_over;
    const all = button(t(isLeft ? "meet.withdraw_later" : "meet.withdraw_series"), () => withdraw(true));
    const others = html`${value.later_dates ? all : nothing}${onward}`;
    if (isLeft)
      return messagePage(t(value.is_withdrawn ? "meet.withdrawn" : "meet.activity_over"), description, others);
    const label = t(value.later_dates ? "meet.withdraw_one" : "meet.withdraw");
    const buttons = html`${button(label, () => withdraw(false), { variant: "primary" })}${others}`;
    return messagePage(t("meet.withdraw_title"), description, buttons);
  }
  return () =>
    signup.value === null
      ? messagePage(t("meet.bad_link"), t("meet.bad_link_about"), onward)
      : renderResource(signup, (value) => value && renderSignup(value));
}
