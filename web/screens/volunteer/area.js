/**
 * Claims, shows and gives back a volunteer's *area*: a set of doors to knock on, which the server assigns to one
 * volunteer at a time. `entrances` lists its buildings' street doors, each with an address and the doors behind it.
 *
 * `canvass/changes.js` explains the `log` and the two modes.
 */

import { ApiError, hasErrorCode, newId, sendAsPhone } from "../../api/requests.js";
import { sendQueue } from "../../canvass/deliveries.js";
import { boundsOfBorders, renderOutline } from "../../canvass/outline.js";
import { log, updateLog } from "../../canvass/queue.js";
import { html, nothing } from "../../lib/lit-html/lit-html.js";
import { t } from "../../texts/volunteer/index.js";
import { renderAdvice } from "./advice.js";
import { storeSession } from "./sender.js";
import { doorsLeft } from "./stairwell.js";
import { forgetExpiredArea, serverNow } from "./today.js";

/** @import { Area, Outcome, Session } from "../../canvass/types.js" */

/** @type {Outcome[]} */
const OUTCOMES = ["conversation", "no_answer", "return_later", "declined"];
const MAX_ASSIGNMENT_MS = 12 * 3600_000;

/**
 * Puts an area in `log.area`: the one that is already assigned to the volunteer, or else the next free one.
 * The request is stored until the server has answered it, so that a retry, a reload and another tab all repeat the same
 * request, and get the same area.
 * @param {Session} session
 * @returns {Promise<void>}
 */
export async function claimArea(session) {
  await forgetExpiredArea();
  const newRequest = buildHandOutRequest(session);
  // This sets `log.areaRequest`, unless an unanswered request is there already.
  await updateLog({ type: "askForArea", request: newRequest });
  const request = log.areaRequest ?? newRequest;
  const isOldRequest = request.id !== newRequest.id;
  let area;
  try {
    area = log.area ?? (await fetchAssignedArea()) ?? (await requestFreeArea(request));
  } catch (error) {
    const wasRefused = error instanceof ApiError;
    // Without an answer, the server may have assigned an area all the same, so the request stays stored for a retry.
    if (!wasRefused) throw error;
    await receiveArea(null);
    // An old request may have been refused only because it is out of date, so start again with a new request.
    if (isOldRequest) return claimArea(session);
    throw error;
  }
  await receiveArea(area);
  // The area that an old request was given may have been taken back since, so start again with a new request.
  if (!area && isOldRequest) await claimArea(session);
}

/**
 * Stores the server's answer, and clears `log.areaRequest`, so that the next `claimArea` makes a new request.
 * @param {Area | null} area
 */
const receiveArea = (area) => updateLog({ type: "receiveArea", area, at: serverNow() });

/** One link can last for days. Once any area that the phone has asked for has expired, a new evening begins. */
export async function beginEveningIfDue() {
  const isDue = !log.area && serverNow() - (log.askedAt ?? Infinity) >= MAX_ASSIGNMENT_MS;
  if (isDue) await updateLog({ type: "beginEvening" });
}

/**
 * The session gives access to one *canvass*, an occasion of door-knocking. The request is for an area of the canvass's
 * calendar activity if it has one, and otherwise for any area of its unit, such as a branch.
 * @param {Session} session
 * @returns {Campaign["HandOutRequest"]}
 */
function buildHandOutRequest({ unit, activity_id, subject: phoneId, until: sessionEnd }) {
  const end = new Date(Math.min(Date.parse(sessionEnd), serverNow() + MAX_ASSIGNMENT_MS));
  const source = activity_id ? { activity_id } : { unit };
  return { id: newId(), ...source, assignee: phoneId, until: end.toISOString() };
}

/** @param {Campaign["HandOutRequest"]} request */
async function requestFreeArea(request) {
  const post = () => sendAsPhone(storeSession, "/campaign/areas/hand-out", request);
  // Once an officer has taken the phone's areas back, it needs a new token, which says if the canvass has ended.
  await post().catch((error) => (hasErrorCode(error, "unauthorized") ? post() : Promise.reject(error)));
  return fetchAssignedArea();
}

/** @returns {Promise<Area | null>} */
async function fetchAssignedArea() {
  /** @type {Campaign["HeldAreaPage"]} */
  const { items } = await sendAsPhone(storeSession, "/campaign/areas/held");
  // The page derives the doors of "visits" from the entrances, so it cannot show such an area without any. The server
  // requires entrances of a "visits" area, so this skips only rare cases, such as a mode overridden by an officer.
  const assigned = items.find((area) => area.mode === "tally" || area.entrances.length);
  return assigned ? toStoredArea(assigned) : null;
}

/**
 * Converts the server's area to the one that the phone stores. The server's `doors` lists the doors left to
 * visit, whereas the phone's `doors` counts those knocked on. These fields are added:
 *
 *     advice    what to say at the doors, from the area's campaign
 *     open      the doors that have not been knocked on
 *     later     the doors to come back to
 *     reports   by door, the id of this phone's report
 *
 * @param {Campaign["HeldAreaResponse"]} response
 * @returns {Area}
 */
