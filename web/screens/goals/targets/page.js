/** `/goals/targets`: a unit's targets. With `?goal=`, one target's breakdown, and with `?list=baselines`, the baselines. */

/** @import { Screen } from "../../../types.js" */
import { get } from "../../../api/client.js";
import { addressWith } from "../../../parts/address.js";
import { loadStyles } from "../../../parts/drawing.js";
import { html, nothing } from "../../../parts/html.js";
import { page } from "../../../parts/layout.js";
import { load, part } from "../../../parts/loading.js";
import { listMenu } from "../../../parts/menus.js";
import { goalAddress, isMeasured, nameOf, notMeasured } from "../../../subjects/goals/goal_card.js";
import { targetsAddress } from "../../../subjects/goals/target_links.js";
import { thisYear } from "../../../texts/formats.js";
import { t } from "../texts/index.js";
import { baselineCard } from "./baselines.js";
import { breakdownCard } from "./breakdown.js";
import { TargetForm } from "./form.js";
import { historyCard } from "./history.js";
import { rightsOf } from "./rights.js";

await loadStyles(new URL("targets.css", import.meta.url));

/** @param {number} chosen */
const yearMenu = (chosen) =>
  listMenu(
    t("goals.year"),
    [thisYear(), thisYear() + 1].map((year) => ({
      label: String(year),
      address: addressWith({ year }),
      isCurrent: year === chosen,
    })),
  );

/** @type {Screen} */
export default function targetsScreen(context) {
  const { unit, query } = context;
  if (!isMeasured(unit)) return () => page({ title: t("goals.title") }, notMeasured());
  // The targets of earlier years are settled.
  const view = { unit: unit.code, year: Number(query.get("year")) === thisYear() + 1 ? thisYear() + 1 : thisYear() };
  const rights = rightsOf(context);
  const targets = load(() => get("/metrics/targets", { query: view }));
  const goal = (rights.canEdit && query.get("goal")) || undefined;

  if (!goal && query.get("list") !== "baselines") {
    const form = new TargetForm(view, rights, targets);
    const back = { label: t("goals.all"), address: goalAddress({ ...view, year: thisYear() }) };
    const heading = { title: t("targets.heading", { year: String(view.year) }), subtitle: unit.name, back };
    return () =>
      page(
        { ...heading, actions: yearMenu(view.year) },
        part(targets, () => form.view()),
      );
  }

  const content = goal ? breakdownCard(view, goal) : baselineCard(view, rights.canAssign);
  const history = rights.isWithinReach ? historyCard(view, goal) : () => nothing;
  const heading = {
    title: goal ? t("targets.break_down_title", { goal: nameOf(goal) }) : t("targets.background"),
    subtitle: `${unit.name}, ${view.year}`,
    back: { label: t("targets.title"), address: targetsAddress(view) },
  };
  return () =>
    page(
      heading,
      part(targets, (shown) => html`${content(shown)}${history(shown.items)}`),
    );
}
