/**
 * The steps of "the first day", the checklist with which a chair gets a unit started in the application. Units form a
 * tree: the party has districts, and a district has branches. Each kind of unit has its own steps.
 *
 * No back-end service stores whether a step is done, so each step has a function that finds out from the services' data.
 *
 * `/access/holders` lists who holds the roles, and whether they have been invited to sign in. In its query, `own` selects
 * the unit itself, `children` the units directly below it, and `leaders` only the chairs.
 */

/** @import { Unit } from "../../types.js" */
import { get, getAll } from "../../api/client.js";
import { PARTY } from "../../api/session.js";
import { fetchContactAddress } from "../../features/mail/contact_address.js";
import { programme } from "../../texts/programme.js";
import { roleInSentence } from "../../texts/roles.js";
import { organisation } from "../../ui/organisation.js";
import { fetchNotice } from "../../ui/privacy_notice.js";
import { buildUrl } from "../../ui/url.js";

/**
 * @typedef {object} Step
 * @property {"name" | "register" | "fee" | "contact" | "privacy" | "chairs" | "branch_chairs" | "invitations" | "targets" | "members" | "officers" | "activity" | "course" | "mentor" | "task"} key
 * @property {boolean} isDone
 * @property {string} href The screen on which the step is done.
 * @property {Record<string, string>} [textParams] The values for the placeholders in the step's description.
 * @property {string[]} [remainingUnitNames] The units for which the step remains to be done.
 */

/** @typedef {Omit<Step, "key">} StepStatus */

/** @type {Record<string, Step["key"][] | undefined>} */
const STEPS_BY_UNIT_KIND = {
  party: ["name", "register", "fee", "contact", "privacy", "chairs", "targets"],
  district: ["branch_chairs", "contact"],
  branch: ["members", "officers", "invitations", "contact", "activity", "course", "mentor", "task"],
};

/** With this many members, a party that imported no file has evidently entered its members in another way. */
const MIN_MEMBERS = 10;

/** Whether the party has filled its register, which is the list of all its members. */
async function isRegisterFilled() {
  const [{ items: members }, chairs] = await Promise.all([
    get("/membership/members", { query: { unit: PARTY, status: "member", limit: MIN_MEMBERS } }),
    getAll("/access/holders", { query: { unit: PARTY, own: true, leaders: true } }),
  ]);
  if (members.length === MIN_MEMBERS) return true;
  // One imported member shows that a file was imported. The party's chairs do not count, because the command that
  // installs the application registers them as imported.
  const chairIds = new Set(chairs.map((chair) => chair.member_id));
  return members.some(({ id, source }) => source === "import" && !chairIds.has(id));
}

/**
 * Whether a role's holder has no valid invitation to sign in, for example because the role was imported from a file.
 * @param {Access["Holder"]} holder
 */
const isUninvited = ({ state }) => state === "uninvited";

/**
 * The step is done when every unit directly below has an invited chair. A unit without members has nobody to appoint.
 * @param {string} unit
 * @returns {Promise<StepStatus>}
 */
async function checkChairsBelow(unit) {
  const [chairs, { items: childUnits }] = await Promise.all([
    getAll("/access/holders", { query: { unit, children: true, leaders: true } }),
    // Despite its name, this lists every unit directly below, with its number of members.
    get("/membership/support-needs", { query: { unit } }),
  ]);
  const invitedChairs = chairs.filter((chair) => !isUninvited(chair));
  const unitsWithChair = new Set(invitedChairs.map((chair) => chair.unit));
  const hasBegun = unitsWithChair.size > 0;
  const remaining = childUnits.filter((childUnit) => childUnit.members > 0 && !unitsWithChair.has(childUnit.unit));
  return {
    isDone: hasBegun && !remaining.length,
    href: buildUrl("/roles", { first: "chairs" }), // `first` moves that card to the top of the screen.
    // Before the first appointment, the list would only name every unit.
    remainingUnitNames: hasBegun ? remaining.map((childUnit) => childUnit.name) : [],
  };
}

/**
 * Whether a branch's members can take the course for new members, in a session of the branch's own or elsewhere.
 * @param {string} unit
 */
