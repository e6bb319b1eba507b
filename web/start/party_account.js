/** Signing in with a party account, on the page of the party's provider. */

import { send } from "../api/requests.js";

/** @typedef {typeof PROBLEMS[number]} AccountProblem */

const PROBLEMS = /** @type {const} */ (["cancelled", "expired", "unavailable", "refused", "no_member", "no_post"]);

/** @type {(problem: string | null) => problem is AccountProblem} */
export const isAboutAccount = (problem) => PROBLEMS.some((each) => each === problem);

/** What the provider's answer came to, if it has just sent the browser back: `posts`, or a problem. */
export function readOutcome() {
  const hash = new URLSearchParams(location.hash.slice(1));
  const outcome = hash.has("posts") ? "posts" : hash.get("problem");
  if (!outcome) return null;
  // Reloading the page must not show it again.
  history.replaceState(null, "", `/start${sessionStorage.getItem("start.query") ?? ""}`);
  return isAboutAccount(outcome) || outcome === "posts" ? outcome : null;
}

/** Goes to the provider's page. The tab keeps `?next=` meanwhile. */
export async function leaveForProvider() {
  /** @type {Access["ProviderResponse"]} */
  const { url } = await send("/access/sign-in/begin", {});
  sessionStorage.setItem("start.query", location.search);
  location.assign(url);
}
