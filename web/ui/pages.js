/** The pages that a list shows. Each is read once until it is invalidated, since the access log records every reading. */

/**
 * @template T
 * @typedef {{items: T[], next?: string | null}} Page
 */

/** @param {object} item */
const idOf = (item) => ("id" in item ? item.id : null);

/** @template {object} T */
export class Pages {
  /**
   * The pages that need no reading.
   * @type {Page<T>[]}
   */
  #cached = [];
  /** How many pages the user has asked for. */
  #length = 1;
  /**
   * The first page that has had each row. A row that has left is kept, for its undo.
   * @type {Map<unknown, number>}
   */
  #pageOfRow = new Map();
  #readPage;

  /** @param {(cursor: string | undefined) => Promise<Page<T>>} readPage */
  constructor(readPage) {
    this.#readPage = readPage;
  }

  /** Reads the pages that are missing, and returns the whole list. Only the latest call's result is current. */
  async read() {
    // Each call fills its own copy, so a late response to an earlier call is never cached.
    const pages = [...this.#cached];
    this.#cached = pages;
    const isLatestCall = () => pages === this.#cached;
    while (isLatestCall() && pages.length < this.#length) {
      const last = pages.at(-1);
      if (last && !last.next) break;
      const page = await this.#readPage(last?.next ?? undefined);
      this.#noteRows(page, pages.length);
      pages.push(page);
    }
    // A row that has moved between two readings is on two pages.
    const items = new Map(pages.flatMap((page) => page.items).map((item) => [idOf(item) ?? item, item]));
    return { items: [...items.values()], pageCount: pages.length, hasMore: Boolean(pages.at(-1)?.next) };
  }

  /** @param {number} pageCount */
  extendTo(pageCount) {
    this.#length = pageCount;
  }

  invalidateAll() {
    this.#cached = [];
  }

  /**
   * Invalidates the page of a changed row, or the first page if the row is unknown.
   * The list then ends with that page, since the change may have shifted the later ones.
   * @param {string} [rowId]
   */
  invalidateFrom(rowId) {
    const index = Math.min(this.#pageOfRow.get(rowId) ?? 0, this.#length - 1);
    this.#cached = this.#cached.slice(0, index);
    this.#length = index + 1;
  }

  /**
   * @param {Page<T>} page
   * @param {number} index
   */
  #noteRows({ items }, index) {
    for (const id of items.map(idOf).filter(Boolean)) {
      this.#pageOfRow.set(id, Math.min(index, this.#pageOfRow.get(id) ?? index));
    }
  }
}

/**
 * Joins the pages of a list that the server filters after paging, so that its pages can be short although more follow.
 * With `minRows` 5, pages of 3, 1 and 4 rows become one page of 8.
 * @template T
 * @param {number} minRows Only the last page has fewer.
 * @param {(cursor: string | undefined) => Promise<Page<T>>} readPage
 * @returns {(cursor: string | undefined) => Promise<Page<T>>}
 */
export function joinShortPages(minRows, readPage) {
  return async (cursor) => {
    let page = await readPage(cursor);
    const items = [...page.items];
    while (page.next && items.length < minRows) {
      page = await readPage(page.next);
      items.push(...page.items);
    }
    return { items, next: page.next ?? null };
  };
}