async function hasMemberCourse(unit) {
  const [ownSessions, upcomingSessions] = await Promise.all([
    getAll("/training/sessions", { query: { unit } }),
    getAll("/training/upcoming-sessions", { query: { unit } }),
  ]);
  const notCancelled = ownSessions.filter((courseSession) => courseSession.status !== "cancelled");
  return [...notCancelled, ...upcomingSessions].some((courseSession) => courseSession.kind === "member_education");
}

/**
 * Returns a summary of a unit, which includes its number of `members` and its vacant roles.
 * @param {string} code
 */
const fetchUnitSummary = (code) => get("/membership/units/{code}/support-need", { path: { code } });

/**
 * Counts a unit's tasks, which are small voluntary jobs, and its mentors, who guide new members.
 * @param {string} unit
 */
const fetchTaskCounts = (unit) => get("/membership/tasks/counts", { query: { unit } });

/**
 * For each step, the function that finds out its status. Several of them make the same request, which the API client
 * then sends only once.
 * @type {Record<Step["key"], (unit: string) => Promise<StepStatus>>}
 */
const CHECKS = {
  name: async () => ({ isDone: organisation.name !== null, href: "/settings" }),
  register: async () => ({ isDone: await isRegisterFilled(), href: "/members/import" }),
  async fee() {
    const { fee_text } = await get("/membership/joining/rule", {});
    return { isDone: Boolean(fee_text), href: "/settings?tab=joining" };
  },
  async contact(unit) {
    // A unit without an e-mail address for replies inherits that of a unit above it, which does not count.
    const { unit: addressOwner } = await fetchContactAddress(unit);
    return { isDone: addressOwner === unit, href: buildUrl("/roles", { first: "contact" }) };
  },
  async privacy() {
    const { is_reviewed } = await fetchNotice();
    return { isDone: is_reviewed, href: "/settings?tab=privacy" };
  },
  chairs: checkChairsBelow,
  branch_chairs: checkChairsBelow,
  async targets(unit) {
    const { has_targets } = await get("/metrics/targets/status", { query: { unit } });
    return { isDone: has_targets, href: "/goals/targets" };
  },
  async members(unit) {
    const { members } = await fetchUnitSummary(unit);
    return { isDone: members > 1, href: "/members/import" }; // The chair is the first member.
  },
  async officers(unit) {
    const { vacancies } = await fetchUnitSummary(unit);
    const roles = vacancies.map(roleInSentence).join(", ");
    return { isDone: !vacancies.length, href: "/roles", textParams: { roles } };
  },
  async invitations(unit) {
    const holders = await getAll("/access/holders", { query: { unit, own: true } });
    return { isDone: !holders.some(isUninvited), href: "/roles" };
  },
  async activity(unit) {
    const activities = await getAll("/campaign/activities", { query: { unit } });
    return { isDone: activities.some((activity) => activity.status !== "cancelled"), href: "/activities" };
  },
  course: async (unit) => ({ isDone: await hasMemberCourse(unit), href: "/courses/sessions" }),
  async mentor(unit) {
    const { mentors } = await fetchTaskCounts(unit);
    return { isDone: mentors > 0, href: buildUrl("/roles/tasks", { list: "mentors" }) };
  },
  async task(unit) {
    const counts = await fetchTaskCounts(unit);
    // Being a mentor is counted among the held tasks, but has a step of its own.
    const heldTasks = counts.held_tasks - counts.mentors;
    const allTasks = counts.open_tasks + heldTasks + counts.ended_tasks;
    return { isDone: allTasks > 0, href: "/roles/tasks" };
  },
};

/**
 * Two steps depend on the organisation's configuration (`programme`): it may expect no particular roles in a branch, and
 * it may not promise new members a course.
 * @param {Step["key"]} key
 */
function isApplicable(key) {
  if (key === "officers") return Object.values(programme.roles).some((role) => role.expected_in.includes("branch"));
  if (key === "course") return "member_education" in programme.obligations;
  return true;
}

/**
 * @param {Unit} unit
 * @returns {Promise<Step[]>}
 */
export async function fetchSteps({ code, kind }) {
  const keys = STEPS_BY_UNIT_KIND[kind]?.filter(isApplicable) ?? [];
  const pendingSteps = keys.map(async (key) => {
    const status = await CHECKS[key](code);
    return { key, ...status };
  });
  const steps = await Promise.all(pendingSteps);
  // "invitations" is listed only while somebody lacks an invitation.
  return steps.filter(({ key, isDone }) => key !== "invitations" || !isDone);
}
