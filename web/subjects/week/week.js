/**
 * The title, the reason and the button of each thing to do. `services/mail/this_week/rules.py` decides what to suggest.
 *
 * For example, `{ kind: "call_newcomers", count: 3, day: "2026-05-03" }` gets a title that asks for three calls, a reason
 * with the day since which they have waited, and a button that opens the call list. Most kinds simply use the texts
 * `week.<kind>`, `week.why.<kind>` and `week.action.<kind>`, so `titleOf` and `reasonOf` list only the exceptions.
 *
 * Besides `count` and its key date `day`, a thing can have:
 *
 * - `others`: how many more people the call list has, since all calls share one line.
 * - `branches`: the branches that it is about. Usually they have no officer for the work, so it is passed up to this unit.
 * - `state`: set only for a step of the turn of the year. It is "later" if the step cannot be done yet.
 * - `goal` and `remedy`, for `catch_up`: the goal that is behind, and what would help, such as "knock" on doors.
 * - `seats`: the course session that could be offered. `sessions`: the one whose completions are not recorded.
 */

/** @import { Content, IconName, Unit } from "../../types.js" */
import { get } from "../../api/client.js";
import { addressOf } from "../../parts/address.js";
import { html, nothing } from "../../parts/html.js";
import { icon } from "../../parts/icon.js";
import { button } from "../../parts/layout.js";
import { load } from "../../parts/loading.js";
import { unitName } from "../../parts/unit_name.js";
import { formatDate, formatDay, formatNumber, thisYear, today } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";
import { roleInSentence } from "../../texts/roles.js";
import { nameOf } from "../goals/goal_card.js";
import { t } from "./texts/index.js";

/** @typedef {Mail["Thing"]} Thing */

const MAX_NAMED_UNITS = 5;
/** @type {Record<Thing["kind"], IconName>} */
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

/** The forms load when they are needed, so that the overview stays quick. */
const actions = () => import("./actions.js");

/** @param {string} day */
const dayText = (day) =>
  day.startsWith(String(thisYear())) ? formatDate(day, { day: "numeric", month: "long" }) : formatDay(day);

/** @type {(thing: Thing) => string} */
export function titleOf(thing) {
  const { kind, count = 0, others, role, remedy, state } = thing;
  const isYearTurnStep = Boolean(state);
  if (others) return t("week.and_others", { title: titleOf({ ...thing, others: 0 }), count: others });
  // These steps are about last year, so their titles leave out the count, which includes this year.
  if (isYearTurnStep && (kind === "report_activities" || kind === "record_completions")) return t(`year_turn.${kind}`);
  if (kind === "end_lapses" && (!count || state === "later")) return t("year_turn.end_lapses");
  if (kind === "catch_up") return t(`week.do.${remedy ?? "plan"}`);
  if (kind === "fill_role") return t("week.fill_role", { role: roleInSentence(role ?? "") });
  if (kind === "remind_of_fee" && !count) return t("fee_reminder.title");
  return t(`week.${kind}`, { count, year: String(thing.year) });
}

/** @param {Thing} thing */
function courseReason({ kind, day, seats }) {
  const deadline = day && t(day < today() ? "week.why.late" : "week.why.deadline", { day: dayText(day) });
  if (!seats) return kind === "plan_course" ? `${deadline} ${t("week.why.no_seats")}` : deadline;
  const words = { place: seats.place ?? t("courses.mode.remote"), day: dayText(seats.starts_on) };
  return `${deadline} ${seats.free ? t("week.why.seats", { ...words, count: seats.free }) : t("week.why.room", words)}`;
}

/** @param {string[]} codes */
const namesOf = (codes) =>
  [...codes.slice(0, MAX_NAMED_UNITS).map(unitName), ...(codes.length > MAX_NAMED_UNITS ? ["…"] : [])].join(", ");

/** Says whose terms of office have expired: the unit's own board's since `day`, or those in `branches`. @param {Thing} thing */
function confirmationReason({ day, count = 0, branches = [] }) {
  if (day) return t("week.why.expired", { count, day: dayText(day) });
  return t("week.why.expired_below", { units: namesOf(branches) });
}

/** @param {Thing} thing */
function paceReason({ goal, count = 0 }) {
  if (!goal) return "";
  const value = formatNumber(goal.value);
  const target = formatNumber(goal.target);
  const behind = t("week.why.behind", { goal: nameOf(goal.key), value, target, count });
  return goal.carried_from ? `${behind} ${t("week.why.carried_over", { year: String(goal.carried_from) })}` : behind;
}

/** @param {Thing} thing */
function reasonOf(thing) {
  const { kind, count = 0, others = 0, day, branches = [] } = thing;
  const words = { count: count + others, day: day ? dayText(day) : "" };
  const isPast = day && day < today();
  if (kind === "confirm_board" || kind === "confirm_boards_below") return confirmationReason(thing);
  if (kind === "end_lapses" && thing.state === "later") return t("week.why.remind_first");
  const isPassedUp = branches.length > 0 && kind !== "support_branches";
  if (isPassedUp) return t("week.why.passed_up", { units: namesOf(branches) });
  if (kind === "offer_course" || kind === "plan_course" || kind === "invite_to_course") return courseReason(thing);
  if (kind === "catch_up") return paceReason(thing);
  if (thing.sessions) {
    const { title, enrolled } = thing.sessions;
    return `${t("week.why.record_completions", { ...words, title })} ${t("week.why.enrolled", { count: enrolled })}`;
  }
  if (kind === "answer_consultation") return t(isPast ? "week.why.answer_late" : "week.why.answer_due", words);
  if (kind === "call_newcomers" || kind === "call_prospects")
    return t(isPast ? "week.why.waiting" : "week.why.today", words);
  if (kind === "plan_activity" && day) return t("week.why.last", words);
  if (kind === "hold_meeting" && day) return t("week.why.meeting_planned", words);
  return t(`week.why.${kind}`, words);
}

