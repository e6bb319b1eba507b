/** `/doors/import`: areas from a file of election districts, or from a list of addresses. */

/** @import { Screen } from "../../../types.js" */
import { addressOf } from "../../../parts/address.js";
import { html, nothing } from "../../../parts/html.js";
import { button, card, page } from "../../../parts/layout.js";
import { t } from "../../../texts/app/index.js";
import { programme } from "../../../texts/programme.js";
import { openAddressForm } from "./addresses.js";
import { Districts } from "./districts.js";

/** @type {Screen} */
export default function importAreas({ unit }) {
  const districts = new Districts(unit);
  const back = { label: t("tab.doors"), address: addressOf("/doors") };
  const addresses = () => html`<p>${t("addresses.about")}</p>
    <div class="buttons">${button(t("addresses.title"), () => openAddressForm(unit.code))}</div>`;
  return () =>
    page(
      { title: t("districts.page"), back },
      districts.listView() ??
        html`<div class="columns wide">
          ${programme.country.projection ? card({ title: t("districts.title") }, districts.fileView()) : nothing}
          ${card({ title: t("addresses.heading") }, addresses())}
        </div>`,
    );
}
