/** Tells a member that mail to their address comes back, and offers the two ways out. */

/** @import { Session } from "../../types.js" */
import { html, nothing } from "../../ui/html.js";
import { button } from "../../ui/layout.js";
import { changeEmailAddress } from "./address.js";
import { t } from "./texts/index.js";

/** @type {(me: Membership["MeResponse"] | undefined, session: Session) => unknown} */
export function renderBounceNotice(me, session) {
  const email = me?.email_bounced && me.email;
  if (!email) return nothing;
  return html`<div class="ds-alert" data-color="warning"><div class="stack">
    <p>${t("me.bounced", { email })}</p>
    <div class="buttons">
      ${button(t("me.address_works"), () => changeEmailAddress(session, me, email))}
      ${button(t("me.other_address"), () => changeEmailAddress(session, me))}
    </div></div></div>`;
}
