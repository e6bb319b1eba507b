/** The owner of a connection or webhook, who is the chair that last saw its secret. */

import { lookUp } from "../../api/client.js";
import { formatInstant } from "../../texts/formats.js";
import { storedText } from "../../texts/stored/index.js";
import { html, nothing } from "../../ui/html.js";
import { t } from "./texts/index.js";

/** @typedef {{owner_id: string | null, suspended_at: string | null}} Owned */
/**
 * The owners' names, by member id.
 * @typedef {Map<string, string>} OwnerNames
 */

/**
 * @param {Owned[]} owned
 * @returns {Promise<OwnerNames>}
 */
export async function fetchOwnerNames(owned) {
  const members = [...new Set(owned.flatMap(({ owner_id }) => (owner_id ? [owner_id] : [])))];
  if (!members.length) return new Map();
  const people = await lookUp("/membership/names/search", { body: { members }, purpose: storedText("purpose.owners") });
  return new Map(people.items.map(({ id, name }) => [id, name]));
}

/**
 * An owner who was erased or merged has no name.
 * @param {Owned} owned
 * @param {OwnerNames} names
 */
export function ownerOf({ owner_id, suspended_at }, names) {
  if (!owner_id && !suspended_at) return t("connections.owner_operator");
  return names.get(owner_id ?? "") ?? t("connections.owner_unknown");
}

/**
 * @param {Owned} owned
 * @param {string} consequence
 */
export function renderSuspensionNotice({ suspended_at }, consequence) {
  if (!suspended_at) return nothing;
  const cause = t("connections.suspended_since", { time: formatInstant(suspended_at) });
  return html`<p class="ds-alert" data-color="warning">${cause} ${consequence}</p>`;
}
