/** Campaign knows people only by id, so their names come from the register. */

import { get, getAll, lookUp } from "../../api/client.js";
import { compareTexts } from "../../texts/formats.js";
import { storedText } from "../../texts/stored/index.js";
import { t } from "./texts/index.js";

const PURPOSE = storedText("purpose.attendance");
const NAMES_PER_REQUEST = 500;

/** @typedef {{id: string, isMember: boolean}} Person */

/** @typedef {Person & {came: boolean, signup?: Campaign["SignupResponse"]}} Participant */

/** @param {Person[]} people */
export const idsOf = (people) => ({
  member_ids: people.filter((person) => person.isMember).map((person) => person.id),
  prospect_ids: people.filter((person) => !person.isMember).map((person) => person.id),
});

/**
 * Returns the names that the user may see, by id.
 * @param {Person[]} people
 */
async function fetchNames(people) {
  /** @type {Map<string, string>} */
  const names = new Map();
  for (let first = 0; first < people.length; first += NAMES_PER_REQUEST) {
    const ids = idsOf(people.slice(first, first + NAMES_PER_REQUEST));
    const body = { members: ids.member_ids, prospects: ids.prospect_ids };
    const { items } = await lookUp("/membership/names/search", { body, purpose: PURPOSE });
    for (const { id, name } of items) names.set(id, name);
  }
  return names;
}

/**
 * Adds `name` and `maySeeName`. People outside the user's units are numbered instead, so that they can be told apart.
 * @template {Person} T
 * @param {T[]} people
 */
async function withNames(people) {
  const names = await fetchNames(people);
  let number = 0;
  return people.map((person) => ({
    ...person,
    maySeeName: names.has(person.id),
    name: names.get(person.id) ?? t("activities.no_name", { number: ++number }),
  }));
}

/**
 * Returns who has signed up, in their order, and then the others who came.
 * @param {string} activity_id
 */
export async function fetchActivityParticipants(activity_id) {
  const [{ member_ids, prospect_ids }, signups] = await Promise.all([
    get("/campaign/activities/{activity_id}/attendance", { path: { activity_id } }),
    getAll("/campaign/activities/{activity_id}/signups", { path: { activity_id } }),
  ]);
  /** @type {Map<string, Participant>} */
  const people = new Map();
  for (const signup of signups) {
    const id = signup.member_id ?? signup.prospect_id;
    if (id && signup.status !== "cancelled")
      people.set(id, { id, isMember: id === signup.member_id, came: false, signup });
  }
  for (const id of member_ids) people.set(id, { ...people.get(id), id, isMember: true, came: true });
  for (const id of prospect_ids) people.set(id, { ...people.get(id), id, isMember: false, came: true });
  return withNames([...people.values()]);
}

/**
 * Returns the members who usually come, by name.
 * @param {string} activity_id
 */
export async function fetchRegulars(activity_id) {
  const { members } = await get("/campaign/activities/{activity_id}/regulars", { path: { activity_id } });
  const names = await fetchNames(members.map((id) => ({ id, isMember: true })));
  return [...names].map(([id, name]) => ({ id, name })).sort((a, b) => compareTexts(a.name, b.name));
}

/**
 * Finds current members by name. Returns null for too few letters.
 * @param {string} name
 */
export async function findMembers(name) {
  if (name.length < 2) return null;
  const { items } = await lookUp("/membership/member-list/search", { body: { name }, purpose: PURPOSE });
  return items.filter((member) => !member.left_on);
}
