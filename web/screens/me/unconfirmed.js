import { get } from "../../api/client.js";
import { html, nothing } from "../../parts/html.js";
import { button, card } from "../../parts/layout.js";
import { load } from "../../parts/loading.js";
import { t } from "../../texts/app/index.js";

/** Tells a member who joined by themselves what they wait for. */
export const unconfirmedNotice = () => html`<p class="ds-alert" data-color="info">${t("me.unconfirmed")}</p>`;

/** Starts to load the fee, and returns the function that draws the way to the payment page. */
export function paymentCard() {
  const fee = load(() => get("/membership/joining/fee", {}));
  return () => {
    const { fee_text, payment_url } = fee.value ?? {};
    if (!payment_url) return nothing;
    return card(
      { title: t("me.first_fee") },
      html`${fee_text ? html`<p>${fee_text}</p>` : nothing}
        <div class="buttons">${button(t("me.pay"), payment_url)}</div>`,
    );
  };
}
