/**
 * "The first day" is the checklist with which the party, a district or a branch starts to use the application, with
 * steps such as importing the members and appointing officers. The unit's own chairs see it on the overview, in place of
 * the goals. They can do or skip the steps in any order, and a step that is neither done nor skipped is "open".
 *
 * The checklist is no longer shown once either of these is true:
 *
 * - No step is open. The browser that sees this tells the server, so that the checklist does not return later, for
 *   example when a role becomes vacant.
 * - The unit is established, which means that it held an activity at least 90 days ago.
 *
 * The server keeps the skipped steps together with the unit's weekly to-do list, at `/mail/week`.
 */

/** @import { Content, Context, Unit } from "../../types.js" */
/** @import { Line } from "./checklists.js" */
/** @import { Step } from "./first_steps.js" */
import { get } from "../../api/client.js";
import { PARTY } from "../../api/session.js";
import { addDays, today } from "../../texts/formats.js";
import { icon } from "../../ui/icon.js";
import { button, card } from "../../ui/layout.js";
import { runMutation } from "../../ui/mutation.js";
import { createResource } from "../../ui/resource.js";
import { renderChecklist, setSkipped } from "./checklists.js";
import { t } from "./texts/index.js";

/** The server stores that the whole checklist is finished as a skipped step with this key. */
const WHOLE_CHECKLIST = "first_day";
const ESTABLISHED_AFTER_DAYS = 90;
const MAX_UNIT_NAMES = 5;

/**
 * The party never counts as established, because its steps include publishing the membership fee and the privacy notice,
 * which are needed however long it has been active.
 * @param {string} unit
 */
async function isEstablished(unit) {
  if (unit === PARTY) return false;
  const lastDay = addDays(today(), -ESTABLISHED_AFTER_DAYS);
  const { items } = await get("/campaign/activities", { query: { unit, status: "held", to: lastDay, limit: 1 } });
  return items.length > 0;
}

/**
 * @param {Step} step
 * @param {string[]} skippedKeys
 * @returns {Line["state"]}
 */
function stateOf({ key, isDone }, skippedKeys) {
  if (isDone) return "done";
  return skippedKeys.includes(key) ? "skipped" : "open";
}

/**
 * Names the units for which a step remains to be done, such as the branches that still need a chair.
 * @param {Step} step
 */
function describeRemainingUnits({ remainingUnitNames: names = [] }) {
  if (!names.length) return "";
  const firstNames = names.slice(0, MAX_UNIT_NAMES).join(", ");
  const ellipsis = names.length > MAX_UNIT_NAMES ? " …" : "";
  return t("first_day.remaining", { units: firstNames + ellipsis });
}

/**
 * Returns a step's row in the checklist.
 * @param {Step} step
 * @param {string[]} skippedKeys
 * @returns {Line}
 */
function stepLine(step, skippedKeys) {
  const { key, href, textParams } = step;
  return {
    key,
    state: stateOf(step, skippedKeys),
    leading: icon("list-checks"),
    title: t(`first_day.${key}`),
    description: `${t(`first_day.${key}.about`, textParams)} ${describeRemainingUnits(step)}`,
    action: (isPrimary) => button(t(`first_day.${key}.action`), href, { variant: isPrimary ? "primary" : "secondary" }),
  };
}

/**
 * Returns the checklist's rows, or none if it is not to be shown. If no step is open, this stores that it is finished.
 * @param {Unit} unit
 * @returns {Promise<Line[]>}
 */
async function fetchLinesOrFinish(unit) {
  // The overview's to-do card makes this request too, and shows any error. The API client sends identical requests only
  // once if they are made together, so it is started now, although an established unit does not wait for it.
  const pendingWeek = get("/mail/week", { query: { unit: unit.code } }).catch(() => null);
  if (await isEstablished(unit.code)) return [];
  const week = await pendingWeek;
  if (!week) return [];
  const skippedKeys = week.skipped ?? [];
  if (skippedKeys.includes(WHOLE_CHECKLIST)) return [];
  const { fetchSteps } = await import("./first_steps.js");
  const steps = await fetchSteps(unit);
  const lines = steps.map((step) => stepLine(step, skippedKeys));
  if (lines.some(({ state }) => state === "open")) return lines;
  await setSkipped(unit, [WHOLE_CHECKLIST], true);
  return [];
}

/**
 * Starts to load the checklist's rows, or returns null if the user is not to see the checklist.
 * @param {Context} context
 */
export function loadFirstDay({ session, unit }) {
  const isChair = session.scopes.includes("access:settings"); // Only a chair has this permission.
  const isOwnUnit = unit.code === session.unit.code;
  if (!isChair || !isOwnUnit) return null;
  // An association is a small unit within a branch, and has no steps.
  if (unit.kind === "association") return null;
  return createResource(() => fetchLinesOrFinish(unit));
}

/**
 * @param {Line[]} lines
 * @param {Context} context
 * @returns {Content}
 */
export function renderFirstDayCard(lines, context) {
  const { unit } = context;
  const openCount = lines.filter(({ state }) => state === "open").length;
  const skip = openCount > 1 ? undefined : (/** @type {string} */ key) => skipLastStep(unit, key);
  return card({ title: t("first_day.title") }, renderChecklist(lines, context, skip));
}

/**
 * Skipping the last open step removes the checklist with its buttons, so a toast offers to undo that.
 * @param {Unit} unit
 * @param {string} key
 */
function skipLastStep(unit, key) {
  const keys = [key, WHOLE_CHECKLIST];
  return runMutation(async () => {
    await setSkipped(unit, keys, true);
    return { successMessage: t("first_day.finished"), undo: () => setSkipped(unit, keys, false) };
  });
}
