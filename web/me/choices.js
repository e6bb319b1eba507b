/** Which mail and calls the member wants. */

import { get, patch } from "../api/client.js";
import { choiceCards } from "../avregistrera/choices.js";
import { load, part } from "../parts/loading.js";

/** @param {boolean} isOfficer */
export function choicesCard(isOfficer) {
  const choices = load(() => get("/mail/me/choices", {}));
  return () => part(choices, (value) => choiceCards((body) => patch("/mail/me/choices", { body }), value, isOfficer));
}
