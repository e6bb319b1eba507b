/** What an officer can record about a person. Each entry can be added, and removed as if it had never been. */

/** @import { Person } from "./cells.js" */
import { get, patch, post } from "../../api/client.js";

/** @typedef {{add: (id: string) => Promise<unknown>, remove: (id: string) => Promise<unknown>}} Entry */
/** @typedef {Membership["LatestCall"]["answer"]} Answer */
/** @typedef {keyof typeof KINDS} Step */

export const KINDS = /** @type {const} */ ({ introduction: "digital_introduction", education: "member_education" });
const POLL_MS = 100;
const MAX_POLLS = 20;

/** @type {Step[]} */
export const STEPS = ["introduction", "education"];

/**
 * @param {Person} person
 * @param {{called_on: string, answer: Answer}} call
 * @param {string} by Who called.
 * @returns {Entry}
 */
export function callEntry(person, { called_on, answer }, by) {
  if (person.prospect) {
    const ask = {
      asked_on: called_on,
      by,
      answer: answer === "later" || answer === "declined" || answer === "joined" ? answer : null,
    };
    return {
      add: (id) =>
        post("/membership/prospects/{prospect_id}/asks", { path: { prospect_id: person.id }, body: { id, ...ask } }),
      remove: (id) => post("/membership/asks/{ask_id}/void", { path: { ask_id: id }, body: {} }),
    };
  }
  const call = { called_on, answer: /** @type {Membership["MemberCallRequest"]["answer"]} */ (answer) };
  return {
    add: (id) =>
      post("/membership/members/{member_id}/calls", { path: { member_id: person.id }, body: { id, ...call } }),
    remove: (id) => post("/membership/member-calls/{call_id}/void", { path: { call_id: id }, body: {} }),
  };
}

/**
 * A conversation in which the member was offered a course session.
 * @param {Person} person
 * @param {Step} step
 * @param {{session_id: string, offered_on: string}} offer
 * @returns {Entry}
 */
export const offerEntry = ({ id: member_id }, step, offer) => ({
  add: async (id) => {
    await post("/training/offers", { body: { id, member_id, ...offer } });
    await waitForJourney(member_id, step, true);
  },
  remove: async (id) => {
    await post("/training/offers/{offer_id}/withdraw", { path: { offer_id: id }, body: {} });
    await waitForJourney(member_id, step, false);
  },
});

/**
 * Withdraws every offer of a step, whoever made it.
 * @param {Person} person
 * @param {Step} step
 */
export async function withdrawOffers({ id: member_id }, step) {
  const body = { kind: KINDS[step] };
  const owed = await post("/training/members/{member_id}/offers/withdraw", { path: { member_id }, body });
  await waitForJourney(member_id, step, Boolean(owed.offered_on));
}

/**
 * Waits up to two seconds until the member's journey shows the change. Membership learns of an offer by an event
 * from training, so lists that were reloaded at once would show the old state.
 * @param {string} member_id
 * @param {Step} step
 * @param {boolean} isOffered
 */
async function waitForJourney(member_id, step, isOffered) {
  for (let polls = 0; polls < MAX_POLLS; polls++) {
    const journey = await get("/membership/members/{member_id}/journey", { path: { member_id } });
    if (Boolean(journey[step]?.offered_on) === isOffered) return;
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}

/**
 * @param {Person} person
 * @param {{unit: string, title: string | null, started_on: string}} task
 * @returns {Entry}
 */
export const taskEntry = (person, { unit, title, started_on }) => ({
  add: (id) =>
    post("/membership/roles", { body: { id, member_id: person.id, unit, role: "local", title, started_on } }),
  remove: (id) => post("/membership/roles/{role_id}/void", { path: { role_id: id }, body: {} }),
});

/**
 * Adds and removes only the given interests, so that changes made by others meanwhile are kept.
 * @param {Person} person
 * @param {{added: string[], removed: string[]}} changes
 * @returns {Entry}
 */
export function interestsEntry({ id: member_id }, { added, removed }) {
  /** @type {(more: string[], fewer: string[]) => Promise<unknown>} */
  const change = async (more, fewer) => {
    const path = { member_id };
    const { interests: before, revision } = await get("/membership/members/{member_id}", { path });
    const interests = [...new Set([...before, ...more])].filter((word) => !fewer.includes(word));
    return patch("/membership/members/{member_id}", { path, body: { interests, revision } });
  };
  return { add: () => change(added, removed), remove: () => change(removed, added) };
}

/**
 * A mentorship is removed by ending it on its first day, because it then counts on no day.
 * @param {Person} person
 * @param {{unit: string, mentor_id: string, started_on: string}} mentorship
 * @returns {Entry}
 */
export const mentorEntry = (person, { unit, mentor_id, started_on }) => ({
  add: (id) => post("/membership/mentorships", { body: { id, mentor_id, mentee_id: person.id, unit, started_on } }),
  remove: (id) =>
    post("/membership/mentorships/{mentorship_id}/end", {
      path: { mentorship_id: id },
      body: { ended_on: started_on },
    }),
});
