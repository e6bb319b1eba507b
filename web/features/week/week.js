/**
 * The icon, the title and the reason of each to-do. `services/mail/to_do/rules.py` decides what to suggest.
 *
 * For example, `{ kind: "call_newcomers", count: 3, day: "2026-05-03" }` gets a title that asks for three calls, and a
 * reason with the day since which they have waited. Most kinds simply use the texts `week.<kind>` and `week.why.<kind>`,
 * so `titleOf` and `reasonOf` list only the exceptions.
 *
 * Besides `count` and its key date `day`, a to-do can have:
 *
 * - `others`: how many more people the call list has, since all calls share one line.
 * - `branches`: the branches that it is about. Usually they have no officer for the work, so it is passed up to this unit.
 * - `state`: set only for a yearly step. It is "later" if the step cannot be done yet.
 * - `goal` and `remedy`, for `catch_up`: the goal that is behind, and what would help, such as "knock" on doors.
 * - `seats`, for the kinds about courses: a nearby course session that members could be offered.
 * - `sessions`, for `record_completions`: a course session whose completions are not recorded.
 */

/** @import { Content, IconName } from "../../types.js" */
import { get } from "../../api/client.js";
import { formatDate, formatDay, formatNumber, thisYear, today } from "../../texts/formats.js";
import { roleInSentence } from "../../texts/roles.js";
import { html, nothing } from "../../ui/html.js";
import { icon } from "../../ui/icon.js";
import { createResource } from "../../ui/resource.js";
import { unitName } from "../../ui/unit_name.js";
import { goalName } from "../goals/goal_card.js";
import { t } from "./texts/index.js";

/** @typedef {Mail["ToDo"]} ToDo */

export const MAX_NAMED_UNITS = 5;
/** @type {Record<ToDo["kind"], IconName>} */
const ICONS = {
  check_expelled: "users",
  decide_applications: "user-plus",
  answer_hosts: "hand-helping",
  reinstate_members: "user-check",
  merge_duplicates: "users",
  read_nominations: "inbox",
  report_activities: "calendar-check",
  record_completions: "graduation-cap",
  hold_meeting: "gavel",
  enter_board: "key-round",
  call_members: "phone",
  print_report: "file-text",
  set_targets: "target",
  call_newcomers: "phone",
  call_prospects: "phone",
  invite_to_course: "graduation-cap",
  plan_course: "graduation-cap",
  offer_course: "graduation-cap",
  fill_role: "key-round",
  confirm_board: "key-round",
  confirm_boards_below: "network",
  record_fees: "pen-line",
  remind_of_fee: "mail",
  end_lapses: "users",
  answer_consultation: "megaphone",
  handle_proposals: "inbox",
  plan_activity: "calendar-days",
  support_branches: "network",
  catch_up: "target",
};

/** @param {string} day */
const dayText = (day) =>
  day.startsWith(String(thisYear())) ? formatDate(day, { day: "numeric", month: "long" }) : formatDay(day);

/** @type {(toDo: ToDo) => string} */
export function toDoTitle(toDo) {
  const { kind, count = 0, others, role, remedy, state } = toDo;
  const isYearlyStep = Boolean(state);
  if (others) return t("week.and_others", { title: toDoTitle({ ...toDo, others: 0 }), count: others });
  // These steps are about last year, so their titles leave out the count, which includes this year.
  if (isYearlyStep && (kind === "report_activities" || kind === "record_completions")) return t(`yearly_steps.${kind}`);
  // These two have a general title when there is nobody to count yet.
  if (kind === "remind_of_fee" && !count) return t("fee_reminder.title");
  if (kind === "end_lapses" && (!count || state === "later")) return t("yearly_steps.end_lapses");
  if (kind === "catch_up") return t(`week.do.${remedy ?? "plan"}`);
  if (kind === "fill_role") return t("week.fill_role", { role: roleInSentence(role ?? "") });
  return t(`week.${kind}`, { count, year: String(toDo.year) });
}

