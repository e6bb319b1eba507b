/**
 * The grid of doors, floor by floor, in which a door-knocking volunteer selects the door to report. The volunteer's
 * *area* has building entrances, and the grid shows one at a time.
 *
 * A door is identified by its position: "2.3.1" is entrance 2, floor 3, door 1. Its state is "open" (not knocked on
 * yet), "later" (to come back to) or "done". `area.open` and `area.later` list the first two kinds. `area.reports` has
 * the id of this phone's report for each door that it has reported, but for privacy not what happened there.
 */

import { doorState } from "../../canvass/changes.js";
import { html, nothing } from "../../lib/lit-html/lit-html.js";
import { t } from "../../texts/volunteer/index.js";

/**
 * @import { Area } from "../../canvass/types.js"
 * @typedef {(door: string) => void} OnSelect
 */

/** @param {string} door */
function parseDoor(door) {
  const [entranceNumber, floor, doorNumber] = door.split(".").map(Number);
  return { entranceNumber, floor, doorNumber };
}

/**
 * "2.3.1" gives "2.3".
 * @param {string} door
 */
const floorId = (door) => door.slice(0, door.lastIndexOf("."));

/** @param {number} length */
const oneTo = (length) => Array.from({ length }, (_, index) => index + 1);

/**
 * Returns an entrance's doors with a row for each floor, such as `[["2.1.1", "2.1.2"], ["2.2.1", "2.2.2"]]`.
 * @param {Campaign["Entrance"]} entrance It has one number of doors for all floors, or one for each floor.
 * @param {number} entranceNumber
 */
function doorGrid({ floors: floorCount, doors: doorsPerFloor, doors_by_floor: doorsByFloor }, entranceNumber) {
  return oneTo(floorCount ?? 0).map((floor) => {
    const doorCount = doorsByFloor?.[floor - 1] ?? doorsPerFloor ?? 0;
    return oneTo(doorCount).map((doorNumber) => `${entranceNumber}.${floor}.${doorNumber}`);
  });
}

/**
 * Sorts the doors of an area that has come from the server into `open` and `later`.
 *
 * A *round* is one pass through the area, which can take several volunteers. The server lists the doors that are not
 * done in the current round, each with the round of its last visit. So a listed door that has been visited in the
 * current round is one to come back to.
 * @param {Campaign["HeldAreaResponse"]} response
 */
export function doorsLeft({ doors: unfinishedDoors, round: currentRound, entrances }) {
  const allDoors = new Set(entrances.flatMap((entrance, index) => doorGrid(entrance, index + 1).flat()));
  // Other clients of the API may have added doors that belong to no entrance, and the grid cannot show those.
  const doorsInGrid = unfinishedDoors.filter(({ door }) => allDoors.has(door));
  return {
    door_count: allDoors.size,
    open: doorsInGrid.filter(({ round }) => round !== currentRound).map(({ door }) => door),
    later: doorsInGrid.filter(({ round }) => round === currentRound).map(({ door }) => door),
  };
}

/**
 * Returns whether the volunteer can report the door. Once it is done, only the phone that reported it can correct it.
 * @param {Area} area
 * @param {string} door
 */
const isReportable = (area, door) => doorState(area, door) !== "done" || door in area.reports;

/**
 * Returns the door that the volunteer has chosen, or else the next one to knock on.
 * @param {Area} area
 * @returns {string | undefined}
 */
const doorInView = ({ selected, open, later }) => selected ?? open[0] ?? later[0];

/**
 * Returns the door that the outcome buttons ("Conversation", "No answer" and so on) would report, if any.
 * @param {Area} area
 */
export function selectedDoor(area) {
  const door = doorInView(area);
  return door && isReportable(area, door) ? door : undefined;
}

/**
 * Returns the outcome that this phone has reported for the selected door, or null if unknown. The area has no outcomes,
 * so only "return_later" can be known, from the door's state.
 * @param {Area} area
 */
export function knownOutcomeOfSelectedDoor(area) {
  const door = selectedDoor(area) ?? "";
  return door in area.reports && area.later.includes(door) ? "return_later" : null;
}

/** @param {string} door */
function describeDoor(door) {
  const { floor, doorNumber } = parseDoor(door);
  return t("stairwell.door", { floor, door: doorNumber });
}

