/**
 * The button of a to-do. It opens the list that the to-do has counted, another screen, or a form in a dialog.
 *
 * A to-do has a `kind`, and usually a `count` of people. If a district gets a to-do because some branches have no officer
 * for it, `branches` has their codes. The forms are imported only on a tap, so that the overview loads quickly.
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
 * If there are many, or none, it is empty, and the link opens the current unit.
 * @param {ToDo} toDo
 */
const firstBranchQuery = ({ branches = [] }) =>
  branches.length && branches.length <= MAX_NAMED_UNITS ? { unit: branches[0] } : {};

/**
 * Returns the URL of the list that a to-do has counted, or null if its kind has no list.
 * @param {ToDo} toDo
 */
function listUrl(toDo) {
  const { kind } = toDo;
  const inBranch = firstBranchQuery(toDo);
  if (kind === "check_expelled") return buildUrl("/members/duplicates", { list: "expelled" });
  if (kind === "merge_duplicates") return buildUrl("/members/duplicates");
  // A district's own call list already has the calls of all branches without an officer, so no branch is chosen.
  if (kind.startsWith("call_")) return buildUrl("/calls");
  if (kind === "end_lapses") return buildUrl("/fees", { ...inBranch, list: "lapsed" });
  if (kind === "reinstate_members") return buildUrl("/fees", { ...inBranch, list: "to_reinstate" });
  if (kind === "decide_applications") return buildUrl("/applications", inBranch);
  if (kind === "read_nominations") return buildUrl("/roles/nominations");
  if (kind === "handle_proposals") return buildUrl("/consultations/proposals");
  if (kind === "support_branches") return buildUrl("/", { list: "unplanned" });
  if (kind === "offer_course") return buildUrl("/courses", inBranch);
  return null;
}

/**
 * Returns the URL of the screen on which a to-do is done, or null if it is done in a form.
 * @param {ToDo} toDo
 */
function screenUrl(toDo) {
  const { kind, remedy, branches, activity_id: plannedMeetingId, year } = toDo;
  if (kind === "report_activities") {
    // Only a yearly step has a `state`. It opens the year of the oldest unreported activity.
    const oldestYear = toDo.state ? toDo.day?.slice(0, 4) : null;
    return buildUrl("/activities", { list: "unreported", own: 1, year: oldestYear });
  }
  if (plannedMeetingId) return buildUrl(`/activities/${plannedMeetingId}`);
  if (kind === "confirm_board" || kind === "enter_board") return buildUrl("/roles/new-board");
  if (kind === "answer_consultation") return buildUrl("/consultations");
  if (kind === "confirm_boards_below") return buildUrl("/roles", { unit: branches?.[0] });
  if (kind === "print_report") return buildUrl("/annual-report", { year });
  if (kind === "set_targets") return buildUrl("/goals/targets", { year });
  if (kind === "answer_hosts") return buildUrl("/activities");
  if (kind === "record_fees") return buildUrl("/fees", firstBranchQuery(toDo));
  // Only the kind `catch_up` has a remedy: what would help a goal that is behind.
  if (remedy === "knock") return buildUrl("/doors");
  if (remedy === "talk") return buildUrl("/doors/reports");
  return null;
}

/** @type {(toDo: ToDo, unit: Unit) => Promise<unknown>} */
async function openFormFor(toDo, unit) {
  const { kind, remedy, role, sessions: unreportedCourse } = toDo;
  if (unreportedCourse) {
    const { openCompletions } = await import("../courses/completions.js");
    return openCompletions(unreportedCourse.session_id);
  }
  if (kind === "remind_of_fee") {
    const { openReminder } = await import("../mail/fee_reminder.js");
    return openReminder({ ...unit, code: firstBranchQuery(toDo).unit ?? unit.code });
  }
  if (kind === "plan_course" || remedy === "teach") return (await importActions()).planSession(unit);
  if (kind === "invite_to_course") return (await importActions()).inviteOwed(unit);
  if (kind === "fill_role") return (await importActions()).chooseWilling(unit, role);
  // What remains is done by planning an activity: `plan_activity`, `hold_meeting`, and `catch_up` with another remedy.
  // That form is not among the actions, because importing it reads the kinds of activity, which not every role may.
  const { planActivity } = await import("../activities/activity_form.js");
  return planActivity(unit, kind === "hold_meeting" ? annualMeetingPreset() : {});
}

/** The annual meeting is closed, and has the kind of activity that elects the board, if the programme has one. */
function annualMeetingPreset() {
  const kind = Object.keys(programme.activity_kinds).find((key) => programme.activity_kinds[key]?.elects);
  return kind ? { kind, open: false } : {};
}

/** @type {(toDo: ToDo, unit: Unit, isMain: boolean) => Content} */
export function renderToDoButton(toDo, unit, isMain) {
  const { kind, count = 0, others: otherCalls = 0, branches = [] } = toDo;
  const list = listUrl(toDo);
  const action = list ?? screenUrl(toDo) ?? (() => openFormFor(toDo, unit));
  // A link's `count` promises the length of the list that it opens, so it is left out if the list is only one branch's.
  const listsAllBranches = branches.length < 2 || kind === "support_branches" || kind.startsWith("call_");
  return button(t(`week.action.${kind}`), action, {
    variant: isMain ? "primary" : "secondary",
    ariaContext: toDoTitle(toDo),
    count: list && listsAllBranches ? count + otherCalls : undefined,
  });
}
