/** Whether the installation is healthy, as the watcher last reported. */

import { get } from "../../api/client.js";
import { ServiceUnavailableError, send } from "../../api/requests.js";
import { formatDay, formatInstant } from "../../texts/formats.js";
import { html, nothing } from "../../ui/html.js";
import { card, itemList, tag } from "../../ui/layout.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { t } from "./texts/index.js";

/** @typedef {Access["InstallationStatus"]} Status */
/** @typedef {Access["PartStatus"]} PartStatus */

const INTERVAL_MS = 15_000;
const COLOURS = /** @type {const} */ ({ well: "success", failing: "danger", unused: "neutral", unknown: "neutral" });

/** Reads the watcher's report, which is in the database. If that fails while the access service is running, the database is down. */
async function fetchStatus() {
  try {
    return await get("/access/status", {});
  } catch (error) {
    if (!(error instanceof ServiceUnavailableError)) throw error;
    // This throws if the access service itself is down.
    await send("/access/health/live");
    /** @type {Status} */
    const status = {
      watcher: "running",
      checked_at: null,
      parts: [{ name: "database", state: "failing", time: null, problems: [] }],
    };
    return status;
  }
}

/** @param {PartStatus} status */
function describePart({ name, state, time }, isDemo = false) {
  if (state === "failing") return t(`status.${name}.failing`);
  if (state === "unused") {
    if (name === "database" || name === "services" || name === "disk") return null;
    return isDemo && name === "backup" ? t("status.backup.demo") : t(`status.${name}.unused`);
  }
  if (name === "backup" && time) return t("status.backup.last", { time: formatInstant(time) });
  if (name === "certificate" && time) return t("status.certificate.until", { day: formatDay(time) });
  return null;
}

/** @param {PartStatus} status */
const renderProblems = ({ problems }) =>
  problems.map(
    ({ check, text }) =>
      html`<span class="remedy">${t("status.for_operator")} <code lang="en">${check}: ${text}</code></span>`,
  );

/** @param {Status} status */
function renderSummary({ watcher, parts }) {
  const isFailing = parts.some(({ state }) => state === "failing");
  const health = isFailing ? "failing" : "well";
  const key = watcher === "running" ? health : watcher;
  const colour = { well: "success", failing: "danger", silent: "warning", demo: "info" }[key];
  return html`<p class="ds-alert" data-color=${colour} role="status">${t(`status.summary.${key}`)}</p>`;
}

/** @param {PartStatus[]} parts */
const failingFirst = (parts) => [
  ...parts.filter(({ state }) => state === "failing"),
  ...parts.filter(({ state }) => state !== "failing"),
];

/** @param {Status} status */
const renderStatusCard = (status) =>
  card(
    { title: t("settings.tab.status") },
    html`${renderSummary(status)}
      ${itemList(
        failingFirst(status.parts).map((statusPart) => ({
          title: t(`status.${statusPart.name}`),
          description:
            statusPart.state === "unknown"
              ? null
              : html`${describePart(statusPart, status.watcher === "demo")}${renderProblems(statusPart)}`,
          trailing: tag(t(`status.state.${statusPart.state}`), COLOURS[statusPart.state]),
        })),
      )}
      ${status.checked_at ? html`<p class="soft">${t("status.checked_at", { time: formatInstant(status.checked_at) })}</p>` : nothing}
      ${status.watcher === "demo" ? nothing : html`<p class="soft">${t("status.monitor")} <code>${location.origin}/health</code></p>`}`,
  );

export function createStatusCard() {
  const status = createResource(fetchStatus);
  setInterval(() => {
    if (!document.hidden) status.refetch();
  }, INTERVAL_MS);
  return () => renderResource(status, renderStatusCard);
}
