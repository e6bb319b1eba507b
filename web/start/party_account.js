/** Signing in with a party account, on the page of the party's provider. */

import { send } from "../api/requests.js";
import { textsOf } from "../ute/words.js";

export const accountText = textsOf({
  sign_in: ["Logga in med partikonto", "Sign in with your party account"],
  choose: ["Vilket av dina uppdrag gäller det nu?", "Which of your posts is it now?"],
  change: ["Logga ut om du vill byta senare.", "Sign out if you want to change later."],
  go_on: ["Fortsätt", "Continue"],
  cancelled: ["Du avbröt inloggningen.", "You cancelled the sign-in."],
  expired: [
    "Inloggningen gäller inte längre, eller började i en annan webbläsare. Logga in igen.",
    "The sign-in has expired, or began in another browser. Sign in again.",
  ],
  unavailable: [
    "Partiets inloggning svarar inte just nu. Försök igen om en stund.",
    "The party's sign-in does not answer right now. Try again in a while.",
  ],
  refused: [
    "Inloggningen kunde inte bekräftas. Försök igen. Händer det igen, fråga partiets support.",
    "The sign-in could not be confirmed. Try again. If it happens again, ask the party's support.",
  ],
  no_member: [
    "Ditt partikonto är inte kopplat till ditt medlemskap. Fråga partiets support.",
    "Your party account is not connected to your membership. Ask the party's support.",
  ],
  no_post: [
    "Du har inget uppdrag som ger tillgång. Fråga den som leder din arbetarekommun.",
    "You hold no post that gives access. Ask whoever leads your branch.",
  ],
});

const PROBLEMS = ["cancelled", "expired", "unavailable", "refused", "no_member", "no_post"];

export const isAboutAccount = (problem) => PROBLEMS.includes(problem);

/** What the provider's answer came to, if it has just sent the browser back: `posts`, or a problem. */
export function readOutcome(hash) {
  const outcome = hash.has("posts") ? "posts" : hash.get("problem");
  // Reloading the page must not show it again.
  if (outcome) history.replaceState(null, "", location.pathname);
  return isAboutAccount(outcome) || outcome === "posts" ? outcome : null;
}

/** Goes to the provider's page. */
export async function leaveForProvider() {
  try {
    location.assign((await send("/access/sign-in/begin", {})).url);
  } catch (error) {
    // The service has answered, but not the provider.
    if (error.seconds) error.problem = "unavailable";
    throw error;
  }
}
