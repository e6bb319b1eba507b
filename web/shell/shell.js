/**
 * The app shell is what surrounds a screen. There are three, and each returns the function that renders the whole page:
 *
 * - `publicShell`, for a visitor who has not signed in, has a plain header.
 * - `memberShell`, for an ordinary member, has a menu of the member's own pages, such as their calendar. The routes of
 *   those pages have the scope "me", which is the permission that every member has.
 * - `officerShell`, for somebody who acts in a role, has a menu of sections, such as Members, each with its screens as
 *   tabs. It also serves a share-link user, who has not signed in, but has followed a link to a unit's statistics.
 *
 * The party is a tree of units. An officer's session is for one unit, such as a district, but they can switch the screen
 * to any unit below it. `OfficerRoute` is the type of every route that needs a session, including a member's own pages.
 */

import { IS_DEMO, isShareLinkUser } from "../api/session.js";
import { ROUTES } from "../routes.js";
import { t } from "../texts/common/index.js";
import { formatNumber } from "../texts/formats.js";
import { publicPaths } from "../texts/programme.js";
/** @import { Content, OfficerRoute, Session, Unit } from "../types.js" */
import { openDialog, renderDialogs } from "../ui/dialog.js";
import { html, nothing } from "../ui/html.js";
import { icon } from "../ui/icon.js";
import { setNavSection, tabs } from "../ui/layout.js";
import { mayLeave } from "../ui/leaving.js";
import { loadOrganisation, logoImage, nameIn, organisation } from "../ui/organisation.js";
import { pickUnit } from "../ui/pickers.js";
import { renderToast } from "../ui/toast.js";
import { buildUrl, isLowerUnit } from "../ui/url.js";
import { createAccountMenu, renderLanguageButton, renderSignOutButton } from "./account.js";
import { openHelp } from "./help.js";
/** @import { MenuEntry } from "./navigation.js" */
import { menuEntries, renderSectionTabs, renderTuckedAwayLinks } from "./navigation.js";

/** How many sections fit in the bar at the bottom of a phone. */
const SHORTCUT_COUNT = 4;

// The demo has a bar of its own above every screen. Other installations do not load its code.
const { demoBar, loadDemoBar } = IS_DEMO
  ? await import("../demo/bar.js")
  : { demoBar: () => nothing, loadDemoBar() {} };

/** Loads what every app shell shows, whoever the user is. */
export const loadShell = () => Promise.all([loadOrganisation(), loadDemoBar()]);

const renderFooter = () =>
  html`<footer class="legal"><a href=${publicPaths.privacy}>${t("privacy.title")}</a></footer>`;

/** The organisation's name. A public page about one branch sets `place`, which gives a name such as "The party in Malmö". */
function publicName() {
  if (organisation.place) return nameIn(organisation.place);
  return organisation.name ?? "Samtal";
}

/**
 * @param {() => Content} renderScreen
 * @returns {() => Content}
 */
export const publicShell = (renderScreen) => () =>
  html`
  <div class="public">
    ${demoBar()}
    <header>
      <span class="brand">${logoImage()}${publicName()}</span>
      ${renderLanguageButton()}
    </header>
    <main tabindex="-1">${renderScreen()}</main>
    ${renderFooter()}
    ${renderToast()}
  </div>
  ${renderDialogs(renderToast)}`;

/** @typedef {Pick<MenuEntry, "icon" | "path" | "title" | "isCurrent"> & Partial<Pick<MenuEntry, "count">>} MenuLink */

/**
 * Returns the menu of a member's own pages. A route is in that menu if it has an icon for it, `ownIcon`.
 * @param {OfficerRoute} currentRoute
 * @returns {MenuLink[]}
 */
function ownPageLinks(currentRoute) {
  return ROUTES.flatMap((route) => {
    if (route.scope !== "me" || !route.ownIcon) return [];
    return { icon: route.ownIcon, path: route.path, title: t(route.title), isCurrent: route === currentRoute };
  });
}

/**
 * An officer's menu lists the sections, so on their own pages they get the member's menu as tabs instead.
 * @param {OfficerRoute} currentRoute
 */
function renderOwnTabs(currentRoute) {
  // Every member may read the party's advice at `/guides`, so it has the scope "me" too, but it is not an own page.
  const isOwnPage = currentRoute.scope === "me" && currentRoute.path !== "/guides";
  if (!isOwnPage) return nothing;
  const links = ownPageLinks(currentRoute).map(({ title, path, isCurrent }) => ({
    label: title,
    href: path,
    isCurrent,
  }));
  return tabs(t("me.title"), links);
}

/** @param {MenuLink} link */
function renderLink(link) {
  const count = link.count?.value;
  return html`
  <a class="entry" href=${buildUrl(link.path)} aria-current=${link.isCurrent ? "page" : nothing}
    data-count=${count || nothing}>
    ${icon(link.icon)}<span>${link.title}</span>
    ${count ? html`<span class="count">${formatNumber(count)}</span>` : nothing}
  </a>`;
}

/**
 * Renders the button that names the unit on screen, and opens the current section for another unit.
 * @param {Session} session
 * @param {Unit} unit
 * @param {MenuEntry[]} entries
 */
function renderUnitSwitch(session, unit, entries) {
  async function choose() {
    const chosen = await pickUnit(t("shell.switch_unit"), session.unit);
    if (!chosen) return;
    const path = entries.find((entry) => entry.isCurrent)?.path ?? "/";
    // A URL without a unit means the session's own.
    const unitInUrl = chosen.code === session.unit.code ? null : chosen.code;
    if (mayLeave()) location.assign(buildUrl(path, { unit: unitInUrl }));
  }
  return html`
    <button class="unit-switch" @click=${choose}>
      <span><b>${unit.name}</b><small>${t(`unit.${unit.kind}`)}</small></span>
      <span class="ds-sr-only">${t("shell.switch_unit")}</span>${icon("chevrons-up-down")}
    </button>`;
}

