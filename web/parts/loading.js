/** A screen's data. Each part loads and fails by itself, so a service that is down blanks only its own part. */

/** @import { Content } from "../types.js" */
import { isAboutSession, Unreachable } from "../api/requests.js";
import { leaveEndedSession } from "../api/session.js";
import { t } from "../texts/common/index.js";
import { redraw } from "./drawing.js";
import { describeError } from "./errors.js";
import { html, nothing } from "./html.js";

const RETRY_MS = 10_000;
const MAX_WAIT_MS = 3000;

/**
 * @template T
 * @typedef {{value: T | undefined, error: unknown, reload: () => Promise<void>}} Resource
 */

/** @type {Resource<unknown>[]} */
const resources = [];

/** @type {Promise<void>[]} */
const firstLoads = [];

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
  const resource = { value: undefined, error: null, reload };

  async function reload() {
    clearTimeout(retry);
    const attempt = ++latest;
    const [result] = await Promise.allSettled([Promise.resolve().then(read)]);
    if (attempt !== latest) return;
    resource.error = result.status === "rejected" ? result.reason : null;
    if (resource.error instanceof Unreachable) retry = setTimeout(reload, RETRY_MS);
    else resource.value = result.status === "fulfilled" ? result.value : undefined;
    if (isAboutSession(resource.error, 401)) leaveEndedSession();
    redraw();
  }

  resources.push(resource);
  firstLoads.push(reload());
  return resource;
}

/**
 * As `load`, for a dialog: it is not loaded again after a change, when the dialog has closed.
 * @template T
 * @param {() => Promise<T>} read
 */
export function loadOnce(read) {
  const resource = load(read);
  resources.pop();
  return resource;
}

/**
 * As `load`, for a list that can have thousands of items. `more` adds the next page, and is null after the last.
 * @template T
 * @param {(cursor: string | undefined) => Promise<{items: T[], next?: string | null}>} readPage
 * @returns {Resource<{items: T[], more: (() => Promise<void>) | null}>}
 */
export function loadPages(readPage) {
  let pages = 1;
  const more = () => {
    pages += 1;
    return resource.reload();
  };
  const resource = load(async () => {
    let page = await readPage(undefined);
    const items = [...page.items];
    for (let count = 1; count < pages && page.next; count++) {
      page = await readPage(page.next);
      items.push(...page.items);
    }
    return { items, more: page.next ? more : null };
  });
  return resource;
}

/** Waits only briefly, so that a service that hangs does not hold up the others. @param {Promise<void>[]} loads */
const waitFor = (loads) =>
  Promise.race([Promise.all(loads), new Promise((resolve) => setTimeout(resolve, MAX_WAIT_MS))]);

/** Waits briefly for everything that has started to load. */
export const whenLoaded = () => waitFor(firstLoads);

/** Loads the screen's data again, and waits briefly for it. */
export const reloadAll = () => waitFor(resources.map((resource) => resource.reload()));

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
