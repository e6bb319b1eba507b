/** Starts the application: finds the URL's screen, opens the session, and renders the app shell. */

import { setConfirmation } from "../api/client.js";
import { ApiError } from "../api/requests.js";
import { canOpen, continueSession, getUnit, goToStart, isOfficer, openSession } from "../api/session.js";
import { renderLockedRoles } from "../features/roles/own_roles.js";
import { ROUTES } from "../routes.js";
import { t } from "../texts/common/index.js";
import { publicPaths } from "../texts/programme.js";
import { describeError } from "../ui/errors.js";
import { html } from "../ui/html.js";
import { button, messagePage } from "../ui/layout.js";
import { organisation } from "../ui/organisation.js";
import { mount } from "../ui/render.js";
import { cleanPath, findRoute, readQuery, setLowerUnit } from "../ui/url.js";
/** @import { Content, OfficerRoute, PublicContext, PublicRoute, Screen, Session } from "../types.js" */
import { confirmIdentity } from "./confirmation.js";
/** @import { Handover } from "./handover.js" */
import { handOverOnTap, takeHandover } from "./handover.js";
import { loadShell, memberShell, officerShell, publicShell } from "./shell.js";

const RETRY_MS = 10_000;
/** The fragment of a link to a canvass (`#k=`) or of an officer's invitation (`#i=`). `/start` handles both. */
const START_TOKEN = /^#[ki]=/;

const renderNotFound = () => messagePage(t("shell.not_found"), t("shell.not_found_about"));

/**
 * @param {PublicRoute} route
 * @param {PublicContext} context
 */
async function openPublic(route, context) {
  const [screen] = await Promise.all([route.screen(), loadShell()]);
  mount(publicShell(screen.default(context)));
}

/**
 * Whether the URL's `?unit=` is another unit than the session's.
 * @type {(session: Session, code: string | null) => code is string}
 */
const namesOtherUnit = (session, code) => Boolean(code) && code !== session.unit.code;

/**
 * Returns the other unit that an officer's URL names. Returns null if it names none, or if there is no such unit.
 * @param {Session} session
 * @param {string | null} code
 */
async function fetchNamedUnit(session, code) {
  if (!isOfficer(session) || !namesOtherUnit(session, code)) return null;
  try {
    return await getUnit(code);
  } catch (error) {
    if (error instanceof ApiError) return null;
    throw error;
  }
}

/**
 * Starts to load the screen's data, and returns the function that renders the screen in its app shell.
 * @param {OfficerRoute} route
 * @param {Screen} screen
 * @param {PublicContext & {session: Session}} context
 * @param {Handover["namedUnit"]} namedUnit
 */
function startScreen(route, screen, context, namedUnit) {
  const { session, query } = context;
  const unit = namedUnit ?? session.unit;
  const renderNoAccess = () => html`${messagePage(t("shell.no_access"))}${renderLockedRoles(session)}`;
  if (!isOfficer(session)) {
    const view = canOpen(session, route) ? screen({ ...context, unit }) : renderNoAccess;
    return memberShell(session, route, view);
  }
  const inOfficerShell = (/** @type {() => Content} */ view) => officerShell(session, unit, route, view);
  const isUnknownUnit = namesOtherUnit(session, query.get("unit")) && !namedUnit;
  if (isUnknownUnit) return inOfficerShell(renderNotFound);
  const isWithinReach = !namedUnit || namedUnit.ancestors.includes(session.unit.code);
  if (namedUnit && isWithinReach) setLowerUnit(namedUnit.code);
  // A tab lists the unit's own data, so it needs a unit within reach. Only the goals of every unit can be read.
  const needsReach = Boolean(route.tab) && route.scope !== "metrics:read";
  if (!canOpen(session, route) || (needsReach && !isWithinReach)) return inOfficerShell(renderNoAccess);
  return inOfficerShell(screen({ ...context, unit }));
}

/**
 * @param {OfficerRoute} route
 * @param {PublicContext} context
 */
