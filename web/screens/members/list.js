/**
 * The state and requests behind `/members`, where an officer browses the members of a unit. A unit is a part of the
 * party, and units form a tree: the party has districts, which have local branches, which can have associations.
 *
 * The screen shows one of two things:
 *
 * - One of the server's predefined lists, such as "all", "new" or "unpaid", narrowed by the filters and loaded in pages.
 * - The hits of a search, which ignores the list and the filters.
 *
 * Two scopes (permissions) matter here. "membership:contacts" allows searching by e-mail address or phone number, and
 * adds three lists. "membership:personal" allows searching by member number or personal (national identity) number.
 *
 * A request for names states a `purpose`, which members see in the log of who has read their details.
 */

/** @import { Context } from "../../types.js" */
import { get, getAll, lookUp } from "../../api/client.js";
import { hasErrorCode } from "../../api/requests.js";
import { hasScope } from "../../api/session.js";
import { fetchVocabulary, MAIL_LISTS } from "../../features/mail/selection.js";
import { asPersonalNumber, looksLikePersonalNumber } from "../../features/members/personal_numbers.js";
import { MEMBER_PURPOSES } from "../../features/members/purposes.js";
import { compareTexts } from "../../texts/formats.js";
import { describeError } from "../../ui/errors.js";
import { personQuery } from "../../ui/pickers.js";
import { rerender } from "../../ui/render.js";
import { createResource } from "../../ui/resource.js";
import { showErrorToast } from "../../ui/toast.js";
import { currentUrlWith } from "../../ui/url.js";

/** @typedef {Membership["ListedMember"]} Member */
/**
 * The menus above the list. An empty value filters nothing.
 *
 * - `within` is the code of a unit below the one on screen.
 * - `interest` and `competence` are tags on a member, such as "housing", from the party's vocabulary.
 * - `order` is "name", or "joined" for the newest members first.
 *
 * @typedef {"within" | "interest" | "competence" | "order"} Filter
 */
/**
 * @typedef {object} Rows
 * @property {Member[]} items
 * @property {string | null} [next] For a list, the cursor of its next page.
 * @property {boolean} [truncated] For a search, whether it had too many hits to return them all.
 */
/** @typedef {Partial<Record<"name" | "email" | "phone" | "personal_number" | "member_number", string>>} SearchCriteria */

const PAGE_ROWS = 50;
/** Such as "12345" or "M-12345". */
const MEMBER_NUMBER = /^([a-z]+-?)?\d{1,8}$/i;
/** Every officer sees the lists to which mail can be sent: "all", "new", "unpaid" and a few more. */
const BASIC_LISTS = MAIL_LISTS;
const LISTS_NEEDING_CONTACTS_SCOPE = /** @type {const} */ (["unconfirmed", "no_email", "left"]);

/**
 * Sorts current members before former members, and then by name.
 *
 * @param {Member} a
 * @param {Member} b
 */
function compareHits(a, b) {
  const formerLast = Number(Boolean(a.left_on)) - Number(Boolean(b.left_on));
  return formerLast || compareTexts(a.name, b.name);
}

/**
 * Fetches the choices of the filter `within`, which are the units directly below `parent`. It leaves out closed units,
 * and side organisations such as the youth league, whose members are registered in local clubs below the branches.
 *
 * @param {string} parent A unit's code.
 */
async function fetchChildUnits(parent) {
  const units = await getAll("/membership/units", { query: { parent } });
  const choices = units.filter((unit) => unit.open && unit.kind !== "side_organisation");
  return choices.sort((a, b) => compareTexts(a.name, b.name));
}

export class MemberList {
  /** This is "" while a list is shown. Unlike the filters, it is not put in the URL, since it may be somebody's name. */
  searchText = "";
  /** On a phone, the filters show only when they are asked for or in use. */
  showsFilters = false;

