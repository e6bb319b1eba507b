/** Who holds the posts, and whether they can sign in. */

/** @import { Unit } from "../../types.js" */
import { getAll } from "../../api/client.js";
import { PARTY } from "../../api/session.js";
import { isTextKey, t } from "../../texts/app/index.js";
import { compareTexts } from "../../texts/formats.js";
import { storedText } from "../../texts/stored/index.js";

/** @typedef {Membership["ListedAssignment"] & {role: Post}} Holder */
/** @typedef {(typeof POSTS)[number]} Post */
/** @typedef {Pick<Unit, "code" | "name">} Place */
/** @typedef {{role: Post, unit: Place, holder?: Holder}} Seat A post in a unit. Without a holder, it is vacant. */

export const PURPOSE = storedText("purpose.posts");
export const POSTS = /** @type {const} */ ([
  "chair",
  "welcome_officer",
  "programme_officer",
  "study_organiser",
  "union_leader",
  "registrar",
]);

/** A member of another unit has no name here. @param {Holder} holder */
export const nameOf = ({ contact }) => contact?.name ?? t("posts.hidden_name");

/**
 * Returns the unit's own posts, or the chairs of the units directly below. Only a purpose reads names.
 * @param {"own" | "children"} level
 * @param {{unit: string, open: boolean}} filter
 * @param {{purpose?: string}} extras
 */
export async function readHolders(level, filter, extras = {}) {
  const query = level === "own" ? { own: true, posts: true } : /** @type {const} */ ({ children: true, role: "chair" });
  return /** @type {Holder[]} */ (
    await getAll("/membership/assignments", { query: { ...filter, ...query }, ...extras })
  );
}

/**
 * @param {Post} role
 * @param {Place} unit
 * @param {Holder[]} holders
 * @returns {Seat[]}
 */
function seatsOf(role, unit, holders) {
  const held = holders.filter((each) => each.role === role && each.unit === unit.code);
  held.sort((a, b) => compareTexts(nameOf(a), nameOf(b)));
  return held.length ? held.map((holder) => ({ role, unit, holder })) : [{ role, unit }];
}

/** @param {Place} unit */
export async function readOwnSeats(unit) {
  const holders = await readHolders("own", { unit: unit.code, open: true }, { purpose: PURPOSE });
  return POSTS.flatMap((role) => seatsOf(role, unit, holders));
}

/** @param {string} unit */
export async function readChairSeats(unit) {
  const [children, holders] = await Promise.all([
    getAll("/membership/units", { query: { parent: unit } }),
    readHolders("children", { unit, open: true }, { purpose: PURPOSE }),
  ]);
  // The members of a side organisation belong to its clubs, which are below the branches.
  const places = children.filter((child) => child.open && child.kind !== "side_organisation");
  places.sort((a, b) => compareTexts(a.name, b.name));
  return places.flatMap((place) => seatsOf("chair", place, holders));
}

/** A unit's name inside a sentence. @param {Place} unit */
export const placeName = ({ code, name }) => (code === PARTY ? t("posts.party") : name);

/** A post's name inside a sentence. @param {string} role */
export function postName(role) {
  const key = `role.${role}`;
  return isTextKey(key) ? t(key).toLowerCase() : role;
}

/** Returns, by assignment, how a unit's holders and the chairs directly below can sign in. @param {string} unit */
export async function readStates(unit) {
  const lists = await Promise.all([
    getAll("/access/holders", { query: { unit, own: true } }),
    getAll("/access/holders", { query: { unit, children: true, role: "chair" } }),
  ]);
  return new Map(lists.flat().map((each) => [each.assignment_id, each]));
}
