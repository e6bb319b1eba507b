/** A unit's scoreboard, which is the data behind the goal board, kept up to date while the page is visible. */

/** @import { Resource } from "../../ui/resource.js" */
/** @import { Scoreboard } from "./goal_card.js" */
import { get } from "../../api/client.js";
import { browserStorage } from "../../api/storage.js";
import { html, nothing } from "../../ui/html.js";
import { button } from "../../ui/layout.js";
import { rerender } from "../../ui/render.js";
import { createResource } from "../../ui/resource.js";
import { t } from "./texts/index.js";

const SCOREBOARD_INTERVAL_MS = 2000;

const PAUSED_STORAGE_KEY = "goals_paused";

/** Figures that change by themselves can be paused (WCAG 2.2.2). The device keeps the choice for every screen with goals. */
const isPaused = () => browserStorage.getItem(PAUSED_STORAGE_KEY) === "true";

/**
 * Runs a task again and again, with a pause after each run.
 * @param {() => unknown} task
 * @param {number} intervalMs
 */
export function poll(task, intervalMs) {
  setTimeout(async () => {
    if (!document.hidden) await task();
    poll(task, intervalMs);
  }, intervalMs);
}

/**
 * Without a year, the scoreboard moves on to the new one at midnight.
 * @param {{unit: string, year?: number}} query
 */
export function loadScoreboard(query) {
  const scoreboard = createResource(() => get("/metrics/goals", { query }));
  // `createResource` itself tries again after a failure.
  poll(() => isPaused() || scoreboard.error || !scoreboard.value || scoreboard.refetch(), SCOREBOARD_INTERVAL_MS);
  return scoreboard;
}

/**
 * Loads something that follows the goal board, without polling it too. The returned function takes the scoreboard's values
 * that it depends on. The first call starts to load, and a call with other values loads again.
 * @template T
 * @param {() => Promise<T>} fetchValue
 * @returns {(values: unknown) => Resource<T>}
 */
export function createDependentLoader(fetchValue) {
  /** @type {Resource<T> | undefined} */
  let resource;
  let loadedFor = "";
  return (values) => {
    if (JSON.stringify(values) !== loadedFor) resource?.refetch();
    loadedFor = JSON.stringify(values);
    resource ??= createResource(fetchValue);
    return resource;
  };
}

function togglePause() {
  browserStorage.setItem(PAUSED_STORAGE_KEY, String(!isPaused()));
  rerender();
}

export const renderPauseButton = () => button(t(isPaused() ? "goals.resume" : "goals.pause"), togglePause);

/**
 * Warns if the updates are paused, or if events wait to be counted.
 * @param {Scoreboard} scoreboard
 */
export function renderFreshnessNotice({ current, behind_seconds: seconds }) {
  if (isPaused())
    return html`<div class="heading"><p class="soft">${t("goals.paused")}</p>${renderPauseButton()}</div>`;
  if (current || !seconds) return nothing;
  return html`<p class="ds-alert" data-color="warning">${t("goals.lagging", { seconds })}</p>`;
}
