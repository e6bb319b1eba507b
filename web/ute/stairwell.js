/** The doors of an entrance, floor by floor, where each door is reported. The phone keeps no names. */

import { html, nothing } from "../lib/lit-html/lit-html.js";
import { text } from "./texts.js";

/** `2.3.1` is the first door on the third floor of the second entrance. */
const partsOf = (door) => door.split(".").map(Number);
const placeOf = (door) => partsOf(door).reduce((sum, part) => sum * 100 + part, 0);
const onFloor = (door) => (other) => placeOf(other) - (placeOf(other) % 100) === placeOf(door) - (placeOf(door) % 100);

const range = (length) => Array.from({ length }, (_, index) => index + 1);
const doorsOf = ({ floors, doors }, index) => range(floors).flatMap((floor) => range(doors).map((door) => `${index + 1}.${floor}.${door}`));

/**
 * The number of doors, and of the next ones that the server lists: those nobody has visited in this round, and
 * those to come back to. Other tools may have listed households that are no door of an entrance.
 */
export function doorsLeft({ doors, round, entrances }) {
  const all = new Set(entrances.flatMap(doorsOf));
  const listed = (isVisited) => doors.filter((door) => (door.round === round) === isVisited).map((door) => door.household).filter((door) => all.has(door));
  return { households: all.size, open: listed(false), later: listed(true) };
}

export const selectedDoor = ({ selected, open, later }) => selected ?? open[0] ?? later[0];

/** The area after an outcome at these doors. The next one is selected. */
export function leaveDoors(area, doors, outcome) {
  const without = (others) => others.filter((door) => !doors.includes(door));
  const open = without(area.open);
  const later = [...without(area.later), ...(outcome === "return_later" ? doors : [])];
  const selected = open.find((door) => placeOf(door) > placeOf(doors.at(-1)));
  return { ...area, open, later, selected, doors: area.doors + area.open.length - open.length };
}

/** The line about a door that was reported. */
export function describeDoor(door) {
  const [, floor, number] = partsOf(door);
  return text("door_number", { floor, door: number });
}

/** The entrance of the selected door. `onFloorDone` gets all open doors of a floor. */
export function entrance(area, { onSelect, onFloorDone }) {
  const selected = selectedDoor(area);
  if (!selected) return html`<p role="status">${text("all_doors_done")}</p>`;
  const [number, floor] = partsOf(selected);
  const { label, floors, doors } = area.entrances[number - 1];
  const openOnFloor = area.open.filter(onFloor(selected));
  return html`
    ${area.entrances.length > 1 ? entrancePicker(area, number, onSelect) : html`<h3>${label}</h3>`}
    <ol class="floors">${Array.from({ length: floors }, (_, index) => floorRow(area, selected, [number, index + 1], doors, onSelect))}</ol>
    ${openOnFloor.length > 1 ? html`<button class="quiet" @click=${() => onFloorDone(openOnFloor)}>${text("whole_floor", { floor })}</button>` : nothing}`;
}

function entrancePicker(area, number, onSelect) {
  const choose = (event) => {
    const isThere = (door) => partsOf(door)[0] === Number(event.target.value);
    onSelect(area.open.find(isThere) ?? area.later.find(isThere) ?? `${event.target.value}.1.1`);
  };
  return html`<label class="field">${text("entrance")}
    <select @change=${choose}>${area.entrances.map((each, index) => html`<option value=${index + 1} .selected=${index + 1 === number}>${each.label}</option>`)}</select>
  </label>`;
}

const floorRow = (area, selected, [entrance, floor], doors, onSelect) => html`<li>
  <span>${text("floor", { floor })}</span>
  ${Array.from({ length: doors }, (_, index) => doorButton(area, selected, `${entrance}.${floor}.${index + 1}`, onSelect))}
</li>`;

function doorButton(area, selected, door, onSelect) {
  const state = area.open.includes(door) ? "open" : area.later.includes(door) ? "later" : "done";
  const label = state === "open" ? describeDoor(door) : `${describeDoor(door)}, ${text(`door_${state}`)}`;
  const mark = { open: partsOf(door)[2], later: "↻", done: "✓" }[state];
  return html`<button class=${state} aria-label=${label} aria-current=${door === selected} @click=${() => onSelect(door)}>${mark}</button>`;
}
