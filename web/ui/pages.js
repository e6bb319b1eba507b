/**
 * The cache behind a long list that the API returns page by page, and that the user extends with "Show more".
 *
 * The server logs every reading of personal data, so a page is fetched again only when it has been invalidated.
 */

/**
 * `next` is the cursor with which the following page is fetched. The last page has none.
 * @template T
 * @typedef {{items: T[], next?: string | null}} Page
 */

/** @param {object} item */
const idOf = (item) => ("id" in item ? item.id : null);

/**
 * Returns the rows of all pages, each only once. A row that has moved between two requests can be on two pages.
 * @template {object} T
 * @param {Page<T>[]} pages
 */
function uniqueRows(pages) {
  const rows = pages.flatMap((page) => page.items);
  const rowsById = new Map(rows.map((row) => [idOf(row) ?? row, row]));
  return [...rowsById.values()];
}

/** @template {object} T */
export class PageCache {
  /**
   * The list's first pages, as far as they have been fetched and are still valid.
   * @type {Page<T>[]}
   */
  #cached = [];
  /** How many pages the user has asked for. */
  #wantedCount = 1;
  /**
   * By a row's id, the lowest index of a page on which it has been seen. Entries are never deleted: if the user removes
   * a row and then undoes that, its entry tells which page to fetch again.
   * @type {Map<unknown, number>}
   */
  #pageOfRow = new Map();
  #fetchPage;

  /** @param {(cursor: string | undefined) => Promise<Page<T>>} fetchPage */
  constructor(fetchPage) {
    this.#fetchPage = fetchPage;
  }

  /**
   * Fetches the wanted pages that are not cached, and returns the whole list. If another call or an invalidation comes
   * meanwhile, this call stops early, and the caller must discard its result.
   */
  async read() {
    // This call adds pages to an array of its own, which is the cache until a later call or an invalidation replaces it.
    // A response that arrives after that goes into the replaced array, and so never reaches the cache.
    const pages = [...this.#cached];
    this.#cached = pages;
    const isSuperseded = () => this.#cached !== pages;
    while (!isSuperseded() && pages.length < this.#wantedCount) {
      const lastPage = pages.at(-1);
      if (lastPage && !lastPage.next) break;
      const page = await this.#fetchPage(lastPage?.next ?? undefined);
      this.#rememberRows(page, pages.length);
      pages.push(page);
    }
    return { items: uniqueRows(pages), pageCount: pages.length, hasMore: Boolean(pages.at(-1)?.next) };
  }

  /**
   * Sets how many pages `read` returns.
   * @param {number} pageCount
   */
  setPageCount(pageCount) {
    this.#wantedCount = pageCount;
  }

  invalidateAll() {
    this.#cached = [];
  }

  /**
   * Invalidates the page of a changed row, or the first page if the row is unknown. The later pages are dropped from the
   * list, since the change may have shifted their rows. For example, if a row on page 2 of 4 has changed, the next `read`
   * keeps page 1, fetches page 2, and ends there.
   * @param {string} [rowId]
   */
  invalidateFrom(rowId) {
    const knownIndex = this.#pageOfRow.get(rowId) ?? 0;
    // An earlier change may already have cut the list short of the row's page.
    const pageIndex = Math.min(knownIndex, this.#wantedCount - 1);
    this.#cached = this.#cached.slice(0, pageIndex);
    this.#wantedCount = pageIndex + 1;
  }

  /**
   * @param {Page<T>} page
   * @param {number} pageIndex
   */
  #rememberRows(page, pageIndex) {
    for (const id of page.items.map(idOf).filter(Boolean)) {
      const knownIndex = this.#pageOfRow.get(id) ?? pageIndex;
      this.#pageOfRow.set(id, Math.min(pageIndex, knownIndex));
    }
  }
}

/**
 * Joins the pages of a list that the server filters after paging, so that its pages can be short although more follow.
 * With `minRows` 5, pages of 3, 1 and 4 rows become one page of 8.
 * @template T
 * @param {number} minRows Only the last page has fewer.
 * @param {(cursor: string | undefined) => Promise<Page<T>>} fetchPage
 * @returns {(cursor: string | undefined) => Promise<Page<T>>}
 */
export function joinShortPages(minRows, fetchPage) {
  return async (cursor) => {
    let page = await fetchPage(cursor);
    const items = [...page.items];
    while (page.next && items.length < minRows) {
      page = await fetchPage(page.next);
      items.push(...page.items);
    }
    return { items, next: page.next ?? null };
  };
}
