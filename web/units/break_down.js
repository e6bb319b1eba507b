/** Divides one of a unit's targets among the units below it, by their numbers of members. */

import { get, post } from "../api/client.js";
import { nameOf } from "../goals/goal_card.js";
import { openForm } from "../parts/form.js";
import { html } from "../parts/html.js";
import { button } from "../parts/layout.js";
import { load } from "../parts/loading.js";
import { askAndAct } from "../parts/notice.js";
import { formatNumber, thisYear } from "../texts/formats.js";
import { t } from "../texts/text.js";

/**
 * @param {string} unit
 * @param {string} key
 * @param {boolean} preview
 */
const divide = (unit, key, preview) =>
  post("/metrics/targets/{key}/{year}/{unit}/break-down", {
    path: { key, year: thisYear(), unit },
    body: { by: "members", preview },
  });

/** @param {Metrics["BreakDownResponse"]} preview */
function consequence({ target, children }) {
  const zeros = children.filter((child) => child.target === 0).length;
  const replaced = children.filter((child) => child.previous !== null && child.previous !== child.target).length;
  return html`${t("units.divided", { target: formatNumber(target), count: children.length })}
    ${zeros ? html`<b>${t("units.zeros", { count: zeros })}</b>` : ""}
    ${replaced ? t("units.replaced", { count: replaced }) : ""} ${t("units.final")}`;
}

/**
 * Asks which target to divide. Returns what the units would get, or undefined if the user cancels.
 * @param {string} unit
 * @param {Metrics["ListedTarget"][]} targets
 */
async function choose(unit, targets) {
  const choices = targets.map(({ key, target, broken_down }) => ({
    value: key,
    label: nameOf(key),
    hint: t(broken_down ? "units.is_divided" : "units.undivided", { target: formatNumber(target ?? 0) }),
  }));
  const value = targets.find((each) => !each.broken_down)?.key;
  /** @type {Metrics["BreakDownResponse"] | undefined} */
  let preview;
  await openForm({
    title: t("units.break_down"),
    submit: t("units.continue"),
    fields: (fields) => fields.choices("key", t("units.which_goal"), choices, { value }),
    save: async (values) => {
      preview = await divide(unit, values.text("key"), true);
    },
    explain: (error) => (error.errors.by ? t("units.no_members") : undefined),
  });
  return preview;
}

/** @param {Parameters<typeof choose>} parts */
async function breakDown(...parts) {
  const preview = await choose(...parts);
  if (!preview) return;
  const goal = nameOf(preview.key);
  const question = { title: goal, consequence: consequence(preview), action: t("units.divide"), isDestructive: false };
  await askAndAct(question, async () => {
    await divide(preview.unit, preview.key, false);
    return { done: t("units.broken_down", { goal }) };
  });
}

/**
 * Loads the unit's targets, and returns the function that draws the button. Without a target, there is none.
 * @param {string} unit
 * @param {"primary" | "secondary"} variant
 */
export function breakDownButton(unit, variant) {
  const targets = load(async () => {
    const { items } = await get("/metrics/targets", { query: { unit, year: thisYear() } });
    return items.filter((each) => each.divisible && each.target);
  });
  return () => {
    const { value } = targets;
    if (!value?.length) return null;
    return button(t("units.break_down"), () => breakDown(unit, value), { variant, icon: "target" });
  };
}
