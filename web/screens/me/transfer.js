/** Offers a member who has entered a postal address in another town the way to ask for a transfer. */

import { fetchContactAddress } from "../../features/mail/contact_address.js";
import { html, nothing } from "../../ui/html.js";
import { createStaticResource } from "../../ui/resource.js";
import { t } from "./texts/index.js";

/** @typedef {Membership["MeResponse"]} Me */

/** @type {(a: string | null, b: string) => boolean} */
const isSame = (a, b) => a?.toLowerCase() === b.toLowerCase();

export class TransferOffer {
  /** The town that the member has just entered. */
  #town = "";
  /** @type {{value?: Membership["ContactAddressResponse"] | null | undefined} | null} */
  #contact = null;

  /**
   * Makes the offer if the saved changes have a new town, unless the member's unit is named after that town.
   * @param {Me} before
   * @param {Membership["MePatch"]} changes
   */
  showIfMoved(before, { city }) {
    if (!city || isSame(before.city, city) || isSame(before.unit_name, city)) return;
    this.#town = city;
    this.#contact = createStaticResource(() => fetchContactAddress(before.unit));
  }

  /**
   * Renders nothing once the change is undone. No other country has a unit to transfer to.
   * @param {Me} me
   */
  render({ city, country, unit_name: unit }) {
    if (!city || city !== this.#town || country) return nothing;
    const email = this.#contact?.value?.email;
    const texts = [t("me.transfer.subject"), t("me.transfer.mail", { town: city, unit })];
    const [subject, body] = texts.map(encodeURIComponent);
    const howToAsk = email
      ? html`<a href="mailto:${encodeURIComponent(email)}?subject=${subject}&body=${body}">${t("me.transfer.ask", { email })}</a>`
      : t("me.transfer.contacts");
    return html`<p class="ds-alert anywhere" data-color="info">${t("me.transfer.offer", { town: city, unit })} ${howToAsk}</p>`;
  }
}
