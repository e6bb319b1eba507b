/** The doors of an entrance, floor by floor, where each door is reported. The phone keeps no names. */

import { doorState } from "../../canvass/changes.js";
import { html, nothing } from "../../lib/lit-html/lit-html.js";
import { t } from "../../texts/volunteer/index.js";

/**
 * @import { Area } from "../../canvass/types.js"
 * @typedef {(door: string) => void} OnSelect
 */

/**
 * `2.3.1` is the first door on the third floor of the second entrance.
 * @param {string} door
 */
const partsOf = (door) => door.split(".").map(Number);
/**
 * `2.3.1` gives `2.3`.
 * @param {string} door
 */
const floorOf = (door) => door.slice(0, door.lastIndexOf("."));
/** @param {number} length */
const range = (length) => Array.from({ length }, (_, index) => index + 1);

/**
 * The doors on each floor of an entrance: `doors` on every floor, unless `doors_by_floor` has a number for each.
 * @param {Campaign["Entrance"]} entrance
 * @param {number} number
 */
const floorsOf = ({ floors, doors, doors_by_floor }, number) =>
  range(floors ?? 0).map((floor) =>
    range(doors_by_floor?.[floor - 1] ?? doors ?? 0).map((door) => `${number}.${floor}.${door}`),
  );

/**
 * The server lists only the next doors to visit, each with the `round` of its last visit. One from this round is to
 * come back to (`later`), and the others are `open`. Doors of no entrance, which other tools may have listed, are left out.
 * @param {Campaign["HeldAreaResponse"]} held
 */
export function doorsLeft({ doors, round, entrances }) {
  const all = new Set(entrances.flatMap((entrance, index) => floorsOf(entrance, index + 1).flat()));
  const listed = doors.filter((listedDoor) => all.has(listedDoor.door));
  return {
    door_count: all.size,
    open: listed.filter((listedDoor) => listedDoor.round !== round).map((listedDoor) => listedDoor.door),
    later: listed.filter((listedDoor) => listedDoor.round === round).map((listedDoor) => listedDoor.door),
  };
}

/**
 * Whether a tap can change the door. Once a door is done, only the phone that reported it can correct it.
 * @param {Area} area
 * @param {string} door
 */
const isReportable = (area, door) => doorState(area, door) !== "done" || door in area.reports;

/**
 * The door that the volunteer has chosen, or else the next one.
 * @param {Area} area
 * @returns {string | undefined}
 */
const doorInView = ({ selected, open, later }) => selected ?? open[0] ?? later[0];

/**
 * The door that the outcome buttons report, if any.
 * @param {Area} area
 */
export function selectedDoor(area) {
  const door = doorInView(area);
  return door && isReportable(area, door) ? door : undefined;
}

/**
 * The selected door's outcome, if this phone reported it and knows it. It knows only the doors to come back to.
 * @param {Area} area
 */
export function ownOutcome(area) {
  const door = selectedDoor(area) ?? "";
  return door in area.reports && area.later.includes(door) ? "return_later" : null;
}

/** @param {string} door */
export function describeDoor(door) {
  const [, floor, number] = partsOf(door);
  return t("stairwell.door", { floor, door: number });
}

/**
 * The entrance of the selected door. When all doors are done, it is that of the last report, which may need correcting.
 * @param {Area} area
 * @param {OnSelect} onSelect
 * @param {(doors: string[]) => void} onFloorDone gets all open doors of a floor
 */
export function entrance(area, onSelect, onFloorDone) {
  const isAllDone = !area.open.length && !area.later.length;
  const allDone = isAllDone ? html`<p role="status">${t("stairwell.all_done")}</p>` : nothing;
  const selected = doorInView(area) ?? Object.keys(area.reports).at(-1);
  if (!selected) return allDone;
  const [number, floor] = partsOf(selected);
  const { label } = area.entrances[number - 1];
  const floors = floorsOf(area.entrances[number - 1], number).filter((doors) => doors.length);
  const openOnFloor = area.open.filter((door) => floorOf(door) === floorOf(selected));
  const rows = floors.map(
    (doors) => html`<li><span>${t("stairwell.floor", { floor: partsOf(doors[0])[1] })}</span>
      ${doors.map((door) => renderDoorButton(area, door, onSelect))}</li>`,
  );
  const wholeFloor = html`<button class="quiet" @click=${() => onFloorDone(openOnFloor)}
    >${t("stairwell.whole_floor", { floor })}</button>`;
  return html`${area.entrances.length > 1 ? renderEntrancePicker(area, number, onSelect) : html`<h3>${label}</h3>`}
    <ol class="floors">${rows}</ol>
    ${openOnFloor.length > 1 ? wholeFloor : nothing}
    ${allDone}`;
}

/**
 * @param {Area} area
 * @param {number} number
 * @param {OnSelect} onSelect
 */
function renderEntrancePicker(area, number, onSelect) {
  /** @param {{target: HTMLSelectElement}} event */
  const choose = ({ target }) => {
    const doors = floorsOf(area.entrances[target.selectedIndex], target.selectedIndex + 1).flat();
    onSelect([...area.open, ...area.later].find((door) => doors.includes(door)) ?? doors[0]);
  };
  const options = area.entrances.map(
    ({ label }, index) => html`<option value=${index + 1} .selected=${index + 1 === number}>${label}</option>`,
  );
  return html`<label class="field">${t("stairwell.entrance")} <select @change=${choose}>${options}</select></label>`;
}

/**
 * @param {Area} area
 * @param {string} door
 * @param {OnSelect} onSelect
 */
function renderDoorButton(area, door, onSelect) {
  const state = doorState(area, door);
  const label = state === "open" ? describeDoor(door) : `${describeDoor(door)}, ${t(`door.${state}`)}`;
  const mark = { open: partsOf(door)[2], later: "↻", done: "✓" }[state];
  return html`<button class=${state} aria-label=${label} aria-current=${door === selectedDoor(area)}
    ?disabled=${!isReportable(area, door)} @click=${() => onSelect(door)}>${mark}</button>`;
}
