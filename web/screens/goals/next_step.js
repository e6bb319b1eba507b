/**
 * The button on a goal's page that leads to the next step: the screen where an officer can work towards the goal.
 *
 * The step depends on the goal's `counts`, a text that names its counter, which is the thing that it counts. After a
 * dot, it can name one category: "conversations.door" has the counter "conversations" and the category "door". The
 * server's list of counters is in infra/programme/counters.py.
 */

/** @import { Content, Context, Unit } from "../../types.js" */
/** @import { Goal } from "../../features/goals/goal_card.js" */
/** @import { GoalPage } from "./detail.js" */
import { get } from "../../api/client.js";
import { counterOf, isCourseOffer } from "../../features/goals/goal_card.js";
import { thisYear } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";
import { html, nothing } from "../../ui/html.js";
import { button } from "../../ui/layout.js";
import { renderResource } from "../../ui/resource.js";
import { buildUrl } from "../../ui/url.js";
import { rightsOf } from "./targets/rights.js";
import { t } from "./texts/index.js";

/**
 * A step's `path` and `scope` repeat those of its screen in routes.js, which a screen cannot import. A test compares them.
 * @typedef {object} Step
 * @property {string} label
 * @property {string} path
 * @property {string} scope The permissions that the screen needs, separated by spaces.
 * @property {Record<string, string>} [query]
 * @property {number} [count] How many people the screen will list.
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
 * The step of each counter. A key with a dot gives one category another step than the rest of its counter.
 * @type {Record<string, Step>}
 */
const STEPS = {
  members: RECRUIT,
  recruited: RECRUIT,
  // Members who have left, for example by not paying their fee.
  left: { label: t("goals.step.follow_up_fees"), path: "/fees", scope: "membership:fees" },
  // People who are not members, but have agreed to be contacted.
  prospects: PLAN_ACTIVITY,
  mentorships: { label: t("goals.step.give_mentor"), path: "/calls", scope: "membership:welcome" },
  conversations: REPORT_CONVERSATIONS,
  "conversations.door": { label: t("goals.step.knock"), path: "/doors", scope: "campaign:write" },
  activities: PLAN_ACTIVITY,
  participants: PLAN_ACTIVITY,
  guests: PLAN_ACTIVITY,
  signatures: { label: t("goals.step.gather_signatures"), path: "/petitions", scope: "membership:organise" },
  // Consultations of the members that the unit's board has answered in time.
  answered_in_time: { label: t("goals.step.answer"), path: "/consultations", scope: "membership:organise mail:send" },
  // Units that attended the party's yearly conference.
  conference: { label: t("goals.step.conference"), path: "/plan/conference", scope: "membership:organise" },
  courses: { label: t("goals.step.hold_course"), path: "/courses/sessions", scope: "training:write" },
  // The share of members who got what the party owes them: the offer of a course, or a welcome call.
  obligations: { label: t("goals.step.offer"), path: "/courses", scope: "training:write" },
  "obligations.welcome_call": {
    label: t("goals.step.welcome"),
    path: "/calls",
    scope: "membership:welcome",
    query: { list: "newcomers" },
  },
  // The share of good answers to a question in the member survey.
  panel: { label: t("goals.step.consult"), path: "/consultations", scope: "membership:organise mail:send" },
  "panel.local_participation": PLAN_ACTIVITY,
  "panel.rewarding_conversation": PLAN_ACTIVITY,
  // Units that have a certain officer, such as a chair.
  roles: { label: t("goals.step.appoint"), path: "/roles", scope: "membership:appoint" },
  // Fulfilled duties, out of those that the party gives each unit.
  commitments: { label: t("goals.step.commitments"), path: "/roles/commitments", scope: "membership:organise" },
};

/**
 * For a goal about a role, returns whether the unit itself must have that officer, and has none. The goal's `split`
 * counts the officers by level, so a district with `{ branch: 3 }` has one in three branches, and none of its own.
 * @param {Goal} goal
 * @param {Unit} unit
 */
function hasOwnVacancy(goal, { kind: level }) {
  const levelsThatNeedRole = programme.goals[goal.key]?.levels ?? [];
  return levelsThatNeedRole.includes(level) && !goal.split[level];
}

/**
 * @param {Goal} goal
 * @param {Unit} unit
 * @returns {Step | undefined}
 */
function stepOf(goal, unit) {
  const hasUnitClosedDown = goal.status === "closed";
  if (hasUnitClosedDown) return undefined;
  const counter = counterOf(goal) ?? "";
  // The units below that lack the officer need no button, because the page lists them first in its table of units.
  if (counter === "roles" && !hasOwnVacancy(goal, unit)) return undefined;
  return STEPS[goal.counts] ?? STEPS[counter];
}

/**
 * Every officer may read every unit's goals, but may act only within reach, which is in and below their own unit.
 * @param {Context} context
 * @param {Step} step
 */
function mayTake(context, step) {
  const neededScopes = step.scope.split(" ");
  const hasScopes = neededScopes.every((scope) => context.session.scopes.includes(scope));
  return hasScopes && rightsOf(context).isWithinReach;
}

/**
 * The party must offer certain members a course before a deadline, and does so by inviting them. A goal such as
 * "obligations.member_education" measures the share of them who got the offer. Its step lists those who still wait.
 *
 * This narrows that list to the members whose invitation would raise the share, if there are any. It returns null if
 * nobody waits.
 * @param {Step} step
 * @param {Goal} goal
 * @param {Unit} unit
 * @returns {Promise<Step | null>}
 */
async function fetchInvitationStep(step, goal, unit) {
  const course = /** @type {Training["ObligationResponse"]["kind"]} */ (goal.counts.split(".")[1]);
  const summary = await get("/training/obligations/summary", { query: { unit: unit.code, kind: course } });

  // The goal for leader education accepts a late offer, and is lowered only by officers whose deadline has passed.
  // Other goals accept only an offer in time, so they are raised by members whose deadline is still to come this year.
  const stage = course === "leader_education" ? "late" : "due_this_year";
  const count = summary[stage];
  if (count) return { ...step, label: t("goals.step.invite", { count }), query: { kind: course, stage }, count };

  // All who still wait, whenever their deadline is: it has not passed for the `open`, and has for the `overdue`.
  const waitingCount = summary.open + summary.overdue;
  return waitingCount ? { ...step, query: { kind: course }, count: waitingCount } : null;
}

/** @param {Step} step */
const renderStepButton = ({ label, path, query, count }) =>
  html`<div class="buttons">${button(label, buildUrl(path, query), { variant: "primary", count })}</div>`;

/**
 * Returns the function that renders the button. Another year's goal has none, since today's work does not move it.
 * @param {Context} context
 * @param {GoalPage} page
 * @returns {() => Content}
 */
export function createNextStep(context, { scoreboard, goal, createLiveResource }) {
  const step = stepOf(goal, context.unit);
  const isThisYear = scoreboard.year === thisYear();
  if (!step || !isThisYear || !mayTake(context, step)) return () => nothing;
  if (!isCourseOffer(goal)) return () => renderStepButton(step);
  // A live resource is refetched when the goal's result changes.
  const invitationStep = createLiveResource(() => fetchInvitationStep(step, goal, context.unit));
  return () => renderResource(invitationStep, (narrowed) => (narrowed ? renderStepButton(narrowed) : nothing));
}
