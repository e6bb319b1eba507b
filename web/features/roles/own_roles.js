/** How the menu and a member's own pages describe the user's roles. */

import { isTextKey, t } from "../../texts/common/index.js";
import { roleTitle } from "../../texts/roles.js";
/** @import { Session } from "../../types.js" */
import { html, nothing } from "../../ui/html.js";
import { button } from "../../ui/layout.js";

/** @param {string} role */
export function roleName(role) {
  const key = `role.${role}`;
  return isTextKey(key) ? t(key) : roleTitle(role);
}

/**
 * Says why some of the person's roles give no access, and what to do.
 * @param {Session} session
 */
export function renderLockedRoles({ roles, method }) {
  const locked = roles.filter((heldRole) => !heldRole.is_open);
  if (!locked.length) return nothing;
  const names = locked.map((heldRole) => `${roleName(heldRole.role)}, ${heldRole.unit_name}`).join("; ");
  const signIn = `/start?again&next=${encodeURIComponent(location.pathname + location.search)}`;
  return html`<div class="ds-alert" data-color="info"><div class="stack">
    <p><b>${t("locked.title", { count: locked.length, roles: names })}</b></p>
    <p>${t(method === "code" ? "locked.by_code" : "locked.by_reach")}</p>
    ${method === "code" ? html`<div class="buttons">${button(t("locked.sign_in"), signIn)}</div>` : nothing}
  </div></div>`;
}
