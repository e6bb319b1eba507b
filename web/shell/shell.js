/** What surrounds a screen: the menu for officers or for members, or a plain header for everybody else. */

import { IS_DEMO, isShareLinkUser } from "../api/session.js";
import { ROUTES } from "../routes.js";
import { t } from "../texts/common/index.js";
import { formatNumber } from "../texts/formats.js";
import { publicPaths } from "../texts/programme.js";
/** @import { Content, OfficerRoute, Session, Unit } from "../types.js" */
import { dialogs, openDialog } from "../ui/dialog.js";
import { html, nothing } from "../ui/html.js";
import { icon } from "../ui/icon.js";
import { setNavSection, tabs } from "../ui/layout.js";
import { mayLeave } from "../ui/leaving.js";
import { renderToast } from "../ui/mutation.js";
import { loadOrganisation, logoImage, nameIn, organisation } from "../ui/organisation.js";
import { pickUnit } from "../ui/pickers.js";
import { buildUrl, isLowerUnit } from "../ui/url.js";
import { createAccountMenu, renderLanguageButton, renderSignOutButton } from "./account.js";
import { openHelp } from "./help.js";
/** @import { MenuEntry } from "./navigation.js" */
import { menuEntries, renderOptionalScreens, sectionTabs } from "./navigation.js";

const SHORTCUTS = 4;

const { demoBar, loadDemoBar } = IS_DEMO
  ? await import("../demo/bar.js")
  : { demoBar: () => nothing, loadDemoBar() {} };

/** Loads what every app shell shows, whoever the user is. */
export const loadShell = () => Promise.all([loadOrganisation(), loadDemoBar()]);

const renderFooter = () =>
  html`<footer class="legal"><a href=${publicPaths.privacy}>${t("privacy.title")}</a></footer>`;

/** The organisation's name, with the town if the page is about one branch. */
const publicName = () => (organisation.place ? nameIn(organisation.place) : (organisation.name ?? "Samtal"));

/**
 * For a visitor who has not signed in.
 * @type {(view: () => Content) => () => Content}
 */
export const publicShell = (view) => () =>
  html`
  <div class="public">
    ${demoBar()}
    <header>
      <span class="brand">${logoImage()}${publicName()}</span>
      ${renderLanguageButton()}
    </header>
    <main tabindex="-1">${view()}</main>
    ${renderFooter()}
    ${renderToast()}
  </div>
  ${dialogs(renderToast)}`;

/**
 * The entries of a member's own pages.
 * @param {OfficerRoute} current
 */
const ownEntries = (current) =>
  ROUTES.flatMap((route) =>
    route.scope === "me" && route.ownIcon
      ? [{ icon: route.ownIcon, path: route.path, title: t(route.title), isCurrent: route === current }]
      : [],
  );

/**
 * An officer's menu lists the sections, so on their own pages they get the member's menu as tabs instead.
 * @param {OfficerRoute} current
 */
function renderOwnTabs(current) {
  // Every member may read the party's advice, so it has the scope "me" too, but it is not one of the own pages.
  const isOwnPage = current.scope === "me" && current.path !== "/guides";
  const entries = ownEntries(current).map(({ title, path, isCurrent }) => ({ label: title, href: path, isCurrent }));
  return isOwnPage ? tabs(t("me.title"), entries) : nothing;
}

/** @param {ReturnType<typeof ownEntries>[number] & Partial<Pick<MenuEntry, "count">>} entry */
const renderLink = (entry) => html`
  <a class="entry" href=${buildUrl(entry.path)} aria-current=${entry.isCurrent ? "page" : nothing}
    data-count=${entry.count?.value || nothing}>
    ${icon(entry.icon)}<span>${entry.title}</span>
    ${entry.count?.value ? html`<span class="count">${formatNumber(entry.count.value)}</span>` : nothing}
  </a>`;

/**
 * @param {Session} session
 * @param {Unit} unit
 * @param {MenuEntry[]} entries
 */
