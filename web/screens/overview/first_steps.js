/** What the party, and then each district and branch, needs before the work can begin. */

import { get, getAll } from "../../api/client.js";
import { PARTY } from "../../api/session.js";
import { addressOf } from "../../parts/address.js";
import { organisation } from "../../parts/organisation.js";
import { readNotice } from "../../parts/privacy_notice.js";
import { readContactAddress } from "../../subjects/mail/contact_address.js";
import { addDays, today } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";
import { roleInSentence } from "../../texts/roles.js";

/**
 * @typedef {object} Step
 * @property {"name" | "register" | "fee" | "contact" | "privacy" | "recipients" | "chairs" | "branch_chairs" | "invitations" | "targets" | "members" | "officers" | "activity" | "course" | "mentor" | "task"} key
 * @property {boolean} isDone
 * @property {string} address Where the step is done.
 * @property {Record<string, string>} [words] For its description.
 * @property {string[]} [remaining] The names of the units that the step still waits for.
 */

/** A party with this many members has a register, also if it imported none. */
const MIN_MEMBERS = 10;
/** A unit that held an activity this long ago is no longer new, whatever it has left undone. */
const NEW_UNIT_DAYS = 90;

/** @param {Promise<{items: unknown[]}>} page */
const hasAny = async (page) => (await page).items.length > 0;

/** @param {string | null | undefined} chair The reader's member id. */
async function hasRegister(chair) {
  const { items } = await get("/membership/members", { query: { unit: PARTY, status: "member", limit: MIN_MEMBERS } });
  // `samtal setup` registers its chairs as imported.
  const isImported = (/** @type {(typeof items)[number]} */ { id, source, recruited_by }) =>
    source === "import" && recruited_by !== "samtal setup" && id !== chair;
  return items.length === MIN_MEMBERS || items.some(isImported);
}

/** An inherited address does not count, since its replies reach another unit. @type {(unit: string) => Promise<Step>} */
async function readContactStep(unit) {
  const isDone = (await readContactAddress(unit)).unit === unit;
  return { key: "contact", isDone, address: addressOf("/roles", { first: "contact" }) };
}

/** @param {string} unit */
const isEstablished = (unit) =>
  hasAny(
    get("/campaign/activities", { query: { unit, status: "held", to: addDays(today(), -NEW_UNIT_DAYS), limit: 1 } }),
  );

/** A role that came with a file has no invitation. @param {Access["Holder"]} holder */
const isUninvited = ({ state }) => state === "uninvited";

/**
 * The step is done when every unit directly below has an invited chair. A unit without members has nobody to appoint.
 * @type {(unit: string) => Promise<Step>}
 */
async function readChairsStep(unit) {
  const [chairs, { items }] = await Promise.all([
    getAll("/access/holders", { query: { unit, children: true, leaders: true } }),
    get("/membership/support-needs", { query: { unit } }),
  ]);
  const led = new Set(chairs.filter((each) => !isUninvited(each)).map((each) => each.unit));
  const remaining = items.filter((each) => each.members > 0 && !led.has(each.unit)).map((each) => each.name);
  return {
    key: unit === PARTY ? "chairs" : "branch_chairs",
    isDone: led.size > 0 && !remaining.length,
    address: addressOf("/roles", { first: "chairs" }),
    remaining: led.size ? remaining : [],
  };
}

/** @type {(chair: string | null | undefined) => Promise<Step[]>} */
async function readPartySteps(chair) {
  const [register, joining, recipients, chairs, targets, contact, notice] = await Promise.all([
    hasRegister(chair),
    get("/membership/joining/rule", {}),
    getAll("/membership/harassment-contacts", {}),
    // A later vacancy must not bring the checklist back. The card about support shows it.
    isEstablished(PARTY).then((isOld) => (isOld ? null : readChairsStep(PARTY))),
    get("/metrics/targets/status", { query: { unit: PARTY } }),
    readContactStep(PARTY),
    readNotice(),
  ]);
  const hasRecipients = recipients.some(({ unit, members }) => unit === PARTY && members.length > 0);
  return [
    { key: "name", isDone: organisation.name !== null, address: "/settings" },
    { key: "register", isDone: register, address: "/members/import" },
    { key: "fee", isDone: Boolean(joining.fee_text), address: "/settings?tab=joining" },
    contact,
    { key: "privacy", isDone: notice.is_reviewed, address: "/settings?tab=privacy" },
    { key: "recipients", isDone: hasRecipients, address: "/settings?tab=recipients" },
    ...(chairs ? [chairs] : []),
    { key: "targets", isDone: targets.has_targets, address: "/goals/targets" },
  ];
}

/** Whether the branch has planned a course, or its members can take member education elsewhere. @param {string} unit */
async function hasCourse(unit) {
  const [own, upcoming] = await Promise.all([
    getAll("/training/sessions", { query: { unit } }),
    getAll("/training/upcoming-sessions", { query: { unit } }),
  ]);
  const held = own.filter((each) => each.status !== "cancelled");
  return [...held, ...upcoming].some((each) => each.kind === "member_education");
}

/** @param {Step} step */
function isInProgramme({ key }) {
  if (key === "officers") return Object.values(programme.roles).some((role) => role.expected_in.includes("branch"));
  return key !== "course" || "member_education" in programme.obligations;
}

/** @type {(unit: string) => Promise<Step[]>} */
async function readBranchSteps(unit) {
  const [need, activities, course, counts, contact, holders] = await Promise.all([
    get("/membership/units/{code}/support-need", { path: { code: unit } }),
    getAll("/campaign/activities", { query: { unit } }),
    hasCourse(unit),
    get("/membership/tasks/counts", { query: { unit } }),
    readContactStep(unit),
    getAll("/access/holders", { query: { unit, own: true } }),
  ]);
  const roles = need.vacancies.map(roleInSentence).join(", ");
  // Mentors are among the held tasks.
  const tasks = counts.open_tasks + counts.held_tasks - counts.mentors + counts.ended_tasks;
  /** @type {Step[]} */
  const steps = [
    // The chair is the first member.
    { key: "members", isDone: need.members > 1, address: addressOf("/members/import") },
    { key: "officers", isDone: !roles, address: addressOf("/roles"), words: { roles } },
    contact,
    {
      key: "activity",
      isDone: activities.some((each) => each.status !== "cancelled"),
      address: addressOf("/activities"),
    },
    { key: "course", isDone: course, address: addressOf("/courses/sessions") },
    { key: "mentor", isDone: counts.mentors > 0, address: addressOf("/roles/tasks", { list: "mentors" }) },
    { key: "task", isDone: tasks > 0, address: addressOf("/roles/tasks") },
  ];
  if (holders.some(isUninvited))
    steps.splice(2, 0, { key: "invitations", isDone: false, address: addressOf("/roles") });
  return steps.filter(isInProgramme);
}

/** Returns no steps for a district or a branch that is no longer new. @param {import("../../types.js").Context} context */
export async function readSteps({ session, unit: { code, kind } }) {
  if (code === PARTY) return readPartySteps(session.subject);
  if ((kind !== "district" && kind !== "branch") || (await isEstablished(code))) return [];
  return kind === "branch" ? readBranchSteps(code) : Promise.all([readChairsStep(code), readContactStep(code)]);
}
