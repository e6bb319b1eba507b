/**
 * The first day is the checklist with which a unit starts to use Samtal. The unit's own chairs see it in place of the
 * goals until it is over. They can do or skip every step, in any order. Other users get the ordinary overview.
 *
 * The first day is over as soon as no step is open. The browser that sees this tells the mail service, so that the
 * checklist does not return if a step comes undone, for example when a role becomes vacant.
 */

/** @import { Content, Context, Unit } from "../../types.js" */
/** @import { Line } from "./checklists.js" */
/** @import { Step } from "./first_steps.js" */
import { get } from "../../api/client.js";
import { PARTY } from "../../api/session.js";
import { addDays, today } from "../../texts/formats.js";
import { icon } from "../../ui/icon.js";
import { button, card } from "../../ui/layout.js";
import { createResource } from "../../ui/resource.js";
import { renderChecklist, setSkipped } from "./checklists.js";
import { t } from "./texts/index.js";

/** The mail service stores that the first day is over as a skipped step with this key. */
const WHOLE_CHECKLIST = "first_day";
const NEW_UNIT_DAYS = 90;
const MAX_NAMES = 5;

/**
 * Whether a district or a branch held an activity long enough ago to be at work, whatever it has left undone.
 * The party never is, because no activity makes up for a missing fee or privacy notice.
 * @param {string} unit
 */
async function isEstablished(unit) {
  if (unit === PARTY) return false;
  const to = addDays(today(), -NEW_UNIT_DAYS);
  const { items } = await get("/campaign/activities", { query: { unit, status: "held", to, limit: 1 } });
  return items.length > 0;
}

/** @type {(step: Step, skipped: string[]) => Line["state"]} */
function stateOf({ key, isDone }, skipped) {
  if (isDone) return "done";
  return skipped.includes(key) ? "skipped" : "open";
}

/** @type {(step: Step, skipped: string[]) => Line} */
function stepLine(step, skipped) {
  const { key, href, words, remaining = [] } = step;
  const units = remaining.slice(0, MAX_NAMES).join(", ") + (remaining.length > MAX_NAMES ? " …" : "");
  const remainingText = remaining.length ? t("first_day.remaining", { units }) : "";
  return {
    key,
    state: stateOf(step, skipped),
    leading: icon("list-checks"),
    title: t(`first_day.${key}`),
    description: `${t(`first_day.${key}.about`, words)} ${remainingText}`,
    action: (isMain) => button(t(`first_day.${key}.action`), href, { variant: isMain ? "primary" : "secondary" }),
  };
}

/**
 * Returns a line for each step, or none if the first day is over.
 * @type {(unit: Unit) => Promise<Line[]>}
 */
async function fetchLines(unit) {
  // This read shares the request of the to-do list, which also reports its failure. An established unit need not wait for it.
  const pendingWeek = get("/mail/week", { query: { unit: unit.code } }).catch(() => null);
  if (await isEstablished(unit.code)) return [];
  const week = await pendingWeek;
  const skipped = week?.skipped ?? [];
  if (!week || skipped.includes(WHOLE_CHECKLIST)) return [];
  const { readSteps } = await import("./first_steps.js");
  const steps = await readSteps(unit);
  const lines = steps.map((step) => stepLine(step, skipped));
  if (lines.some(({ state }) => state === "open")) return lines;
  await setSkipped(unit, WHOLE_CHECKLIST, true);
  return [];
}

/**
 * Starts to load the checklist's lines. Returns null unless the user is one of the unit's own chairs.
 * @param {Context} context
 */
export function loadFirstDay({ session, unit }) {
  const isOwnChair = unit.code === session.unit.code && session.scopes.includes("access:settings");
  return isOwnChair && unit.kind !== "association" ? createResource(() => fetchLines(unit)) : null;
}

/** @type {(lines: Line[], context: Context) => Content} */
export function renderFirstDayCard(lines, context) {
  const { unit } = context;
  const openCount = lines.filter(({ state }) => state === "open").length;
  /**
   * Skipping the last open step removes the checklist with its buttons, so a notice offers to undo it.
   * @param {string} step
   */
  function outcomeOfSkipping(step) {
    if (openCount > 1) return;
    const undo = async () => {
      await setSkipped(unit, step, false);
      await setSkipped(unit, WHOLE_CHECKLIST, false);
    };
    return { successMessage: t("first_day.finished"), undo };
  }
  return card({ title: t("first_day.title") }, renderChecklist(lines, context, outcomeOfSkipping));
}
