/** A member's first page: their next step, their contacts, what happens near them, and what the party asks and tells. */

/** @import { Screen } from "../../types.js" */
/** @import { Card } from "./cards.js" */
import { get } from "../../api/client.js";
import { html, nothing } from "../../parts/html.js";
import { page } from "../../parts/layout.js";
import { load } from "../../parts/loading.js";
import { lockedRoles } from "../../subjects/roles/own_roles.js";
import { t } from "../../texts/app/index.js";
import { nearCard } from "./activities.js";
import { bounceNotice } from "./bounce.js";
import { columns } from "./cards.js";
import { contactsCard } from "./contacts.js";
import { askFriendCard } from "./friends.js";
import { recipientCard } from "./harassment.js";
import { leadingCard } from "./leading.js";
import { newsCard } from "./news.js";
import { nextStepCard } from "./next_step.js";
import { questionsCard } from "./questions.js";
import { trialCard } from "./trial.js";
import { paymentCard, unconfirmedNotice } from "./unconfirmed.js";

/** @type {Screen} */
export default function home({ session }) {
  const own = load(() => get("/membership/me", {}));
  /** @type {Card[]} */
  const first = [recipientCard(), leadingCard(), nextStepCard(), contactsCard(), nearCard()];
  /** @type {Card[]} */
  const second = [askFriendCard(), questionsCard(), newsCard(), trialCard()];
  const payment = paymentCard();
  return () => {
    const name = own.value?.name?.split(" ")[0];
    const notice =
      own.value?.confirmed_at === null ? [unconfirmedNotice(), own.value.paid_until ? nothing : payment()] : nothing;
    return page(
      { title: name ? t("me.hello", { name }) : t("me.title"), tabTitle: t("me.title") },
      html`${lockedRoles(session)}${bounceNotice(own.value, session)}${notice}${columns(first, second)}`,
    );
  };
}
