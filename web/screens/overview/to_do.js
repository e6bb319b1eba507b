/**
 * The overview's to-do list. It has the to-dos that the mail service suggests for the week, some of which are
 * yearly steps. For those who set Samtal up, it also has the next step of the first day, which the browser works out
 * by itself. Both a to-do and a step are turned into a `Line`, so that they are drawn alike.
 */

/** @import { Content, Context, Unit } from "../../types.js" */
/** @import { ChecklistName, Line } from "./checklists.js" */
/** @import { Step } from "./first_steps.js" */
import { addressOf } from "../../parts/address.js";
import { redraw } from "../../parts/drawing.js";
import { html } from "../../parts/html.js";
import { button, card, empty, rows } from "../../parts/layout.js";
import { part } from "../../parts/loading.js";
/** @import { loadWeek } from "../../subjects/week/week.js" */
import { missingNotice } from "../../subjects/week/week.js";
import { CHECKLIST_TITLES, firstDayLines, isEmptyInstallation, toDoLines } from "./checklists.js";
/** @import { loadFirstSteps } from "./first_day_cache.js" */
import { t } from "./texts/index.js";

/** How many lines show until the user asks for more. */
const MAX_LINES = 3;
/** By a step of the first day, the kind of to-do that asks for the same work, and is hidden while that step is next. @type {Record<string, Mail["ToDo"]["kind"]>} */
const SAME_TO_DOS = { officers: "fill_role", activity: "plan_activity", course: "plan_course", targets: "set_targets" };

/**
 * Replaces a step's explanation with its position, such as step 2 of 6, and a link to the whole checklist.
 * @type {(line: Line, list: ChecklistName, steps: Line[]) => Line}
 */
function withPosition(line, list, steps) {
  const isStep = Boolean(line.state); // An ordinary to-do has no state.
  if (!isStep || steps.length < 2) return line;
  const words = {
    name: t(CHECKLIST_TITLES[list]),
    step: steps.findIndex(({ key }) => key === line.key) + 1,
    count: steps.length,
  };
  const all = html`<a class="nowrap" href=${addressOf("/", { list })}>${t("week.all_steps")}</a>`;
  return { ...line, about: html`${t("week.step", words)} ${all}` };
}

/**
 * Returns the week's to-dos, with the next step of the first day among them.
 * @type {(week: Mail["WeekResponse"], firstSteps: Step[] | undefined, unit: Unit) => Line[]}
 */
function listLines(week, firstSteps, unit) {
  const firstDay = firstSteps ? firstDayLines(firstSteps, week, unit) : [];
  const nextStep = firstDay.find(({ state }) => state === "open");
  const toDos = week.to_dos.filter(({ kind }) => kind !== SAME_TO_DOS[nextStep?.key ?? ""]);
  const yearlySteps = toDoLines(week.yearly_steps ?? [], unit);
  const lines = toDoLines(toDos, unit).map((line) => withPosition(line, "yearly_steps", yearlySteps));
  // An empty installation shows the whole checklist instead, in `firstDayCard`.
  if (nextStep && !isEmptyInstallation(firstDay)) {
    // The step takes the last of the lines that always show, so that the most urgent to-dos stay first.
    lines.splice(MAX_LINES - 1, 0, withPosition(nextStep, "first_day", firstDay));
  }
  return lines;
}

/**
 * Returns the function that draws the list.
 * @type {(context: Context, week: ReturnType<typeof loadWeek>, firstSteps: ReturnType<typeof loadFirstSteps>) => () => Content}
 */
export function toDoCard({ unit }, week, firstSteps) {
  let showsAll = false;
  const toggle = () => {
    showsAll = !showsAll;
    redraw();
  };
  return () => {
    const lines = week.value ? listLines(week.value, firstSteps?.value, unit) : [];
    const extraCount = lines.length - MAX_LINES;
    const label = t(showsAll ? "week.fewer" : "week.more", { count: extraCount });
    const actions = extraCount > 0 && button(label, toggle, { variant: "tertiary" });
    const shownLines = showsAll ? lines : lines.slice(0, MAX_LINES);
    const shown = shownLines.map((line, index) => ({ ...line, end: line.action(index === 0) }));
    // `missing` names the services that did not answer, and `not_started` means that the unit has no members.
    const list = part(week, ({ missing, not_started }) => {
      if (lines.length || missing.length) return html`${missingNotice(missing)}${rows(shown)}`;
      const none = () => empty(t(not_started ? "week.not_started" : "week.nothing"));
      // A step of the first day may still arrive, so wait for those before saying that there is nothing to do.
      return firstSteps ? part(firstSteps, none) : none();
    });
    return card({ title: t("week.title"), actions }, html`<div class="week">${list}</div>`);
  };
}
