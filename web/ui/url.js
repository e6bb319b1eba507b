/** The page's URL. It holds the chosen unit and filters, but never a name or a search text. */

/** @import { Route } from "../types.js" */

/**
 * The unit on screen, if it lies below the session's own unit, and otherwise null. Every link keeps it.
 * @type {string | null}
 */
let lowerUnit = null;

/** @param {string | null} code */
export function setLowerUnit(code) {
  lowerUnit = code;
}

/**
 * Whether this is the unit on screen, and lies below the session's own.
 * @param {string} code
 */
export const isLowerUnit = (code) => code === lowerUnit;

/**
 * Returns the URL of a screen, with the chosen unit. Null leaves a value out.
 * @param {string} path
 * @param {Record<string, string | number | null | undefined>} query
 */
export function buildUrl(path, query = {}) {
  const pairs = Object.entries({ unit: lowerUnit, ...query }).filter(([, value]) => (value ?? "") !== "");
  const search = new URLSearchParams(pairs.map(([name, value]) => [name, String(value)]));
  return pairs.length ? `${path}?${search}` : path;
}

/**
 * Returns this page's URL with other values in its query, for a tab or a filter.
 * @param {Parameters<typeof buildUrl>[1]} changes
 */
export const currentUrlWith = (changes) =>
  buildUrl(location.pathname, { ...Object.fromEntries(readQuery()), ...changes });

/**
 * Mail programs take the punctuation after a link as a part of it.
 * @param {string} text
 */
const trimEnd = (text) => text.replace(/(?:[/.,;:!)\]'*]|%(?:20|22|27|3E|C2%A0))+$/i, "");

/**
 * Returns a path without the punctuation or parameters that a mail program has added.
 * @param {string} pathname
 */
export const cleanPath = (pathname) => trimEnd(pathname.replace(/(?:&|%26|%3F).*/i, "")) || "/";

/** The URL's query, as it was before a mail program escaped it or added punctuation. */
export const readQuery = () => new URLSearchParams(trimEnd(location.search).replaceAll("&amp;", "&"));

/**
 * Returns the route of a path, with the values in the path. `{id}` is a UUID.
 * @param {Route[]} routes
 * @param {string} pathname
 */
export function findRoute(routes, pathname) {
  const cleaned = cleanPath(pathname);
  for (const route of routes) {
    const pattern = route.path.replace("{id}", "(?<id>\\w{8}(?:-\\w+){4})").replace(/\{([a-z]+)\}/g, "(?<$1>[\\w%-]+)");
    const match = new RegExp(`^${pattern}$`, "i").exec(cleaned);
    if (match) return { route, path: { ...match.groups } };
  }
  return null;
}

/**
 * Returns a value after the link's `#`, without the punctuation or parameters that a mail program has added.
 * @param {string} name
 */
export const getHashParam = (name) =>
  new RegExp(`(?:[#&]|%26)${name}(?:=|%3D)([\\w-]*)`, "i").exec(location.hash)?.[1] ?? null;
