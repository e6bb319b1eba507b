/** What surrounds a screen: the menu for officers or for members, or a plain header for everybody else. */

import { IS_DEMO, isLinkReader } from "../api/session.js";
import { addressOf, isLowerUnit } from "../parts/address.js";
/** @import { Content, OfficerRoute, Session, Unit } from "../types.js" */
import { dialogs, openDialog } from "../parts/dialog.js";
import { html, nothing } from "../parts/html.js";
import { icon } from "../parts/icon.js";
import { setPlace, tabs } from "../parts/layout.js";
import { mayLeave } from "../parts/leaving.js";
import { notice } from "../parts/notice.js";
import { loadOrganisation, logoImage, nameIn, organisation } from "../parts/organisation.js";
import { pickUnit } from "../parts/pickers.js";
import { ROUTES } from "../routes.js";
import { t } from "../texts/common/index.js";
import { formatNumber } from "../texts/formats.js";
import { addresses } from "../texts/programme.js";
import { accountMenu, languageButton, signOutButton } from "./account.js";
import { openHelp } from "./help.js";
/** @import { MenuEntry } from "./places.js" */
import { menuEntries, optionalScreens, placeTabs } from "./places.js";

const SHORTCUTS = 4;

const { demoBar, loadDemoBar } = IS_DEMO
  ? await import("../demo/bar.js")
  : { demoBar: () => nothing, loadDemoBar() {} };

/** Loads what every frame shows, whoever the reader is. */
export const loadFrame = () => Promise.all([loadOrganisation(), loadDemoBar()]);

const footer = () => html`<footer class="legal"><a href=${addresses.privacy}>${t("privacy.title")}</a></footer>`;

/** The organisation's name, with the town if the page is about one branch. */
const publicName = () => (organisation.place ? nameIn(organisation.place) : (organisation.name ?? "Samtal"));

/** For a visitor who has not signed in. @type {(view: () => Content) => () => Content} */
export const publicFrame = (view) => () =>
  html`
  <div class="public">
    ${demoBar()}
    <header>
      <span class="brand">${logoImage()}${publicName()}</span>
      ${languageButton()}
    </header>
    <main tabindex="-1">${view()}</main>
    ${footer()}
    ${notice()}
  </div>
  ${dialogs(notice)}`;

/** The entries of a member's own pages. @param {OfficerRoute} current */
const ownEntries = (current) =>
  ROUTES.flatMap((route) =>
    route.scope === "me" && route.ownIcon
      ? [{ icon: route.ownIcon, path: route.path, title: t(route.title), isCurrent: route === current }]
      : [],
  );

/**
 * An officer's menu lists the places, so on their own pages they get the member's menu as tabs instead.
 * @param {OfficerRoute} current
 */
function ownTabs(current) {
  // Every member may read the party's advice, so it has the scope "me" too, but it is not one of the own pages.
  const isOwnPage = current.scope === "me" && current.path !== "/guides";
  const entries = ownEntries(current).map(({ title, path, isCurrent }) => ({ label: title, address: path, isCurrent }));
  return isOwnPage ? tabs(t("me.title"), entries) : nothing;
}

/** @param {ReturnType<typeof ownEntries>[number] & Partial<Pick<MenuEntry, "count">>} entry */
const link = (entry) => html`
  <a class="entry" href=${addressOf(entry.path)} aria-current=${entry.isCurrent ? "page" : nothing}
    data-count=${entry.count?.value || nothing}>
    ${icon(entry.icon)}<span>${entry.title}</span>
    ${entry.count?.value ? html`<span class="count">${formatNumber(entry.count.value)}</span>` : nothing}
  </a>`;

/**
 * @param {Session} session
 * @param {Unit} unit
 * @param {MenuEntry[]} entries
 */
function unitSwitch(session, unit, entries) {
  const choose = async () => {
    const chosen = await pickUnit(t("frame.switch_unit"), session.unit);
    if (!chosen) return;
    const path = entries.find((entry) => entry.isCurrent)?.path ?? "/";
    if (mayLeave()) location.assign(addressOf(path, { unit: chosen.code === session.unit.code ? null : chosen.code }));
  };
  return html`
    <button class="unit-switch" @click=${choose}>
      <span><b>${unit.name}</b><small>${t(`unit.${unit.kind}`)}</small></span>
      <span class="ds-sr-only">${t("frame.switch_unit")}</span>${icon("chevrons-up-down")}
    </button>`;
}

