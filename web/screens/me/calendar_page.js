/** A member's meetings and courses. */

/** @import { Screen } from "../../types.js" */
/** @import { Card } from "./cards.js" */
import { page } from "../../parts/layout.js";
import { t } from "../../texts/app/index.js";
import { subscriptionCard } from "./calendar.js";
import { columns } from "./cards.js";
import { coursesCard } from "./courses.js";
import { meetingsCard } from "./meetings.js";

/** @type {Screen} */
export default function calendar() {
  /** @type {Card[]} */
  const first = [meetingsCard()];
  /** @type {Card[]} */
  const second = [coursesCard(), subscriptionCard()];
  return () => page({ title: t("me.calendar") }, columns(first, second));
}
