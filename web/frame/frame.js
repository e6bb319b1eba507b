/** What surrounds a screen: the menu for officers or for members, or a plain header for everybody else. */

import { IS_DEMO } from "../api/session.js";
import { addressOf, isKept } from "../parts/address.js";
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
/** @import { OpenPlace } from "./places.js" */
import { openPlaces, optionalScreens, placeTabs } from "./places.js";

const SHORTCUTS = 4;

const { demoBar, loadDemoBar } = IS_DEMO
  ? await import("../demo/bar.js")
  : { demoBar: () => nothing, loadDemoBar() {} };

/** Loads what every frame shows, whoever the reader is. */
export const loadFrame = () => Promise.all([loadOrganisation(), loadDemoBar()]);

const footer = () => html`<footer class="legal"><a href=${addresses.privacy}>${t("privacy.title")}</a></footer>`;

/** @type {(view: () => Content) => () => Content} */
export const publicFrame = (view) => () =>
  html`
  <div class="public">
    ${demoBar()}
    <header>
      <span class="brand">${logoImage()}${organisation.place ? nameIn(organisation.place) : (organisation.name ?? "Samtal")}</span>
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

/** An officer's menu is taken, so their own pages are tabs. @param {OfficerRoute} current */
function ownTabs(current) {
  const entries = ownEntries(current).map(({ title, path, isCurrent }) => ({ label: title, address: path, isCurrent }));
  return current.scope === "me" && current.path !== "/guides" ? tabs(t("me.title"), entries) : nothing;
}

/** @param {ReturnType<typeof ownEntries>[number] & Partial<Pick<OpenPlace, "count">>} entry */
const link = (entry) => html`
  <a class="entry" href=${addressOf(entry.path)} aria-current=${entry.isCurrent ? "page" : nothing}
    data-count=${entry.count?.value || nothing}>
    ${icon(entry.icon)}<span>${entry.title}</span>
    ${entry.count?.value ? html`<span class="count">${formatNumber(entry.count.value)}</span>` : nothing}
  </a>`;

/**
 * @param {Session} session
 * @param {Unit} unit
 * @param {OpenPlace[]} entries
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
 * The bar at the bottom of a phone.
 * @param {OpenPlace[]} entries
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
 * @param {Session} session
 * @param {Unit} unit
 * @param {OfficerRoute} route
 * @param {() => Content} view
 */
export function officerFrame(session, unit, route, view) {
  const entries = openPlaces(session, isKept(unit.code) ? unit : session.unit, route);
  const place = entries.find((entry) => entry.isCurrent);
  setPlace({
    // The reader of a link to the goals cannot open the party's advice.
    openHelp: (guide = place?.guide) => openHelp(route.help, session.method ? guide : undefined),
    tabs: () => place && placeTabs(place, route),
    more: place && route.tab ? optionalScreens(place) : [],
  });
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
  setPlace({ openHelp: (guide) => openHelp(route.help, guide) });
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
