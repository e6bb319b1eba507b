/** Who uses the page: a person who has signed in, or the reader of a token in the address. */

import { programme } from "../texts/programme.js";
/** @import { Grant } from "./token.js" */
/** @import { OfficerRoute, Session, Unit } from "../types.js" */
import { get } from "./client.js";
import { ApiError, isAboutSession, send } from "./requests.js";
import { claimsOf, continueGrant, getToken, pinGrant, renewGrant, times, useToken } from "./token.js";
import { forgetPerson, signOuts } from "./visitor.js";

export { IS_DEMO } from "./demo.js";

import { forgetUnsaved, hasUnsaved } from "./unsaved.js";

export const PARTY = programme.root;

const WATCH_INTERVAL_MS = 10_000;
const AT_WORK_MS = 5 * 60_000;

/** The unit of a member without an open role. @type {Unit} */
const NO_UNIT = { code: "", name: "", kind: "branch" };

/** @type {Grant | null} */
let pinned = null;

/** @param {string} code */
export const getUnit = (code) => get("/access/unit-tree/{code}", { path: { code } });

/** Moves the token of `samtal goals --link` out of the address, so that it is not copied with it. */
function takeToken() {
  const token = new URLSearchParams(location.hash.slice(1)).get("token");
  if (token === null) return;
  history.replaceState(null, "", location.pathname + location.search);
  sessionStorage.setItem("token", token.replace(/[^\w-]+$/, ""));
}

/** @returns {Promise<Session | null>} */
async function readerSession() {
  const token = sessionStorage.getItem("token");
  if (!token) return null;
  try {
    useToken(token);
    return {
      unit: await getUnit(claimsOf(token).unit),
      scopes: ["metrics:read"],
      subject: "",
      roles: [],
      method: null,
    };
  } catch (error) {
    if (!(error instanceof ApiError || error instanceof SyntaxError || error instanceof DOMException)) throw error;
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

/** The units in which the person has an open role. @param {Pick<Session, "roles">} session */
export const openUnits = ({ roles }) => [...new Set(roles.filter((role) => role.is_open).map((role) => role.unit))];

/** Whether the person acts in a role on the unit's own board. @param {string} unit */
export const isOnBoard = (unit) =>
  pinned?.unit === unit && pinned.roles.some((role) => role.unit === unit && programme.roles[role.role]?.board);

/** @param {string} memberId */
export const isSelf = (memberId) => pinned?.member_id === memberId;

/** The tab keeps its roles, and a new tab starts with the last ones chosen. @param {string} unit */
export function rememberRole(unit) {
  for (const storage of [sessionStorage, localStorage]) storage.setItem("role", unit);
}

/**
 * Returns a grant that opens the screen and reaches the unit. If no role does, it is for the same roles as `first`.
 * @param {Grant} first
 * @param {OfficerRoute} route
 * @param {string | null} code
 */
async function chooseGrant(first, route, code) {
  const units = openUnits(first);
  if (units.length < 2) return first;
  const unit = code && code !== first.unit ? await getUnit(code).catch(() => null) : null;
  const reaching = unit ? [unit.code, ...unit.ancestors].filter((unitCode) => units.includes(unitCode)) : units;
  if (reaching.some((unitCode) => unitCode === first.unit) && canOpen(sessionOf(first), route)) return first;
  for (const other of reaching.filter((unitCode) => unitCode !== first.unit)) {
    const grant = await renewGrant(other);
    if (canOpen(sessionOf(grant), route)) return grant;
  }
  return renewGrant(first.unit);
}

/**
 * Returns the session for a screen and the unit in its address, or null if there is none.
 * The person's own session comes first, since anybody can send a link with a token.
 * @param {OfficerRoute} route
 * @param {string | null} code
 * @returns {Promise<Session | null>}
 */
export async function openSession(route, code) {
  takeToken();
  try {
    const first = await renewGrant(sessionStorage.getItem("role") ?? localStorage.getItem("role"));
    pinned = await chooseGrant(first, route, code);
  } catch (error) {
    if (isAboutSession(error, "unauthorized")) return readerSession();
    throw error;
  }
  pinGrant(pinned);
  sessionStorage.setItem("role", pinned.unit ?? "");
  return sessionOf(pinned);
}

/**
 * Returns the previous page's session at once, so that a screen can request its data. Nothing may be drawn before
 * `confirmed` resolves. If the session has ended or changed, it never does, and the page starts again.
 * @param {Grant} previous
 */
export function continueSession(previous) {
  pinned = previous;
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
 * @param {Session} session
 * @param {OfficerRoute} route
 */
export const canOpen = (session, route) =>
  route.scope.split(" ").every((scope) => session.scopes.includes(scope)) &&
  (!route.isPartyWide || session.unit.code === PARTY);

/** A token does not name the scopes that a broader one includes. @type {Record<string, string[]>} */
const INCLUDED_IN = {
  "membership:contacts": ["membership:personal"],
  "membership:welcome": ["membership:write"],
  "membership:join": ["membership:welcome", "membership:write"],
  "training:offer": ["training:write"],
  "mail:invite": ["mail:send"],
};

/**
 * Whether the services accept the session for a scope. The menu uses only the scopes that a role names.
 * @param {string[]} scopes
 * @param {string} scope
 */
export const hasScope = (scopes, scope) => scopes.some((held) => held === scope || INCLUDED_IN[scope]?.includes(held));

/** As `hasScope`, for the page's own session. @param {string} scope */
export const holdsScope = (scope) => pinned !== null && hasScope(sessionOf(pinned).scopes, scope);

/** Opens the page for signing in, which leads back here. */
export function goToStart() {
  const here = location.pathname + location.search;
  forgetUnsaved();
  location.replace(`/start${here === "/" ? "" : `?next=${encodeURIComponent(here)}`}${location.hash}`);
}

/** Leaves a page whose session has ended. An open form stays while its user can sign in again in another tab. */
export function leaveEndedSession() {
  const isAttended = pinned?.is_own_device || Date.now() - times.activeAt < AT_WORK_MS;
  const hasOpenForm = hasUnsaved(document) || document.querySelector("dialog form");
  if (!(isAttended && hasOpenForm)) goToStart();
}

/** Renews the token even if the screen asks for nothing, so that names leave the screen when the session ends. */
async function watchSession() {
  if (!pinned) return;
  await getToken().catch((error) => {
    if (isAboutSession(error, "unauthorized") || Date.now() > times.endsAt) leaveEndedSession();
  });
}

setInterval(watchSession, WATCH_INTERVAL_MS);
document.addEventListener("visibilitychange", watchSession);

signOuts?.addEventListener("message", () => {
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
