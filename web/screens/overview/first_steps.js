/**
 * The steps of the first day: what the party, and then each district and branch, needs before the work can begin.
 * No service stores whether a step is done, so each step has a reader that finds out from the services' data.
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
 * @property {string} href Where the step is done.
 * @property {Record<string, string>} [words] For its description.
 * @property {string[]} [remaining] The names of the units that the step still waits for.
 */

/** @typedef {(unit: string) => Promise<Omit<Step, "key">>} Reader */

/** A party with this many members has a register, also if it imported none. */
const MIN_MEMBERS = 10;

async function hasRegister() {
  const [{ items }, chairs] = await Promise.all([
    get("/membership/members", { query: { unit: PARTY, status: "member", limit: MIN_MEMBERS } }),
    getAll("/access/holders", { query: { unit: PARTY, own: true, leaders: true } }),
  ]);
  // One imported member is enough, but not a chair, because `samtal setup` registers the party's chairs as imported.
  const chairIds = new Set(chairs.map((chair) => chair.member_id));
  return items.length === MIN_MEMBERS || items.some(({ id, source }) => source === "import" && !chairIds.has(id));
}

/**
 * For example, an imported officer has not been invited to sign in.
 * @param {Access["Holder"]} holder
 */
const isUninvited = ({ state }) => state === "uninvited";

/**
 * The step is done when every unit directly below has an invited chair. A unit without members has nobody to appoint.
 * @type {Reader}
 */
async function fetchChairsStep(unit) {
  const [chairs, { items }] = await Promise.all([
    getAll("/access/holders", { query: { unit, children: true, leaders: true } }),
    get("/membership/support-needs", { query: { unit } }),
  ]);
  const unitsWithChair = new Set(chairs.filter((chair) => !isUninvited(chair)).map((chair) => chair.unit));
  const remaining = items
    .filter((childUnit) => childUnit.members > 0 && !unitsWithChair.has(childUnit.unit))
    .map((childUnit) => childUnit.name);
  return {
    isDone: unitsWithChair.size > 0 && !remaining.length,
    href: buildUrl("/roles", { first: "chairs" }),
    // Before the first appointment, the list would only name every unit.
    remaining: unitsWithChair.size ? remaining : [],
  };
}

/**
 * Whether the branch has planned a course, or its members can take member education elsewhere.
 * @param {string} unit
 */
async function hasCourse(unit) {
  const [own, upcoming] = await Promise.all([
    getAll("/training/sessions", { query: { unit } }),
    getAll("/training/upcoming-sessions", { query: { unit } }),
  ]);
  const notCancelled = own.filter((courseSession) => courseSession.status !== "cancelled");
  return [...notCancelled, ...upcoming].some((courseSession) => courseSession.kind === "member_education");
}

/** @param {string} code */
const fetchNeed = (code) => get("/membership/units/{code}/support-need", { path: { code } });

/** @param {string} unit */
const fetchTaskCounts = (unit) => get("/membership/tasks/counts", { query: { unit } });

/**
 * Several readers make the same request, which the API client then sends only once.
 * @type {Record<Step["key"], Reader>}
 */
const READERS = {
  name: async () => ({ isDone: organisation.name !== null, href: "/settings" }),
  register: async () => ({ isDone: await hasRegister(), href: "/members/import" }),
  async fee() {
    const { fee_text } = await get("/membership/joining/rule", {});
    return { isDone: Boolean(fee_text), href: "/settings?tab=joining" };
  },
  async contact(unit) {
    // An inherited address does not count, since its replies reach another unit.
    const isDone = (await fetchContactAddress(unit)).unit === unit;
    return { isDone, href: buildUrl("/roles", { first: "contact" }) };
  },
  privacy: async () => ({ isDone: (await fetchNotice()).is_reviewed, href: "/settings?tab=privacy" }),
  chairs: fetchChairsStep,
  branch_chairs: fetchChairsStep,
  async targets(unit) {
    const { has_targets } = await get("/metrics/targets/status", { query: { unit } });
    return { isDone: has_targets, href: "/goals/targets" };
  },
  // The chair is the first member.
  members: async (unit) => ({ isDone: (await fetchNeed(unit)).members > 1, href: buildUrl("/members/import") }),
  async officers(unit) {
    const roles = (await fetchNeed(unit)).vacancies.map(roleInSentence).join(", ");
    return { isDone: !roles, href: buildUrl("/roles"), words: { roles } };
  },
  async invitations(unit) {
    const holders = await getAll("/access/holders", { query: { unit, own: true } });
    return { isDone: !holders.some(isUninvited), href: buildUrl("/roles") };
  },
  async activity(unit) {
    const activities = await getAll("/campaign/activities", { query: { unit } });
    return {
      isDone: activities.some((activity) => activity.status !== "cancelled"),
      href: buildUrl("/activities"),
    };
  },
  course: async (unit) => ({ isDone: await hasCourse(unit), href: buildUrl("/courses/sessions") }),
  async mentor(unit) {
    const { mentors } = await fetchTaskCounts(unit);
    return { isDone: mentors > 0, href: buildUrl("/roles/tasks", { list: "mentors" }) };
  },
  async task(unit) {
    const counts = await fetchTaskCounts(unit);
    // Any task counts, except being a mentor, which is a step of its own but is among the held tasks.
    const tasks = counts.open_tasks + counts.held_tasks - counts.mentors + counts.ended_tasks;
    return { isDone: tasks > 0, href: buildUrl("/roles/tasks") };
  },
};

/**
 * The steps of each kind of unit.
 * @type {Record<string, Step["key"][] | undefined>}
 */
const KEYS = {
  party: ["name", "register", "fee", "contact", "privacy", "chairs", "targets"],
  district: ["branch_chairs", "contact"],
  branch: ["members", "officers", "invitations", "contact", "activity", "course", "mentor", "task"],
};

/** @param {Step["key"]} key */
function isInProgramme(key) {
  if (key === "officers") return Object.values(programme.roles).some((role) => role.expected_in.includes("branch"));
  return key !== "course" || "member_education" in programme.obligations;
}

/** @type {(unit: Unit) => Promise<Step[]>} */
export async function readSteps({ code, kind }) {
  const keys = KEYS[kind]?.filter(isInProgramme) ?? [];
  const steps = await Promise.all(keys.map(async (key) => ({ key, ...(await READERS[key](code)) })));
  // "invitations" is listed only while somebody lacks an invitation.
  return steps.filter(({ key, isDone }) => !(key === "invitations" && isDone));
}
