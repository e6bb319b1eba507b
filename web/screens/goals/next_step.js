/** The one button on a goal's page, which leads to the screen where an officer can work towards the goal. */

/** @import { Content, Context, Unit } from "../../types.js" */
/** @import { Goal } from "../../features/goals/goal_card.js" */
/** @import { Subject } from "./detail.js" */
import { get } from "../../api/client.js";
import { counterOf, isOffer } from "../../features/goals/goal_card.js";
import { thisYear } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";
import { html, nothing } from "../../ui/html.js";
import { button } from "../../ui/layout.js";
import { renderResource } from "../../ui/resource.js";
import { buildUrl } from "../../ui/url.js";
import { rightsOf } from "./targets/rights.js";
import { t } from "./texts/index.js";

/**
 * `path` and `scope` are those of a screen in routes.js, which a screen cannot import. A test compares them.
 * @typedef {{label: string, path: string, scope: string, query?: Record<string, string>, count?: number}} Step
 */

const RECRUIT = {
  label: t("goals.step.recruit"),
  path: "/calls",
  scope: "membership:welcome",
  query: { list: "prospects" },
};
const PLAN_ACTIVITY = { label: t("goals.step.plan_activity"), path: "/activities", scope: "campaign:activities" };
const REPORT_CONVERSATIONS = {
  label: t("goals.step.report_conversations"),
  path: "/doors/results",
  scope: "campaign:write",
};

/**
 * The step of every counter in infra/programme/counters.py. A key with a dot overrides it for one part of the counter.
 * @type {Record<string, Step>}
 */
const STEPS = {
  members: RECRUIT,
  recruited: RECRUIT,
  left: { label: t("goals.step.follow_up_fees"), path: "/fees", scope: "membership:fees" },
  prospects: PLAN_ACTIVITY,
  mentorships: { label: t("goals.step.give_mentor"), path: "/calls", scope: "membership:welcome" },
  conversations: REPORT_CONVERSATIONS,
  "conversations.door": { label: t("goals.step.knock"), path: "/doors", scope: "campaign:write" },
  activities: PLAN_ACTIVITY,
  participants: PLAN_ACTIVITY,
  guests: PLAN_ACTIVITY,
  signatures: { label: t("goals.step.gather_signatures"), path: "/petitions", scope: "membership:organise" },
  answered_in_time: { label: t("goals.step.answer"), path: "/consultations", scope: "membership:organise mail:send" },
  conference: { label: t("goals.step.conference"), path: "/plan/conference", scope: "membership:organise" },
  courses: { label: t("goals.step.hold_course"), path: "/courses/sessions", scope: "training:write" },
  obligations: { label: t("goals.step.offer"), path: "/courses", scope: "training:write" },
  "obligations.welcome_call": {
    label: t("goals.step.welcome"),
    path: "/calls",
    scope: "membership:welcome",
    query: { list: "newcomers" },
  },
  panel: { label: t("goals.step.consult"), path: "/consultations", scope: "membership:organise mail:send" },
  "panel.local_participation": PLAN_ACTIVITY,
  "panel.rewarding_conversation": PLAN_ACTIVITY,
  roles: { label: t("goals.step.appoint"), path: "/roles", scope: "membership:appoint" },
  commitments: { label: t("goals.step.commitments"), path: "/roles/commitments", scope: "membership:organise" },
};

/**
 * Whether the unit itself lacks the officer that a goal counts. The goal's `split` counts the filled roles by level, so
 * a district with `{ branch: 3 }` has the officer in three branches, and none of its own.
 * @type {(goal: Goal, unit: Unit) => boolean}
 */
function hasOwnVacancy({ key, split }, { kind }) {
  const levels = programme.goals[key]?.levels ?? [];
  return levels.includes(kind) && !split[kind];
}

/** @type {(goal: Goal, unit: Unit) => Step | undefined} */
function stepOf(goal, unit) {
  if (goal.status === "closed") return undefined;
  const counter = counterOf(goal) ?? "";
  // The vacancies in the units below need no button, since they come first in the goal's table.
  if (counter === "roles" && !hasOwnVacancy(goal, unit)) return undefined;
  return STEPS[goal.counts] ?? STEPS[counter];
}

/**
 * Every officer may read every unit's goals, but may act only in and below their own unit.
 * @type {(context: Context, step: Step) => boolean}
 */
function mayTake(context, step) {
  const hasScopes = step.scope.split(" ").every((scope) => context.session.scopes.includes(scope));
  return hasScopes && rightsOf(context).isWithinReach;
}

/**
 * Narrows the list of who is owed a course to the members whose invitation would count for the goal, if there are any.
 * For leader education, these are the officers whose offer is late, because they lower the share. For other courses,
 * they are the new members whose deadline is still to come this year, because a later offer does not count.
 * Returns null if nobody is owed the course.
 * @type {(step: Step, goal: Goal, unit: Unit) => Promise<Step | null>}
 */
async function fetchInvitationStep(step, goal, unit) {
  const kind = /** @type {Training["ObligationResponse"]["kind"]} */ (goal.counts.split(".")[1]);
  const stage = kind === "leader_education" ? "late" : "due_this_year";
  const summary = await get("/training/obligations/summary", { query: { unit: unit.code, kind } });
  const count = summary[stage];
  if (count) return { ...step, label: t("goals.step.invite", { count }), query: { kind, stage }, count };
  const owed = summary.open + summary.overdue;
  return owed ? { ...step, query: { kind }, count: owed } : null;
}

/** @param {Step} step */
const renderStepButton = ({ label, path, query, count }) =>
  html`<div class="buttons">${button(label, buildUrl(path, query), { variant: "primary", count })}</div>`;

/**
 * Returns the function that renders the button. Another year's goal has none, since today's work does not move it.
 * @type {(context: Context, subject: Subject) => () => Content}
 */
export function createNextStep(context, { scoreboard, goal, load }) {
  const step = stepOf(goal, context.unit);
  if (!step || scoreboard.year !== thisYear() || !mayTake(context, step)) return () => nothing;
  if (!isOffer(goal)) return () => renderStepButton(step);
  const invitation = load(() => fetchInvitationStep(step, goal, context.unit));
  return () => renderResource(invitation, (found) => (found ? renderStepButton(found) : nothing));
}
