/** The places and tabs that a session opens, as entries for the menu. */

import { canOpen } from "../api/session.js";
import { addressOf, readQuery } from "../parts/address.js";
import { tabs } from "../parts/layout.js";
import { load, whenLoaded } from "../parts/loading.js";
import { PLACES } from "../routes.js";
import { t } from "../texts/common/index.js";
/** @import { OfficerRoute, Session, Unit } from "../types.js" */

/**
 * Starts to load the counts that show. Those of other screens load after this one's data, which they would delay.
 * @param {Session} session
 * @param {Unit} unit
 * @param {OfficerRoute} current
 */
export function openPlaces(session, unit, current) {
  const screenLoaded = whenLoaded();
  /** @param {OfficerRoute} route */
  const loadCount = ({ count, path }) =>
    count && load(() => (path === current.path ? count(unit) : screenLoaded.then(() => count(unit))));

  /** @param {OfficerRoute} route */
  const suitsLevel = (route) => route === current || !route.levels || route.levels.includes(unit.kind);

  return PLACES.flatMap((place) => {
    const isCurrent = place.routes.includes(current);
    const open = place.routes.filter(
      (route) => route.tab && !route.isAbsent && suitsLevel(route) && canOpen(session, route),
    );
    const shown = open.map((route, index) => ({
      route,
      label: t(route.tab ?? route.title),
      count: index === 0 || (isCurrent && current.tab) ? loadCount(route) : undefined,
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
  if (!current.tab || place.tabs.length < 2) return null;
  const kept = Object.fromEntries([...readQuery()].filter(([name]) => place.keeps?.includes(name)));
  const entries = place.tabs.map(({ route, label, count }) => ({
    label,
    address: addressOf(route.path, kept),
    isCurrent: route === current,
    count: count?.value || undefined,
  }));
  return tabs(place.title, entries);
}
