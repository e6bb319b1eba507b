/**
 * The button of a to-do, which is one line of the list that tells a unit's officers what to do this week, such as "Call
 * four new members". Depending on the to-do's `kind`, the button opens one of three things:
 *
 * 1. The list of what the to-do has counted, such as the people to call.
 * 2. Another screen on which the work is done.
 * 3. A form in a dialog. The forms are imported only on a click, so that the to-do list loads quickly.
 *
 * Besides its `kind`, a to-do can have:
 *
 * - `count`: how many people or things are waiting, and `day`: usually since when.
 * - `others`: all kinds of phone call share one line. `count` is the calls of the line's own kind, and this is the rest.
 * - `branches`: the codes of the branches that it is about. Usually they have no officer for the work, so the district or
 *   the party above them gets the to-do.
 * - `state`, such as "open" or "done": only for a yearly step, which is a to-do on the checklist for January to April.
 * - `remedy`, for the kind `catch_up`: what would help a goal that is behind. It is "knock" on doors, "talk" to voters
 *   elsewhere, "teach" a course or "plan" an activity.
 */

import { programme } from "../../texts/programme.js";
import { button } from "../../ui/layout.js";
/** @import { Content, Unit } from "../../types.js" */
/** @import { ToDo } from "./week.js" */
import { buildUrl } from "../../ui/url.js";
import { t } from "./texts/index.js";
import { MAX_NAMED_UNITS, toDoTitle } from "./week.js";

const importActions = () => import("./actions.js");

/**
 * Returns the query that makes a link open the first of a to-do's branches, so that the officer takes one at a time.
 * If there are no branches, or too many to name, the query is empty, and the link opens the current unit.
 * @param {ToDo} toDo
 */
function firstBranchQuery({ branches = [] }) {
  const hasFewBranches = branches.length > 0 && branches.length <= MAX_NAMED_UNITS;
  return hasFewBranches ? { unit: branches[0] } : {};
}

/**
 * Returns the URL of the list that a to-do has counted, or null if its kind has no list.
 * @param {ToDo} toDo
 */
function countedListUrl(toDo) {
  const { kind } = toDo;
  const inBranch = firstBranchQuery(toDo);
  // Members who resemble somebody who was expelled.
  if (kind === "check_expelled") return buildUrl("/members/duplicates", { list: "expelled" });
  if (kind === "merge_duplicates") return buildUrl("/members/duplicates");
  // A district's own call list already has the calls of all branches without an officer, so no branch is chosen.
  if (kind.startsWith("call_")) return buildUrl("/calls");
  // Memberships to end, because the fee has long been unpaid.
  if (kind === "end_lapses") return buildUrl("/fees", { ...inBranch, list: "lapsed" });
  // People who paid after their membership was ended.
  if (kind === "reinstate_members") return buildUrl("/fees", { ...inBranch, list: "to_reinstate" });
  if (kind === "decide_applications") return buildUrl("/applications", inBranch);
  if (kind === "read_nominations") return buildUrl("/roles/nominations");
  if (kind === "handle_proposals") return buildUrl("/consultations/proposals");
  // Branches that have no activity planned. The overview at "/" has that list.
  if (kind === "support_branches") return buildUrl("/", { list: "unplanned" });
  if (kind === "offer_course") return buildUrl("/courses", inBranch);
  return null;
}

/**
 * For a to-do without a counted list, returns the URL of the screen on which it is done, or null if it is done in a form.
 * @param {ToDo} toDo
 */
