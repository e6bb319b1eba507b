/** Which mail and calls the member wants. */

import { get, patch } from "../../api/client.js";
import { load, part } from "../../parts/loading.js";
import { preferenceCards } from "../../subjects/mail/preferences.js";

/** @param {boolean} isOfficer */
export function preferencesCard(isOfficer) {
  const preferences = load(() => get("/mail/me/preferences", {}));
  return () =>
    part(preferences, (value) => preferenceCards((body) => patch("/mail/me/preferences", { body }), value, isOfficer));
}
