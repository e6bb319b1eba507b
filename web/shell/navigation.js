/**
 * Builds an officer's menu from `routes.js`. The menu has sections, such as Members. A section's routes that have a `tab`
 * (the key of its label) are shown as tabs above the screen, and its other routes are reached only by links. The menu
 * lists each section in which the session may open a tab.
 *
 * A tab can have a count, such as the number of calls that are waiting.
 *
 * A unit's chair may open nearly every tab, which would be too many. So for a chair, the routes with `isOptional` are
 * tucked away: they are listed in the heading's menu "More options", and show as tabs only while they have something in
 * them. That is so if their count is above zero, or if their route's `hasContent` function says so.
 */

import { canOpen } from "../api/session.js";
import { NAV_SECTIONS } from "../routes.js";
import { t } from "../texts/common/index.js";
import { button, tabs } from "../ui/layout.js";
import { afterFirstResponses, createResource } from "../ui/resource.js";
import { buildUrl } from "../ui/url.js";
/** @import { NavSection, OfficerRoute, Session, Unit } from "../types.js" */
/** @import { Resource } from "../ui/resource.js" */

/**
 * @typedef {object} Tab
 * @property {OfficerRoute} route
 * @property {string} label
 * @property {boolean} isTuckedAway
 * @property {Resource<number> | undefined} count Undefined if the tab has no count, or this page does not show it.
 * @property {Resource<boolean> | undefined} contentCheck The result of the route's `hasContent`, if this page needs it.
 */

/**
 * A section as the menu shows it. It leads to its first tab, and has that tab's `path` and `count`.
 * @typedef {object} MenuEntry
 * @property {string} title
 * @property {NavSection["icon"]} icon
 * @property {NavSection["rank"]} rank
 * @property {NavSection["guide"]} guide
 * @property {string} path
 * @property {Tab["count"]} count
 * @property {boolean} isCurrent
 * @property {Tab[]} tabs
 */

/**
 * Returns the menu's entries with their tabs, and starts to fetch their counts.
 * @param {Session} session
 * @param {Unit} unit The unit whose screens the menu leads to.
 * @param {OfficerRoute} currentRoute
 * @returns {MenuEntry[]}
 */
export function menuEntries(session, unit, currentRoute) {
  const screenHasData = afterFirstResponses();
  // The permission to appoint officers is what sets a chair apart.
  const isChair = session.scopes.includes("membership:appoint");

  /** @param {OfficerRoute} route */
  const isTuckedAway = (route) => Boolean(isChair && route.isOptional && route !== currentRoute);

  /** @param {OfficerRoute} route */
  function isAvailableTab(route) {
    // A route is absent if the organisation has turned its feature off.
    if (!route.tab || route.isAbsent) return false;
    // `levels` limits a tab to some kinds of unit, such as districts. The current screen keeps its tab regardless.
    const suitsUnit = !route.levels || route.levels.includes(unit.kind) || route === currentRoute;
    return suitsUnit && canOpen(session, route);
  }

  /**
   * Starts to fetch a route's `count` or `hasContent`, if it has one. Most such requests wait until the screen has its
   * own data, so as not to slow it down. Those of the current tab do not wait, nor do those of a tucked-away tab: they
   * decide whether it shows, and a tab that appeared late would move the screen's content.
   * @template T
   * @param {OfficerRoute} route
   * @param {((unit: Unit) => Promise<T>) | undefined} fetchValue
   */
  function startFetching(route, fetchValue) {
    if (!fetchValue) return undefined;
    const isUrgent = route === currentRoute || isTuckedAway(route);
    if (isUrgent) return createResource(() => fetchValue(unit));
    return createResource(() => screenHasData.then(() => fetchValue(unit)));
  }

  /**
   * @param {NavSection} section
   * @returns {Tab[]}
   */
  function createTabs(section) {
    const areTabsOnScreen = section.routes.includes(currentRoute) && Boolean(currentRoute.tab);
    return section.routes.filter(isAvailableTab).map((route, index) => {
      // The first tab's count is always needed, because the menu shows it beside the section.
      const needsCount = areTabsOnScreen || index === 0;
      const needsContentCheck = areTabsOnScreen && isTuckedAway(route);
      return {
        route,
        label: t(route.tab ?? route.title),
        isTuckedAway: isTuckedAway(route),
        count: needsCount ? startFetching(route, route.count) : undefined,
        contentCheck: needsContentCheck ? startFetching(route, route.hasContent) : undefined,
      };
    });
  }

  return NAV_SECTIONS.flatMap((section) => {
    const availableTabs = createTabs(section);
    const [firstTab] = availableTabs;
    if (!firstTab) return [];
    // If the only tab is not the section's main screen, the entry takes the tab's name: "Fees" instead of "Members".
    const [mainRoute] = section.routes;
    const isNamedByTab = availableTabs.length === 1 && firstTab.route !== mainRoute;
    return {
      title: isNamedByTab ? firstTab.label : t(section.title),
      icon: section.icon,
      rank: section.rank,
      guide: section.guide,
      path: firstTab.route.path,
      count: firstTab.count,
      isCurrent: section.routes.includes(currentRoute),
      tabs: availableTabs,
    };
  });
}

/** @param {Tab} tab */
const isShown = (tab) => !tab.isTuckedAway || tab.count?.value || tab.contentCheck?.value;

/**
 * Renders a section's tabs. Returns null if the current screen is not a tab, or is the only one.
 * @param {MenuEntry} section
 * @param {OfficerRoute} currentRoute
 */
export function renderSectionTabs(section, currentRoute) {
  const shownTabs = section.tabs.filter(isShown);
  if (!currentRoute.tab || shownTabs.length < 2) return null;
  const links = shownTabs.map(({ route, label, count }) => ({
    label,
    href: buildUrl(route.path),
    isCurrent: route === currentRoute,
    count: count?.value || undefined, // A zero is not shown.
  }));
  return tabs(section.title, links);
}

/**
 * Renders a link to each tucked-away tab, for "More options". A link stays even while its tab shows, so that the menu
 * does not change as counts arrive.
 * @param {MenuEntry} section
 */
export function renderTuckedAwayLinks(section) {
  const tuckedAwayTabs = section.tabs.filter((tab) => tab.isTuckedAway);
  return tuckedAwayTabs.map(({ route, label }) => button(label, buildUrl(route.path)));
}
