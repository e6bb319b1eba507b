/** The people whom a member can ask, with the details that they have chosen to show. */

import { html, nothing } from "../../parts/html.js";
import { mailLink, phoneLink } from "../../parts/layout.js";
import { t } from "../../texts/app/index.js";

/**
 * Names one person and a way to reach them. The unit's `address` stands in if nobody shows a way.
 * @param {{name: string | null, phone: string | null, email: string | null}[]} people
 * @param {string | null | undefined} address
 */
export function askLine(people, address) {
  const { name, phone, email } = people.find((each) => each.phone || each.email) ?? people[0] ?? {};
  const mail = email ?? address;
  const way = phone ? phoneLink(phone) : mail && mailLink(mail);
  if (!name && !way) return nothing;
  return html`<span class="way">${t("me.ask")} ${name ?? nothing}${name && way ? ", " : nothing}${way || nothing}</span>`;
}
