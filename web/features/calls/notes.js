/**
 * The requests that record and take back what came of a phone call. The membership service stores the call, a task, a
 * mentor and interests in one transaction, and the training service stores the offers of courses.
 *
 * A `Person` is either a `member` or a `prospect`, who is not a member but has agreed to be contacted. A call to a
 * prospect is stored as an "ask". To void a record is to cancel it as a mistake.
 */

/** @import { Person } from "./cells.js" */
import { get, post } from "../../api/client.js";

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

/** @type {(person: Person, body: Membership["CallNotes"]) => Promise<unknown>} */
export const recordNotes = ({ id: member_id }, body) =>
  post("/membership/members/{member_id}/call-notes", { path: { member_id }, body });

/** @type {(person: Person, body: Membership["VoidCallNotes"]) => Promise<unknown>} */
export const voidNotes = ({ id: member_id }, body) =>
  post("/membership/members/{member_id}/call-notes/void", { path: { member_id }, body });

/** @type {(id: string, called_on: string, answer: string) => Membership["MemberCallRequest"]} */
export const toMemberCall = (id, called_on, answer) => ({
  id,
  called_on,
  answer: /** @type {Membership["MemberCallRequest"]["answer"]} */ (answer),
});

/**
 * `by` is the member id of the officer who called.
 * @type {(id: string, asked_on: string, answer: string, by: string) => Membership["ReplacingAskRequest"]}
 */
export function toAsk(id, asked_on, answer, by) {
  // A prospect's only other answer is "no_reply", which an ask stores as null.
  const hasReplied = answer === "later" || answer === "declined" || answer === "joined";
  return { id, asked_on, by, answer: hasReplied ? answer : null };
}

/** @type {(person: Person, body: Membership["ReplacingAskRequest"]) => Promise<unknown>} */
export const recordAsk = ({ id: prospect_id }, body) =>
  post("/membership/prospects/{prospect_id}/asks", { path: { prospect_id }, body });

/** @param {string} ask_id */
export const voidAsk = (ask_id) => post("/membership/asks/{ask_id}/void", { path: { ask_id }, body: {} });

/**
 * Records the offers, and withdraws those that they replace. There must be some of either.
 * @param {Person} person
 * @param {Training["OfferRequest"][]} offers
 * @param {string[]} replaces
 */
export async function replaceOffers(person, offers, replaces) {
  if (offers.length) await post("/training/offers", { body: { offers, replaces } });
  else await post("/training/offers/withdraw", { body: { offer_ids: replaces } });
  await waitForOffers(person);
}

/**
 * Withdraws every offer of a step's course, whoever made it. This cannot be undone.
 * @param {Person} person
 * @param {Step} step
 */
export async function withdrawOffers(person, step) {
  const body = { kind: COURSE_KIND_BY_STEP[step] };
  await post("/training/members/{member_id}/offers/withdraw", { path: { member_id: person.id }, body });
  await waitForOffers(person);
}

/**
 * The call lists come from the membership service, which learns of an offer by an event. This read returns once it has.
 * If the read fails, the offer is stored all the same, and the lists are only late.
 * @param {Person} person
 */
const waitForOffers = ({ id: member_id }) =>
  get("/membership/members/{member_id}/journey", { path: { member_id }, query: { wait: true } }).catch(() => {});
