/** Asks a member for this year's fee. At a desk, a code takes the payment link to their phone. */

import { thisYear } from "../../texts/formats.js";
import { openDialog } from "../../ui/dialog.js";
import { html, nothing } from "../../ui/html.js";
import { icon } from "../../ui/icon.js";
import { button, card } from "../../ui/layout.js";
import { codePicture } from "../../ui/share.js";
import { t } from "./texts/index.js";

/** @typedef {{fee_text?: string | null, payment_url?: string | null}} Fee */

const title = () => t("me.fee", { year: String(thisYear()) });

/** @type {(fee: Fee, heading?: unknown) => unknown} */
const renderPayment = ({ fee_text, payment_url }, heading) => html`<div class="fee"><div>
  ${heading}
  ${fee_text ? html`<p><b>${fee_text}</b></p>` : nothing}
  <p class="soft">${t("me.no_payment", { year: String(thisYear()) })}</p>
  ${payment_url ? html`<div class="main-action">${button(t("me.pay"), payment_url, { variant: "primary" })}</div>` : nothing}
</div>${payment_url ? codePicture(payment_url) : nothing}</div>`;

/**
 * For a newcomer who has never paid.
 * @param {Fee} fee
 */
export const renderPaymentCard = (fee) => card({}, renderPayment(fee, html`<h2>${title()}</h2>`));

/**
 * The row that asks any other member, if they owe the fee.
 * @param {Membership["MeResponse"] | undefined} me
 * @param {Fee} fee
 */
export function feeRows(me, fee = {}) {
  if (!me?.is_asked_to_pay) return [];
  // Nothing suggests that this party has a fee.
  if (!fee.fee_text && !fee.payment_url && !me.paid_until) return [];
  const open = () => openDialog(title(), () => renderPayment(fee));
  const trailing = button(t(fee.payment_url ? "me.pay_short" : "me.news.read"), open, { ariaContext: title() });
  return [
    {
      leading: icon("wallet"),
      title: title(),
      description: fee.fee_text && html`<span class="topic">${fee.fee_text}</span>`,
      trailing,
    },
  ];
}