function otherScreenUrl(toDo) {
  const { kind, remedy, branches, year } = toDo;
  if (kind === "report_activities") {
    // As a yearly step, this is about an earlier year: that of `day`, the day of the oldest unreported activity.
    const isYearlyStep = Boolean(toDo.state);
    const oldestYear = isYearlyStep ? toDo.day?.slice(0, 4) : null;
    return buildUrl("/activities", { list: "unreported", own: 1, year: oldestYear });
  }
  // Only `hold_meeting` has this id, once the annual meeting is in the calendar. Until then, it opens a form.
  if (toDo.activity_id) return buildUrl(`/activities/${toDo.activity_id}`);
  if (kind === "confirm_board" || kind === "enter_board") return buildUrl("/roles/new-board");
  if (kind === "answer_consultation") return buildUrl("/consultations");
  if (kind === "confirm_boards_below") return buildUrl("/roles", { unit: branches?.[0] });
  if (kind === "print_report") return buildUrl("/annual-report", { year });
  if (kind === "set_targets") return buildUrl("/goals/targets", { year });
  // Members who have offered to host an activity are waiting for an answer.
  if (kind === "answer_hosts") return buildUrl("/activities");
  if (kind === "record_fees") return buildUrl("/fees", firstBranchQuery(toDo));
  if (remedy === "knock") return buildUrl("/doors");
  if (remedy === "talk") return buildUrl("/doors/reports");
  return null;
}

/**
 * @param {ToDo} toDo
 * @param {Unit} unit
 * @returns {Promise<unknown>}
 */
async function openFormFor(toDo, unit) {
  const { kind, remedy } = toDo;
  // Only `record_completions` has `sessions`. It is one object, which sums up the course sessions whose results are not
  // recorded, and has the id of one of them.
  if (toDo.sessions) {
    const { openCompletionsDialog } = await import("../courses/completions.js");
    return openCompletionsDialog(toDo.sessions.session_id);
  }
  if (kind === "remind_of_fee") {
    const { openReminder } = await import("../mail/fee_reminder.js");
    const code = firstBranchQuery(toDo).unit ?? unit.code;
    return openReminder({ ...unit, code });
  }
  if (kind === "plan_course" || remedy === "teach") {
    const { planSession } = await importActions();
    return planSession(unit);
  }
  if (kind === "invite_to_course") {
    const { inviteToMemberEducation } = await importActions();
    return inviteToMemberEducation(unit);
  }
  if (kind === "fill_role") {
    const { appointWillingMember } = await importActions();
    return appointWillingMember(unit, toDo.role);
  }
  // What remains is done by planning an activity: `plan_activity`, `hold_meeting`, and the remedy "plan".
  // This form is not in `actions.js`, because merely importing it fetches the kinds of activity, which some roles may not read.
  const { planActivity } = await import("../activities/activity_form.js");
  return planActivity(unit, kind === "hold_meeting" ? annualMeetingPreset() : {});
}

/**
 * Returns the form's initial values for the annual meeting. It is not open to the public, and is of the kind of activity
 * that elects the board, if the organisation's configuration (`programme`) has such a kind.
 */
function annualMeetingPreset() {
  const kind = Object.keys(programme.activity_kinds).find((key) => programme.activity_kinds[key]?.elects);
  return kind ? { kind, open: false } : {};
}

/**
 * Returns how many rows a to-do's counted list will have, which the tests compare with the list. With several branches
 * that is unknown, because the link opens only the first branch, or the whole unit including its other branches.
 * @param {ToDo} toDo
 */
function expectedRowCount({ kind, count = 0, others = 0, branches = [] }) {
  const listCoversSeveralBranches = kind === "support_branches" || kind.startsWith("call_");
  if (branches.length > 1 && !listCoversSeveralBranches) return undefined;
  return count + others;
}

/**
 * @param {ToDo} toDo
 * @param {Unit} unit The unit whose to-do it is.
 * @param {boolean} isPrimary
 * @returns {Content}
 */
export function renderToDoButton(toDo, unit, isPrimary) {
  const listUrl = countedListUrl(toDo);
  const url = listUrl ?? otherScreenUrl(toDo);
  const openForm = () => openFormFor(toDo, unit);
  return button(t(`week.action.${toDo.kind}`), url ?? openForm, {
    variant: isPrimary ? "primary" : "secondary",
    ariaContext: toDoTitle(toDo),
    count: listUrl ? expectedRowCount(toDo) : undefined,
  });
}
