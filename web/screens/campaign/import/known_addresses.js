/**
 * Previews which addresses of a list the server will leave out, so that the others can be divided into even areas.
 * The server's `known_addresses.py` explains the rule. Both are tested with the same cases.
 */

/** @import { ListedAddress } from "./address_list.js" */
import { normaliseAddress } from "./address_lines.js";

/** @typedef {{house: string, details: string[], key: string}} Identity */

/** @type {(label: string) => Identity} */
function identify(label) {
  const text = normaliseAddress(label.normalize("NFKC"));
  const [ordinal = ""] = /\(i+\)$/.exec(text) ?? [];
  const [street, ...parts] = text.slice(0, text.length - ordinal.length).split(/,(?!\d{1,3}[a-z]?(?:,|$))/);
  const separated = parts
    .join()
    .replaceAll(" ", "")
    .replace(/(\d{4,})(\D+)/g, "$1,$2");
  const details = [...new Set(separated.split(","))].filter(Boolean).sort();
  const house = street + ordinal;
  return { house, details, key: [house, ...details].join() };
}

/** @type {(a: Identity, b: Identity) => number} */
const byKey = (a, b) => Number(a.key > b.key) - Number(a.key < b.key);

/** @type {(a: Identity, b: Identity) => boolean} */
const hasDetailsOf = (a, b) => b.details.every((detail) => a.details.includes(detail));

/**
 * Separates the addresses that one of the areas has from the new ones.
 * @param {ListedAddress[]} listed
 * @param {{entrances: {label: string}[]}[]} areas
 */
export function separateKnown(listed, areas) {
  const sent = listed.map(({ entrance }) => identify(entrance.label));
  const sentKeys = new Set(sent.map(({ key }) => key));
  const stored = areas.flatMap(({ entrances }) => entrances.map(({ label }) => identify(label)));
  const knownKeys = new Set();
  /** @type {Map<string, Identity[]>} */
  const unclaimed = new Map();
  for (const address of stored.sort(byKey)) {
    if (knownKeys.has(address.key)) continue;
    knownKeys.add(address.key);
    if (!sentKeys.has(address.key)) unclaimed.set(address.house, [...(unclaimed.get(address.house) ?? []), address]);
  }
  const candidates = sent.filter(({ house, key }) => unclaimed.has(house) && !knownKeys.has(key));
  const counts = new Map();
  const countOf = (/** @type {Identity} */ { details }) => counts.get(details.join()) ?? 0;
  for (const address of candidates) counts.set(address.details.join(), countOf(address) + 1);
  for (const address of candidates.sort((a, b) => countOf(b) - countOf(a) || byKey(a, b))) {
    const namesakes = unclaimed.get(address.house) ?? [];
    const index = namesakes.findIndex((other) => hasDetailsOf(address, other) || hasDetailsOf(other, address));
    if (index < 0) continue;
    namesakes.splice(index, 1);
    knownKeys.add(address.key);
  }
  const isKnown = sent.map(({ key }) => knownKeys.has(key));
  return { known: listed.filter((_, index) => isKnown[index]), added: listed.filter((_, index) => !isKnown[index]) };
}