function toStoredArea(response) {
  // `round` numbers the passes through the area. Only `doorsLeft` needs it, so it is left out of the stored area.
  const { campaign, round: _round, ...fields } = response;
  const area = { ...fields, advice: campaign?.text, reports: {} };
  // The response does not say how many doors earlier tallies have covered, so this volunteer counts from 0.
  if (area.mode === "tally") return { ...area, doors: 0, open: [], later: [] };
  const { door_count, open, later } = doorsLeft(response);
  const knockedCount = door_count - open.length;
  return { ...area, door_count, open, later, doors: knockedCount };
}

/**
 * Returns whether the volunteer is done. If doors may be left it asks them, since they may not get the area back.
 * @param {Area} area
 */
export function confirmDone({ doors: knocked, door_count: total, later }) {
  if (!total) return confirm(t("area.leave"));
  const count = total - knocked + later.length;
  return count <= 0 || confirm(t("area.doors_left", { count }));
}

/**
 * Gives the area back. With named doors left, also to come back to, it is "unfinished", and goes to the next volunteer.
 * A tally does not say which doors are left, so the volunteer's word that it is "done" is accepted.
 * @param {Area} area
 */
export async function releaseArea({ assignment_id: assignmentId }) {
  // Send the stored reports first. If the server rejects one, its door may be open again, or the area may be gone.
  await sendQueue(storeSession);
  if (log.area?.assignment_id !== assignmentId) return;
  const hasNamedDoorsLeft = log.area.open.length + log.area.later.length > 0;
  await postRelease(log.area, hasNamedDoorsLeft ? "unfinished" : "done");
  await updateLog({ type: "endArea", assignmentId });
}

/**
 * @param {Area} area
 * @param {Campaign["ReleaseRequest"]["reason"]} reason
 * @returns {Promise<void>}
 */
async function postRelease(area, reason) {
  const { area_id, assignment_id } = area;
  try {
    await sendAsPhone(storeSession, `/campaign/areas/${area_id}/release`, { assignment_id, reason });
  } catch (error) {
    // The server refuses the reason "done" if no door of the area has been reported.
    const isReasonRefused = error instanceof ApiError && error.errors.reason;
    if (reason === "done" && isReasonRefused) return postRelease(area, "unfinished");
    // The volunteer no longer has the area if it has been released before for another reason, as when an officer took
    // it back ("already_recorded"), or if the assignment has expired ("area_not_assigned"). An officer may also have
    // deleted the area ("not_found"), or merged its unit into another ("forbidden").
    const isGone = hasErrorCode(error, "already_recorded", "area_not_assigned", "not_found", "forbidden");
    if (!isGone) throw error;
  }
}

/**
 * Lists the street addresses of a tally. In the mode "visits", `stairwell.js` shows them with their doors.
 * @param {Area} area
 */
const renderAddresses = ({ entrances }) => html`<ul class="addresses" aria-label=${t("area.addresses")}>
  ${entrances.map(({ label }) => html`<li>${label}</li>`)}
</ul>`;

/**
 * Links to a map, because without addresses, the area's outline does not say which streets are meant.
 * @param {Campaign["GeoPolygon"]} polygon
 */
function renderMapLink(polygon) {
  const bounds = boundsOfBorders([polygon]).join(",");
  return html`<a href="https://www.openstreetmap.org/?bbox=${bounds}"
  target="_blank" rel="noreferrer">${t("area.map")}</a>`;
}

/** @param {Area} area */
function renderKnockedDoors({ doors, door_count }) {
  if (!door_count) return html`<span>${t("area.knocked", { count: doors })}</span>`;
  return html`<span id="doors">${t("area.progress", { doors, door_count })}</span>
  <progress aria-labelledby="doors" max=${door_count} value=${doors}></progress>`;
}

/** @param {Area} area */
export const renderAreaSummary = (area) => html`
  <div class="area">
    <h2>${area.name}</h2>
    ${renderKnockedDoors(area)}
  </div>
  ${area.later.length ? html`<p>${t("area.later", { count: area.later.length })}</p>` : nothing}
  ${area.polygon ? renderOutline([area.polygon], t("area.outline")) : nothing}
  ${area.polygon && !area.entrances.length ? renderMapLink(area.polygon) : nothing}
  ${area.mode === "tally" && area.entrances.length ? renderAddresses(area) : nothing}
  ${renderAdvice(area.advice)}`;

/**
 * Renders the buttons with which the volunteer reports what happened at a door.
 * @param {(outcome: Outcome) => void} onOutcome
 * @param {Outcome | null} currentOutcome The outcome that the door is known to have already.
 */
export function renderOutcomeButtons(onOutcome, currentOutcome) {
  /** @param {Outcome} outcome */
  function renderButton(outcome) {
    return html`<button class=${outcome === "conversation" ? "primary" : ""} ?disabled=${outcome === currentOutcome}
      @click=${() => onOutcome(outcome)}>${t(`outcome.${outcome}`)}</button>`;
  }
  return html`<div class="outcomes">
  ${OUTCOMES.map(renderButton)}
</div>`;
}
