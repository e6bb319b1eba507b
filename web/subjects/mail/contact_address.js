/** A unit's contact address, to which the replies to its mail go. */

import { get } from "../../api/client.js";
import { PARTY } from "../../api/session.js";
import { html, nothing } from "../../parts/html.js";
import { loadOnce } from "../../parts/loading.js";
import { t } from "../../texts/app/index.js";

/** @param {string} code */
export const readContactAddress = (code) => get("/membership/units/{code}/contact-address", { path: { code } });

/** Says where a unit's replies go, and from where it inherits that. @type {(contact: Membership["ContactAddressResponse"], code: string) => unknown} */
export function describeReplies({ email, unit, unit_name }, code) {
  if (!email) return html`<p class="ds-alert" data-color="warning">${t("contact.none")}</p>`;
  const origin = unit === PARTY ? t("contact.from_party") : t("contact.from", { unit: unit_name ?? "" });
  return html`<p>${t("contact.replies")} <b class="anywhere">${email}</b>
    ${unit === code ? nothing : html`<small class="detail">${origin}</small>`}</p>`;
}

/** Starts to load the address, and returns the function that draws it in a form for mail. @param {string} code */
export function replyNotice(code) {
  const contact = loadOnce(() => readContactAddress(code));
  return () => (contact.value ? describeReplies(contact.value, code) : nothing);
}
