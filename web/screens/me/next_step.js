/** The one thing that a member should do next: the introduction, then a course, then a task. */

import { html, nothing } from "../../parts/html.js";
import { button, card } from "../../parts/layout.js";
/** @import { Content } from "../../types.js" */
import { aboutSession } from "../../subjects/courses/words.js";
import { t } from "../../texts/app/index.js";
import { programme } from "../../texts/programme.js";
import { enrol, loadNextCourse } from "./courses.js";
import { loadIntroduction } from "./introduction.js";
import { loadTasks } from "./tasks.js";

/** @type {(text: Content, label: string, action: Parameters<typeof button>[1]) => Content} */
const step = (text, label, action) =>
  html`<p>${text}</p><div class="main-action">${button(label, action, { variant: "primary" })}</div>`;

export function nextStepCard() {
  const introduction = programme.obligations.digital_introduction && loadIntroduction();
  const [course, tasks] = [loadNextCourse(), loadTasks()];

  /** A step whose service is down is left out. */
  function choose() {
    if ([introduction, course, tasks].some((each) => each && each.value === undefined && !each.error))
      return html`<p class="loading" role="status">${t("frame.loading")}</p>`;
    if (introduction?.value?.is_open && !introduction.value.completed_on)
      return step(t("me.step.introduction"), t("me.step.begin"), "/me/introduction");
    const session = course.value;
    if (session && !session.state)
      return step(
        html`<b>${session.title}</b><br>${aboutSession(session)}<br>${t("courses.own.name_shown")}`,
        t("courses.own.enrol"),
        () => enrol(session),
      );
    const [task] = tasks.value?.held.length ? [] : (tasks.value?.open ?? []);
    if (task) return step(t("me.step.task", { title: task.title }), t("me.step.see_tasks"), "/me/help");
    return step(t("me.step.talk"), t("me.help"), "/me/help");
  }

  const seat = (session = course.value) =>
    session?.state
      ? html`<p><a href="/me/calendar">${session.title}</a> · ${t(`courses.own.${session.state}`)}<br>${aboutSession(session)}</p>`
      : nothing;
  const again = html`<a href="/me/introduction">${t("me.read_again")}</a>`;
  return () =>
    card(
      { title: t("me.next_step"), actions: introduction?.value?.completed_on ? again : nothing },
      html`${choose()}${seat()}`,
    );
}
