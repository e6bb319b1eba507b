/** The people whom a member can ask, with the details that they have chosen to show. */

import { get } from "../../api/client.js";
import { getUnit } from "../../api/session.js";
import { t } from "../../texts/app/index.js";
import { html, nothing } from "../../ui/html.js";
import { mailLink, phoneLink } from "../../ui/layout.js";

/**
 * Names one person and a way to reach them. The unit's `address` stands in if nobody shows a way.
 * @param {{name: string | null, phone: string | null, email: string | null}[]} people
 * @param {string | null | undefined} address
 */
export function whomToAsk(people, address) {
  const { name, phone, email } = people.find((person) => person.phone || person.email) ?? people[0] ?? {};
  const mail = email ?? address;
  const way = phone ? phoneLink(phone) : mail && mailLink(mail);
  return name || way ? html`${name ?? nothing}${name && way ? ", " : nothing}${way || nothing}` : null;
}

/** @param {Parameters<typeof whomToAsk>} contacts */
export function renderContactLine(...contacts) {
  const person = whomToAsk(...contacts);
  return person ? html`<span class="way">${t("me.ask")} ${person}</span>` : nothing;
}

/**
 * Returns the officers whom a unit's members are told to ask. Only its own members learn of any.
 * @param {string} unit
 */
export async function fetchOfficers(unit) {
  const [{ items }, { name }] = await Promise.all([get("/membership/me/contacts", {}), getUnit(unit)]);
  return items.filter((contact) => contact.relation === "officer" && contact.unit_name === name);
}
