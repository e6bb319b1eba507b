/** A member's activities and courses. */

/** @import { Screen } from "../../types.js" */
/** @import { Card } from "./cards.js" */
import { page } from "../../parts/layout.js";
import { t } from "../../texts/app/index.js";
import { activitiesCard } from "./activities.js";
import { subscriptionCard } from "./calendar.js";
import { columns } from "./cards.js";
import { coursesCard } from "./courses.js";

/** @type {Screen} */
export default function calendar() {
  /** @type {Card[]} */
  const first = [activitiesCard()];
  /** @type {Card[]} */
  const second = [coursesCard(), subscriptionCard()];
  return () => page({ title: t("me.calendar") }, columns(first, second));
}
