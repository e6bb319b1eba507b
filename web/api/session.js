/**
 * Who uses the page: a person who has signed in, or a share-link user, whose token is in the URL.
 *
 * A person can have roles in several units, but a token is for the roles in one. `openSession` chooses that unit and
 * pins its grant. From then on this module watches the session, and leaves the page when the session ends.
 */

import { programme } from "../texts/programme.js";
/** @import { Grant } from "./token.js" */
/** @import { OfficerRoute, Session, Unit } from "../types.js" */
import { get } from "./client.js";
import { ApiError, isAboutSession, send } from "./requests.js";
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
import { forgetPerson, signOutChannel } from "./visitor.js";

export { IS_DEMO } from "./demo.js";

import { forgetUnsaved, hasUnsaved } from "./unsaved.js";

export const PARTY = programme.root;

const WATCH_INTERVAL_MS = 10_000;
/** A user who has touched the page this recently is probably still at the screen. */
const AT_WORK_MS = 5 * 60_000;

/**
 * The unit of a member without an open role.
 * @type {Unit}
 */
const NO_UNIT = { code: "", name: "", kind: "branch" };

/**
 * Whether the session has an open role, unlike an ordinary member's.
 * @param {Session} session
 */
export const isOfficer = (session) => session.unit.code !== NO_UNIT.code;

/**
 * `method` is how the person signed in, which a share-link user has not.
 * @param {Session} session
 */
export const isShareLinkUser = (session) => session.method === null;

/** @param {string} code */
export const getUnit = (code) => get("/access/unit-tree/{code}", { path: { code } });

/** Moves the token of `samtal goals --link` out of the URL, so that it is not copied with it. */
function storeLinkToken() {
  const token = new URLSearchParams(location.hash.slice(1)).get("token");
  if (token === null) return;
  history.replaceState(null, "", location.pathname + location.search);
  // Drop any punctuation that a mail program has taken for a part of the link.
  sessionStorage.setItem("token", token.replace(/[^\w-]+$/, ""));
}

/**
 * Returns a share-link user's session, or null if the tab has no valid token from a link.
 * @returns {Promise<Session | null>}
 */
async function shareLinkSession() {
  const token = sessionStorage.getItem("token");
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
    if (!isMalformed && !(error instanceof ApiError)) throw error;
    sessionStorage.removeItem("token");
    return null;
  }
}

/** @type {(grant: Grant) => Session} */
function sessionOf({ token, member_id: subject, method, roles, unit: code }) {
  const held = roles.find((role) => role.unit === code);
  const unit = held ? { code: held.unit, name: held.unit_name, kind: held.unit_kind } : NO_UNIT;
  return { unit, scopes: claimsOf(token).scope.split(" "), subject, roles, method };
}

/**
 * The units in which the person has an open role.
 * @param {Pick<Session, "roles">} session
 */
export const openUnits = ({ roles }) => [...new Set(roles.filter((role) => role.is_open).map((role) => role.unit))];

/**
 * Whether the person acts in a role on the unit's own board.
 * @param {string} unit
 */
export const actsOnBoard = (unit) =>
  pinned?.unit === unit && pinned.roles.some((role) => role.unit === unit && programme.roles[role.role]?.board);

/** @param {string} memberId */
export const isSelf = (memberId) => pinned?.member_id === memberId;

/**
 * Remembers in which unit the person has chosen to act: for this tab, and as the default for new tabs.
 * @param {string} unit
 */
export function rememberRole(unit) {
  for (const storage of [sessionStorage, localStorage]) storage.setItem("role", unit);
}

/**
 * Switches to the person's roles in another unit if the screen needs them, and returns the grant that is then in use.
 * For example, Anna acts as treasurer in Malmö, and is also Skåne's secretary. A link to Lund's mailings switches her
 * to Skåne, because that unit contains Lund, and her role there opens the screen.
 * @param {Grant} lastUsed The grant for the unit in which the person acted last.
 * @param {OfficerRoute} route
 * @param {string | null} code The unit that the URL names.
 */
async function chooseGrant(lastUsed, route, code) {
  const roleUnits = openUnits(lastUsed);
  if (roleUnits.length < 2) return lastUsed;
  // If the URL names another unit, only the roles in it or above it are candidates. Otherwise all roles are.
  const named = code && code !== lastUsed.unit ? await getUnit(code).catch(() => null) : null;
  const candidates = named ? [named.code, ...named.ancestors].filter((unit) => roleUnits.includes(unit)) : roleUnits;
  const isLastUsedCandidate = candidates.some((unit) => unit === lastUsed.unit);
  if (isLastUsedCandidate && canOpen(sessionOf(lastUsed), route)) return lastUsed;
  for (const otherUnit of candidates.filter((unit) => unit !== lastUsed.unit)) {
    const grant = await renewGrant(otherUnit);
    if (canOpen(sessionOf(grant), route)) return grant;
  }
  // No role fits. Each attempt has replaced the page's token, so switch back.
  return renewGrant(lastUsed.unit);
}