/**
 * Names the deadline for offering a course, and a session that has room.
 * @param {ToDo} toDo
 */
function courseReason({ kind, day, seats: session }) {
  const deadline = day && t(day < today() ? "week.why.late" : "week.why.deadline", { day: dayText(day) });
  if (!session) return kind === "plan_course" ? `${deadline} ${t("week.why.no_seats")}` : deadline;
  const params = { place: session.place ?? t("courses.mode.remote"), day: dayText(session.starts_on) };
  const room = session.free ? t("week.why.seats", { ...params, count: session.free }) : t("week.why.room", params);
  return `${deadline} ${room}`;
}

/** @param {string[]} codes */
const namesOf = (codes) =>
  [...codes.slice(0, MAX_NAMED_UNITS).map(unitName), ...(codes.length > MAX_NAMED_UNITS ? ["…"] : [])].join(", ");

/**
 * Says whose terms of office have expired: the unit's own board's since `day`, or those in `branches`.
 * @param {ToDo} toDo
 */
function expiredTermsReason({ day, count = 0, branches = [] }) {
  if (day) return t("week.why.expired", { count, day: dayText(day) });
  return t("week.why.expired_below", { units: namesOf(branches) });
}

/**
 * Says how far behind the goal is. `count` is how many are needed each week to reach it.
 * @param {ToDo} toDo
 */
function goalBehindReason({ goal, count = 0 }) {
  if (!goal) return "";
  const value = formatNumber(goal.value);
  const target = formatNumber(goal.target);
  const behind = t("week.why.behind", { goal: goalName(goal.key), value, target, count });
  return goal.carried_from ? `${behind} ${t("week.why.carried_over", { year: String(goal.carried_from) })}` : behind;
}

/** @param {ToDo} toDo */
function reasonOf(toDo) {
  const { kind, count = 0, others = 0, day, branches = [] } = toDo;
  const params = { count: count + others, day: day ? dayText(day) : "" };
  const isPast = day && day < today();
  // These two reasons come first, because they also apply to a to-do that has `branches`.
  if (kind === "confirm_board" || kind === "confirm_boards_below") return expiredTermsReason(toDo);
  if (kind === "end_lapses" && toDo.state === "later") return t("week.why.remind_first");
  // Supporting branches is the unit's own work. Any other to-do with `branches` is theirs, and has been passed up.
  const isPassedUp = branches.length > 0 && kind !== "support_branches";
  if (isPassedUp) return t("week.why.passed_up", { units: namesOf(branches) });
  if (kind === "offer_course" || kind === "plan_course" || kind === "invite_to_course") return courseReason(toDo);
  if (kind === "catch_up") return goalBehindReason(toDo);
  if (toDo.sessions) {
    const { title, enrolled } = toDo.sessions;
    return `${t("week.why.record_completions", { ...params, title })} ${t("week.why.enrolled", { count: enrolled })}`;
  }
  if (kind === "answer_consultation") return t(isPast ? "week.why.answer_late" : "week.why.answer_due", params);
  if (kind === "call_newcomers" || kind === "call_prospects")
    return t(isPast ? "week.why.waiting" : "week.why.today", params);
  if (kind === "plan_activity" && day) return t("week.why.last", params);
  if (kind === "hold_meeting" && day) return t("week.why.meeting_planned", params);
  return t(`week.why.${kind}`, params);
}

/** @type {(toDo: ToDo) => {leading: Content, title: string, description: Content}} */
export const toDoRow = (toDo) => ({
  leading: icon(ICONS[toDo.kind]),
  title: toDoTitle(toDo),
  description: reasonOf(toDo),
});

/**
 * Says that a service did not answer, so that a short list does not look like a finished week.
 * @param {string[]} missing
 */
export const renderMissingNotice = (missing) =>
  missing.length ? html`<p class="ds-alert" data-color="warning" role="status">${t("week.missing")}</p>` : nothing;

/** @param {string} unit */
export const loadWeek = (unit) => createResource(() => get("/mail/week", { query: { unit } }));
