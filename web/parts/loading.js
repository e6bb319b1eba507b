/** A screen's data. Each part loads and fails by itself, so a service that is down blanks only its own part. */

import { whenAnswered } from "../api/client.js";
import { isAboutSession, Unreachable } from "../api/requests.js";
import { leaveEndedSession } from "../api/session.js";
import { t } from "../texts/common/index.js";
import { redraw } from "./drawing.js";
import { describeError } from "./errors.js";
import { html, nothing } from "./html.js";
/** @import { Content } from "../types.js" */
/** @import { Page } from "./pages.js" */
import { Pages } from "./pages.js";

const RETRY_MS = 10_000;
const MAX_WAIT_MS = 3000;

/**
 * @template T
 * @typedef {object} Resource
 * @property {T | undefined} value
 * @property {unknown} error
 * @property {() => Promise<void>} reload
 * @property {(rowId?: string) => Promise<void>} reloadChanged
 */

/** @type {Resource<unknown>[]} */
const resources = [];

/**
 * Starts to load something, and redraws when it has arrived. It is loaded again after every change.
 * While its service is unreachable, it keeps its last value and tries again.
 * @template T
 * @param {() => Promise<T>} read
 * @returns {Resource<T>}
 */
export function load(read) {
  let latest = 0;
  let retry = 0;
  /** @type {Resource<T>} */
  const resource = { value: undefined, error: null, reload, reloadChanged: reload };

  async function reload() {
    clearTimeout(retry);
    const attempt = ++latest;
    const [result] = await Promise.allSettled([Promise.resolve().then(read)]);
    if (attempt !== latest) return;
    resource.error = result.status === "rejected" ? result.reason : null;
    if (resource.error instanceof Unreachable) retry = setTimeout(reload, RETRY_MS);
    else resource.value = result.status === "fulfilled" ? result.value : undefined;
    if (isAboutSession(resource.error, "unauthorized")) leaveEndedSession();
    redraw();
  }

  resources.push(resource);
  reload();
  return resource;
}

/**
 * As `load`, but it is not loaded again after changes. Use it in a dialog, whose data is useless once it has closed.
 * @template T
 * @param {() => Promise<T>} read
 */
export function loadOnce(read) {
  const resource = load(read);
  // `load` has just added it to the resources that a change reloads.
  resources.pop();
  return resource;
}

/**
 * As `load`, for a list that can have thousands of items. `more` adds the next page, and is null after the last.
 * A change reads one page: that of its outcome's `rowId`, or else the first.
 * @template {object} T
 * @param {(cursor: string | undefined) => Promise<Page<T>>} readPage
 * @param {{movesChangedRowsUp?: boolean}} options Such a list returns to its first page after every change.
 * @returns {Resource<{items: T[], more: (() => Promise<void>) | null}>}
 */
export function loadPages(readPage, { movesChangedRowsUp = false } = {}) {
  const pages = new Pages(readPage);
  const resource = load(async () => {
    const { items, pageCount, hasMore } = await pages.read();
    return { items, more: hasMore ? () => extendTo(pageCount + 1) : null };
  });
  const readMissing = resource.reload;

  /** @type {(pageCount: number) => Promise<void>} */
  function extendTo(pageCount) {
    pages.extendTo(pageCount);
    return readMissing();
  }

  resource.reload = () => {
    pages.invalidateAll();
    return readMissing();
  };
  resource.reloadChanged = (rowId) => {
    pages.invalidateFrom(movesChangedRowsUp ? undefined : rowId);
    return readMissing();
  };
  return resource;
}

/** Waits only briefly, so that a service that hangs does not hold up the others. @param {Promise<unknown>[]} loads */
const waitFor = (loads) =>
  Promise.race([Promise.all(loads), new Promise((resolve) => setTimeout(resolve, MAX_WAIT_MS))]);

/** Waits briefly for the answers to the screen's first requests, but not for the requests that follow from them. */
export async function afterFirstAnswers() {
  // A request leaves just after the call to `load`.
  await new Promise((resume) => setTimeout(resume));
  await waitFor([whenAnswered()]);
}

/** Loads the screen's data again, and waits briefly for it. */
export const reloadAll = () => waitFor(resources.map((resource) => resource.reload()));

/**
 * As `reloadAll`, after a change. A paged list reads only one page.
 * @param {string} [rowId]
 */
export const reloadChanged = (rowId) => waitFor(resources.map((resource) => resource.reloadChanged(rowId)));

/**
 * Shows a resource's value, or that it is loading, or why it failed.
 * @template T
 * @param {Resource<T>} resource
 * @param {(value: T) => Content} view
 */
export function part({ value, error }, view) {
  const sentence = error && (value === undefined ? describeError(error) : t("error.stale"));
  const failure = error ? html`<p class="ds-alert failure" data-color="warning" role="alert">${sentence}</p>` : nothing;
  const waiting = error ? nothing : html`<p class="loading" role="status">${t("frame.loading")}</p>`;
  return html`${failure}${value === undefined ? waiting : view(value)}`;
}
