/** What a dialog that offers a course shows while there is no session to offer. */

/** @import { Resource } from "../../ui/resource.js" */
import { sessionHasScope } from "../../api/session.js";
import { t } from "../../texts/app/index.js";
import { button, emptyState } from "../../ui/layout.js";

/**
 * Returns a button that plans a session without leaving the dialog, or says whom to ask if the user may not plan one.
 * @param {string} unit
 * @param {Resource<unknown>} sessions The dialog's choices, which are reloaded so that they include the new session.
 * @param {string} [kind] The kind of course that is to be offered.
 */
export function renderNoSession(unit, sessions, kind) {
  if (!sessionHasScope("training:write")) return emptyState(t("invite.none.course"));
  async function plan() {
    const { planSession } = await import("./session_form.js");
    await planSession({ code: unit }, { kind, staysOnPage: true });
    await sessions.refetch();
  }
  const planButton = button(t("courses.plan_session"), plan, { variant: "primary", icon: "plus" });
  return emptyState(t("courses.plan_first"), planButton);
}
