/** Whom a member can contact about harassment. */

import { get } from "../../api/client.js";
import { html } from "../../ui/html.js";
import { card, itemList } from "../../ui/layout.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { addressRow } from "./contacts.js";
import { t } from "./texts/index.js";

/** @param {Membership["HarassmentContacts"]} contacts */
function renderContent({ text, addresses }) {
  const fallback = t(addresses.length ? "harassment.default" : "harassment.no_address");
  return html`<p class="prose anywhere">${text ?? fallback}</p>
    ${itemList(addresses.map(addressRow))}<p class="soft">${t("harassment.danger")}</p>`;
}

export function createHarassmentCard() {
  const contacts = createResource(() => get("/membership/me/harassment-contacts", {}));
  return () => card({ title: t("harassment.card") }, renderResource(contacts, renderContent));
}
