/**
 * Starts the application. Every link loads a new page, so this runs once for each screen that the user visits. It finds
 * the URL's route, opens the session if the route needs one, and renders the route's screen in an app shell: the menu
 * for officers (members who hold a role), the menu for ordinary members, or a plain header for visitors.
 *
 * The party is a tree of units. An officer's session is for one unit, such as the district Skåne, and its permissions
 * reach that unit and those below it. A screen shows the session's unit, unless `?unit=` in the URL names another, such
 * as Malmö's branch. That other unit is called `urlUnit` here.
 *
 * A route's `scope` names the permissions that its screen needs. `OfficerRoute` is the type of every route that needs a
 * session, including those of an ordinary member's own pages.
 */

import { setIdentityPrompt } from "../api/client.js";
import { ApiError } from "../api/requests.js";
import { canOpen, continueSession, getUnit, goToSignIn, isOfficer, openSession } from "../api/session.js";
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
import { handOverOnMenuClick, takeHandover } from "./handover.js";
import { loadShell, memberShell, officerShell, publicShell } from "./shell.js";

const RETRY_MS = 10_000;
/** Matches the token in a link for volunteers (`#k=`) or in a new officer's invitation (`#i=`). The sign-in page handles both. */
const SIGN_IN_TOKEN = /^#[ki]=/;

const renderNotFound = () => messagePage(t("shell.not_found"), t("shell.not_found_about"));

/**
 * @param {PublicRoute} route
 * @param {PublicContext} context
 */
async function openPublic(route, context) {
  const [screenModule] = await Promise.all([route.screen(), loadShell()]);
  const renderScreen = screenModule.default(context);
  mount(publicShell(renderScreen));
}

/**
 * Whether the URL's `?unit=` is another unit than the session's.
 * @param {Session} session
 * @param {string | null} code
 * @returns {code is string}
 */
const namesOtherUnit = (session, code) => Boolean(code) && code !== session.unit.code;

/**
 * Returns the other unit that an officer's URL names. Returns null if it names none, or if the server rejects the code.
 * @param {Session} session
 * @param {string | null} code
 */
async function fetchUrlUnit(session, code) {
  if (!isOfficer(session) || !namesOtherUnit(session, code)) return null;
  try {
    return await getUnit(code);
  } catch (error) {
    if (error instanceof ApiError) return null;
    throw error;
  }
}

/**
 * Whether a screen is refused for a unit that the session does not reach. The screens in the menu (those with a `tab`)
 * list the unit's own data, so they are, except those that show only its goals and other statistics, which every officer
 * may read. Any other screen, such as one member's page, leaves it to the server to refuse its requests.
 * @param {OfficerRoute} route
 */
function needsReach(route) {
  const showsOnlyStatistics = route.scope === "metrics:read";
  return Boolean(route.tab) && !showsOnlyStatistics;
}

/**
 * Starts to load the screen's data, and returns the function that renders the screen in its app shell.
 * @param {OfficerRoute} route
 * @param {Screen} screen
 * @param {PublicContext & {session: Session}} context
 * @param {Handover["urlUnit"]} urlUnit
 */
function startScreen(route, screen, context, urlUnit) {
  const { session, query } = context;
  const unit = urlUnit ?? session.unit;
  // A role may be locked until its holder signs in with a passkey. If that is why access is missing, the page says so.
  const renderNoAccess = () => html`${messagePage(t("shell.no_access"))}${renderLockedRoles(session)}`;
  if (!isOfficer(session)) {
    const renderScreen = canOpen(session, route) ? screen({ ...context, unit }) : renderNoAccess;
    return memberShell(session, route, renderScreen);
  }
  /** @param {() => Content} renderScreen */
  const inOfficerShell = (renderScreen) => officerShell(session, unit, route, renderScreen);
  const isUnknownUnit = namesOtherUnit(session, query.get("unit")) && !urlUnit;
  if (isUnknownUnit) return inOfficerShell(renderNotFound);
  const isWithinReach = !urlUnit || urlUnit.ancestors.includes(session.unit.code);
  // This makes the page's links keep `?unit=`, so that the officer stays in the lower unit.
  if (urlUnit && isWithinReach) setLowerUnit(urlUnit.code);
  if (!canOpen(session, route)) return inOfficerShell(renderNoAccess);
  if (needsReach(route) && !isWithinReach) return inOfficerShell(renderNoAccess);
  return inOfficerShell(screen({ ...context, unit }));
}

/**
 * @param {OfficerRoute} route
 * @param {PublicContext} context
 */
