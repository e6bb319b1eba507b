/** Starts the application: finds the address's screen, opens the session, and draws the frame. */

import { setConfirmation } from "../api/client.js";
import { ApiError } from "../api/requests.js";
import { canOpen, getUnit, goToStart, openSession } from "../api/session.js";
import { cleanPath, findRoute, isKept, keepUnit, readQuery } from "../parts/address.js";
import { show } from "../parts/drawing.js";
import { describeError } from "../parts/errors.js";
import { html } from "../parts/html.js";
import { button, deadEnd } from "../parts/layout.js";
import { loadOrganisation } from "../parts/organisation.js";
import { ROUTES } from "../routes.js";
import { lockedRoles } from "../subjects/roles/own_roles.js";
import { t } from "../texts/common/index.js";
import { addresses } from "../texts/programme.js";
/** @import { Content, OfficerRoute, PublicContext, PublicRoute, Session } from "../types.js" */
import { confirmIdentity } from "./confirmation.js";
import { memberFrame, officerFrame, publicFrame } from "./frame.js";

const RETRY_MS = 10_000;

const notFound = () => deadEnd(t("frame.not_found"), t("frame.not_found_about"));

/**
 * @param {PublicRoute} route
 * @param {PublicContext} context
 */
async function openPublic(route, context) {
  const [screen] = await Promise.all([route.screen(), loadOrganisation()]);
  show(publicFrame(screen.default(context)));
}

/**
 * Returns the unit that the address names, or null if there is no such unit.
 * @param {Session} session
 * @param {string | null} code
 */
async function chooseUnit(session, code) {
  if (!code || code === session.unit.code) return session.unit;
  try {
    const unit = await getUnit(code);
    // The goals of every unit can be read, but the other screens need a unit within reach.
    if (unit.ancestors.includes(session.unit.code)) keepUnit(unit.code);
    return unit;
  } catch (error) {
    if (error instanceof ApiError) return null;
    throw error;
  }
}

/**
 * @param {OfficerRoute} route
 * @param {PublicContext} context
 */
async function openSignedIn(route, context) {
  const code = context.query.get("unit");
  const [session, screen] = await Promise.all([openSession(route, code), route.screen(), loadOrganisation()]);
  if (!session) return goToStart();
  const noAccess = () => html`${deadEnd(t("frame.no_access"))}${lockedRoles(session)}`;
  if (!session.unit.code) {
    if (route.path === "/") return location.replace("/me");
    const view = canOpen(session, route) ? screen.default({ ...context, session, unit: session.unit }) : noAccess;
    return show(memberFrame(session, route, view));
  }
  const unit = await chooseUnit(session, code);
  const frame = (/** @type {() => Content} */ view) => officerFrame(session, unit ?? session.unit, route, view);
  const needsReach = route.tab && route.scope !== "metrics:read";
  if (!unit) show(frame(notFound));
  else if (!canOpen(session, route) || (needsReach && unit !== session.unit && !isKept(unit.code)))
    show(frame(noAccess));
  else {
    const view = frame(screen.default({ ...context, session, unit }));
    // Let the screen's requests leave first, so that the services work while the browser draws.
    await new Promise((resume) => setTimeout(resume));
    show(view);
  }
}

/** @param {unknown} error */
function showFailure(error) {
  const retry = button(t("action.retry"), () => location.reload(), { variant: "primary" });
  show(publicFrame(() => deadEnd("Samtal", html`<span role="alert">${describeError(error)}</span>`, retry)));
  if (!(error instanceof ApiError)) setTimeout(start, RETRY_MS);
}

async function start() {
  const match = findRoute(ROUTES, location.pathname);
  if (!match) {
    // The server has pages of its own, but does not know them in capitals or with punctuation at the end.
    const path = cleanPath(location.pathname).toLowerCase();
    const pages = ["/start", addresses.volunteer, addresses.meet, addresses.join, addresses.petition];
    if (path !== location.pathname && pages.some((page) => `${path}/`.startsWith(`${page}/`)))
      return location.replace(path + location.search + location.hash);
    await loadOrganisation();
    return show(publicFrame(notFound));
  }
  const { route, path } = match;
  const context = { path, query: readQuery() };
  document.title = `${t(route.title)} – Samtal`;
  await (route.scope === null ? openPublic(route, context) : openSignedIn(route, context)).catch(showFailure);
}

/** After the first click of a double click, something else may be under the pointer. @param {MouseEvent} event */
function ignoreSecondClick(event) {
  const controls = ".ds-button:not([data-repeatable]), .hits button, .entry, main a";
  if (event.detail < 2 || !(event.target instanceof Element && event.target.closest(controls))) return;
  event.preventDefault();
  event.stopPropagation();
}

setConfirmation(confirmIdentity);
document.body.replaceChildren();
addEventListener("click", ignoreSecondClick, { capture: true });
// After signing out, "Back" must not show names.
addEventListener("pageshow", (event) => event.persisted && location.reload());
// Some programs encode the # of a link, which makes its key a part of the path.
const [path, key] = location.pathname.split(/%23/);
if (key !== undefined) location.replace(`${location.origin}${path}#${key.replace(/%3D/gi, "=").replace(/%26/g, "&")}`);
else if (path === "/" && /^#[ki]=/.test(location.hash)) goToStart();
else await start();
