/**
 * The session: who uses this page, and with which permissions (scopes). The user is one of these:
 *
 * - An officer, who has signed in and has an open role. A role is open if the way in which its holder signed in grants
 *   its permissions. For example, a passkey can open roles, but a mailed code leaves them all locked.
 * - An ordinary member, who has signed in but has no open role.
 * - A share-link user, who has not signed in. They have followed a link whose token lets them read a unit's goals.
 *
 * A role is held in a unit, such as a branch or the district above it. A person can have roles in several units, but acts
 * in one at a time. The access service issues a grant for that unit: a short-lived token, and a list of all the person's
 * roles. `renewGrant(unit)` fetches a grant, whose token the page's requests use from then on.
 *
 * Every link loads a new page, which starts with `openSession` or `continueSession`. Both pin a grant, which makes it the
 * one that the page is rendered for (`pinned`). If a later renewal has other permissions, `token.js` reloads the page.
 * This module then watches the session, and leaves the page when it ends, so that no personal data stays on the screen.
 */

import { programme } from "../texts/programme.js";
/** @import { Grant } from "./token.js" */
/** @import { OfficerRoute, Session, Unit } from "../types.js" */
import { get } from "./client.js";
import { ApiError, isTokenRefusal, send } from "./requests.js";
import { browserStorage, tabStorage } from "./storage.js";
import {
  claimsOf,
  continueGrant,
  getToken,
  pinGrant,
  pinned,
  renewGrant,
  sessionTimes,
  useShareLinkToken,
} from "./token.js";
import { forgetUnsaved, hasUnsaved } from "./unsaved.js";
import { forgetPerson, signOutChannel } from "./visitor.js";

export { IS_DEMO } from "./demo.js";

/** The code of the unit that contains all others. */
export const PARTY = programme.root;

const WATCH_INTERVAL_MS = 10_000;
/** A user who has touched the page this recently is probably still at the screen. */
const RECENTLY_ACTIVE_MS = 5 * 60_000;

/** The storage key for the code of the unit in which the person acts. */
const ACTING_UNIT_KEY = "role";

/**
 * The unit in the session of an ordinary member.
 * @type {Unit}
 */
const NO_UNIT = { code: "", name: "", kind: "branch" };

/**
 * Whether the session acts in a unit. A share-link user's does too, so it counts as an officer's.
 * @param {Session} session
 */
export const isOfficer = (session) => session.unit.code !== NO_UNIT.code;

/**
 * `method` is how the person signed in, so only a share-link user has none.
 * @param {Session} session
 */
export const isShareLinkUser = (session) => session.method === null;

/**
 * Whether the error shows that nobody is signed in on this browser, because a grant was refused.
 * @param {unknown} error
 */
const isSignedOut = (error) => isTokenRefusal(error, "unauthorized");

/** @param {string} code */
export const getUnit = (code) => get("/access/unit-tree/{code}", { path: { code }, query: {} });

/** Moves a share link's token from the URL to the tab's storage, so that it is not copied with the URL. */
function storeLinkToken() {
  const token = new URLSearchParams(location.hash.slice(1)).get("token");
  if (token === null) return;
  history.replaceState(null, "", location.pathname + location.search);
  // Drop any punctuation that a mail program has taken for a part of the link.
  tabStorage.setItem("token", token.replace(/[^\w-]+$/, ""));
}

/**
 * Returns a share-link user's session, or null if the tab has no valid token from a link.
 * @returns {Promise<Session | null>}
 */
async function shareLinkSession() {
  const token = tabStorage.getItem("token");
  if (!token) return null;
  try {
    useShareLinkToken(token);
    return {
      unit: await getUnit(claimsOf(token).unit),
      scopes: ["metrics:read"],
      subject: "",
      roles: [],
      method: null,
    };
  } catch (error) {
    const isMalformed = error instanceof SyntaxError || error instanceof DOMException;
    const isRefused = error instanceof ApiError;
    if (!isMalformed && !isRefused) throw error;
    tabStorage.removeItem("token");
    return null;
  }
}

/**
 * @param {Grant} grant
 * @returns {Session}
 */
