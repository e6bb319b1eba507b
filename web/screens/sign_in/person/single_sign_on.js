/** Signing in with single sign-on, on the page of the party's provider. */

import { ServiceUnavailableError, send } from "../../../api/requests.js";
import { tabStorage } from "../../../api/storage.js";
import { t } from "../../../texts/sign_in/index.js";

const PROBLEMS = /** @type {const} */ ([
  "cancelled",
  "expired",
  "unavailable",
  "refused",
  "no_member",
  "second_factor",
]);

/** What the provider's answer came to, if it has just sent the browser back: `single_sign_on`, or a problem. */
export function readOutcome() {
  const hash = new URLSearchParams(location.hash.slice(1));
  const outcome = hash.has("single_sign_on")
    ? "single_sign_on"
    : PROBLEMS.find((problem) => problem === hash.get("problem"));
  if (!outcome) return null;
  // Reloading the page must not show it again.
  history.replaceState(null, "", `/start${tabStorage.getItem("start.query") ?? ""}`);
  return outcome;
}

/**
 * Goes to the provider's page. The tab keeps its query meanwhile.
 * @param {boolean} isOwnDevice
 */
export async function leaveForProvider(isOwnDevice) {
  try {
    /** @type {Access["ProviderResponse"]} */
    const { url } = await send("/access/sign-in/begin", { is_own_device: isOwnDevice });
    tabStorage.setItem("start.query", location.search);
    location.assign(url);
  } catch (error) {
    // With a time to wait, the service has answered, but not the provider.
    if (error instanceof ServiceUnavailableError && error.seconds && !error.isRateLimited)
      return { text: t("single_sign_on.unavailable") };
    throw error;
  }
}
