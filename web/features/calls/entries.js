/**
 * What an officer can record about a person whom they have phoned: the call itself, an offer of a course, a task,
 * interests and a mentor. Each function builds an `Entry`, which sends nothing until it is added or removed.
 *
 * A `Person` is either a `member` or a `prospect`, who is not a member but has agreed to be contacted. A `unit` is the code
 * of a part of the party, such as a local branch. To void a record is to cancel it as a mistake.
 */

/** @import { Person } from "./cells.js" */
import { get, patch, post } from "../../api/client.js";

/**
 * @typedef {object} Entry
 * @property {object} details What the record says, by which an edited entry is told from the one that was saved.
 * @property {(id: string) => Promise<unknown>} add Saves the record, under an id that the caller has made.
 * @property {(id: string) => Promise<unknown>} remove Takes that record back, as if it had never been saved.
 */
/** @typedef {Membership["LatestCall"]["answer"]} Answer */
/** @typedef {"introduction" | "education"} Step */

/**
 * The party must offer each new member two courses, which the membership service calls steps.
 *
 * @type {Step[]}
 */
export const STEPS = ["introduction", "education"];
/** The training service's name for each step's kind of course. */
export const COURSE_KIND_BY_STEP = /** @type {const} */ ({
  introduction: "digital_introduction",
  education: "member_education",
});

/** The role in which a member holds a small voluntary task, such as making the coffee. */
const TASK_ROLE = "local";
const POLL_MS = 100;
const MAX_POLLS = 20;

/**
 * @param {Person} person
 * @param {{called_on: string, answer: Answer}} call
 * @param {string} callerId The member id of the officer who called. Only a call to a prospect has a field for it.
 * @returns {Entry}
 */
export function callEntry(person, call, callerId) {
  return person.prospect ? prospectCallEntry(person, call, callerId) : memberCallEntry(person, call);
}

/**
 * A call to a prospect is stored as an "ask": an occasion on which they were asked to join.
 *
 * @param {Person} person
 * @param {{called_on: string, answer: Answer}} call
 * @param {string} callerId
 * @returns {Entry}
 */
function prospectCallEntry({ id: prospect_id }, { called_on, answer }, callerId) {
  // A prospect's only other answer is "no_reply", which an ask stores as null.
  const hasReplied = answer === "later" || answer === "declined" || answer === "joined";
  const ask = { asked_on: called_on, by: callerId, answer: hasReplied ? answer : null };
  return {
    details: ask,
    add: (id) => post("/membership/prospects/{prospect_id}/asks", { path: { prospect_id }, body: { id, ...ask } }),
    remove: (id) => post("/membership/asks/{ask_id}/void", { path: { ask_id: id }, body: {} }),
  };
}

/**
 * @param {Person} person
 * @param {{called_on: string, answer: Answer}} call
 * @returns {Entry}
 */
function memberCallEntry({ id: member_id }, { called_on, answer }) {
  const call = { called_on, answer: /** @type {Membership["MemberCallRequest"]["answer"]} */ (answer) };
  return {
    details: call,
    add: (id) => post("/membership/members/{member_id}/calls", { path: { member_id }, body: { id, ...call } }),
    remove: (id) => post("/membership/member-calls/{call_id}/void", { path: { call_id: id }, body: {} }),
  };
}

/**
 * Records that the member was offered a place in a session of the step's course.
 *
 * @param {Person} person
 * @param {Step} step
 * @param {{session_id: string, offered_on: string}} offer
 * @returns {Entry}
 */
export const offerEntry = ({ id: member_id }, step, offer) => ({
  details: offer,
  add: async (id) => {
    await post("/training/offers", { body: { id, member_id, ...offer } });
    await waitUntilMembershipShows(member_id, step, { isOffered: true });
  },
  remove: async (id) => {
    await post("/training/offers/{offer_id}/withdraw", { path: { offer_id: id }, body: {} });
    await waitUntilMembershipShows(member_id, step, { isOffered: false });
  },
});

/**
 * Withdraws every offer of a step's course, whoever made it. This cannot be undone, so it is not an `Entry`.
 *
 * @param {Person} person
 * @param {Step} step
 */
export async function withdrawOffers({ id: member_id }, step) {
  const body = { kind: COURSE_KIND_BY_STEP[step] };
  const stepAfterwards = await post("/training/members/{member_id}/offers/withdraw", { path: { member_id }, body });
  // A member who has completed the course counts as having been offered it, even with no offer left.
  const isOffered = Boolean(stepAfterwards.offered_on);
  await waitUntilMembershipShows(member_id, step, { isOffered });
}

/**
 * The training service stores the offers, but the call lists come from the membership service, which learns of a change
 * by an event. Lists that were refetched at once would show the old state, so this waits, for about two seconds at most.
 *
 * @param {string} member_id
 * @param {Step} step
 * @param {{isOffered: boolean}} expected
 */
async function waitUntilMembershipShows(member_id, step, expected) {
  for (let polls = 0; polls < MAX_POLLS; polls++) {
    // A member's journey says how far they have come with each step.
    const journey = await get("/membership/members/{member_id}/journey", { path: { member_id } });
    const isOffered = Boolean(journey[step]?.offered_on);
    if (isOffered === expected.isOffered) return;
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}

/**
 * @param {Person} person
 * @param {{unit: string, title: string | null, started_on: string}} task
 * @returns {Entry}
 */
export const taskEntry = ({ id: member_id }, { unit, title, started_on }) => ({
  details: { unit, title, started_on },
  add: (id) => post("/membership/roles", { body: { id, member_id, unit, role: TASK_ROLE, title, started_on } }),
  remove: (id) => post("/membership/roles/{role_id}/void", { path: { role_id: id }, body: {} }),
});

/**
 * Changes only the given interests, so that changes made by others meanwhile are kept.
 *
 * @param {string} member_id
 * @param {{toAdd: string[], toRemove: string[]}} changes
 */
async function changeInterests(member_id, { toAdd, toRemove }) {
  const path = { member_id };
  // With the `revision`, the service refuses the change if somebody edits the member between the two requests.
  const { interests: current, revision } = await get("/membership/members/{member_id}", { path });
  const withAdded = new Set([...current, ...toAdd]);
  const interests = [...withAdded].filter((interest) => !toRemove.includes(interest));
  return patch("/membership/members/{member_id}", { path, body: { interests, revision } });
}

/**
 * @param {Person} person
 * @param {{added: string[], removed: string[]}} changes
 * @returns {Entry}
 */
export const interestsEntry = (person, { added, removed }) => ({
  details: { added, removed },
  add: () => changeInterests(person.id, { toAdd: added, toRemove: removed }),
  remove: () => changeInterests(person.id, { toAdd: removed, toRemove: added }),
});

/**
 * A mentorship is removed by ending it on its first day, because it then counts on no day.
 *
 * @param {Person} person
 * @param {{unit: string, mentor_id: string, started_on: string}} mentorship
 * @returns {Entry}
 */
export const mentorEntry = (person, { unit, mentor_id, started_on }) => ({
  details: { unit, mentor_id, started_on },
  add: (id) => post("/membership/mentorships", { body: { id, mentor_id, mentee_id: person.id, unit, started_on } }),
  remove: (id) =>
    post("/membership/mentorships/{mentorship_id}/end", {
      path: { mentorship_id: id },
      body: { ended_on: started_on },
    }),
});