async function openSignedIn(route, context) {
  const code = context.query.get("unit");
  const [session, screen] = await Promise.all([openSession(route, code), route.screen(), loadShell()]);
  if (!session) return goToStart();
  if (!isOfficer(session) && route.path === "/") return location.replace("/me");
  const namedUnit = await fetchNamedUnit(session, code);
  const view = startScreen(route, screen.default, { ...context, session }, namedUnit);
  // Let the screen's requests leave first, so that the services work while the browser renders.
  await new Promise((resume) => setTimeout(resume));
  mount(view);
  handOverOnTap(namedUnit);
}

/**
 * As `openSignedIn`, after a tap in the menu. The previous page has handed over its session and unit, so the screen can
 * request its data at once. Meanwhile the session is confirmed, and the unit is read afresh for the next handover.
 * @param {OfficerRoute} route
 * @param {PublicContext} context
 * @param {Handover} handover
 */
async function openAfterTap(route, context, handover) {
  Object.assign(organisation, handover.organisation);
  const { session, confirmed } = continueSession(handover.grant);
  const [view, namedUnit] = await Promise.all([
    route.screen().then((screen) => startScreen(route, screen.default, { ...context, session }, handover.namedUnit)),
    fetchNamedUnit(session, context.query.get("unit")),
    loadShell(),
    confirmed,
  ]);
  mount(view);
  handOverOnTap(namedUnit);
}

/** @param {unknown} error */
function showFailure(error) {
  const retry = button(t("action.retry"), () => location.reload(), { variant: "primary" });
  mount(publicShell(() => messagePage("Samtal", html`<span role="alert">${describeError(error)}</span>`, retry)));
  if (!(error instanceof ApiError)) setTimeout(start, RETRY_MS);
}

/** The server has pages of its own, but does not know `/START` or `/start.`, so lead there. Anything else is not found. */
async function openUnknownPath() {
  const path = cleanPath(location.pathname).toLowerCase();
  const serverPages = ["/start", publicPaths.volunteer, publicPaths.meet, publicPaths.join, publicPaths.petition];
  const isServerPage = serverPages.some((page) => `${path}/`.startsWith(`${page}/`));
  if (isServerPage && path !== location.pathname) return location.replace(path + location.search + location.hash);
  await loadShell();
  mount(publicShell(renderNotFound));
}

async function start() {
  const handover = takeHandover();
  const match = findRoute(ROUTES, location.pathname);
  if (!match) return openUnknownPath();
  const { route, path } = match;
  const context = { path, query: readQuery() };
  document.title = `${t(route.title)} – Samtal`;
  try {
    if (route.scope === null) await openPublic(route, context);
    else if (handover) await openAfterTap(route, context, handover);
    else await openSignedIn(route, context);
  } catch (error) {
    showFailure(error);
  }
}

/**
 * After the first click of a double click, something else may be under the pointer.
 * @param {MouseEvent} event
 */
function ignoreSecondClick(event) {
  const controls = ".ds-button:not([data-repeatable]), .hits button, .entry, main a";
  if (event.detail < 2 || !(event.target instanceof Element && event.target.closest(controls))) return;
  event.preventDefault();
  event.stopPropagation();
}

/** Some programs turn a link's `/#k=abc` into `/%23k%3Dabc`. Returns the URL that was meant, or null if it is intact. */
function withDecodedFragment() {
  const [path, fragment] = location.pathname.split("%23");
  if (fragment === undefined) return null;
  return `${location.origin}${path}#${fragment.replace(/%3D/gi, "=").replace(/%26/g, "&")}`;
}

setConfirmation(confirmIdentity);
document.body.replaceChildren();
addEventListener("click", ignoreSecondClick, { capture: true });
// After signing out, "Back" must not show names.
addEventListener("pageshow", (event) => event.persisted && location.reload());
const repairedUrl = withDecodedFragment();
if (repairedUrl) location.replace(repairedUrl);
else if (location.pathname === "/" && START_TOKEN.test(location.hash)) goToStart();
else await start();