async function openSignedIn(route, context) {
  const unitCode = context.query.get("unit");
  const [session, screenModule] = await Promise.all([openSession(route, unitCode), route.screen(), loadShell()]);
  if (!session) return goToSignIn();
  if (!isOfficer(session) && route.path === "/") return location.replace("/me");
  const urlUnit = await fetchUrlUnit(session, unitCode);
  const renderPage = startScreen(route, screenModule.default, { ...context, session }, urlUnit);
  // Let the screen's requests leave first, so that the services work while the browser renders.
  await new Promise((resume) => setTimeout(resume));
  mount(renderPage);
  handOverOnMenuClick(urlUnit);
}

/**
 * A faster `openSignedIn`, for when the user has clicked in the menu. The previous page has then stored a handover: its
 * access token and roles (`grant`), its `urlUnit`, and the organisation's name and logo. With those, the screen can
 * request its data at once. Nothing is rendered until the server has verified the session. If the session has ended or
 * changed, the page reloads instead, without a handover.
 * @param {OfficerRoute} route
 * @param {PublicContext} context
 * @param {Handover} handover
 */
async function openWithHandover(route, context, handover) {
  Object.assign(organisation, handover.organisation);
  const { session, verified } = continueSession(handover.grant);
  const screenStarted = route
    .screen()
    .then((screenModule) => startScreen(route, screenModule.default, { ...context, session }, handover.urlUnit));
  // The unit is fetched anyway, so that the next page is not handed an ever older copy.
  const unitFetched = fetchUrlUnit(session, context.query.get("unit"));
  const [renderPage, urlUnit] = await Promise.all([screenStarted, unitFetched, loadShell(), verified]);
  mount(renderPage);
  handOverOnMenuClick(urlUnit);
}

/** @param {unknown} error */
function showFailure(error) {
  const retry = button(t("action.retry"), () => location.reload(), { variant: "primary" });
  const renderFailure = () => messagePage("Samtal", html`<span role="alert">${describeError(error)}</span>`, retry);
  mount(publicShell(renderFailure));
  const mayBeTemporary = !(error instanceof ApiError);
  if (mayBeTemporary) setTimeout(start, RETRY_MS);
}

/**
 * Handles a path that has no route. Some pages, such as `/start`, are served outside this application, but only at their
 * exact paths. A mistyped variant, such as `/START` or `/start.`, ends up here and is redirected. Anything else is not found.
 */
async function openUnknownPath() {
  const path = cleanPath(location.pathname).toLowerCase();
  const serverPages = ["/start", publicPaths.volunteer, publicPaths.meet, publicPaths.join, publicPaths.petition];
  const isServerPage = serverPages.some((page) => `${path}/`.startsWith(`${page}/`));
  const isMistyped = path !== location.pathname;
  if (isServerPage && isMistyped) return location.replace(path + location.search + location.hash);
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
    const isPublic = route.scope === null;
    if (isPublic) await openPublic(route, context);
    else if (handover) await openWithHandover(route, context, handover);
    else await openSignedIn(route, context);
  } catch (error) {
    showFailure(error);
  }
}

/** Buttons that have not opted out, the hits of a search dialog, the menu's entries, and the screen's links. */
const SINGLE_CLICK_CONTROLS = ".ds-button:not([data-repeatable]), .hits button, .entry, main a";

/**
 * Ignores the second click of a double click, because the first may have put another control under the pointer.
 * @param {MouseEvent} event
 */
function ignoreSecondClick(event) {
  const isFirstClick = event.detail < 2;
  if (isFirstClick) return;
  const isOnControl = event.target instanceof Element && event.target.closest(SINGLE_CLICK_CONTROLS);
  if (!isOnControl) return;
  event.preventDefault();
  event.stopPropagation();
}

/** Some programs turn a link's `/#k=abc` into `/%23k%3Dabc`. Returns the URL that was meant, or null if it is intact. */
function withDecodedFragment() {
  const [path, fragment] = location.pathname.split("%23");
  if (fragment === undefined) return null;
  return `${location.origin}${path}#${fragment.replace(/%3D/gi, "=").replace(/%26/g, "&")}`;
}

// A sensitive request, such as an export, can require the passkey again. The API client then opens this dialog.
setIdentityPrompt(confirmIdentity);
document.body.replaceChildren();
addEventListener("click", ignoreSecondClick, { capture: true });
// "Back" can restore a page from the browser's memory, and would then show personal data even after signing out.
addEventListener("pageshow", (event) => event.persisted && location.reload());
const repairedUrl = withDecodedFragment();
if (repairedUrl) location.replace(repairedUrl);
else if (location.pathname === "/" && SIGN_IN_TOKEN.test(location.hash)) goToSignIn();
else await start();
