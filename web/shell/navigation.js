/**
 * Builds the menu from `routes.js`: an entry for each section in which the session may open a tab.
 *
 * A tab can have a count, such as the calls that wait. A chair may open nearly every tab, so for a chair the tabs with
 * `isOptional` are tucked away: they are listed under "More options", and show as tabs only while they have content.
 */

import { canOpen } from "../api/session.js";
import { NAV_SECTIONS } from "../routes.js";
import { t } from "../texts/common/index.js";
import { button, tabs } from "../ui/layout.js";
import { afterFirstAnswers, createResource } from "../ui/resource.js";
import { buildUrl } from "../ui/url.js";
/** @import { OfficerRoute, Session, Unit } from "../types.js" */

/**
 * Returns the menu's entries with their tabs, and starts to load their counts.
 * @param {Session} session
 * @param {Unit} unit
 * @param {OfficerRoute} current
 */
export function menuEntries(session, unit, current) {
  const firstAnswers = afterFirstAnswers();
  const isChair = session.scopes.includes("membership:appoint");

  /** @param {OfficerRoute} route */
  const isTuckedAway = (route) => isChair && route.isOptional && route !== current;

  /**
   * Other tabs' counts wait for this screen's first data, which they would delay. But what decides whether a
   * tucked-away tab shows is loaded at once, because a tab that came late would move the screen's content.
   * @template T
   * @param {OfficerRoute} route
   * @param {((unit: Unit) => Promise<T>) | undefined} read
   */
  function loadFor(route, read) {
    if (!read) return undefined;
    const isUrgent = route === current || isTuckedAway(route);
    return createResource(() => (isUrgent ? read(unit) : firstAnswers.then(() => read(unit))));
  }

  /** @param {OfficerRoute} route */
  const suitsLevel = (route) => route === current || !route.levels || route.levels.includes(unit.kind);

  return NAV_SECTIONS.flatMap((section) => {
    const isCurrent = section.routes.includes(current);
    const showsTabs = isCurrent && Boolean(current.tab);
    const tabRoutes = section.routes.filter(
      (route) => route.tab && !route.isAbsent && suitsLevel(route) && canOpen(session, route),
    );
    const sessionTabs = tabRoutes.map((route) => {
      // The menu's entry leads to the first tab, and shows that tab's count.
      const showsCount = showsTabs || route === tabRoutes[0];
      return {
        route,
        label: t(route.tab ?? route.title),
        isTuckedAway: isTuckedAway(route),
        count: showsCount ? loadFor(route, route.count) : undefined,
        hasContent: showsTabs && isTuckedAway(route) ? loadFor(route, route.hasContent) : undefined,
      };
    });
    const [first] = sessionTabs;
    if (!first) return [];
    // Somebody who has only one of a section's lesser tabs sees its name: a treasurer gets "Fees", and not "Members".
    const hasOnlyLesserTab = sessionTabs.length === 1 && first.route !== section.routes[0];
    const title = hasOnlyLesserTab ? first.label : t(section.title);
    return [{ ...section, title, path: first.route.path, count: first.count, isCurrent, tabs: sessionTabs }];
  });
}

/** @typedef {ReturnType<typeof menuEntries>[number]} MenuEntry */

/**
 * @param {MenuEntry} section
 * @param {OfficerRoute} current
 */
export function sectionTabs(section, current) {
  const shown = section.tabs.filter(
    ({ isTuckedAway, count, hasContent }) => !isTuckedAway || count?.value || hasContent?.value,
  );
  if (!current.tab || shown.length < 2) return null;
  const entries = shown.map(({ route, label, count }) => ({
    label,
    href: buildUrl(route.path),
    isCurrent: route === current,
    count: count?.value || undefined,
  }));
  return tabs(section.title, entries);
}

/**
 * Returns the entries for "More options". They stay while their tabs show, so that the menu does not change as counts arrive.
 * @param {MenuEntry} section
 */
export const renderOptionalScreens = (section) =>
  section.tabs.filter((tab) => tab.isTuckedAway).map(({ route, label }) => button(label, buildUrl(route.path)));
