/** What a member can do for the party. */

/** @import { Screen } from "../../types.js" */
/** @import { Card } from "./cards.js" */
import { page } from "../../parts/layout.js";
import { t } from "../../texts/app/index.js";
import { columns } from "./cards.js";
import { conversationsCard } from "./conversations.js";
import { eveningCard } from "./evening.js";
import { proposalsCard } from "./proposals.js";
import { tasksCard, willingnessCard } from "./tasks.js";

/** @type {Screen} */
export default function help() {
  /** @type {Card[]} */
  const first = [tasksCard(), willingnessCard()];
  /** @type {Card[]} */
  const second = [eveningCard(), conversationsCard(), proposalsCard()];
  return () => page({ title: t("me.help"), subtitle: t("me.help_about") }, columns(first, second));
}