function sessionOf(grant) {
  const role = grant.roles.find((heldRole) => heldRole.unit === grant.unit);
  const unit = role ? { code: role.unit, name: role.unit_name, kind: role.unit_kind } : NO_UNIT;
  const scopes = claimsOf(grant.token).scope.split(" ");
  return { unit, scopes, subject: grant.member_id, roles: grant.roles, method: grant.method };
}

/**
 * Returns the codes of the units in which the person can act.
 * @param {Pick<Session, "roles">} session
 */
export function unitsWithOpenRole({ roles }) {
  const openRoles = roles.filter((role) => role.is_open);
  return [...new Set(openRoles.map((role) => role.unit))];
}

/**
 * Whether the person acts in this very unit, and has a role there that gives a seat on its governing board.
 * @param {string} unitCode
 */
export function actsOnBoard(unitCode) {
  if (pinned?.unit !== unitCode) return false;
  const rolesInUnit = pinned.roles.filter((role) => role.unit === unitCode);
  return rolesInUnit.some(({ role }) => programme.roles[role]?.board);
}

/** @param {string} memberId */
export const isSelf = (memberId) => pinned?.member_id === memberId;

/**
 * Remembers in which unit the person has chosen to act: for this tab, and as the default for new tabs.
 * @param {string} unitCode
 */
export function rememberActingUnit(unitCode) {
  tabStorage.setItem(ACTING_UNIT_KEY, unitCode);
  browserStorage.setItem(ACTING_UNIT_KEY, unitCode);
}

/**
 * Switches to the person's roles in another unit if the screen needs them, and returns the grant that is then in use.
 * For example, Anna acts as treasurer in Malmö, and is also Skåne's secretary. A link to Lund's mailings switches her
 * to Skåne, because that unit contains Lund, and her role there opens the screen.
 * @param {Grant} lastUsed The grant for the unit in which the person acted last.
 * @param {OfficerRoute} route
 * @param {string | null} urlUnitCode The unit that the URL names, if any.
 */
async function chooseGrant(lastUsed, route, urlUnitCode) {
  const ownUnits = unitsWithOpenRole(lastUsed);
  if (ownUnits.length < 2) return lastUsed;
  const lastUsedCanOpen = canOpen(sessionOf(lastUsed), route);
  if (lastUsedCanOpen && urlUnitCode === lastUsed.unit) return lastUsed; // This saves the request for the unit.
  const candidates = await findCandidateUnits(ownUnits, urlUnitCode);
  const isLastUsedCandidate = candidates.some((unit) => unit === lastUsed.unit);
  if (lastUsedCanOpen && isLastUsedCandidate) return lastUsed;
  for (const otherUnit of candidates.filter((unit) => unit !== lastUsed.unit)) {
    const grant = await renewGrant(otherUnit);
    if (canOpen(sessionOf(grant), route)) return grant;
  }
  // No role fits. Each attempt has replaced the page's token, so switch back.
  return renewGrant(lastUsed.unit);
}

/**
 * Returns the units that `chooseGrant` may choose among. Normally that is all of the person's own. But if the URL names
 * a unit, it is only those that contain it, the nearest first.
 * @param {string[]} ownUnits
 * @param {string | null} urlUnitCode
 */
async function findCandidateUnits(ownUnits, urlUnitCode) {
  if (!urlUnitCode) return ownUnits;
  const urlUnit = await getUnit(urlUnitCode).catch(() => null);
  if (!urlUnit) return ownUnits;
  const containingUnits = [urlUnit.code, ...urlUnit.ancestors];
  return containingUnits.filter((unit) => ownUnits.includes(unit));
}

/**
 * Returns the session for a screen, or null if the user must sign in.
 * The person's own session comes before a share link's, since anybody can send them such a link.
 * @param {OfficerRoute} route
 * @param {string | null} urlUnitCode The unit that the URL names, if any.
 * @returns {Promise<Session | null>}
 */
export async function openSession(route, urlUnitCode) {
  storeLinkToken();
  let grant;
  try {
    const lastUnitCode = tabStorage.getItem(ACTING_UNIT_KEY) ?? browserStorage.getItem(ACTING_UNIT_KEY);
    const lastUsed = await renewGrant(lastUnitCode);
    grant = await chooseGrant(lastUsed, route, urlUnitCode);
  } catch (error) {
    if (isSignedOut(error)) return shareLinkSession();
    throw error;
  }
  pinGrant(grant);
  tabStorage.setItem(ACTING_UNIT_KEY, grant.unit ?? "");
  return sessionOf(grant);
}