/**
 * The bar at the bottom of a phone: the places with the lowest ranks, and "More" for the whole menu.
 * @param {MenuEntry[]} entries
 * @param {ReturnType<typeof accountMenu>} account
 */
function shortcuts(entries, account) {
  const preferred = [...entries].sort((a, b) => a.rank - b.rank).slice(0, SHORTCUTS);
  const isUnderMore = entries.some((entry) => entry.isCurrent && !preferred.includes(entry));
  const all = (/** @type {() => Promise<unknown>} */ close) =>
    html`<div class="menu">${entries.map(link)}</div>${account(close)}`;
  return html`
    <nav class="shortcuts" aria-label=${t("frame.shortcuts")}>
      ${entries.filter((entry) => preferred.includes(entry)).map(link)}
      <button class="entry" aria-current=${isUnderMore ? "true" : nothing} @click=${() => openDialog(t("frame.menu"), all)}>
        ${icon("menu")}${t("frame.more")}</button>
    </nav>`;
}

/** A link to `#content` would add a step to the history. */
const skipToContent = (/** @type {Event} */ event) => {
  event.preventDefault();
  document.querySelector("main")?.focus();
};

/**
 * Gives `page`, with which every screen draws its heading, the current place's "Help", tabs and "More options".
 * @param {Session} session
 * @param {OfficerRoute} route
 * @param {MenuEntry | undefined} place Undefined for a screen outside the menu.
 */
function setUpHeading(session, route, place) {
  const isTab = Boolean(route.tab);
  setPlace({
    // "Help" also links to the party's own advice, which a link reader may not open.
    openHelp: (advice = place?.guide) => openHelp(route.help, isLinkReader(session) ? undefined : advice),
    tabs: () => place && placeTabs(place, route),
    more: place && isTab ? optionalScreens(place) : [],
  });
}

/**
 * For an officer, or a link reader.
 * @param {Session} session
 * @param {Unit} unit
 * @param {OfficerRoute} route
 * @param {() => Content} view
 */
export function officerFrame(session, unit, route, view) {
  // The goals of any unit can be on screen, but the menu always leads to a unit within reach.
  const menuUnit = isLowerUnit(unit.code) ? unit : session.unit;
  const entries = menuEntries(session, menuUnit, route);
  const place = entries.find((entry) => entry.isCurrent);
  setUpHeading(session, route, place);
  const account = accountMenu(session);
  return () =>
    html`
    <div class="office">
      <header class="side">
        <a class="ds-skip-link" href="#content" @click=${skipToContent}>${t("frame.skip")}</a>
        <a class="brand" href=${addressOf("/")}>${logoImage()}<span>${organisation.name ?? "Samtal"}</span></a>
        ${unitSwitch(session, unit, entries)}
        <nav class="menu" aria-label=${t("frame.menu")}>${entries.map(link)}</nav>
        ${account()}
      </header>
      <div class="column">
        ${demoBar(session)}
        <main id="content" tabindex="-1">${ownTabs(route)}${view()}</main>
        ${route.scope === "me" ? footer() : nothing}
        <div class="bottom">${notice()}${shortcuts(entries, account)}</div>
      </div>
    </div>
    ${dialogs(notice)}`;
}

/**
 * For a member without an open role.
 * @type {(session: Session, route: OfficerRoute, view: () => Content) => () => Content}
 */
export function memberFrame(session, route, view) {
  setPlace({ openHelp: (advice) => openHelp(route.help, advice) });
  return () =>
    html`
  <div class="office own">
    <header class="side">
      <a class="ds-skip-link" href="#content" @click=${skipToContent}>${t("frame.skip")}</a>
      <a class="brand" href="/me">${logoImage()}<span>${organisation.name ?? t("me.title")}</span></a>
      <nav class="menu" aria-label=${t("frame.menu")}>${ownEntries(route).map(link)}</nav>
      <div class="account">${languageButton()}${signOutButton()}</div>
    </header>
    <div class="column">
      ${demoBar(session)}
      <main id="content" tabindex="-1">${view()}</main>
      ${footer()}
      <div class="bottom">
        ${notice()}<nav class="shortcuts" aria-label=${t("frame.shortcuts")}>${ownEntries(route).map(link)}</nav>
      </div>
    </div>
  </div>
  ${dialogs(notice)}`;
}
