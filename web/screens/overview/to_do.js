/**
 * The overview's to-do list. It has the to-dos that the mail service suggests for the week, some of which are
 * yearly steps. While the first day's checklist stands above the list, the list does not repeat its open steps.
 */

/** @import { loadWeek } from "../../features/week/week.js" */
import { renderMissingNotice } from "../../features/week/week.js";
import { html } from "../../ui/html.js";
import { button, card, emptyState, itemList } from "../../ui/layout.js";
import { rerender } from "../../ui/render.js";
import { renderResource } from "../../ui/resource.js";
/** @import { Content, Context, Unit } from "../../types.js" */
/** @import { Line } from "./checklists.js" */
import { buildUrl } from "../../ui/url.js";
import { toDoLines } from "./checklists.js";
import { t } from "./texts/index.js";

/** How many lines show until the user asks for more. */
const MAX_LINES = 3;
/**
 * By a step of the first day, the kind of to-do that asks for the same work, and is hidden while that step is open.
 * @type {Record<string, Mail["ToDo"]["kind"]>}
 */
const SAME_TO_DOS = { officers: "fill_role", activity: "plan_activity", course: "plan_course", targets: "set_targets" };

/**
 * Replaces a yearly step's explanation with its position, such as step 2 of 6, and a link to the whole checklist.
 * @type {(line: Line, steps: Line[]) => Line}
 */
function withPosition(line, steps) {
  const isStep = Boolean(line.state); // An ordinary to-do has no state.
  if (!isStep || steps.length < 2) return line;
  const params = {
    name: t("yearly_steps.title"),
    step: steps.findIndex(({ key }) => key === line.key) + 1,
    count: steps.length,
  };
  const all = html`<a class="nowrap" href=${buildUrl("/", { list: "yearly_steps" })}>${t("week.all_steps")}</a>`;
  return { ...line, description: html`${t("week.step", params)} ${all}` };
}

/** @type {(week: Mail["WeekResponse"], firstDay: Line[], unit: Unit) => Line[]} */
function listLines(week, firstDay, unit) {
  const repeatedKinds = firstDay.filter(({ state }) => state === "open").map(({ key }) => SAME_TO_DOS[key]);
  const toDos = week.to_dos.filter(({ kind }) => !repeatedKinds.includes(kind));
  const yearlySteps = toDoLines(week.yearly_steps ?? [], unit);
  return toDoLines(toDos, unit).map((line) => withPosition(line, yearlySteps));
}

/**
 * Returns the function that renders the list. Its argument has the lines of the first day, or none if that is not shown.
 * @type {(context: Context, week: ReturnType<typeof loadWeek>) => (firstDay: Line[]) => Content}
 */
export function createToDoCard({ unit }, week) {
  let showsAll = false;
  const toggle = () => {
    showsAll = !showsAll;
    rerender();
  };
  return (firstDay) => {
    const lines = week.value ? listLines(week.value, firstDay, unit) : [];
    const isBelowChecklist = firstDay.length > 0;
    // "Nothing is waiting for you" would contradict the checklist.
    if (isBelowChecklist && !lines.length && !week.value?.missing.length) return null;
    const extraCount = lines.length - MAX_LINES;
    const label = t(showsAll ? "week.fewer" : "week.more", { count: extraCount });
    const actions = extraCount > 0 && button(label, toggle, { variant: "tertiary" });
    const shownLines = showsAll ? lines : lines.slice(0, MAX_LINES);
    const shown = shownLines.map((line, index) => ({
      ...line,
      trailing: line.action(index === 0 && !isBelowChecklist),
    }));
    // `missing` names the services that did not answer, and `not_started` means that the unit has no members.
    const list = renderResource(week, ({ missing, not_started }) => {
      if (lines.length || missing.length) return html`${renderMissingNotice(missing)}${itemList(shown)}`;
      return emptyState(t(not_started ? "week.not_started" : "week.nothing"));
    });
    return card({ title: t("week.title"), actions }, html`<div class="week">${list}</div>`);
  };
}
