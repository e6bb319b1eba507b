/** What the forms around a mailed code share. */

import { mail } from "../api/mail_status.js";
import { t } from "../texts/common/index.js";
import { html, nothing } from "./html.js";

/** For an address that gets a code. The type `email` would refuse a pasted one, which the service cleans. */
export const PASTED_ADDRESS = { inputMode: "email", autocomplete: "email" };

/**
 * Says that an outage stops the mail, or else that it was `sent`. Call `watchMail` first.
 * @param {string | null} sent
 */
export function mailNotice(sent) {
  if (mail.isStopped)
    return html`<p class="ds-alert" data-color="warning" role="alert">${t("mailed_code.stopped")}</p>`;
  return sent ? html`<p>${sent}</p>` : nothing;
}