/**
 * A faster `openSession`, for when the user has clicked in the menu, and the previous page has left its grant for this one.
 * The session is returned at once, so that the screen can request its data with the old token while `continueGrant`
 * fetches a new grant. Nothing may be rendered before `verified` resolves, which it does if the new grant gives the same
 * session. Otherwise the page reloads.
 * @param {Grant} previous
 */
export function continueSession(previous) {
  pinGrant(previous);
  const session = sessionOf(previous);
  async function verify() {
    const current = await continueGrant(previous).then(sessionOf, () => null);
    if (JSON.stringify(current) === JSON.stringify(session)) return;
    location.reload();
    await new Promise(() => {}); // Never resolves.
  }
  return { session, verified: verify() };
}

/**
 * Whether the session may open a screen. It must have each scope that the route lists, by that exact name: `INCLUDED_IN`
 * does not apply to routes. For a route that `isPartyWide`, it must also act in the highest unit.
 * @param {Session} session
 * @param {OfficerRoute} route
 */
export function canOpen(session, route) {
  if (route.isPartyWide && session.unit.code !== PARTY) return false;
  const neededScopes = route.scope.split(" ");
  return neededScopes.every((scope) => session.scopes.includes(scope));
}

/**
 * For a narrow scope, the broader ones that the services accept in its place.
 * @type {Record<string, string[]>}
 */
const INCLUDED_IN = {
  "membership:contacts": ["membership:personal"],
  "membership:welcome": ["membership:write"],
  "membership:register": ["membership:welcome", "membership:write"],
  "training:offer": ["training:write"],
  "mail:invite": ["mail:send"],
};

/**
 * Whether `scopes` has the scope, or a broader one that includes it.
 * @param {string[]} scopes
 * @param {string} scope
 */
export const hasScope = (scopes, scope) => scopes.some((held) => held === scope || INCLUDED_IN[scope]?.includes(held));

/**
 * As `hasScope`, for the page's own session.
 * @param {string} scope
 */
export const sessionHasScope = (scope) => pinned !== null && hasScope(sessionOf(pinned).scopes, scope);

/** Opens the page for signing in, which leads back here. */
export function goToSignIn() {
  const here = location.pathname + location.search;
  const query = here === "/" ? "" : `?next=${encodeURIComponent(here)}`;
  forgetUnsaved(); // Otherwise the browser would offer to stay on a page with unsaved input.
  location.replace(`/start${query}${location.hash}`);
}

/**
 * Handles the end of the session by going to the sign-in page, so that no names stay on the screen. The exception is an
 * open form on a private device, or with its user still there: they can sign in again in another tab, and then save it.
 */
export function leaveEndedSession() {
  const wasRecentlyActive = Date.now() - sessionTimes.activeAt < RECENTLY_ACTIVE_MS;
  const isSafeToStay = pinned?.is_own_device || wasRecentlyActive;
  const hasOpenForm = hasUnsaved(document) || document.querySelector("dialog form");
  if (hasOpenForm && isSafeToStay) return;
  goToSignIn();
}

/** Renews the token even if the screen asks for nothing, so that names leave the screen when the session ends. */
async function watchSession() {
  if (!pinned) return;
  await getToken().catch((error) => {
    // If the access service is down, only the clock can tell that the session has ended.
    const hasExpired = Date.now() > sessionTimes.endsAt;
    if (isSignedOut(error) || hasExpired) leaveEndedSession();
  });
}

setInterval(watchSession, WATCH_INTERVAL_MS);
document.addEventListener("visibilitychange", watchSession);

// The person has signed out in another tab.
signOutChannel?.addEventListener("message", () => {
  if (!pinned) return;
  tabStorage.clear();
  forgetUnsaved();
  location.replace("/start");
});

/**
 * Forgets, in all tabs, a session that the server has already revoked. Unlike `signOut`, it therefore goes on even if the
 * request fails. The caller then leaves the page.
 */
export async function forgetSession() {
  await send("/access/sign-out", {}).catch(() => {});
  forgetPerson();
  forgetUnsaved();
}

export async function signOut() {
  await send("/access/sign-out", {});
  forgetPerson();
  forgetUnsaved();
  location.replace("/start");
}
