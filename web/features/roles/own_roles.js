/**
 * Names a member's roles, such as treasurer of a branch, and tells the signed-in user why some of theirs are locked.
 *
 * A role is *locked* (`is_open` is false) if the user holds it, but this session does not grant its permissions. That
 * depends on the `method` by which the user signed in:
 *
 * - A one-time code sent by e-mail (the method "code") grants no role at all.
 * - A passkey grants the roles in one unit of the party and the units below it, which is called the passkey's *reach*.
 *   For example, a passkey for a branch does not grant a role that its owner later gets in the district above.
 */

import { isTextKey, t } from "../../texts/common/index.js";
import { roleTitle } from "../../texts/roles.js";
/** @import { Session } from "../../types.js" */
import { html, nothing } from "../../ui/html.js";
import { button } from "../../ui/layout.js";

/**
 * Returns the name to show for a role. A few general roles, such as "volunteer", are named in the app's own texts. For
 * the others, `roleTitle` looks up the name in the organisation's configuration.
 * @param {string} role
 */
export function roleName(role) {
  const key = `role.${role}`;
  return isTextKey(key) ? t(key) : roleTitle(role);
}

/**
 * Renders a notice that lists the user's locked roles, and says how to unlock them.
 * @param {Session} session
 */
export function renderLockedRoles({ roles, method }) {
  const lockedRoles = roles.filter((heldRole) => !heldRole.is_open);
  if (!lockedRoles.length) return nothing;
  const names = lockedRoles.map((heldRole) => `${roleName(heldRole.role)}, ${heldRole.unit_name}`).join("; ");
  const usedMailedCode = method === "code";
  // `again` makes the sign-in page show its form although the user is signed in. `next` is where to return afterwards.
  const signInUrl = `/start?again&next=${encodeURIComponent(location.pathname + location.search)}`;
  return html`<div class="ds-alert" data-color="info"><div class="stack">
    <p><b>${t("locked.title", { count: lockedRoles.length, roles: names })}</b></p>
    <p>${t(usedMailedCode ? "locked.by_code" : "locked.by_reach")}</p>
    ${usedMailedCode ? html`<div class="buttons">${button(t("locked.sign_in"), signInUrl)}</div>` : nothing}
  </div></div>`;
}
