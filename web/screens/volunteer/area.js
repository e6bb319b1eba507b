/** An area with doors to knock on. In the `mode` "tally" the server gets only totals, and in "visits" each door. */

import { ApiError, newId, sendSigned } from "../../api/requests.js";
import { boundsOf, outline } from "../../canvass/outline.js";
import { html, nothing } from "../../lib/lit-html/lit-html.js";
import { t } from "../../texts/volunteer/index.js";
import { keepSession, sendNow } from "./sender.js";

/** @import { Area, Outcome, Session, Tally, Visit } from "../../canvass/types.js" */

/** @type {Outcome[]} */
const OUTCOMES = ["conversation", "no_answer", "return_later", "declined"];
const MAX_ASSIGNMENT_MS = 12 * 3600_000;

/**
 * The area that the volunteer has, or the next free one of the unit.
 * @param {Session} session
 */
export async function getArea({ unit, activity_id, subject, until, difference: serverAheadMs }) {
  const held = await readHeld();
  if (held) return held;
  const end = new Date(Math.min(Date.parse(until), Date.now() + serverAheadMs + MAX_ASSIGNMENT_MS));
  const place = activity_id ? { activity_id } : { unit };
  /** @type {Campaign["HandOutRequest"]} */
  const body = { id: newId(), ...place, assignee: subject, until: end.toISOString() };
  await sendSigned(keepSession, "/campaign/areas/hand-out", body);
  return readHeld();
}

/** The server's `doors` is a list, but an Area's `doors` is how many have been knocked on. @returns {Promise<Area | null>} */
async function readHeld() {
  /** @type {Campaign["HeldAreaPage"]} */
  const { items } = await sendSigned(keepSession, "/campaign/areas/held");
  // Doors that nobody has listed can't be shown, so their areas are for other tools.
  const held = items.find((area) => area.mode === "tally" || area.entrances.length);
  if (!held) return null;
  const { campaign, round, ...rest } = held;
  const area = { ...rest, advice: campaign?.text };
  if (area.mode === "tally") return { ...area, doors: 0, open: [], later: [] };
  const { doorsLeft } = await import("./stairwell.js");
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
export async function releaseArea({ area_id, assignment_id, mode, doors, door_count }) {
  /** @param {Campaign["ReleaseRequest"]} body */
  const release = (body) => sendSigned(keepSession, `/campaign/areas/${area_id}/release`, body);
  // The server refuses "done" until it has a report of the area, so send those first.
  await sendNow();
  const hasDoorsLeft = mode === "visits" && doors < (door_count ?? 0);
  try {
    await release({ assignment_id, reason: hasDoorsLeft ? "unfinished" : "done" });
  } catch (error) {
    if (!(error instanceof ApiError && error.errors.reason)) throw error;
    await release({ assignment_id, reason: "unfinished" });
  }
}

/** @type {(area: Area, outcome: Outcome, door: string, visited_at: string) => Visit} */
export const visitReport = ({ area_id, assignment_id, unit }, outcome, door, visited_at) => ({
  area_id,
  unit,
  body: { area_id, assignment_id, door, visited_at, outcome },
});

/** @type {(area: Area, outcome: Outcome, on: string) => Tally} */
export const tallyReport = ({ area_id, assignment_id, unit }, outcome, on) => ({
  area_id,
  unit,
  body: { assignment_id, on, conversation: 0, no_answer: 0, return_later: 0, declined: 0, [outcome]: 1 },
});

/**
 * For a tally only. With visits, the stairwell shows the addresses.
 * @param {Area} area
 */
const addresses = ({ entrances }) => html`<ul class="addresses" aria-label=${t("area.addresses")}>
  ${entrances.map(({ label }) => html`<li>${label}</li>`)}
</ul>`;

/** Without addresses, a border alone does not say which streets are meant. @param {Campaign["GeoPolygon"]} polygon */
const mapLink = (polygon) => html`<a href="https://www.openstreetmap.org/?bbox=${boundsOf([polygon]).join(",")}"
  target="_blank" rel="noreferrer">${t("area.map")}</a>`;

/** @type {(doors: number, door_count: number) => unknown} */
const progress = (doors, door_count) => html`<span id="doors">${t("area.progress", { doors, door_count })}</span>
  <progress aria-labelledby="doors" max=${door_count} value=${doors}></progress>`;

/** @param {Area} area */
export const areaProgress = (area) => html`
  <div class="area">
    <h2>${area.name}</h2>
    ${area.door_count ? progress(area.doors, area.door_count) : html`<span>${t("area.knocked", { count: area.doors })}</span>`}
  </div>
  ${area.polygon ? outline([area.polygon], t("area.outline")) : nothing}
  ${area.polygon && !area.entrances.length ? mapLink(area.polygon) : nothing}
  ${area.mode === "tally" && area.entrances.length ? addresses(area) : nothing}
  ${area.advice ? html`<details><summary>${t("area.advice")}</summary><p>${area.advice}</p></details>` : nothing}`;

/** @param {(outcome: Outcome) => void} onOutcome */
export const outcomeButtons = (onOutcome) => html`<div class="outcomes">
  ${OUTCOMES.map(
    (outcome) => html`<button class=${outcome === "conversation" ? "primary" : ""} @click=${() => onOutcome(outcome)}
      >${t(`outcome.${outcome}`)}</button>`,
  )}
</div>`;
