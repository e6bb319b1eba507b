/** The places and tabs that a session opens, as entries for the menu. */

import { canOpen } from "../api/session.js";
import { addressOf } from "../parts/address.js";
import { button, tabs } from "../parts/layout.js";
import { afterFirstAnswers, load } from "../parts/loading.js";
import { PLACES } from "../routes.js";
import { t } from "../texts/common/index.js";
/** @import { OfficerRoute, Session, Unit } from "../types.js" */

/**
 * Starts to load the counts that show. Those of other screens load after this one's first data, which they would delay.
 * Only what decides whether a tab shows loads at once, since a late tab would move the screen's content.
 * @param {Session} session
 * @param {Unit} unit
 * @param {OfficerRoute} current
 */
export function openPlaces(session, unit, current) {
  const firstAnswers = afterFirstAnswers();
  const isChair = session.scopes.includes("membership:appoint");

  /** @param {OfficerRoute} route */
  const isOptional = (route) => isChair && route.isOptional && route !== current;

  /**
   * @template T
   * @param {OfficerRoute} route
   * @param {((unit: Unit) => Promise<T>) | undefined} read
   */
  const loadFor = (route, read) =>
    read && load(() => (route === current || isOptional(route) ? read(unit) : firstAnswers.then(() => read(unit))));

  /** @param {OfficerRoute} route */
  const suitsLevel = (route) => route === current || !route.levels || route.levels.includes(unit.kind);

  return PLACES.flatMap((place) => {
    const isCurrent = place.routes.includes(current);
    const showsTabs = isCurrent && current.tab;
    const open = place.routes.filter(
      (route) => route.tab && !route.isAbsent && suitsLevel(route) && canOpen(session, route),
    );
    const shown = open.map((route, index) => ({
      route,
      label: t(route.tab ?? route.title),
      isOptional: isOptional(route),
      count: index === 0 || showsTabs ? loadFor(route, route.count) : undefined,
      hasContent: showsTabs && isOptional(route) ? loadFor(route, route.hasContent) : undefined,
    }));
    const [first] = shown;
    if (!first) return [];
    // The nominating committee looks for its own tab, and not for "Board".
    const title = shown.length === 1 && first.route !== place.routes[0] ? first.label : t(place.title);
    return [{ ...place, title, path: first.route.path, count: first.count, isCurrent, tabs: shown }];
  });
}

/** @typedef {ReturnType<typeof openPlaces>[number]} OpenPlace */

/**
 * @param {OpenPlace} place
 * @param {OfficerRoute} current
 */
export function placeTabs(place, current) {
  const shown = place.tabs.filter(
    ({ isOptional, count, hasContent }) => !isOptional || count?.value || hasContent?.value,
  );
  if (!current.tab || shown.length < 2) return null;
  const entries = shown.map(({ route, label, count }) => ({
    label,
    address: addressOf(route.path),
    isCurrent: route === current,
    count: count?.value || undefined,
  }));
  return tabs(place.title, entries);
}

/**
 * Returns the entries for "More options". They stay while their tabs show, so that the menu does not change as counts arrive.
 * @param {OpenPlace} place
 */
export const optionalScreens = (place) =>
  place.tabs.filter(({ isOptional }) => isOptional).map(({ route, label }) => button(label, addressOf(route.path)));
