/** The data behind `/members`: one named list, such as "new" or "unpaid", with its filters, or else the hits of a search. */

import { get, getAll, post } from "../../api/client.js";
import { hasErrorCode } from "../../api/requests.js";
import { hasScope } from "../../api/session.js";
import { fetchVocabulary, MAIL_LISTS } from "../../features/mail/selection.js";
import { asPersonalNumber, looksLikePersonalNumber } from "../../features/members/personal_numbers.js";
/** @import { Context } from "../../types.js" */
import { MEMBER_PURPOSES } from "../../features/members/purposes.js";
import { compareTexts } from "../../texts/formats.js";
import { describeError } from "../../ui/errors.js";
import { showErrorToast } from "../../ui/mutation.js";
import { personQuery } from "../../ui/pickers.js";
import { rerender } from "../../ui/render.js";
import { createResource } from "../../ui/resource.js";
import { currentUrlWith } from "../../ui/url.js";

/** @typedef {Membership["ListedMember"]} Member */
/**
 * `within` is the code of a unit below. An empty value filters nothing.
 * @typedef {"within" | "interest" | "competence" | "order"} Filter
 */
/**
 * A list has `next`, the cursor of its next page. A search is `truncated` if it has too many hits.
 * @typedef {{items: Member[], next?: string | null, truncated?: boolean}} Rows
 */

const PAGE_ROWS = 50;
const MEMBER_NUMBER = /^([a-z]+-?)?\d{1,8}$/i;

/** @param {Member} member */
const hasLeft = (member) => (member.left_on ? 1 : 0);

export class MemberList {
  /** The search text, or "" while the list is shown. Unlike the filters, it is not put in the URL, since it may be somebody's name. */
  text = "";
  /** On a phone, the filters show only when they are asked for or in use. */
  showsFilters = false;

  /** @param {Context} context */
  constructor({ session, unit, query }) {
    this.session = session;
    this.unit = unit;
    this.names = [
      ...MAIL_LISTS,
      ...(this.may("membership:contacts") ? /** @type {const} */ (["unconfirmed", "no_email", "left"]) : []),
    ];
    this.name = this.names.find((name) => name === query.get("list")) ?? "all";
    this.canSortByName = !["party", "district"].includes(unit.kind);
    /** @type {Record<Filter, string>} */
    this.filters = {
      within: query.get("within") ?? "",
      interest: query.get("interest") ?? "",
      competence: query.get("competence") ?? "",
      order: query.get("order") ?? (this.name === "new" ? "joined" : "name"),
    };
    this.showsFilters = this.isFiltered();
    this.rows = createResource(() => (this.text ? this.#search() : this.#fetchPage()));
    this.counts = createResource(() => get("/membership/member-list/counts", { query: this.query() }));
    this.words = createResource(fetchVocabulary);
    this.children = createResource(async () => {
      const units = await getAll("/membership/units", { query: { parent: unit.code } });
      const homes = units.filter(({ open, kind }) => open && kind !== "side_organisation");
      return homes.sort((a, b) => compareTexts(a.name, b.name));
    });
  }

  /** @param {string} scope */
  may = (scope) => hasScope(this.session.scopes, scope);

  isFiltered = () => Boolean(this.filters.within || this.filters.interest || this.filters.competence);

  /** The filters, as the services name them. */
  query() {
    const { within, interest, competence } = this.filters;
    return { unit: within || this.unit.code, ...(interest && { interest }), ...(competence && { competence }) };
  }

  /**
   * @param {Filter} name
   * @param {string} value
   */
  filter(name, value) {
    this.filters[name] = value;
    history.replaceState(history.state, "", currentUrlWith({ [name]: value }));
    this.counts.refetch();
    this.#reloadRows();
  }

  /** @param {string} text */
  find(text) {
    this.text = text.trim();
    this.#reloadRows();
  }

  /** Clears the rows first, so that "Loading" replaces them. */
  #reloadRows() {
    this.rows.value = undefined;
    this.rows.error = null;
    this.rows.refetch();
    rerender();
  }

  /** Adds the next page. */
  async more() {
    const shown = this.rows.value;
    if (!shown?.next) return;
    try {
      const { items, next } = await this.#fetchPage(shown.next);
      const byId = new Map([...shown.items, ...items].map((member) => [member.id, member]));
      // A new filter or search may have replaced the rows meanwhile.
      if (this.rows.value === shown) this.rows.value = { items: [...byId.values()], next: next ?? null };
    } catch (error) {
      showErrorToast(describeError(error));
    }
  }

  /**
   * @param {string} [cursor]
   * @returns {Promise<Rows>}
   */
  #fetchPage(cursor) {
    const order = this.canSortByName && this.filters.order === "name" ? "name" : "joined";
    return get("/membership/member-list", {
      query: { ...this.query(), member_list: this.name, order, limit: PAGE_ROWS, cursor },
      purpose: MEMBER_PURPOSES.list,
    });
  }

  /** Returns the search text as a personal or member number, if it is one that the user may search for. */
  #numberQuery() {
    if (!this.may("membership:personal")) return null;
    if (looksLikePersonalNumber(this.text)) return { personal_number: this.text };
    return MEMBER_NUMBER.test(this.text) ? { member_number: this.text } : null;
  }

  /**
   * Null means that the text cannot be searched for.
   * @returns {Promise<Rows | null>}
   */
  async #search() {
    const rows = await this.#searchFor(this.#numberQuery() ?? personQuery(this.text));
    if (rows?.items.length || !this.may("membership:personal")) return rows;
    // Ten digits can be a telephone number or a personal number. The first reading found nobody, so try them as a personal number.
    const personal_number = asPersonalNumber(this.text);
    if (!personal_number) return rows;
    return (await this.#searchFor({ personal_number })) ?? rows;
  }

  /**
   * Returns null without `details`, if the user may not search by them, or if the service finds them invalid.
   * @param {Partial<Record<"name" | "email" | "phone" | "personal_number" | "member_number", string>> | null} details
   * @returns {Promise<Rows | null>}
   */
  async #searchFor(details) {
    if (!details) return null;
    const isAllowed = "name" in details || this.may("membership:contacts");
    if (!isAllowed) return null;
    try {
      const body = { ...details, unit: this.unit.code };
      const { items, truncated } = await post("/membership/member-list/search", {
        body,
        purpose: MEMBER_PURPOSES.search,
      });
      return { items: items.sort((a, b) => hasLeft(a) - hasLeft(b) || compareTexts(a.name, b.name)), truncated };
    } catch (error) {
      if (hasErrorCode(error, "invalid")) return null;
      throw error;
    }
  }
}
