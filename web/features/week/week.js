/**
 * The icon, the title and the reason of each to-do. A to-do is one line of "the week": the list that tells a unit's
 * officers what to do this week. The server decides what to suggest, in `services/mail/to_do/rules.py`.
 *
 * For example, `{ kind: "call_newcomers", count: 3, day: "2026-05-03" }` gets the title "Call 3 new members" and the
 * reason "One of them has waited since 3 May". Most kinds simply use the texts `week.<kind>` and `week.why.<kind>`, so
 * `toDoTitle` and `toDoReason` list only the exceptions.
 *
 * Besides `count` and its key date `day`, a to-do can have:
 *
 * - `others`: all kinds of phone call share one line. `count` is the calls of the line's own kind, and this is the rest.
 * - `branches`: the branches that it is about. Usually they have no officer for the work, so it is passed up to this unit.
 * - `state`: only for a yearly step, which is a to-do on the checklist for closing last year, from January to April.
 *   It is "open", "done", "skipped", or "later" if the step cannot be done yet.
 *
 * The kind `end_lapses` asks an officer to end the memberships whose fee has long been unpaid. As a yearly step, it is
 * "later" until those members have been reminded and have had time to pay.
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

/** A reason names at most this many branches. */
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

/**
 * Formats a day, with its year only if that is not the current one.
 * @param {string} day
 */
function formatNearDay(day) {
  const isThisYear = day.startsWith(String(thisYear()));
  return isThisYear ? formatDate(day, { day: "numeric", month: "long" }) : formatDay(day);
}

/** @param {string[]} codes */
function formatUnitNames(codes) {
  const names = codes.slice(0, MAX_NAMED_UNITS).map(unitName);
  if (codes.length > MAX_NAMED_UNITS) names.push("…");
  return names.join(", ");
}

/**
 * @param {ToDo} toDo
 * @returns {string}
 */
export function toDoTitle(toDo) {
  const { kind, count = 0, others, role, remedy, state } = toDo;
  if (others) {
    const ownTitle = toDoTitle({ ...toDo, others: 0 });
    return t("week.and_others", { title: ownTitle, count: others });
  }
  const isYearlyStep = Boolean(state);
  const asksForReports = kind === "report_activities" || kind === "record_completions";
  // The yearly step says "Report last year's activities". It gives no number, because `count` includes this year's too.
  if (isYearlyStep && asksForReports) return t(`yearly_steps.${kind}`);
  // The next two kinds have a title without a number while there is nobody to act on.
  if (kind === "remind_of_fee" && !count) return t("fee_reminder.title");
  if (kind === "end_lapses" && (!count || state === "later")) return t("yearly_steps.end_lapses");
  // A goal is behind, and `remedy` is what would help, such as to "knock" on doors or to "plan" more activities.
  if (kind === "catch_up") return t(`week.do.${remedy ?? "plan"}`);
  if (kind === "fill_role") return t("week.fill_role", { role: roleInSentence(role ?? "") });
  return t(`week.${kind}`, { count, year: String(toDo.year) });
}

/**
 * The party must offer each new member a course by a deadline, and `day` is the earliest such deadline. Which kind of
 * to-do says so depends on the course sessions nearby:
 *
 *     invite_to_course    a session has room, and `seats` describes that session
 *     plan_course         no session has room
 *     offer_course        nothing is known about them
 *
 * @param {ToDo} toDo
 */
function courseReason({ kind, day, seats: session }) {
  const deadline = day && t(day < today() ? "week.why.late" : "week.why.deadline", { day: formatNearDay(day) });
  if (!session) return kind === "plan_course" ? `${deadline} ${t("week.why.no_seats")}` : deadline;
  const params = { place: session.place ?? t("courses.mode.remote"), day: formatNearDay(session.starts_on) };
  const freeSeats = session.free; // Null if the seats are unlimited.
  const room = freeSeats ? t("week.why.seats", { ...params, count: freeSeats }) : t("week.why.room", params);
  return `${deadline} ${room}`;
}

/**
 * Says whose terms of office have expired: those on the unit's own board since `day`, or else those in `branches`.
 * @param {ToDo} toDo
 */
function expiredTermsReason({ day, count = 0, branches = [] }) {
  if (day) return t("week.why.expired", { count, day: formatNearDay(day) });
  return t("week.why.expired_below", { units: formatUnitNames(branches) });
}

/**
 * Says how far behind a goal is, and how many are needed each week to reach its target.
 * @param {ToDo} toDo
 */
function goalBehindReason({ goal, count: neededPerWeek = 0 }) {
  if (!goal) return "";
  const value = formatNumber(goal.value);
  const target = formatNumber(goal.target);
  const behind = t("week.why.behind", { goal: goalName(goal.key), value, target, count: neededPerWeek });
  // If nobody has set this year's target, the target of the year `carried_from` still applies.
  if (!goal.carried_from) return behind;
  return `${behind} ${t("week.why.carried_over", { year: String(goal.carried_from) })}`;
}

/** @param {ToDo} toDo */
function toDoReason(toDo) {
  const { kind, count = 0, others = 0, day, branches = [] } = toDo;
  const params = { count: count + others, day: day ? formatNearDay(day) : "" };
  const isPast = day && day < today();
  // These two reasons come first, because they also apply to a to-do that has `branches`.
  if (kind === "confirm_board" || kind === "confirm_boards_below") return expiredTermsReason(toDo);
  if (kind === "end_lapses" && toDo.state === "later") return t("week.why.remind_first");
  // Supporting branches is the unit's own work. Any other to-do with `branches` is their work, and has been passed up.
  const isPassedUp = branches.length > 0 && kind !== "support_branches";
  if (isPassedUp) return t("week.why.passed_up", { units: formatUnitNames(branches) });
  if (kind === "offer_course" || kind === "plan_course" || kind === "invite_to_course") return courseReason(toDo);
  if (kind === "catch_up") return goalBehindReason(toDo);
  // Only `record_completions` has `sessions`: one object, which names a course session whose results are not recorded.
  if (toDo.sessions) {
    const { title, enrolled } = toDo.sessions;
    return `${t("week.why.record_completions", { ...params, title })} ${t("week.why.enrolled", { count: enrolled })}`;
  }
  if (kind === "answer_consultation") return t(isPast ? "week.why.answer_late" : "week.why.answer_due", params);
  if (kind === "call_newcomers" || kind === "call_prospects") {
    return t(isPast ? "week.why.waiting" : "week.why.today", params);
  }
  if (kind === "plan_activity" && day) return t("week.why.last", params); // The day of the last activity.
  if (kind === "hold_meeting" && day) return t("week.why.meeting_planned", params);
  return t(`week.why.${kind}`, params);
}

/**
 * @param {ToDo} toDo
 * @returns {{leading: Content, title: string, description: Content}}
 */
export const toDoRow = (toDo) => ({
  leading: icon(ICONS[toDo.kind]),
  title: toDoTitle(toDo),
  description: toDoReason(toDo),
});

/**
 * The to-dos are gathered from several back-end services. This warns if some did not answer, so that a short list does
 * not look like a finished week.
 * @param {string[]} missingServices
 */
export function renderMissingNotice(missingServices) {
  if (!missingServices.length) return nothing;
  return html`<p class="ds-alert" data-color="warning" role="status">${t("week.missing")}</p>`;
}

/**
 * Starts to load a unit's to-dos and yearly steps.
 * @param {string} unit
 */
export const loadWeek = (unit) => createResource(() => get("/mail/week", { query: { unit } }));