/**
 * Returns the session for a screen and the unit in its URL, or null if there is none.
 * The person's own session comes first, since anybody can send a link with a token.
 * @param {OfficerRoute} route
 * @param {string | null} code
 * @returns {Promise<Session | null>}
 */
export async function openSession(route, code) {
  storeLinkToken();
  let grant;
  try {
    const lastUsed = await renewGrant(sessionStorage.getItem("role") ?? localStorage.getItem("role"));
    grant = await chooseGrant(lastUsed, route, code);
  } catch (error) {
    if (isAboutSession(error, "unauthorized")) return shareLinkSession();
    throw error;
  }
  pinGrant(grant);
  sessionStorage.setItem("role", grant.unit ?? "");
  return sessionOf(grant);
}

/**
 * Returns the previous page's session at once, so that a screen can request its data. Nothing may be rendered before
 * `confirmed` resolves. If the session has ended or changed, it never does, and the page starts again.
 * @param {Grant} previous
 */
export function continueSession(previous) {
  pinGrant(previous);
  const session = sessionOf(previous);
  async function confirm() {
    const current = await continueGrant(previous).then(sessionOf, () => null);
    if (JSON.stringify(current) === JSON.stringify(session)) return;
    location.reload();
    await new Promise(() => {});
  }
  return { session, confirmed: confirm() };
}

/**
 * Whether the session names each of the route's scopes. Unlike in `hasScope`, a broader scope is not enough.
 * @param {Session} session
 * @param {OfficerRoute} route
 */
export const canOpen = (session, route) =>
  route.scope.split(" ").every((scope) => session.scopes.includes(scope)) &&
  (!route.isPartyWide || session.unit.code === PARTY);

/**
 * For a narrow scope, the broader ones that include it. A token names only the broader one.
 * @type {Record<string, string[]>}
 */
const INCLUDED_IN = {
  "membership:contacts": ["membership:personal"],
  "membership:welcome": ["membership:write"],
  "membership:join": ["membership:welcome", "membership:write"],
  "training:offer": ["training:write"],
  "mail:invite": ["mail:send"],
};

/**
 * Whether `scopes` has the scope, or a broader one that the services accept in its place.
 * @param {string[]} scopes
 * @param {string} scope
 */
export const hasScope = (scopes, scope) => scopes.some((held) => held === scope || INCLUDED_IN[scope]?.includes(held));

/**
 * As `hasScope`, for the page's own session.
 * @param {string} scope
 */
export const holdsScope = (scope) => pinned !== null && hasScope(sessionOf(pinned).scopes, scope);

/** Opens the page for signing in, which leads back here. */
export function goToStart() {
  const here = location.pathname + location.search;
  forgetUnsaved();
  location.replace(`/start${here === "/" ? "" : `?next=${encodeURIComponent(here)}`}${location.hash}`);
}

/**
 * Handles the end of the session by going to the sign-in page, so that no names stay on the screen. The exception is an
 * open form on a private device, or with its user still there: they can sign in again in another tab, and then save it.
 */
export function leaveEndedSession() {
  const isAttended = pinned?.is_own_device || Date.now() - sessionTimes.activeAt < AT_WORK_MS;
  const hasOpenForm = hasUnsaved(document) || document.querySelector("dialog form");
  if (!(isAttended && hasOpenForm)) goToStart();
}

/** Renews the token even if the screen asks for nothing, so that names leave the screen when the session ends. */
async function watchSession() {
  if (!pinned) return;
  await getToken().catch((error) => {
    if (isAboutSession(error, "unauthorized") || Date.now() > sessionTimes.endsAt) leaveEndedSession();
  });
}

setInterval(watchSession, WATCH_INTERVAL_MS);
document.addEventListener("visibilitychange", watchSession);

// The person has signed out in another tab.
signOutChannel?.addEventListener("message", () => {
  if (!pinned) return;
  sessionStorage.clear();
  forgetUnsaved();
  location.replace("/start");
});

/** Forgets a session that is already revoked, in all tabs, even if access is down. The caller then leaves the page. */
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
