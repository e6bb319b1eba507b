/**
 * Fetches who holds the roles in a unit, such as a branch or a district, for the screens on which a chair manages them.
 *
 * The API calls three things a role:
 *
 * - One of the `ROLES` in the organisation's configuration (`programme`), such as chair or treasurer. It has no `title`.
 * - An elected office, such as auditor. Its `role` is "elected_office", and its `title` names it. Its `sphere` is "party"
 *   if it is on the unit's board, and otherwise "off_board" or "public".
 * - A task, which is a small voluntary job such as making coffee. This module leaves tasks out.
 *
 * A leader is a role that may appoint others. `FIRST_LEADER` is the first such role in the configuration: the chair.
 */

/** @import { Unit } from "../../types.js" */
import { getAll } from "../../api/client.js";
import { hasErrorCode } from "../../api/requests.js";
import { PARTY } from "../../api/session.js";
import { t } from "../../texts/app/index.js";
import { compareTexts } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";
import { FIRST_LEADER, isLeader, ROLES, roleTitle } from "../../texts/roles.js";
import { storedText } from "../../texts/stored/index.js";

/**
 * One member's appointment to one role. Its `id` is the appointment's, and `member_id` is the person's.
 * @typedef {Membership["ListedRole"]} Holder
 */

/** @typedef {Pick<Unit, "code" | "name">} NamedUnit */

/**
 * A role in a unit. Without a holder, it is vacant.
 * @typedef {{role: string, unit: NamedUnit, holder?: Holder}} Seat
 */

/** The server includes people's names only if a request states its purpose, which is logged. */
export const ROLES_PURPOSE = storedText("purpose.roles");

/** @param {Seat} seat */
export const seatTitle = ({ role, holder }) => holder?.title ?? roleTitle(role);

/** @param {Seat} seat */
export function isBoardSeat({ role, holder }) {
  const isOfficeOnBoard = holder?.sphere === "party";
  return programme.roles[role]?.board ?? isOfficeOnBoard;
}

/**
 * Returns the holder's name, or a placeholder if the server withheld it, as it does for a member of another unit.
 * @param {Holder} holder
 */
export const holderName = ({ contact }) => contact?.name ?? t("roles.hidden_name");

/**
 * Returns a unit's name as it is written inside a sentence.
 * @param {NamedUnit} unit
 */
export const placeName = ({ code, name }) => (code === PARTY ? t("roles.party") : name);

/**
 * Returns the appointments that have not ended.
 * @param {string} unitCode
 * @param {{own: true, tasks: false} | {children: true, leaders: true}} filter `own` selects the unit itself, and
 *   `children` the units directly below it.
 */
const fetchCurrentHolders = (unitCode, filter) =>
  getAll("/membership/roles", { query: { unit: unitCode, open: true, ...filter }, purpose: ROLES_PURPOSE });

/**
 * Returns a seat for each holder of the role in the unit, or one vacant seat if there is no holder.
 * @param {string} role
 * @param {NamedUnit} unit
 * @param {Holder[]} allHolders
 * @returns {Seat[]}
 */
function seatsOf(role, unit, allHolders) {
  const holders = allHolders.filter((holder) => holder.role === role && holder.unit === unit.code);
  if (!holders.length) return [{ role, unit }];
  holders.sort((a, b) => compareTexts(holderName(a), holderName(b)));
  return holders.map((holder) => ({ role, unit, holder }));
}

/**
 * Returns the seats of the unit itself: first those of the configured roles, and then its elected offices.
 * @param {NamedUnit} unit
 */
export async function fetchOwnSeats(unit) {
  const holders = await fetchCurrentHolders(unit.code, { own: true, tasks: false });
  const roleSeats = ROLES.flatMap((role) => seatsOf(role, unit, holders));
  const officeHolders = holders.filter((holder) => holder.title);
  officeHolders.sort((a, b) => compareTexts(a.title ?? "", b.title ?? ""));
  const officeSeats = officeHolders.map((holder) => ({ role: holder.role, unit, holder }));
  return [...roleSeats, ...officeSeats];
}

/**
 * Returns the leaders' seats in the units directly below a unit. Every unit needs a chair, so a chair's seat is listed
 * even if it is vacant. Any other leader's seat is listed only if somebody holds it.
 * @param {string} unitCode
 */
export async function fetchChairSeats(unitCode) {
  const [childUnits, holders] = await Promise.all([
    getAll("/membership/units", { query: { parent: unitCode } }),
    fetchCurrentHolders(unitCode, { children: true, leaders: true }),
  ]);
  // A unit is `open` until it is closed down. A side organisation, such as the youth league, has no members whom one
  // could appoint, because they belong to its local clubs, which lie below the branches.
  const listedUnits = childUnits.filter((childUnit) => childUnit.open && childUnit.kind !== "side_organisation");
  listedUnits.sort((a, b) => compareTexts(a.name, b.name));
  const otherLeaderRoles = ROLES.filter((role) => isLeader(role) && role !== FIRST_LEADER);
  return listedUnits.flatMap((unit) => {
    const chairSeats = seatsOf(FIRST_LEADER, unit, holders);
    const otherSeats = otherLeaderRoles.flatMap((role) => seatsOf(role, unit, holders));
    return [...chairSeats, ...otherSeats.filter((seat) => seat.holder)];
  });
}

/**
 * Returns whether the unit's own holders, and the leaders directly below it, can sign in or have been invited to.
 * @param {string} unitCode
 * @returns {Promise<Map<string, Access["Holder"]>>} The key is the appointment's id.
 */
export async function fetchSignInStates(unitCode) {
  const lists = await Promise.all([
    getAll("/access/holders", { query: { unit: unitCode, own: true } }),
    getAll("/access/holders", { query: { unit: unitCode, children: true, leaders: true } }),
  ]);
  return new Map(lists.flat().map((signIn) => [signIn.role_id, signIn]));
}

/**
 * Returns the codes of the units that would have no leader if these roles ended.
 * @param {{id: string, role: string, unit: string}[]} endingRoles
 */
export async function fetchUnitsLeftWithoutLeader(endingRoles) {
  const units = new Set(endingRoles.filter(({ role }) => isLeader(role)).map(({ unit }) => unit));
  const found = [...units].map(async (unit) => {
    const query = { unit, open: true, own: true, leaders: true };
    // The server refuses to end a role in a unit that the user may not read, so that needs no warning.
    const leaders = await getAll("/membership/roles", { query }).catch((error) => {
      if (hasErrorCode(error, "forbidden")) return [];
      throw error;
    });
    const isLast = leaders.length && leaders.every((leader) => endingRoles.some(({ id }) => id === leader.id));
    return isLast ? [unit] : [];
  });
  return (await Promise.all(found)).flat();
}
