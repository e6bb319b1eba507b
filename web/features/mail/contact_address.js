/** A unit's contact address, to which the replies to its mail go. */

import { get } from "../../api/client.js";
import { IS_DEMO, PARTY } from "../../api/session.js";
import { html, nothing } from "../../ui/html.js";
import { createStaticResource } from "../../ui/resource.js";
import { t } from "./texts/index.js";

/** @param {string} code */
export const fetchContactAddress = (code) => get("/membership/units/{code}/contact-address", { path: { code } });

/**
 * Says where a unit's replies go, and from where it inherits that.
 * @type {(contact: Membership["ContactAddressResponse"], code: string) => unknown}
 */
export function describeReplies({ email, unit, unit_name }, code) {
  if (!email) return html`<p class="ds-alert" data-color="warning">${t("contact.none")}</p>`;
  const origin = unit === PARTY ? t("contact.from_party") : t("contact.from", { unit: unit_name ?? "" });
  return html`<p>${t("contact.replies")} <b class="anywhere">${email}</b>
    ${unit === code ? nothing : html`<small class="detail">${origin}</small>`}</p>`;
}

/**
 * Returns the function that says, in a form for mail, where the replies go, or that nobody gets the mail.
 * @param {string} code
 */
export function createReplyNotice(code) {
  const contact = createStaticResource(() => fetchContactAddress(code));
  const transport = createStaticResource(() => get("/mail/transport", {}));
  const noServer = html`<p class="ds-alert" data-color="warning">${t("contact.no_server")}</p>`;
  return () => html`${transport.value?.is_local_mailbox && !IS_DEMO ? noServer : nothing}
    ${contact.value ? describeReplies(contact.value, code) : nothing}
    ${contact.value?.email && contact.value.unit !== code ? html`<p class="soft">${t("contact.who_changes")}</p>` : nothing}`;
}
