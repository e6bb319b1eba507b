/** Asks a person to prove who they are again, before an export, an erasure or the like. */

/** @import { Content } from "../types.js" */
import { signInWithPasskey } from "../api/passkeys.js";
import { hasErrorCode } from "../api/requests.js";
import { renewGrant } from "../api/token.js";
import { t } from "../texts/common/index.js";
import { openDialog } from "../ui/dialog.js";
import { describeError } from "../ui/errors.js";
import { html, nothing } from "../ui/html.js";
import { button } from "../ui/layout.js";
import { rerender } from "../ui/render.js";

/** @type {Promise<boolean> | null} */
let pending = null;

/** Returns whether the person confirmed. The token is then renewed. Parallel requests share one dialog. */
export function confirmIdentity() {
  pending ??= ask().finally(() => {
    pending = null;
  });
  return pending;
}

async function ask() {
  const { method, is_own_device: isOwnDevice } = await renewGrant();
  const renderContent = method === "single_sign_on" ? renderSingleSignOnView : createPasskeyView(isOwnDevice);
  if (!(await openDialog(t("confirmation.title"), renderContent))) return false;
  await renewGrant();
  return true;
}

/** @typedef {(close: (isConfirmed?: boolean) => Promise<unknown>) => Content} View */

/** @type {(isOwnDevice: boolean) => View} */
function createPasskeyView(isOwnDevice) {
  /** @type {Content} */
  let problem = null;
  /** @param {Parameters<View>[0]} close */
  async function usePasskey(close) {
    try {
      await signInWithPasskey(isOwnDevice);
      await close(true);
    } catch (error) {
      problem = hasErrorCode(error, "not_found", "invalid") ? t("confirmation.refused") : describeError(error);
      rerender();
    }
  }
  return (close) => html`
    <p>${t("confirmation.about_passkey")}</p>
    ${problem ? html`<p class="ds-alert" data-color="warning" role="alert">${problem}</p>` : nothing}
    <div class="buttons">
      ${button(t("confirmation.passkey"), () => usePasskey(close), { variant: "primary", icon: "key-round" })}
      ${button(t("action.cancel"), () => close(false))}
    </div>`;
}

/** `/start` reports here when the provider has sent the person back. */
const confirmations = new BroadcastChannel("confirmation");

/**
 * The provider's page opens in another tab, so that this one keeps its input.
 * @type {View}
 */
const renderSingleSignOnView = (close) => {
  const useSingleSignOn = () => {
    confirmations.onmessage = () => close(true);
    window.open("/start?confirm");
  };
  return html`
    <p>${t("confirmation.about_single_sign_on")}</p>
    <div class="buttons">
      ${button(t("confirmation.single_sign_on"), useSingleSignOn, { variant: "primary" })}
      ${button(t("action.cancel"), () => close(false))}
    </div>`;
};
