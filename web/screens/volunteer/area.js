/** An area with doors to knock on. In the `mode` "tally" the server gets only totals, and in "visits" each door. */

import { ApiError, hasErrorCode, newId, sendSigned } from "../../api/requests.js";
import { sendQueue } from "../../canvass/deliveries.js";
import { boundsOfBorders, renderOutline } from "../../canvass/outline.js";
import { changeLog, log } from "../../canvass/queue.js";
import { html, nothing } from "../../lib/lit-html/lit-html.js";
import { t } from "../../texts/volunteer/index.js";
import { keepSession } from "./sender.js";
import { doorsLeft } from "./stairwell.js";
import { forgetExpiredArea, now } from "./today.js";

/** @import { Area, Outcome, Session } from "../../canvass/types.js" */

/** @type {Outcome[]} */
const OUTCOMES = ["conversation", "no_answer", "return_later", "declined"];
const MAX_ASSIGNMENT_MS = 12 * 3600_000;

/**
 * Gets the area that the volunteer has, or the next free one of the unit.
 * The request is stored first, so that a retry, a reload and another tab all repeat it, and get the same area.
 * @param {Session} session
 * @returns {Promise<void>}
 */
export async function getArea(session) {
  await forgetExpiredArea();
  const newRequest = handOutRequest(session);
  await changeLog({ type: "askForArea", request: newRequest });
  const request = log.areaRequest ?? newRequest;
  const isRetry = request.id !== newRequest.id;
  let area = null;
  try {
    area = log.area ?? (await fetchHeld()) ?? (await handOut(request));
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    if (!isRetry) {
      await changeLog({ type: "receiveArea", area: null });
      throw error;
    }
  }
  await changeLog({ type: "receiveArea", area });
  // The old request may be for an earlier canvass, or its area may have been taken back since.
  if (!area && isRetry) await getArea(session);
}

/**
 * @param {Session} session
 * @returns {Campaign["HandOutRequest"]}
 */
function handOutRequest({ unit, activity_id, subject, until }) {
  const end = new Date(Math.min(Date.parse(until), now() + MAX_ASSIGNMENT_MS));
  const place = activity_id ? { activity_id } : { unit };
  return { id: newId(), ...place, assignee: subject, until: end.toISOString() };
}

/** @param {Campaign["HandOutRequest"]} request */
async function handOut(request) {
  await sendSigned(keepSession, "/campaign/areas/hand-out", request);
  return fetchHeld();
}

/**
 * The server's `doors` is a list, but an Area's `doors` is how many have been knocked on.
 * @returns {Promise<Area | null>}
 */
async function fetchHeld() {
  /** @type {Campaign["HeldAreaPage"]} */
  const { items } = await sendSigned(keepSession, "/campaign/areas/held");
  // Doors that nobody has listed can't be shown, so their areas are for other tools.
  const held = items.find((area) => area.mode === "tally" || area.entrances.length);
  if (!held) return null;
  const { campaign, round, ...rest } = held;
  const area = { ...rest, advice: campaign?.text, reports: {} };
  if (area.mode === "tally") return { ...area, doors: 0, open: [], later: [] };
  const left = doorsLeft(held);
  return { ...area, ...left, doors: left.door_count - left.open.length };
}

/**
 * Whether the volunteer is done. If doors may be left it asks them, since they may not get the area back.
 * @param {Area} area
 */
export function confirmDone({ doors, door_count }) {
  if (!door_count) return confirm(t("area.leave"));
  const count = door_count - doors;
  return count <= 0 || confirm(t("area.doors_left", { count }));
}

/**
 * Gives the area back. The next volunteer gets it if doors are left.
 * @param {Area} area
 */
export async function releaseArea({ assignment_id: assignmentId }) {
  // The server refuses "done" until it has a report of the area. Its results may also reopen doors, or end the area.
  await sendQueue(keepSession);
  if (log.area?.assignment_id !== assignmentId) return;
  const { mode, doors, door_count } = log.area;
  const hasDoorsLeft = mode === "visits" && doors < (door_count ?? 0);
  await release(log.area, hasDoorsLeft ? "unfinished" : "done");
  await changeLog({ type: "endArea", assignmentId });
}

/**
 * @param {Area} area
 * @param {Campaign["ReleaseRequest"]["reason"]} reason
 * @returns {Promise<void>}
 */
async function release(area, reason) {
  const { area_id, assignment_id } = area;
  try {
    await sendSigned(keepSession, `/campaign/areas/${area_id}/release`, { assignment_id, reason });
  } catch (error) {
    const hasNoDoors = reason === "done" && error instanceof ApiError && error.errors.reason;
    if (hasNoDoors) return release(area, "unfinished");
    // An officer may have taken the area back, deleted it, or merged its unit into another.
    const isGone = hasErrorCode(error, "already_recorded", "area_not_assigned", "not_found", "forbidden");
    if (!isGone) throw error;
  }
}

/**
 * For a tally only. With visits, the stairwell shows the addresses.
 * @param {Area} area
 */
const renderAddresses = ({ entrances }) => html`<ul class="addresses" aria-label=${t("area.addresses")}>
  ${entrances.map(({ label }) => html`<li>${label}</li>`)}
</ul>`;

/**
 * Without addresses, a border alone does not say which streets are meant.
 * @param {Campaign["GeoPolygon"]} polygon
 */
const renderMapLink = (
  polygon,
) => html`<a href="https://www.openstreetmap.org/?bbox=${boundsOfBorders([polygon]).join(",")}"
  target="_blank" rel="noreferrer">${t("area.map")}</a>`;

/** @type {(doors: number, door_count: number) => unknown} */
const renderProgress = (doors, door_count) => html`<span id="doors">${t("area.progress", { doors, door_count })}</span>
  <progress aria-labelledby="doors" max=${door_count} value=${doors}></progress>`;

/** @param {Area} area */
export const renderAreaProgress = (area) => html`
  <div class="area">
    <h2>${area.name}</h2>
    ${area.door_count ? renderProgress(area.doors, area.door_count) : html`<span>${t("area.knocked", { count: area.doors })}</span>`}
  </div>
  ${area.polygon ? renderOutline([area.polygon], t("area.outline")) : nothing}
  ${area.polygon && !area.entrances.length ? renderMapLink(area.polygon) : nothing}
  ${area.mode === "tally" && area.entrances.length ? renderAddresses(area) : nothing}
  ${area.advice ? html`<details><summary>${t("area.advice")}</summary><p>${area.advice}</p></details>` : nothing}`;

/**
 * @param {(outcome: Outcome) => void} onOutcome
 * @param {Outcome | null} currentOutcome what the door is known to have already
 */
export const renderOutcomeButtons = (onOutcome, currentOutcome) => html`<div class="outcomes">
  ${OUTCOMES.map(
    (
      outcome,
    ) => html`<button class=${outcome === "conversation" ? "primary" : ""} ?disabled=${outcome === currentOutcome}
      @click=${() => onOutcome(outcome)}>${t(`outcome.${outcome}`)}</button>`,
  )}
</div>`;
