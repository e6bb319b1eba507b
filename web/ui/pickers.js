/** Dialogs that find a unit or a person. Each returns the choice, or undefined if it is closed. */

/** @import { Content, Unit } from "../types.js" */
import { get, lookUp } from "../api/client.js";
import { hasErrorCode } from "../api/requests.js";
import { t } from "../texts/common/index.js";
import { openDialog } from "./dialog.js";
import { describeError } from "./errors.js";
import { html, nothing, repeat } from "./html.js";
import { rerender } from "./render.js";

const TYPING_PAUSE_MS = 200;
const MAX_HITS = 40;

/**
 * `search` is first called with an empty text. It can return null, if it needs more letters. `none` is the text for no hits.
 * @template T
 * @param {{title: string, label: string, search: (text: string) => Promise<T[] | null>, name: (hit: T) => Content, description?: (hit: T) => Content, none?: string | undefined}} options
 * @returns {Promise<T | undefined>}
 */
export function openPicker({ title, label, search, name, description, none }) {
  /** @type {{hits?: T[] | null, error?: unknown}} */
  let result = {};
  let latest = "";
  let timer = 0;
  const find = async (/** @type {string} */ text) => {
    const found = await search(text).then(
      (hits) => ({ hits }),
      (error) => (isHalfTypedPhone(text, error) ? { hits: null } : { error }),
    );
    if (text === latest) result = found;
    rerender();
  };
  const onInput = (/** @type {Event & {target: HTMLInputElement}} */ event) => {
    latest = event.target.value.trim();
    clearTimeout(timer);
    timer = setTimeout(find, TYPING_PAUSE_MS, latest);
  };
  find("");
  return openDialog(title, (close) => {
    // With keys, a tap never lands on another hit that has taken over the button.
    const hits = repeat(
      result.hits?.slice(0, MAX_HITS) ?? [],
      (hit) => JSON.stringify(hit),
      (hit) => html`<li><button type="button" @click=${() => close(hit)}>
        <b>${name(hit)}</b> <span class="soft">${description?.(hit)}</span></button></li>`,
    );
    return html`
      <label class="ds-field"><span class="ds-label">${label}</span>
        <input class="ds-input" type="search" autocomplete="off" maxlength="100" @input=${onInput}></label>
      <p class="soft" role="status">${result.error ? describeError(result.error) : describeCount(result.hits, none)}</p>
      <ul class="hits">${hits}</ul>`;
  });
}

/**
 * The server refuses a telephone number as invalid until all of it has been typed. That is no error to show.
 * @param {string} text
 * @param {unknown} error
 */
function isHalfTypedPhone(text, error) {
  const isPhone = Boolean(personQuery(text)?.phone);
  return isPhone && hasErrorCode(error, "invalid");
}

/**
 * @param {unknown[] | null | undefined} hits
 * @param {string | undefined} none
 */
function describeCount(hits, none) {
  if (!hits) return nothing;
  if (!hits.length && none) return none;
  return hits.length > MAX_HITS ? t("picker.more") : t("picker.hits", { count: hits.length });
}

/**
 * @param {string} title
 * @param {Unit} top The picker offers this unit and those below it.
 */
export const pickUnit = (title, top) =>
  openPicker({
    title,
    label: t("picker.unit"),
    search: async (text) => (await get("/access/unit-tree", { query: { below: top.code, search: text } })).items,
    name: (unit) => unit.name,
    description: (unit) => [t(`unit.${unit.kind}`), unit.parent_name].filter(Boolean).join(", "),
  });

/**
 * Returns what a search text is, as the register's search wants to know it. Null means too few characters.
 * @param {string} text
 */
export function personQuery(text) {
  if (text.includes("@")) return /^\S+@\S+\.\S\S+$/.test(text) ? { email: text } : null;
  if (/^[\d\s()+-]+$/.test(text)) return text.replace(/\D/g, "").length >= 9 ? { phone: text } : null;
  return text.length >= 2 ? { name: text } : null;
}

/**
 * Searches the register for members and former members. Returns null if the text is not complete enough.
 * @param {string} text
 * @param {{unit?: string, purpose: string}} options
 */
export async function searchRegister(text, { unit, purpose }) {
  const query = personQuery(text);
  if (!query) return null;
  const { items } = await lookUp("/membership/members/search", { body: { ...query, unit }, purpose });
  return items;
}

/**
 * Picks one of a unit's current members. The access log records each hit, with the purpose.
 * @param {string} title
 * @param {{unit: string, purpose: string, none?: string}} options
 */
export const pickMember = (title, { unit, purpose, none }) =>
  openPicker({
    title,
    none,
    label: t("picker.person"),
    search: async (text) => {
      const hits = await searchRegister(text, { unit, purpose });
      return hits?.filter((member) => !member.left_on) ?? null;
    },
    name: ({ contact }) => contact.name,
    description: ({ contact }) => contact.phone ?? contact.email,
  });

/**
 * As `pickMember`, for a role that sees no contact details. It searches for `name` until the user types.
 * @param {string} title
 * @param {{unit: string, purpose: string, name?: string}} options
 */
export const pickByName = (title, { unit, purpose, name = "" }) =>
  openPicker({
    title,
    label: t("picker.name"),
    search: async (text) => {
      if ((text || name).length < 2) return null;
      const { items } = await lookUp("/membership/member-list/search", { body: { name: text || name, unit }, purpose });
      return items.filter((member) => !member.left_on);
    },
    name: (member) => member.name,
    description: ({ unit_name: unit, joined_on: day }) =>
      day ? t("picker.since", { unit, year: day.slice(0, 4) }) : unit,
  });