function renderUnitSwitch(session, unit, entries) {
  const choose = async () => {
    const chosen = await pickUnit(t("shell.switch_unit"), session.unit);
    if (!chosen) return;
    const path = entries.find((entry) => entry.isCurrent)?.path ?? "/";
    if (mayLeave()) location.assign(buildUrl(path, { unit: chosen.code === session.unit.code ? null : chosen.code }));
  };
  return html`
    <button class="unit-switch" @click=${choose}>
      <span><b>${unit.name}</b><small>${t(`unit.${unit.kind}`)}</small></span>
      <span class="ds-sr-only">${t("shell.switch_unit")}</span>${icon("chevrons-up-down")}
    </button>`;
}

/**
 * The bar at the bottom of a phone: the sections with the lowest ranks, and "More" for the whole menu.
 * @param {MenuEntry[]} entries
 * @param {ReturnType<typeof createAccountMenu>} account
 */
function renderShortcuts(entries, account) {
  const preferred = [...entries].sort((a, b) => a.rank - b.rank).slice(0, SHORTCUTS);
  const isUnderMore = entries.some((entry) => entry.isCurrent && !preferred.includes(entry));
  const renderAll = (/** @type {() => Promise<unknown>} */ close) =>
    html`<div class="menu">${entries.map(renderLink)}</div>${account(close)}`;
  return html`
    <nav class="shortcuts" aria-label=${t("shell.shortcuts")}>
      ${entries.filter((entry) => preferred.includes(entry)).map(renderLink)}
      <button class="entry" aria-current=${isUnderMore ? "true" : nothing} @click=${() => openDialog(t("shell.menu"), renderAll)}>
        ${icon("menu")}${t("shell.more")}</button>
    </nav>`;
}

/** A link to `#content` would add a step to the history. */
const skipToContent = (/** @type {Event} */ event) => {
  event.preventDefault();
  document.querySelector("main")?.focus();
};

/**
 * Gives `page`, with which every screen renders its heading, the current section's "Help", tabs and "More options".
 * @param {Session} session
 * @param {OfficerRoute} route
 * @param {MenuEntry | undefined} section Undefined for a screen outside the menu.
 */
function setUpHeading(session, route, section) {
  const isTab = Boolean(route.tab);
  setNavSection({
    // "Help" also links to the party's own advice, which a share-link user may not open.
    openHelp: (advice = section?.guide) => openHelp(route.help, isShareLinkUser(session) ? undefined : advice),
    tabs: () => section && sectionTabs(section, route),
    menuItems: section && isTab ? renderOptionalScreens(section) : [],
  });
}

/**
 * For an officer, or a share-link user.
 * @param {Session} session
 * @param {Unit} unit
 * @param {OfficerRoute} route
 * @param {() => Content} view
 */
export function officerShell(session, unit, route, view) {
  // The goals of any unit can be on screen, but the menu always leads to a unit within reach.
  const menuUnit = isLowerUnit(unit.code) ? unit : session.unit;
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
        <main id="content" tabindex="-1">${renderOwnTabs(route)}${view()}</main>
        ${route.scope === "me" ? renderFooter() : nothing}
        <div class="bottom">${renderToast()}${renderShortcuts(entries, renderAccount)}</div>
      </div>
    </div>
    ${dialogs(renderToast)}`;
}

/**
 * For a member without an open role.
 * @type {(session: Session, route: OfficerRoute, view: () => Content) => () => Content}
 */
export function memberShell(session, route, view) {
  setNavSection({ openHelp: (advice) => openHelp(route.help, advice) });
  return () =>
    html`
  <div class="office own">
    <header class="side">
      <a class="ds-skip-link" href="#content" @click=${skipToContent}>${t("shell.skip")}</a>
      <a class="brand" href="/me">${logoImage()}<span>${organisation.name ?? t("me.title")}</span></a>
      <nav class="menu" aria-label=${t("shell.menu")}>${ownEntries(route).map(renderLink)}</nav>
      <div class="account">${renderLanguageButton()}${renderSignOutButton()}</div>
    </header>
    <div class="column">
      ${demoBar(session)}
      <main id="content" tabindex="-1">${view()}</main>
      ${renderFooter()}
      <div class="bottom">
        ${renderToast()}<nav class="shortcuts" aria-label=${t("shell.shortcuts")}>${ownEntries(route).map(renderLink)}</nav>
      </div>
    </div>
  </div>
  ${dialogs(renderToast)}`;
}
