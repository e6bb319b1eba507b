/** What surrounds a screen: the menu for officers or for members, or a plain header for everybody else. */

import { canOpen, IS_DEMO } from "../api/session.js";
import { addressOf, isKept } from "../parts/address.js";
/** @import { Content, OfficerRoute, Session, Unit } from "../types.js" */
import { dialogs, openDialog } from "../parts/dialog.js";
import { html, nothing } from "../parts/html.js";
import { icon } from "../parts/icon.js";
import { tabs } from "../parts/layout.js";
import { load, whenLoaded } from "../parts/loading.js";
import { notice } from "../parts/notice.js";
import { mark, nameIn, organisation } from "../parts/organisation.js";
import { pickUnit } from "../parts/pickers.js";
import { ROUTES } from "../routes.js";
import { t } from "../texts/common/index.js";
import { formatNumber } from "../texts/formats.js";
import { accountMenu, languageButton, signOutButton } from "./account.js";

const GROUPS = /** @type {const} */ ([undefined, "people", "activity", "organisation"]);

const { demoBar } = IS_DEMO ? await import("../demo/bar.js") : { demoBar: () => nothing };

/** @type {(view: () => Content) => () => Content} */
export const publicFrame = (view) => () =>
  html`
  <div class="public">
    ${demoBar()}
    <header>
      <span class="brand">${mark()}${organisation.place ? nameIn(organisation.place) : (organisation.name ?? "Samtal")}</span>
      ${languageButton()}
    </header>
    <main tabindex="-1">${view()}</main>
    ${notice()}
  </div>
  ${dialogs()}`;

/**
 * Returns the session's menu entries. The counts of other screens load after this one's data, which they would delay.
 * @param {Session} session
 * @param {Unit} unit
 * @param {OfficerRoute} current
 */
function menuEntries(session, unit, current) {
  const screenLoaded = whenLoaded();
  return ROUTES.flatMap((route) => {
    if (!route.menu || !(route.scope === null ? IS_DEMO : canOpen(session, route))) return [];
    const { count, unless, ...menu } = route.menu;
    if (unless && session.scopes.includes(unless)) return [];
    const isCurrent = current.path === route.path || current.path.startsWith(`${route.path}/`);
    const badge = count && load(() => (isCurrent ? count(unit) : screenLoaded.then(() => count(unit))));
    return [{ ...menu, path: route.path, title: t(route.title), isCurrent, count: badge }];
  });
}

/** @typedef {ReturnType<typeof menuEntries>[number]} Entry */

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
  return current.scope === "me" ? tabs(t("me.title"), entries) : nothing;
}

/** @param {ReturnType<typeof ownEntries>[number] & Partial<Pick<Entry, "count">>} entry */
const link = (entry) => html`
  <a class="entry" href=${addressOf(entry.path)} aria-current=${entry.isCurrent ? "page" : nothing}>
    ${icon(entry.icon)}<span>${entry.title}</span>
    ${entry.count?.value ? html`<span class="count">${formatNumber(entry.count.value)}</span>` : nothing}
  </a>`;

/** @param {Entry[]} entries */
const groups = (entries) =>
  GROUPS.map((group) => {
    const members = entries.filter((entry) => entry.group === group);
    return html`${group && members.length ? html`<p>${t(`frame.group.${group}`)}</p>` : nothing}${members.map(link)}`;
  });

/**
 * @param {Session} session
 * @param {Unit} unit
 * @param {Entry[]} entries
 */
function unitSwitch(session, unit, entries) {
  const choose = async () => {
    const chosen = await pickUnit(t("frame.switch_unit"), session.unit);
    if (!chosen) return;
    const path = entries.find((entry) => entry.isCurrent)?.path ?? "/";
    location.assign(addressOf(path, { unit: chosen.code === session.unit.code ? null : chosen.code }));
  };
  return html`
    <button class="unit-switch" @click=${choose}>
      <span><b>${unit.name}</b><small>${t(`unit.${unit.kind}`)}</small></span>
      <span class="ds-sr-only">${t("frame.switch_unit")}</span>${icon("chevrons-up-down")}
    </button>`;
}

/**
 * The bar at the bottom of a phone.
 * @param {Entry[]} entries
 * @param {ReturnType<typeof accountMenu>} account
 */
function shortcuts(entries, account) {
  const preferred = [...entries].sort((a, b) => Number(!a.isShortcut) - Number(!b.isShortcut)).slice(0, 3);
  const all = (/** @type {() => Promise<unknown>} */ close) =>
    html`<div class="menu">${groups(entries)}</div>${account(close)}`;
  return html`
    <nav class="shortcuts" aria-label=${t("frame.shortcuts")}>
      ${entries.filter((entry) => preferred.includes(entry)).map(link)}
      <button class="entry" @click=${() => openDialog(t("frame.menu"), all)}>${icon("menu")}${t("frame.more")}</button>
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
  const entries = menuEntries(session, isKept(unit.code) ? unit : session.unit, route);
  const account = accountMenu(session);
  return () =>
    html`
    <div class="office">
      <header class="side">
        <a class="ds-skip-link" href="#content" @click=${skipToContent}>${t("frame.skip")}</a>
        <a class="brand" href=${addressOf("/")}>${mark()}<span>Samtal</span></a>
        ${unitSwitch(session, unit, entries)}
        <nav class="menu" aria-label=${t("frame.menu")}>${groups(entries)}</nav>
        ${account()}
      </header>
      <div class="column">
        ${demoBar(session)}
        <main id="content" tabindex="-1">${ownTabs(route)}${view()}</main>
        <div class="bottom">${notice()}${shortcuts(entries, account)}</div>
      </div>
    </div>
    ${dialogs()}`;
}

/**
 * For a member without an open post.
 * @type {(session: Session, route: OfficerRoute, view: () => Content) => () => Content}
 */
export const memberFrame = (session, route, view) => () =>
  html`
  <div class="office own">
    <header class="side">
      <a class="ds-skip-link" href="#content" @click=${skipToContent}>${t("frame.skip")}</a>
      <a class="brand" href="/me">${mark()}<span>${t("me.title")}</span></a>
      <nav class="menu" aria-label=${t("frame.menu")}>${ownEntries(route).map(link)}</nav>
      <div class="account">${languageButton()}${signOutButton()}</div>
    </header>
    <div class="column">
      ${demoBar(session)}
      <main id="content" tabindex="-1">${view()}</main>
      <div class="bottom">
        ${notice()}<nav class="shortcuts" aria-label=${t("frame.shortcuts")}>${ownEntries(route).map(link)}</nav>
      </div>
    </div>
  </div>
  ${dialogs()}`;