/**
 * Renders the bar at the bottom of a phone. It has the most important sections, which are those with the lowest `rank`,
 * and the button "More", which opens the whole menu in a dialog.
 * @param {MenuEntry[]} entries
 * @param {ReturnType<typeof createAccountMenu>} renderAccount
 */
function renderShortcuts(entries, renderAccount) {
  const byRank = [...entries].sort((a, b) => a.rank - b.rank);
  const mostImportant = byRank.slice(0, SHORTCUT_COUNT);
  const shortcuts = entries.filter((entry) => mostImportant.includes(entry)); // In the menu's order.
  const isCurrentUnderMore = entries.some((entry) => entry.isCurrent && !shortcuts.includes(entry));
  /** @param {() => Promise<unknown>} close */
  const renderWholeMenu = (close) => html`<div class="menu">${entries.map(renderLink)}</div>${renderAccount(close)}`;
  const openWholeMenu = () => openDialog(t("shell.menu"), renderWholeMenu);
  return html`
    <nav class="shortcuts" aria-label=${t("shell.shortcuts")}>
      ${shortcuts.map(renderLink)}
      <button class="entry" aria-current=${isCurrentUnderMore ? "true" : nothing} @click=${openWholeMenu}>
        ${icon("menu")}${t("shell.more")}</button>
    </nav>`;
}

/**
 * Moves the focus past the menu. Following the link to `#content` would also do that, but would add an entry to the history.
 * @param {Event} event
 */
function skipToContent(event) {
  event.preventDefault();
  document.querySelector("main")?.focus();
}

/**
 * Every screen renders its own heading, but three parts of it depend on the menu, so they are supplied here: the button
 * "Help", the section's tabs, and the links to its rarely used tabs under "More options". A screen that is not itself a
 * tab, such as one member's page, gets only "Help".
 * @param {Session} session
 * @param {OfficerRoute} route
 * @param {MenuEntry | undefined} section Undefined for a screen outside the menu.
 */
function setUpHeading(session, route, section) {
  /**
   * Opens the route's help text, with a link to some of the party's own advice. A share-link user may not read that advice.
   * @param {string | undefined} adviceKey A screen can name other advice than its section's.
   */
  function openRouteHelp(adviceKey = section?.guide) {
    return openHelp(route.help, isShareLinkUser(session) ? undefined : adviceKey);
  }
  const isTab = Boolean(route.tab);
  setNavSection({
    openHelp: openRouteHelp,
    tabs: () => section && renderSectionTabs(section, route),
    menuItems: section && isTab ? renderTuckedAwayLinks(section) : [],
  });
}

/**
 * @param {Session} session
 * @param {Unit} unit The unit on screen.
 * @param {OfficerRoute} route
 * @param {() => Content} renderScreen
 * @returns {() => Content}
 */
export function officerShell(session, unit, route, renderScreen) {
  // The unit on screen can lie outside the session's, because every unit's statistics may be read. The menu's other
  // screens would be refused for such a unit, so the menu then leads back to the session's own.
  const isBelowSessionUnit = isLowerUnit(unit.code);
  const menuUnit = isBelowSessionUnit ? unit : session.unit;
  const entries = menuEntries(session, menuUnit, route);
  const section = entries.find((entry) => entry.isCurrent);
  setUpHeading(session, route, section);
  const renderAccount = createAccountMenu(session);
  return () =>
    html`
    <div class="office">
      <header class="side">
        <a class="ds-skip-link" href="#content" @click=${skipToContent}>${t("shell.skip")}</a>
        <a class="brand" href=${buildUrl("/")}>${logoImage()}<span>${organisation.name ?? "Samtal"}</span></a>
        ${renderUnitSwitch(session, unit, entries)}
        <nav class="menu" aria-label=${t("shell.menu")}>${entries.map(renderLink)}</nav>
        ${renderAccount()}
      </header>
      <div class="column">
        ${demoBar(session)}
        <main id="content" tabindex="-1">${renderOwnTabs(route)}${renderScreen()}</main>
        ${route.scope === "me" ? renderFooter() : nothing}
        <div class="bottom">${renderToast()}${renderShortcuts(entries, renderAccount)}</div>
      </div>
    </div>
    ${renderDialogs(renderToast)}`;
}

/**
 * @param {Session} session
 * @param {OfficerRoute} route
 * @param {() => Content} renderScreen
 * @returns {() => Content}
 */
export function memberShell(session, route, renderScreen) {
  setNavSection({ openHelp: (adviceKey) => openHelp(route.help, adviceKey) });
  const links = ownPageLinks(route);
  return () =>
    html`
  <div class="office own">
    <header class="side">
      <a class="ds-skip-link" href="#content" @click=${skipToContent}>${t("shell.skip")}</a>
      <a class="brand" href="/me">${logoImage()}<span>${organisation.name ?? t("me.title")}</span></a>
      <nav class="menu" aria-label=${t("shell.menu")}>${links.map(renderLink)}</nav>
      <div class="account">${renderLanguageButton()}${renderSignOutButton()}</div>
    </header>
    <div class="column">
      ${demoBar(session)}
      <main id="content" tabindex="-1">${renderScreen()}</main>
      ${renderFooter()}
      <div class="bottom">
        ${renderToast()}<nav class="shortcuts" aria-label=${t("shell.shortcuts")}>${links.map(renderLink)}</nav>
      </div>
    </div>
  </div>
  ${renderDialogs(renderToast)}`;
}
