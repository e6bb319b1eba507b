/** What a member can do for the party. */

/** @import { Screen } from "../../types.js" */
import { get } from "../../api/client.js";
import { page } from "../../parts/layout.js";
import { load } from "../../parts/loading.js";
import { columns } from "./cards.js";
import { conversationsCard } from "./conversations.js";
import { friendsCard } from "./friends.js";
import { hostingCard } from "./hosting.js";
import { tasksCard } from "./tasks.js";
import { t } from "./texts/index.js";
import { unconfirmedNotice } from "./unconfirmed.js";

/** @type {Screen} */
export default function help() {
  const own = load(() => get("/membership/me", {}));
  const friends = friendsCard();
  const first = [conversationsCard(own), tasksCard()];
  const second = [hostingCard(), friends];
  return () =>
    page(
      { title: t("me.help"), subtitle: t("me.help_about") },
      own.value?.confirmed_at === null ? [unconfirmedNotice(), friends()] : columns(first, second),
    );
}
