/** Which mail and calls the member wants. */

import { get, patch } from "../../api/client.js";
import { renderPreferenceCards } from "../../features/mail/preferences.js";
import { createResource, renderResource } from "../../ui/resource.js";

/** @param {boolean} isOfficer */
export function createPreferencesCard(isOfficer) {
  const preferences = createResource(() => get("/mail/me/preferences", {}));
  return () =>
    renderResource(preferences, (value) =>
      renderPreferenceCards((body) => patch("/mail/me/preferences", { body }), value, isOfficer),
    );
}
