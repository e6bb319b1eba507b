/** What a member can do for the party. */

/** @import { Screen } from "../../types.js" */
import { get } from "../../api/client.js";
import { page } from "../../ui/layout.js";
import { createResource } from "../../ui/resource.js";
import { renderColumns } from "./cards.js";
import { createConversationsCard } from "./conversations.js";
import { createFriendsCard } from "./friends.js";
import { createHostingCard } from "./hosting.js";
import { createTasksCard } from "./tasks.js";
import { t } from "./texts/index.js";
import { renderUnconfirmedNotice } from "./unconfirmed.js";

/** @type {Screen} */
export default function help() {
  const meResource = createResource(() => get("/membership/me", {}));
  const renderFriends = createFriendsCard();
  const first = [createConversationsCard(meResource), createTasksCard()];
  const second = [createHostingCard(), renderFriends];
  return () =>
    page(
      { title: t("me.help"), subtitle: t("me.help_about") },
      meResource.value?.confirmed_at === null
        ? [renderUnconfirmedNotice(), renderFriends()]
        : renderColumns(first, second),
    );
}
