/**
 * A resource is data that a screen fetches, together with its state: loading, loaded or failed. Each resource loads and
 * fails by itself, so a service that is down blanks only its own part of the screen.
 *
 *     const topics = createResource(() => getAll("/campaign/topics", {}));
 *     return () => renderResource(topics, renderTopics);
 *
 * A change is something that the user has saved, with a form or a button. After each one, `mutation.js` calls
 * `refetchChanged`, so that the screen shows the new state. Every link loads a new page, so a resource needs no cleanup.
 */

import { whenReadsAnswered } from "../api/client.js";
import { isTokenRefusal, ServiceUnavailableError } from "../api/requests.js";
import { leaveEndedSession } from "../api/session.js";
import { t } from "../texts/common/index.js";
import { describeError } from "./errors.js";
import { html, nothing } from "./html.js";
/** @import { Content } from "../types.js" */
/** @import { Page } from "./pages.js" */
import { PageCache } from "./pages.js";
import { rerender } from "./render.js";

const RETRY_MS = 10_000;
const MAX_WAIT_MS = 3000;

/**
 * @template T
 * @typedef {object} Resource
 * @property {T | undefined} value Undefined until it has loaded, and after a failure other than an outage.
 * @property {unknown} error Why the latest attempt failed, or null.
 * @property {() => Promise<void>} refetch Fetches all of the data again. A failure sets `error`, and is not thrown.
 * @property {(rowId?: string) => Promise<void>} refetchChanged Fetches what a change may have affected. That is the same
 *   as `refetch`, except in a paged list. `rowId` is the id of the changed row, if it is known.
 */

/**
 * The resources that are fetched again after a change.
 * @type {Resource<unknown>[]}
 */
const screenResources = [];

/**
 * Starts to fetch something, and rerenders when it has arrived. It is fetched again after every change.
 * While its service is unreachable, it keeps its last value and tries again.
 * @template T
 * @param {() => Promise<T>} fetchValue
 * @returns {Resource<T>}
 */
export function createResource(fetchValue) {
  const resource = createStaticResource(fetchValue);
  screenResources.push(resource);
  return resource;
}

/**
 * As `createResource`, but it is not fetched again after changes. Use it in a dialog, whose data is useless once it has closed.
 * @template T
 * @param {() => Promise<T>} fetchValue
 * @returns {Resource<T>}
 */
export function createStaticResource(fetchValue) {
  let latestAttempt = 0;
  let retryTimer = 0;
  /** @type {Resource<T>} */
  const resource = { value: undefined, error: null, refetch, refetchChanged: refetch };

  async function refetch() {
    clearTimeout(retryTimer);
    const attempt = ++latestAttempt;
    // Calling `fetchValue` from a promise also catches what it throws before its first `await`.
    const [result] = await Promise.allSettled([Promise.resolve().then(fetchValue)]);
    if (attempt !== latestAttempt) return;
    resource.error = result.status === "rejected" ? result.reason : null;
    if (resource.error instanceof ServiceUnavailableError) retryTimer = setTimeout(refetch, RETRY_MS);
    else resource.value = result.status === "fulfilled" ? result.value : undefined;
    const hasSessionEnded = isTokenRefusal(resource.error, "unauthorized");
    if (hasSessionEnded) leaveEndedSession();
    rerender();
  }

  refetch();
  return resource;
}

/**
 * As `createResource`, for a list that can have thousands of rows. It starts with one page. The value's `loadMore` adds
 * the next page, and is null after the last.
 *
 * After a change, only the page with the changed row is fetched again. The earlier pages are kept, and the later ones
 * are dropped. If the row is not known, the list returns to its first page.
 * @template {object} T
 * @param {(cursor: string | undefined) => Promise<Page<T>>} fetchPage
 * @param {object} options
 * @param {boolean} [options.movesChangedRowsUp] Set it if a change can move a row to an earlier page. No page can then
 *   be kept, so the list returns to its first page after every change.
 * @returns {Resource<{items: T[], loadMore: (() => Promise<void>) | null}>}
 */
export function createPagedResource(fetchPage, { movesChangedRowsUp = false } = {}) {
  const cache = new PageCache(fetchPage);
  const resource = createResource(async () => {
    const { items, pageCount, hasMore } = await cache.read();
    return { items, loadMore: hasMore ? () => extendTo(pageCount + 1) : null };
  });
  // The plain `refetch` reads through the cache, so the two methods that are replaced below invalidate it first.
  const fetchUncachedPages = resource.refetch;

  /**
   * @param {number} pageCount
   * @returns {Promise<void>}
   */
  function extendTo(pageCount) {
    cache.setPageCount(pageCount);
    return fetchUncachedPages();
  }

  resource.refetch = () => {
    cache.invalidateAll();
    return fetchUncachedPages();
  };
  resource.refetchChanged = (rowId) => {
    cache.invalidateFrom(movesChangedRowsUp ? undefined : rowId);
    return fetchUncachedPages();
  };
  return resource;
}

/**
 * Waits for all the promises, but at most `MAX_WAIT_MS`, so that a service that hangs does not hold up the page.
 * @param {Promise<unknown>[]} promises
 */
function waitBriefly(promises) {
  const timeout = new Promise((resolve) => setTimeout(resolve, MAX_WAIT_MS));
  return Promise.race([Promise.all(promises), timeout]);
}

/**
 * Waits briefly for the responses to the screen's first requests, but not for the requests that follow from them.
 * The menu waits for this before it fetches its counts, so that they do not compete with the screen's own data.
 */
export async function afterFirstResponses() {
  // A resource's request is sent just after the call to `createResource`, so let that happen first.
  await new Promise((resume) => setTimeout(resume));
  await waitBriefly([whenReadsAnswered()]);
}

/** Fetches all of the screen's data again, and waits briefly for it. */
export const refetchAll = () => waitBriefly(screenResources.map((resource) => resource.refetch()));

/**
 * As `refetchAll`, after a change. A paged list fetches only one page.
 * @param {string} [rowId] The id of the changed row.
 */
export const refetchChanged = (rowId) => waitBriefly(screenResources.map((resource) => resource.refetchChanged(rowId)));

/** @param {Resource<unknown>} resource */
function renderFailure({ value, error }) {
  if (!error) return nothing;
  const showsOldValue = value !== undefined;
  const sentence = showsOldValue ? t("error.stale") : describeError(error);
  return html`<p class="ds-alert failure" data-color="warning" role="alert">${sentence}</p>`;
}

/**
 * Shows a resource's value, or that it is loading, or why it failed. During an outage, the last value stays, below a
 * warning that it may be out of date.
 * @template T
 * @param {Resource<T>} resource
 * @param {(value: T) => Content} renderValue
 */
export function renderResource(resource, renderValue) {
  const { value, error } = resource;
  const placeholder = error ? nothing : html`<p class="loading" role="status">${t("shell.loading")}</p>`;
  return html`${renderFailure(resource)}${value === undefined ? placeholder : renderValue(value)}`;
}
