/** Who holds the roles, and whether they can sign in. */

/** @import { Unit } from "../../types.js" */
import { getAll } from "../../api/client.js";
import { PARTY } from "../../api/session.js";
import { t } from "../../texts/app/index.js";
import { compareTexts } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";
import { FIRST_LEADER, isLeader, ROLES, roleTitle } from "../../texts/roles.js";
import { storedText } from "../../texts/stored/index.js";

/** @typedef {Membership["ListedRole"]} Holder */
/** @typedef {Pick<Unit, "code" | "name">} NamedUnit */
/**
 * A role in a unit. Without a holder, it is vacant.
 * @typedef {{role: string, unit: NamedUnit, holder?: Holder}} Seat
 */

export const ROLES_PURPOSE = storedText("purpose.roles");

/** @param {Seat} seat */
export const seatTitle = ({ role, holder }) => holder?.title ?? roleTitle(role);

/** @param {Seat} seat */
export const isBoardSeat = ({ role, holder }) => programme.roles[role]?.board ?? holder?.sphere === "party";

/**
 * A member of another unit has no name here.
 * @param {Holder} holder
 */
export const holderName = ({ contact }) => contact?.name ?? t("roles.hidden_name");

/**
 * Returns the unit's own roles, or the chairs of the units directly below. Only a purpose reads names.
 * @param {"own" | "children"} level
 * @param {{unit: string, open: boolean}} filter
 * @param {{purpose?: string}} extras
 */
export function fetchHolders(level, filter, extras = {}) {
  const query = level === "own" ? { own: true, tasks: false } : { children: true, leaders: true };
  return getAll("/membership/roles", { query: { ...filter, ...query }, ...extras });
}

/**
 * @param {string} role
 * @param {NamedUnit} unit
 * @param {Holder[]} holders
 * @returns {Seat[]}
 */
function seatsOf(role, unit, holders) {
  const held = holders.filter((holder) => holder.role === role && holder.unit === unit.code);
  held.sort((a, b) => compareTexts(holderName(a), holderName(b)));
  return held.length ? held.map((holder) => ({ role, unit, holder })) : [{ role, unit }];
}

/**
 * Returns the unit's roles, and then the other titles that it has elected people to.
 * @param {NamedUnit} unit
 */
export async function fetchOwnSeats(unit) {
  const holders = await fetchHolders("own", { unit: unit.code, open: true }, { purpose: ROLES_PURPOSE });
  const roles = ROLES.flatMap((role) => seatsOf(role, unit, holders));
  const titles = holders.filter((holder) => holder.title);
  titles.sort((a, b) => compareTexts(a.title ?? "", b.title ?? ""));
  return [...roles, ...titles.map((holder) => ({ role: holder.role, unit, holder }))];
}

/** @param {string} unit */
export async function fetchChairSeats(unit) {
  const [children, holders] = await Promise.all([
    getAll("/membership/units", { query: { parent: unit } }),
    fetchHolders("children", { unit, open: true }, { purpose: ROLES_PURPOSE }),
  ]);
  // The members of a side organisation belong to its clubs, which are below the branches.
  const places = children.filter((child) => child.open && child.kind !== "side_organisation");
  places.sort((a, b) => compareTexts(a.name, b.name));
  const others = ROLES.filter((role) => isLeader(role) && role !== FIRST_LEADER);
  return places.flatMap((place) => [
    ...seatsOf(FIRST_LEADER, place, holders),
    ...others.flatMap((role) => seatsOf(role, place, holders)).filter(({ holder }) => holder),
  ]);
}

/**
 * A unit's name inside a sentence.
 * @param {NamedUnit} unit
 */
export const placeName = ({ code, name }) => (code === PARTY ? t("roles.party") : name);

/**
 * Returns, by role, how a unit's holders and the chairs directly below can sign in.
 * @param {string} unit
 */
export async function fetchStates(unit) {
  const lists = await Promise.all([
    getAll("/access/holders", { query: { unit, own: true } }),
    getAll("/access/holders", { query: { unit, children: true, leaders: true } }),
  ]);
  return new Map(lists.flat().map((holder) => [holder.role_id, holder]));
}
