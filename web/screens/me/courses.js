/** A member's courses: their seats, the sessions that they can enrol in, and what they have completed. */

import { get, post } from "../../api/client.js";
import { describeWithoutDate, whenOf } from "../../features/courses/words.js";
import { formatDay, formatShortStart } from "../../texts/formats.js";
import { coverTile } from "../../ui/cover.js";
import { html, nothing } from "../../ui/html.js";
import { icon } from "../../ui/icon.js";
import { button, card, dateBadge, emptyState, tag } from "../../ui/layout.js";
import { confirmAndMutate, runMutation } from "../../ui/mutation.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { createShortList } from "./short_list.js";
import { t } from "./texts/index.js";

/** @typedef {Training["OwnSession"]} Session */

const SHOWN_AT_FIRST = 5;

const fetchOwnCourses = () => get("/training/me/courses", {});

/**
 * Starts to load the member education to take next. Its `state` says whether the member has enrolled.
 * The value is null if they have completed it, or if no session has a free seat.
 */
export const loadNextCourse = () =>
  createResource(async () => {
    const { sessions, next_session_id: id } = await fetchOwnCourses();
    return sessions.find((session) => session.id === id) ?? null;
  });

/** Returns the function that gives the home page its row for the member's next session, if they have one. */
export function createOwnSessionRowsBuilder() {
  const courses = createResource(fetchOwnCourses);
  return () => {
    const session = courses.value?.sessions.find(({ state }) => state);
    if (!session?.state) return [];
    const { title, state, starts_at, starts_on } = session;
    const description = starts_on ? formatShortStart(starts_at ?? starts_on, Boolean(starts_at)) : whenOf(session);
    const link = html`<a href="/me/calendar">${title}</a>`;
    const trailing = renderStateTag(state);
    return [{ leading: coverTile(title, "graduation-cap"), title: link, description, trailing }];
  };
}

/** @param {NonNullable<Session["state"]>} state */
const renderStateTag = (state) =>
  state === "enrolled" ? tag(t("courses.own.enrolled"), "success", "check") : tag(t(`courses.own.${state}`), "warning");

/**
 * A seat counts as an offer of training even after it is given up, unless it was a `mistake`.
 * @type {(session_id: string, body: {mistake: boolean}) => Promise<unknown>}
 */
const withdraw = (session_id, body) =>
  post("/training/me/enrolments/{session_id}/withdraw", { path: { session_id }, body });

/**
 * Enrols the member, and reports it with undo.
 * @param {Pick<Session, "id" | "title">} session
 */
export const enrol = ({ id, title }) =>
  runMutation(async () => {
    const { state } = await post("/training/me/enrolments/{session_id}", { path: { session_id: id }, body: {} });
    const successMessage = t(state === "waiting" ? "courses.own.now_waiting" : "courses.own.now_enrolled", { title });
    return { successMessage, undo: () => withdraw(id, { mistake: true }) };
  });

/**
 * Withdrawing has no undo, because somebody else may get the seat.
 * @param {Session} session
 */
function askToWithdraw({ id, title }) {
  const question = {
    title: t("courses.own.withdraw_title", { title }),
    message: t("courses.own.withdraw_about"),
    confirmLabel: t("courses.withdraw"),
  };
  return confirmAndMutate(question, async () => {
    await withdraw(id, { mistake: false });
    return { successMessage: t("courses.own.withdrawn", { title }) };
  });
}

/**
 * Returns a row's buttons, or why the member cannot enrol.
 * @type {(session: Session, all: Session[]) => unknown}
 */
function renderSessionActions(session, all) {
  const { state, title, starts_on, free_seats, required, link } = session;
  const ariaContext = starts_on ? `${title}, ${formatDay(starts_on)}` : title;
  const isEnrolledOrWaiting = Boolean(state);
  if (isEnrolledOrWaiting) {
    return html`${link ? button(t("courses.own.open"), link, { ariaContext }) : nothing}
      ${button(t("courses.withdraw"), () => askToWithdraw(session), { ariaContext })}`;
  }
  if (required.length)
    return html`<span class="soft">${t("courses.own.requires", { titles: required.join(", ") })}</span>`;
  if (all.some((otherSession) => otherSession.state === "enrolled" && otherSession.course_id === session.course_id))
    return html`<span class="soft">${t("courses.own.has_seat")}</span>`;
  return button(t(free_seats === 0 ? "courses.own.queue" : "courses.own.enrol"), () => enrol(session), { ariaContext });
}

/** @param {Session} session */
function renderStateLine({ state }) {
  if (!state) return nothing;
  return html`<br>${renderStateTag(state)}`;
}

/** @param {Session} session */
function renderFoldedDescription({ description }) {
  if (!description) return nothing;
  return html`<details><summary>${t("courses.description")}</summary><p class="prose">${description}</p></details>`;
}

/** @type {(session: Session, all: Session[]) => Parameters<typeof import("../../ui/layout.js").itemList>[0][number]} */
const sessionRow = (session, all) => ({
  leading: session.starts_on ? dateBadge(session.starts_on) : icon("graduation-cap"),
  title: session.title,
  description: html`${describeWithoutDate(session)}
    ${renderStateLine(session)}
    ${renderFoldedDescription(session)}`,
  trailing: renderSessionActions(session, all),
});

/** @param {Training["OwnCompletion"]} completion */
const completionRow = (completion) => ({
  leading: icon("check"),
  title: completion.title,
  description: t("person.course.completed", { day: formatDay(completion.completed_on) }),
});

export function createOwnCoursesCard() {
  const courses = createResource(fetchOwnCourses);
  const renderComing = createShortList(SHOWN_AT_FIRST);
  const renderTaken = createShortList(SHOWN_AT_FIRST);
  /** @param {Training["OwnCoursesResponse"]} response */
  const renderCourses = ({ sessions, completed }) => {
    const ownFirst = [...sessions].sort((a, b) => Number(!a.state) - Number(!b.state));
    const sessionRows = ownFirst.map((session) => sessionRow(session, sessions));
    const sessionList = sessions.length
      ? html`<p class="soft">${t("courses.own.name_shown")}</p>${renderComing(sessionRows)}`
      : emptyState(t("courses.own.none"));
    return html`${sessionList}
      ${completed.length ? html`<h3>${t("courses.own.completed")}</h3>${renderTaken(completed.map(completionRow))}` : nothing}`;
  };
  return () => card({ title: t("person.courses") }, renderResource(courses, renderCourses));
}