  /** @param {Context} context */
  constructor({ session, unit, query: urlParams }) {
    this.session = session;
    this.unit = unit;
    const extraLists = this.may("membership:contacts") ? LISTS_NEEDING_CONTACTS_SCOPE : [];
    this.listNames = [...BASIC_LISTS, ...extraLists];
    this.listName = this.listNames.find((listName) => listName === urlParams.get("list")) ?? "all";
    // Names are stored encrypted, so the server must decrypt them all to sort them. It does that only for local units.
    this.canSortByName = !["party", "district"].includes(unit.kind);
    const defaultOrder = this.listName === "new" ? "joined" : "name";
    /** @type {Record<Filter, string>} */
    this.filters = {
      within: urlParams.get("within") ?? "",
      interest: urlParams.get("interest") ?? "",
      competence: urlParams.get("competence") ?? "",
      order: urlParams.get("order") ?? defaultOrder,
    };
    this.showsFilters = this.isFiltered();

    this.rows = createResource(() => (this.searchText ? this.#search() : this.#fetchPage()));
    /** The size of each predefined list, with the filters applied. */
    this.counts = createResource(() => get("/membership/member-list/counts", { query: this.filterParams() }));
    /** The choices of the filters `interest` and `competence`. */
    this.vocabulary = createResource(fetchVocabulary);
    this.childUnits = createResource(() => fetchChildUnits(unit.code));
  }

  /** @param {string} scope */
  may = (scope) => hasScope(this.session.scopes, scope);

  isFiltered = () => Boolean(this.filters.within || this.filters.interest || this.filters.competence);

  /** Returns the filters as the API's query parameters. */
  filterParams() {
    const { within, interest, competence } = this.filters;
    /** @type {{unit: string, interest?: string, competence?: string}} */
    const params = { unit: within || this.unit.code };
    if (interest) params.interest = interest;
    if (competence) params.competence = competence;
    return params;
  }

  /**
   * @param {Filter} name
   * @param {string} value
   */
  setFilter(name, value) {
    this.filters[name] = value;
    history.replaceState(history.state, "", currentUrlWith({ [name]: value }));
    this.counts.refetch();
    this.#reloadRows();
  }

  /** @param {string} text */
  setSearchText(text) {
    this.searchText = text.trim();
    this.#reloadRows();
  }

  /** Clears the rows first, so that "Loading" replaces them. */
  #reloadRows() {
    this.rows.value = undefined;
    this.rows.error = null;
    this.rows.refetch();
    rerender();
  }

  /** Appends the list's next page to the rows. The table calls this, and rerenders afterwards. */
  async loadNextPage() {
    const shownRows = this.rows.value;
    if (!shownRows?.next) return;
    try {
      const page = await this.#fetchPage(shownRows.next);
      const hasFilterOrSearchChanged = this.rows.value !== shownRows;
      if (hasFilterOrSearchChanged) return;
      // A member who is on both pages, because the list has changed meanwhile, is shown once.
      const membersById = new Map([...shownRows.items, ...page.items].map((member) => [member.id, member]));
      this.rows.value = { items: [...membersById.values()], next: page.next ?? null };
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
      query: { ...this.filterParams(), member_list: this.listName, order, limit: PAGE_ROWS, cursor },
      purpose: MEMBER_PURPOSES.list,
    });
  }

  /**
   * Guesses which detail the search text is.
   *
   * @returns {SearchCriteria | null} Null if the text is too short or incomplete.
   */
  #guessCriteria() {
    const text = this.searchText;
    if (this.may("membership:personal")) {
      if (looksLikePersonalNumber(text)) return { personal_number: text };
      if (MEMBER_NUMBER.test(text)) return { member_number: text };
    }
    return personQuery(text); // An e-mail address, a phone number or a name.
  }

  /**
   * Searches for the search text.
   *
   * @returns {Promise<Rows | null>} Null if the text cannot be searched for.
   */
  async #search() {
    const criteria = this.#guessCriteria();
    const hits = criteria ? await this.#searchBy(criteria) : null;
    if (hits?.items.length || !this.may("membership:personal")) return hits;

    // Ten digits are first taken for a phone number. That found nobody, so try them as a personal number.
    const personalNumber = asPersonalNumber(this.searchText);
    if (!personalNumber) return hits;
    const hitsByPersonalNumber = await this.#searchBy({ personal_number: personalNumber });
    return hitsByPersonalNumber ?? hits;
  }

  /**
   * @param {SearchCriteria} criteria
   * @returns {Promise<Rows | null>} Null if the user may not search by the criteria, or the server finds them invalid.
   */
  async #searchBy(criteria) {
    const isAllowed = "name" in criteria || this.may("membership:contacts");
    if (!isAllowed) return null;
    try {
      const { items, truncated } = await lookUp("/membership/member-list/search", {
        body: { ...criteria, unit: this.unit.code },
        purpose: MEMBER_PURPOSES.search,
      });
      return { items: items.sort(compareHits), truncated };
    } catch (error) {
      if (hasErrorCode(error, "invalid")) return null;
      throw error;
    }
  }
}
