/** An area with doors to knock on. By default the server gets numbers, and in others each door. */

import { html, nothing } from "../lib/lit-html/lit-html.js";
import { newId, sendSigned } from "../api/requests.js";
import { keepSession, sendNow } from "./sender.js";
import { text } from "./texts.js";

const OUTCOMES = ["conversation", "no_answer", "return_later", "declined"];
const LONGEST_MS = 12 * 3600_000;

/** The area that the volunteer has, or the next free one of the unit. */
export async function getArea({ unit, activity_id, subject, until, difference }) {
  let held = await readHeld();
  if (!held) {
    const end = new Date(Math.min(Date.parse(until), Date.now() + difference + LONGEST_MS));
    const place = activity_id ? { activity_id } : { unit };
    await sendSigned(keepSession, "/campaign/areas/hand-out", { id: newId(), ...place, assignee: subject, until: end });
    held = await readHeld();
  }
  return held;
}

/** What the phone keeps of the area. `doors` are those that were visited in this round. */
async function readHeld() {
  const { items } = await sendSigned(keepSession, "/campaign/areas/held");
  // Doors that nobody has listed can't be shown, so their areas are for other tools.
  const held = items.find((area) => area.mode === "tally" || area.entrances.length);
  if (!held) return undefined;
  const { campaign, round, ...rest } = held;
  const area = { ...rest, advice: campaign?.text };
  if (area.mode === "tally") return { ...area, doors: 0 };
  const { doorsLeft } = await import("./stairwell.js");
  const left = doorsLeft(held);
  return { ...area, ...left, doors: left.households - left.open.length };
}

/** Whether the volunteer is done with the area. They may not get it back. */
export function isDone({ doors, households }) {
  const count = households - doors;
  return count <= 0 || confirm(text("doors_left", { count }));
}

/** Gives the area back. The next volunteer gets it if doors are left. */
export async function releaseArea({ area_id, assignment_id, mode, doors, households }) {
  const reason = mode === "visits" && doors < households ? "unfinished" : "done";
  const release = (reason) => sendSigned(keepSession, `/campaign/areas/${area_id}/release`, { assignment_id, reason });
  // An area is done only if the server has a door of it.
  await sendNow();
  return release(reason).catch((error) => (error.errors?.reason ? release("unfinished") : Promise.reject(error)));
}

/** The report of one door, as the queue takes it: the `door` itself, or only a number. */
export function doorReport({ area_id, assignment_id, unit }, outcome, { on, at, door }) {
  if (door) return { area_id, unit, body: { area_id, assignment_id, household: door, visited_at: at, outcome } };
  const counts = Object.fromEntries(OUTCOMES.map((each) => [each, Number(each === outcome)]));
  return { area_id, unit, body: { assignment_id, on, ...counts } };
}

/** Where each door is reported, the stairwell shows them. */
const addresses = (entrances) => html`<ul class="addresses" aria-label=${text("addresses")}>
  ${entrances.map(({ label }) => html`<li>${label}</li>`)}
</ul>`;

export const areaProgress = ({ name, mode, entrances, doors, households, advice }) => html`
  <div class="area"><h2>${name}</h2> ${text("doors_done", { doors, households })}</div>
  ${mode === "tally" && entrances?.length ? addresses(entrances) : nothing}
  ${advice ? html`<details><summary>${text("advice")}</summary><p>${advice}</p></details>` : nothing}`;

export const outcomeButtons = (onOutcome) => html`<div class="outcomes">
  ${OUTCOMES.map((outcome) => html`<button class=${outcome === "conversation" ? "primary" : ""} @click=${() => onOutcome(outcome)}>${text(outcome)}</button>`)}
</div>`;
