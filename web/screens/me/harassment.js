/** Whom a member can contact about harassment. */

import { get } from "../../api/client.js";
import { html } from "../../parts/html.js";
import { card, rows } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { addressRow } from "./contacts.js";
import { t } from "./texts/index.js";

/** @param {Membership["HarassmentContacts"]} contacts */
function content({ text, addresses }) {
  const fallback = t(addresses.length ? "harassment.default" : "harassment.no_address");
  return html`<p class="prose anywhere">${text ?? fallback}</p>
    ${rows(addresses.map(addressRow))}<p class="soft">${t("harassment.danger")}</p>`;
}

export function harassmentCard() {
  const contacts = load(() => get("/membership/me/harassment-contacts", {}));
  return () => card({ title: t("harassment.card") }, part(contacts, content));
}
