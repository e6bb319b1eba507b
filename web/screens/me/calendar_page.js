/** A member's activities and courses, and the latest mailings. */

/** @import { Screen } from "../../types.js" */
/** @import { Card } from "./cards.js" */
import { page } from "../../ui/layout.js";
import { createActivitiesCard } from "./activities.js";
import { renderColumns } from "./cards.js";
import { createOwnCoursesCard } from "./courses.js";
import { createIntroductionCard } from "./introduction.js";
import { createNewsCard } from "./news.js";
import { t } from "./texts/index.js";

/** @type {Screen} */
export default function calendar() {
  /** @type {Card[]} */
  const first = [createActivitiesCard(), createNewsCard()];
  /** @type {Card[]} */
  const second = [createOwnCoursesCard(), createIntroductionCard()];
  return () => page({ title: t("me.calendar") }, renderColumns(first, second));
}
