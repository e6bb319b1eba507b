/** `/goals/targets`: a unit's targets. With `?goal=`, one target's breakdown, and with `?list=baselines`, the baselines. */

/** @import { Screen } from "../../../types.js" */
import { get } from "../../../api/client.js";
import { goalName, goalUrl, isMeasured, renderNotMeasured } from "../../../features/goals/goal_card.js";
import { targetsUrl } from "../../../features/goals/target_links.js";
import { thisYear } from "../../../texts/formats.js";
import { html, nothing } from "../../../ui/html.js";
import { page } from "../../../ui/layout.js";
import { listMenu } from "../../../ui/menus.js";
import { loadStyles } from "../../../ui/render.js";
import { createResource, renderResource } from "../../../ui/resource.js";
import { currentUrlWith } from "../../../ui/url.js";
import { t } from "../texts/index.js";
import { createBaselineCard } from "./baselines.js";
import { createBreakdownCard } from "./breakdown.js";
import { TargetForm } from "./form.js";
import { createTargetHistoryCard } from "./history.js";
import { rightsOf } from "./rights.js";

await loadStyles(new URL("targets.css", import.meta.url));

/** @param {number} chosen */
const renderYearMenu = (chosen) =>
  listMenu(
    t("goals.year"),
    [thisYear(), thisYear() + 1].map((year) => ({
      label: String(year),
      href: currentUrlWith({ year }),
      isCurrent: year === chosen,
    })),
  );

/** @type {Screen} */
export default function targetsScreen(context) {
  const { unit, query } = context;
  if (!isMeasured(unit)) return () => page({ title: t("goals.title") }, renderNotMeasured());
  // The targets of earlier years are settled.
  const unitAndYear = {
    unit: unit.code,
    year: Number(query.get("year")) === thisYear() + 1 ? thisYear() + 1 : thisYear(),
  };
  const rights = rightsOf(context);
  const targets = createResource(() => get("/metrics/targets", { query: unitAndYear }));
  const goal = (rights.canEdit && query.get("goal")) || undefined;

  if (!goal && query.get("list") !== "baselines") {
    const form = new TargetForm(unitAndYear, rights, targets);
    const back = { label: t("goals.all"), href: goalUrl({ ...unitAndYear, year: thisYear() }) };
    const heading = { title: t("targets.heading", { year: String(unitAndYear.year) }), subtitle: unit.name, back };
    return () =>
      page(
        { ...heading, actions: renderYearMenu(unitAndYear.year) },
        renderResource(targets, () => form.render()),
      );
  }

  const renderContent = goal
    ? createBreakdownCard(unitAndYear, goal)
    : createBaselineCard(unitAndYear, rights.canAssign, targets);
  const renderHistory = rights.isWithinReach ? createTargetHistoryCard(unitAndYear, goal) : () => nothing;
  const heading = {
    title: goal ? t("targets.break_down_title", { goal: goalName(goal) }) : t("targets.background"),
    subtitle: `${unit.name}, ${unitAndYear.year}`,
    back: { label: t("targets.title"), href: targetsUrl(unitAndYear) },
  };
  return () =>
    page(
      heading,
      renderResource(targets, (shown) => html`${renderContent(shown)}${renderHistory(shown.items)}`),
    );
}
