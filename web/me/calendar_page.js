/** A member's meetings and courses. */

/** @import { Screen } from "../frame/types.js" */
/** @import { Card } from "./cards.js" */
import { page } from "../parts/layout.js";
import { t } from "../texts/text.js";
import { columns } from "./cards.js";

/** @type {Screen} */
export default function calendar() {
  /** @type {Card[]} */
  const first = [];
  /** @type {Card[]} */
  const second = [];
  return () => page({ title: t("me.calendar") }, columns(first, second));
}
