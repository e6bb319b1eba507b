/** Why a unit needs support. The overview and the list of units show the same reasons. */

import { t } from "../texts/app/index.js";
import { FIRST_LEADER, roleInSentence } from "../texts/roles.js";

/**
 * Returns the reasons as short texts, the most serious first.
 * @param {Membership["NeedResponse"]} need
 */
export function reasonsOf(need) {
  const [vacancy, ...more] = need.vacancies;
  const vacancies = more.length
    ? t("units.vacancies", { count: need.vacancies.length })
    : vacancy && t("units.vacancy", { role: roleInSentence(vacancy) });
  return [
    need.lacks_chair && t("units.vacancy", { role: roleInSentence(FIRST_LEADER) }),
    need.silent && t("units.silent"),
    vacancies,
    need.members < need.members_a_year_ago && t("units.shrinking"),
  ].flatMap((reason) => reason || []);
}
