/** A text message from the officer's own phone. Samtal only suggests the words, and sends nothing. */

import { programme } from "../../texts/programme.js";
/** @import { Person } from "./cells.js" */
import { html, nothing } from "../../ui/html.js";
import { nameIn } from "../../ui/organisation.js";
import { t } from "./texts/index.js";

/**
 * Returns a link that starts a text message. It returns nothing for a person who has no mobile number, has asked not to
 * be called, has declined or has left. The text names neither the person nor a fee, since others may see a locked phone.
 * @param {Person} person
 */
export function renderTextMessageLink({ contact, do_not_call: doNotCall, prospect, member, branch_name: branch }) {
  if (!contact?.phone || doNotCall || prospect?.declined || member?.left) return nothing;
  if (new RegExp(programme.phones.landline).test(contact.phone)) return nothing;
  const reason = prospect ? "prospect" : member?.welcome_due_on ? "newcomer" : "member";
  const body = encodeURIComponent(t(`calls.sms.${reason}`, { sender: nameIn(branch) }));
  const number = encodeURIComponent(contact.phone).replace("%2B", "+");
  // Android reads the text after "?", and iOS after "&".
  return html`<div .style=${"margin-top: 0.4rem"}><a class="nowrap" href="sms:${number}?&body=${body}">${t("calls.send_sms")}</a></div>`;
}