/**
 * Returns the query that makes a link open the first of a thing's branches, so that the officer takes one at a time.
 * If there are many, or none, it is empty, and the link opens the current unit.
 * @param {Thing} thing
 */
const firstBranchQuery = ({ branches = [] }) =>
  branches.length && branches.length <= MAX_NAMED_UNITS ? { unit: branches[0] } : {};

/** The URL of the list that a thing has counted, or null if `actionOf` handles its kind. @param {Thing} thing */
function listOf(thing) {
  const { kind } = thing;
  const branch = firstBranchQuery(thing);
  if (kind === "check_expelled") return addressOf("/members/duplicates", { list: "expelled" });
  if (kind === "merge_duplicates") return addressOf("/members/duplicates");
  // A district's own call list already has the calls of all branches without an officer, so no branch is chosen.
  if (kind.startsWith("call_")) return addressOf("/calls");
  if (kind === "end_lapses") return addressOf("/fees", { ...branch, list: "lapsed" });
  if (kind === "reinstate_members") return addressOf("/fees", { ...branch, list: "to_reinstate" });
  if (kind === "decide_applications") return addressOf("/applications", branch);
  if (kind === "read_nominations") return addressOf("/roles/nominations");
  if (kind === "handle_proposals") return addressOf("/consultations/proposals");
  if (kind === "support_branches") return addressOf("/", { list: "unplanned" });
  return kind === "offer_course" ? addressOf("/courses", branch) : null;
}

/** For a thing without a list: the URL of its screen, or a function that opens its form. @type {(thing: Thing, unit: Unit) => string | (() => unknown)} */
function actionOf(thing, unit) {
  const { kind, remedy, role, branches, activity_id, sessions, year } = thing;
  const branch = firstBranchQuery(thing);
  if (sessions) return async () => (await import("../courses/completions.js")).openCompletions(sessions.session_id);
  if (kind === "report_activities") {
    // As a step of the turn of the year, it opens the year of the oldest unreported activity.
    const oldestYear = thing.state ? thing.day?.slice(0, 4) : null;
    return addressOf("/activities", { list: "unreported", own: 1, year: oldestYear });
  }
  if (activity_id) return addressOf(`/activities/${activity_id}`);
  if (kind === "confirm_board" || kind === "enter_board") return addressOf("/roles/new-board");
  if (kind === "answer_consultation") return addressOf("/consultations");
  if (kind === "confirm_boards_below") return addressOf("/roles", { unit: branches?.[0] });
  if (kind === "print_report") return addressOf("/annual-report", { year });
  if (kind === "set_targets") return addressOf("/goals/targets", { year });
  if (kind === "answer_hosts") return addressOf("/activities");
  if (kind === "record_fees") return addressOf("/fees", branch);
  if (remedy === "knock") return addressOf("/doors");
  if (remedy === "talk") return addressOf("/doors/reports");
  if (remedy === "teach" || kind === "plan_course") return async () => (await actions()).planSession(unit);
  if (kind === "remind_of_fee")
    return async () =>
      (await import("../mail/fee_reminder.js")).openReminder({ ...unit, code: branch.unit ?? unit.code });
  if (kind === "invite_to_course") return async () => (await actions()).inviteOwed(unit);
  if (kind === "fill_role") return async () => (await actions()).chooseWilling(unit, role);
  // What remains is done by planning an activity: `plan_activity`, `hold_meeting`, and `catch_up` with another remedy.
  return () => openActivityForm(unit, kind === "hold_meeting");
}

/**
 * This form loads apart from the others, since it reads the kinds of activity, which not every role may.
 * @type {(unit: Unit, isAnnualMeeting: boolean) => Promise<unknown>}
 */
async function openActivityForm(unit, isAnnualMeeting) {
  const { planActivity } = await import("../activities/activity_form.js");
  const [kind] = Object.entries(programme.activity_kinds).find(([, { elects }]) => elects) ?? [];
  return planActivity(unit, isAnnualMeeting && kind ? { kind, open: false } : {});
}

/** A thing's button. @type {(thing: Thing, unit: Unit, isMain: boolean) => Content} */
export function opener(thing, unit, isMain) {
  const { kind, count = 0, others = 0, branches = [] } = thing;
  const list = listOf(thing);
  // A link's `count` promises the length of the list that it opens. That fails if it opens only one of several branches.
  const isWholeList = list && (branches.length < 2 || kind === "support_branches" || kind.startsWith("call_"));
  return button(t(`week.action.${kind}`), list ?? actionOf(thing, unit), {
    variant: isMain ? "primary" : "secondary",
    about: titleOf(thing),
    count: isWholeList ? count + others : undefined,
  });
}

/** @type {(thing: Thing) => {lead: Content, title: string, about: Content}} */
export const thingRow = (thing) => ({ lead: icon(ICONS[thing.kind]), title: titleOf(thing), about: reasonOf(thing) });

/** Says that a service did not answer, so that a short list does not look like a finished week. @param {string[]} missing */
export const missingNotice = (missing) =>
  missing.length ? html`<p class="ds-alert" data-color="warning" role="status">${t("week.missing")}</p>` : nothing;

/** @param {string} unit */
export const loadWeek = (unit) => load(() => get("/mail/week", { query: { unit } }));
