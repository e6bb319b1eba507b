/** The page of the link in a guest's confirmation. Opening it changes nothing, since mail scanners open links. */

import { post } from "../../../api/client.js";
import { ApiError } from "../../../api/requests.js";
import { html } from "../../../parts/html.js";
import { button, deadEnd } from "../../../parts/layout.js";
import { load, part } from "../../../parts/loading.js";
import { act } from "../../../parts/notice.js";
import { t } from "../../../texts/public/index.js";
import { startOf } from "./meetings.js";

/** Returns null if the link is wrong or too old. @param {string} key */
async function read(key) {
  try {
    return await post("/campaign/guest-signups/lookup", { body: { key }, token: null });
  } catch (error) {
    if (error instanceof ApiError && [404, 422].includes(error.status)) return null;
    throw error;
  }
}

/** @param {string} key */
export function withdrawal(key) {
  const signup = load(() => read(key));
  const onward = button(t("meet.to_meetings"), location.pathname);
  const withdraw = () =>
    act(async () => {
      await post("/campaign/guest-signups/withdraw", { body: { key }, token: null });
    });
  /** @param {Campaign["GuestSignup"]} value */
  function view(value) {
    const about = `${value.title}, ${startOf(value)}.`;
    if (value.is_withdrawn) return deadEnd(t("meet.withdrawn"), about, onward);
    if (value.is_over) return deadEnd(t("meet.meeting_over"), about, onward);
    const buttons = html`${button(t("meet.withdraw"), withdraw, { variant: "primary" })}${onward}`;
    return deadEnd(t("meet.withdraw_title"), about, buttons);
  }
  return () =>
    signup.value === null
      ? deadEnd(t("meet.bad_link"), t("meet.bad_link_about"), onward)
      : part(signup, (value) => value && view(value));
}
