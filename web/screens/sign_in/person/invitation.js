/** An invitation to a role: it creates the passkey, and signs in. */

import { createPasskey, PasskeyError } from "../../../api/passkeys.js";
import { ApiError, send } from "../../../api/requests.js";
import { html } from "../../../lib/lit-html/lit-html.js";
import { responsibilitiesOf, roleTitle } from "../../../texts/roles.js";
import { t } from "../../../texts/sign_in/index.js";
import { renderNotice, renderUnusableLink, unitNameAsPlace, updatePage } from "../shell.js";
import {
  isOwnDevice,
  leaveForNextUrl,
  renderLinkToSiteOrigin,
  renderOwnDeviceBox,
  renderPasskeyButton,
  runStepAction,
} from "./steps.js";

/**
 * Returns what an invitation gives. For one that no longer works, it shows that and returns null.
 * @param {string} token
 * @returns {Promise<Access["InvitationPreview"] | null>}
 */
async function fetchPreview(token) {
  try {
    return await send("/access/invitations/preview", { token });
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    updatePage({ view: () => renderUnusableLink(t("invitation.closed"), t("invitation.closed_about")) });
    return null;
  }
}

/** @param {string} token */
async function accept(token) {
  // The challenge of the first preview may have expired while the person read.
  const invitation = await fetchPreview(token);
  if (!invitation) return;
  try {
    const credential = await createPasskey(invitation.options);
    await send("/access/invitations/accept", { token, credential, is_own_device: isOwnDevice() });
  } catch (error) {
    if (error instanceof PasskeyError && error.reason === "cancelled") return { text: t("invitation.cancelled") };
    throw error;
  }
  return leaveForNextUrl();
}

/** @param {string} token */
export async function showInvitation(token) {
  /** @type {[Access["SignInOptions"], Access["InvitationPreview"] | null]} */
  const [{ address: siteOrigin }, invitation] = await Promise.all([send("/access/sign-in"), fetchPreview(token)]);
  if (!invitation) return;
  const [responsibility] = responsibilitiesOf(invitation.role);
  const title = t("invitation.role", { role: roleTitle(invitation.role), unit: unitNameAsPlace(invitation) });
  const renderCreateButton = () =>
    html`${renderPasskeyButton(t("invitation.create"), () => runStepAction(() => accept(token)))}${renderOwnDeviceBox()}`;
  updatePage({
    view: () => html`<section class="card">
      <h1>${t("invitation.title", { name: invitation.name })}</h1>
      <p class="role"><strong>${title}</strong><small>${responsibility && t(`task.${responsibility}`)}</small></p>
      <p>${t("invitation.about")}</p>
      ${renderNotice()}${renderLinkToSiteOrigin(siteOrigin) ?? renderCreateButton()}
    </section>`,
  });
}
