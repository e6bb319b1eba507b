/** The page's address. It holds the chosen unit and filters, but never a name or a search text. */

/** @import { Route } from "./types.js" */

/** The unit that links keep, or null while it is the session's own. @type {string | null} */
let keptUnit = null;

/** @param {string | null} code */
export function keepUnit(code) {
  keptUnit = code;
}

/** @param {string} code */
export const isKept = (code) => code === keptUnit;

/**
 * Returns the address of a screen, with the chosen unit. Null leaves a value out.
 * @param {string} path
 * @param {Record<string, string | number | null | undefined>} query
 */
export function addressOf(path, query = {}) {
  const pairs = Object.entries({ unit: keptUnit, ...query }).filter(([, value]) => (value ?? "") !== "");
  const search = new URLSearchParams(pairs.map(([name, value]) => [name, String(value)]));
  return pairs.length ? `${path}?${search}` : path;
}

/**
 * Returns this page's address with other values in its query, for a tab or a filter.
 * @param {Parameters<typeof addressOf>[1]} changes
 */
export const addressWith = (changes) =>
  addressOf(location.pathname, { ...Object.fromEntries(new URLSearchParams(location.search)), ...changes });

/**
 * Returns the route of a path, with the values in the path.
 * It forgives what mail programs do to links: capitals, and punctuation or parameters at the end.
 * @param {Route[]} routes
 * @param {string} pathname
 */
export function findRoute(routes, pathname) {
  const cleaned =
    pathname.replace(/(?:&|%26|%3F).*/i, "").replace(/(?:[/.,;:!)\]'*]|%(?:20|22|3E|C2%A0))+$/i, "") || "/";
  for (const route of routes) {
    const pattern = route.path.replace(/\{(\w+)\}/g, "(?<$1>[\\w-]+)");
    const match = new RegExp(`^${pattern}$`, "i").exec(cleaned);
    if (match) return { route, path: { ...match.groups } };
  }
  return null;
}

/**
 * Returns a value after the link's `#`, without the punctuation or parameters that a mail program has added.
 * @param {string} name
 */
export const linkValue = (name) =>
  new RegExp(`(?:[#&]|%26)${name}(?:=|%3D)([\\w-]*)`, "i").exec(location.hash)?.[1] ?? null;
