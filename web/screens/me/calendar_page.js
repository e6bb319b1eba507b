/** A member's activities and courses, and the latest mailings. */

/** @import { Screen } from "../../types.js" */
/** @import { Card } from "./cards.js" */
import { page } from "../../parts/layout.js";
import { activitiesCard } from "./activities.js";
import { columns } from "./cards.js";
import { coursesCard } from "./courses.js";
import { introductionCard } from "./introduction.js";
import { newsCard } from "./news.js";
import { t } from "./texts/index.js";

/** @type {Screen} */
export default function calendar() {
  /** @type {Card[]} */
  const first = [activitiesCard(), newsCard()];
  /** @type {Card[]} */
  const second = [coursesCard(), introductionCard()];
  return () => page({ title: t("me.calendar") }, columns(first, second));
}