/**
 * Says where a door is, also while another entrance is shown. A house with one door needs only its address.
 * @param {Area} area
 * @param {string} door
 */
export function describePlace({ entrances }, door) {
  const { entranceNumber } = parseDoor(door);
  const entrance = entrances[entranceNumber - 1];
  if (doorGrid(entrance, entranceNumber).flat().length === 1) return entrance.label;
  return entrances.length > 1 ? `${entrance.label} – ${describeDoor(door)}` : describeDoor(door);
}

/**
 * Renders the entrance of the door in view. When all doors are done, it keeps showing that of the last report, which
 * may need correcting.
 * @param {Area} area
 * @param {OnSelect} onSelect
 * @param {(doors: string[]) => void} onNoAnswerOnFloor Reports "no answer" for all open doors of a floor.
 */
export function renderEntrance(area, onSelect, onNoAnswerOnFloor) {
  const isAllDone = !area.open.length && !area.later.length;
  const allDoneMessage = isAllDone ? html`<p role="status">${t("stairwell.all_done")}</p>` : nothing;
  const lastReportedDoor = Object.keys(area.reports).at(-1);
  const currentDoor = doorInView(area) ?? lastReportedDoor;
  if (!currentDoor) return allDoneMessage;

  const { entranceNumber, floor } = parseDoor(currentDoor);
  const entrance = area.entrances[entranceNumber - 1];
  const heading =
    area.entrances.length > 1 ? renderEntrancePicker(area, entranceNumber, onSelect) : html`<h3>${entrance.label}</h3>`;
  const floorsWithDoors = doorGrid(entrance, entranceNumber).filter((doors) => doors.length);
  const rows = floorsWithDoors.map(
    (doors) => html`<li><span>${t("stairwell.floor", { floor: parseDoor(doors[0]).floor })}</span>
      ${doors.map((door) => renderDoorButton(area, door, onSelect))}</li>`,
  );
  const openOnFloor = area.open.filter((door) => floorId(door) === floorId(currentDoor));
  const wholeFloorButton = html`<button class="quiet" @click=${() => onNoAnswerOnFloor(openOnFloor)}
    >${t("stairwell.whole_floor", { floor })}</button>`;
  return html`${heading}
    <ol class="floors">${rows}</ol>
    ${openOnFloor.length > 1 ? wholeFloorButton : nothing}
    ${allDoneMessage}`;
}

/**
 * Renders the choice of entrance. Choosing one selects its first door that is not done, or else its first door.
 * @param {Area} area
 * @param {number} shownNumber The number of the entrance that is shown.
 * @param {OnSelect} onSelect
 */
function renderEntrancePicker(area, shownNumber, onSelect) {
  /** @param {{target: HTMLSelectElement}} event */
  const onChange = ({ target: { selectedIndex } }) => {
    const doors = doorGrid(area.entrances[selectedIndex], selectedIndex + 1).flat();
    const firstUnfinished = [...area.open, ...area.later].find((door) => doors.includes(door));
    onSelect(firstUnfinished ?? doors[0]);
  };
  const options = area.entrances.map(({ label }, index) => {
    const hasLaterDoor = area.later.some((door) => parseDoor(door).entranceNumber === index + 1);
    const text = hasLaterDoor ? `↻ ${label}, ${t("door.later")}` : label;
    return html`<option value=${index + 1} .selected=${index + 1 === shownNumber}>${text}</option>`;
  });
  return html`<label class="field">${t("stairwell.entrance")} <select @change=${onChange}>${options}</select></label>`;
}

/**
 * @param {Area} area
 * @param {string} door
 * @param {OnSelect} onSelect
 */
function renderDoorButton(area, door, onSelect) {
  const state = doorState(area, door);
  const label = state === "open" ? describeDoor(door) : `${describeDoor(door)}, ${t(`door.${state}`)}`;
  const symbolByState = { open: parseDoor(door).doorNumber, later: "↻", done: "✓" };
  return html`<button class=${state} aria-label=${label} aria-current=${door === selectedDoor(area)}
    ?disabled=${!isReportable(area, door)} @click=${() => onSelect(door)}>${symbolByState[state]}</button>`;
}
