/** The next step on a member's path: for a newcomer the introduction and then a course, and for everybody a task. */

import { aboutSession, whenOf } from "../../features/courses/words.js";
import { addDays, earliestDay, today } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";
import { coverTile } from "../../ui/cover.js";
import { confirm } from "../../ui/dialog.js";
import { html } from "../../ui/html.js";
import { button } from "../../ui/layout.js";
import { enrol, loadNextCourse } from "./courses.js";
import { loadIntroduction } from "./introduction.js";
import { loadTasks } from "./tasks.js";
import { t } from "./texts/index.js";

const NEW_DAYS = 365;

/** @param {Membership["MeResponse"] | undefined} me */
export const isNew = (me) => earliestDay(me?.joined_on ?? null) > addDays(today(), -NEW_DAYS);

/**
 * The row has no room for what a member should know before enrolling.
 * @param {Training["OwnSession"]} session
 */
async function askToEnrol(session) {
  const message = `${aboutSession(session)}. ${t("courses.own.name_shown")}`;
  const question = { title: session.title, message, confirmLabel: t("courses.own.enrol"), isDestructive: false };
  if (await confirm(question)) await enrol(session);
}

/** Returns the function that gives the row, if any. A step whose service is down is left out. */
export function createNextStepRowsBuilder() {
  const introduction = programme.obligations.digital_introduction && loadIntroduction();
  const course = loadNextCourse();
  const tasks = loadTasks();
  return (/** @type {Membership["MeResponse"] | undefined} */ me) => {
    if ([introduction, course, tasks].some((source) => source && source.value === undefined && !source.error))
      return [];
    if (isNew(me) && introduction?.value?.is_open && !introduction.value.completed_on) {
      const title = t("me.step.introduction");
      const trailing = button(t("me.step.begin"), "/me/introduction", { ariaContext: title });
      return [
        { leading: coverTile(title, "book-open"), title, description: t("me.step.introduction_about"), trailing },
      ];
    }
    const session = course.value;
    if (isNew(me) && session && !session.state) {
      const { title } = session;
      const trailing = button(t("courses.own.enrol"), () => askToEnrol(session), { ariaContext: title });
      return [{ leading: coverTile(title, "graduation-cap"), title, description: whenOf(session), trailing }];
    }
    const [task] = tasks.value?.held.length ? [] : (tasks.value?.open ?? []);
    if (!task) return [];
    const title = t("me.step.task");
    const description = html`<span class="topic">${t("me.step.task_example", { title: task.title })}</span>`;
    const trailing = button(t("me.step.see_tasks"), "/me/help", { ariaContext: title });
    return [{ leading: coverTile(title, "hand-helping"), title, description, trailing }];
  };
}
