/** A screen's data. Each part loads and fails by itself, so a service that is down blanks only its own part. */

import { whenAnswered } from "../api/client.js";
import { isAboutSession, ServiceUnavailableError } from "../api/requests.js";
import { leaveEndedSession } from "../api/session.js";
import { t } from "../texts/common/index.js";
import { describeError } from "./errors.js";
import { html, nothing } from "./html.js";
/** @import { Content } from "../types.js" */
/** @import { Page } from "./pages.js" */
import { Pages } from "./pages.js";
import { rerender } from "./render.js";

const RETRY_MS = 10_000;
const MAX_WAIT_MS = 3000;

/**
 * @template T
 * @typedef {object} Resource
 * @property {T | undefined} value
 * @property {unknown} error
 * @property {() => Promise<void>} refetch
 * @property {(rowId?: string) => Promise<void>} refetchChanged
 */

/** @type {Resource<unknown>[]} */
const resources = [];

/**
 * Starts to load something, and rerenders when it has arrived. It is loaded again after every change.
 * While its service is unreachable, it keeps its last value and tries again.
 * @template T
 * @param {() => Promise<T>} read
 * @returns {Resource<T>}
 */
export function createResource(read) {
  let latest = 0;
  let retry = 0;
  /** @type {Resource<T>} */
  const resource = { value: undefined, error: null, refetch, refetchChanged: refetch };

  async function refetch() {
    clearTimeout(retry);
    const attempt = ++latest;
    const [result] = await Promise.allSettled([Promise.resolve().then(read)]);
    if (attempt !== latest) return;
    resource.error = result.status === "rejected" ? result.reason : null;
    if (resource.error instanceof ServiceUnavailableError) retry = setTimeout(refetch, RETRY_MS);
    else resource.value = result.status === "fulfilled" ? result.value : undefined;
    if (isAboutSession(resource.error, "unauthorized")) leaveEndedSession();
    rerender();
  }

  resources.push(resource);
  refetch();
  return resource;
}

/**
 * As `createResource`, but it is not loaded again after changes. Use it in a dialog, whose data is useless once it has closed.
 * @template T
 * @param {() => Promise<T>} read
 */
export function createStaticResource(read) {
  const resource = createResource(read);
  // `createResource` has just added it to the resources that a change reloads.
  resources.pop();
  return resource;
}

/**
 * As `createResource`, for a list that can have thousands of items. `loadMore` adds the next page, and is null after the last.
 * A change reads one page: that of its result's `rowId`, or else the first.
 * @template {object} T
 * @param {(cursor: string | undefined) => Promise<Page<T>>} readPage
 * @param {{movesChangedRowsUp?: boolean}} options Such a list returns to its first page after every change.
 * @returns {Resource<{items: T[], loadMore: (() => Promise<void>) | null}>}
 */
export function createPagedResource(readPage, { movesChangedRowsUp = false } = {}) {
  const pages = new Pages(readPage);
  const resource = createResource(async () => {
    const { items, pageCount, hasMore } = await pages.read();
    return { items, loadMore: hasMore ? () => extendTo(pageCount + 1) : null };
  });
  const readMissing = resource.refetch;

  /** @type {(pageCount: number) => Promise<void>} */
  function extendTo(pageCount) {
    pages.extendTo(pageCount);
    return readMissing();
  }

  resource.refetch = () => {
    pages.invalidateAll();
    return readMissing();
  };
  resource.refetchChanged = (rowId) => {
    pages.invalidateFrom(movesChangedRowsUp ? undefined : rowId);
    return readMissing();
  };
  return resource;
}

/**
 * Waits only briefly, so that a service that hangs does not hold up the others.
 * @param {Promise<unknown>[]} loads
 */
const waitFor = (loads) =>
  Promise.race([Promise.all(loads), new Promise((resolve) => setTimeout(resolve, MAX_WAIT_MS))]);

/** Waits briefly for the answers to the screen's first requests, but not for the requests that follow from them. */
export async function afterFirstAnswers() {
  // A request leaves just after the call to `createResource`.
  await new Promise((resume) => setTimeout(resume));
  await waitFor([whenAnswered()]);
}

/** Loads the screen's data again, and waits briefly for it. */
export const refetchAll = () => waitFor(resources.map((resource) => resource.refetch()));

/**
 * As `refetchAll`, after a change. A paged list reads only one page.
 * @param {string} [rowId]
 */
export const refetchChanged = (rowId) => waitFor(resources.map((resource) => resource.refetchChanged(rowId)));

/**
 * Shows a resource's value, or that it is loading, or why it failed.
 * @template T
 * @param {Resource<T>} resource
 * @param {(value: T) => Content} view
 */
export function renderResource({ value, error }, view) {
  const sentence = error && (value === undefined ? describeError(error) : t("error.stale"));
  const failure = error ? html`<p class="ds-alert failure" data-color="warning" role="alert">${sentence}</p>` : nothing;
  const waiting = error ? nothing : html`<p class="loading" role="status">${t("shell.loading")}</p>`;
  return html`${failure}${value === undefined ? waiting : view(value)}`;
}
