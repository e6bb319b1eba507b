/** Which mail and calls the member wants. */

import { get, patch } from "../../api/client.js";
import { load, part } from "../../parts/loading.js";
import { choiceCards } from "../../subjects/mail/choices.js";

/** @param {boolean} isOfficer */
export function choicesCard(isOfficer) {
  const choices = load(() => get("/mail/me/choices", {}));
  return () => part(choices, (value) => choiceCards((body) => patch("/mail/me/choices", { body }), value, isOfficer));
}
