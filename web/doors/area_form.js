/** The form for a new area, and for changes of one: its name, its doors, and its border on a map. */

import { newId, Refusal } from "../common/server.js";
import { textsOf } from "../common/words.js";
import { html, nothing } from "../lib/lit-html.js";
import { call, office, onSubmit, redraw } from "../office/office.js";
import { availability } from "./availability.js";

const text = textsOf({
  new_area: ["Nytt område", "New area"],
  change: ["Ändra {name}", "Change {name}"],
  name: ["Namn", "Name"],
  name_example: ["Möllevången 2", "Möllevången 2"],
  address: ["Adress eller trappuppgång", "Address or entrance"],
  floors: ["Våningar", "Floors"],
  doors_per_floor: ["Dörrar per våning", "Doors per floor"],
  remove_entrance: ["Ta bort sista porten", "Remove the last entrance"],
  add_entrance: ["En port till", "Another entrance"],
  doors: ["Antal dörrar", "Number of doors"],
  only_number: ["Skriv bara antalet dörrar", "Write the number of doors only"],
  addresses: ["Skriv adresser i stället", "Write addresses instead"],
  by_door: [
    "Rapportera dörr för dörr, så att nästa kväll fortsätter där den här slutade",
    "Report door by door, so that the next evening continues where this one ended",
  ],
  draw: ["Rita på karta", "Draw on a map"],
  about_map: ["Du klarar dig utan karta. Den visar bara var området ligger.", "The map is never necessary. It only shows where the area is."],
  without_map: ["Fortsätt utan karta", "Continue without a map"],
  no_map: ["Kartan kunde inte hämtas. Spara området utan den, eller ladda om sidan.", "The map could not be loaded. Save the area without it, or reload the page."],
  entrances: ["Skriv adressen till varje port, utan namn och nummer till någon.", "Write the address of each entrance, without anybody's name or number."],
  changed_entrances: ["Skriv adresser utan namn och nummer till någon. Våningar och dörrar kan bara ändras innan någon har varit där.", "Write addresses without anybody's name or number. Floors and doors can change only before somebody has been there."],
  save: ["Spara området", "Save the area"],
  cancel: ["Avbryt", "Cancel"],
});

const hasMap = document.querySelector("meta[name=map-tiles]") !== null;

/** The id is that of the next new area, so that saving it again after a lost answer changes nothing. */
const emptyForm = () => ({ id: newId(), area: null, entrances: [{}], isNumber: false, map: null, hasFailed: false });
const state = emptyForm();

function update(changes) {
  Object.assign(state, changes);
  redraw();
}

/** Fills the form with an area that exists. */
export function changeArea(area) {
  const { entrances } = area;
  update({ ...emptyForm(), area, entrances: entrances.length ? entrances : [{}], isNumber: !entrances.length });
  document.querySelector("#area h2").focus();
}

export const areaForm = (areas) => html`<section id="area">
  <h2 tabindex="-1">${state.area ? text("change", state.area) : text("new_area")}</h2>
  <form @submit=${onSubmit(save)}>
    <label>${text("name")}<input name="name" required maxlength="200" placeholder=${text("name_example")} .value=${state.area?.name ?? ""}></label>
    ${state.isNumber ? numberField() : state.entrances.map(entranceFields)}
    <div class="row">${doorButtons()}</div>
    ${state.isNumber ? nothing : modeField()}
    ${hasMap ? borderSection(areas) : nothing}
    <div class="row">
      <button ?disabled=${office.isBusy}>${text("save")}</button>
      ${state.area ? html`<button type="button" class="quiet" @click=${() => update(emptyForm())}>${text("cancel")}</button>` : nothing}
    </div>
  </form>
</section>`;

const numberField = () =>
  html`<label>${text("doors")}<input name="households" type="number" inputmode="numeric" min="1" max="100000" required .value=${state.area?.households ?? ""}></label>`;

const entranceFields = ({ label = "", floors = "", doors = "" }, index) => html`<div class="fields">
  <label>${text("address")}<input name="label${index}" required maxlength="100" .value=${label}></label>
  <label>${text("floors")}<input name="floors${index}" type="number" inputmode="numeric" min="1" max="50" required .value=${floors}></label>
  <label>${text("doors_per_floor")}<input name="doors${index}" type="number" inputmode="numeric" min="1" max="50" required .value=${doors}></label>
</div>`;

const modeField = () =>
  html`<label class="check"><input name="mode" type="checkbox" value="visits" .checked=${state.area?.mode === "visits"}>${text("by_door")}</label>`;

function doorButtons() {
  const { isNumber, entrances, area } = state;
  // Without a map, an area is its addresses.
  const canSwitch = (hasMap || area) && !area?.entrances.length;
  return html`
    ${isNumber ? nothing : html`<button type="button" @click=${() => update({ entrances: [...entrances, {}] })}>${text("add_entrance")}</button>`}
    ${isNumber || entrances.length < 2 ? nothing : html`<button type="button" @click=${() => update({ entrances: entrances.slice(0, -1) })}>${text("remove_entrance")}</button>`}
    ${canSwitch ? html`<button type="button" class="quiet" @click=${() => update({ isNumber: !isNumber })}>${text(isNumber ? "addresses" : "only_number")}</button>` : nothing}`;
}

function borderSection(areas) {
  if (!state.map) {
    return html`
      <div class="row"><button type="button" @click=${() => openMap(areas)}>${text("draw")}</button><span class="soft">${text("about_map")}</span></div>
      ${state.hasFailed ? html`<p class="notice bad" role="alert">${text("no_map")}</p>` : nothing}`;
  }
  return state.map.mapView(html`<button type="button" class="quiet" @click=${() => update({ map: null })}>${text("without_map")}</button>`);
}

const withLabel = (area) => ({ ...area, label: `${area.name} · ${availability(area)}` });

async function openMap(areas) {
  const map = await import("./map.js").catch(() => null);
  update({ map, hasFailed: !map });
  const neighbours = areas.filter(({ id, polygon }) => polygon && id !== state.area?.id);
  map?.show(state.area?.polygon, neighbours.map(withLabel));
}

async function save({ name, households, mode = "tally", ...values }) {
  const entrances = state.entrances.map((_, index) => ({
    label: values[`label${index}`],
    floors: Number(values[`floors${index}`]),
    doors: Number(values[`doors${index}`]),
  }));
  const doors = state.isNumber ? { households: Number(households) } : { entrances, mode };
  const border = state.map ? { polygon: drawnBorder() } : {};
  try {
    await send({ name, ...doors, ...border });
  } catch (error) {
    const crossed = error.more?.area_id && (await call(`/campaign/areas/${error.more.area_id}`));
    if (crossed) state.map.showCrossing(withLabel(crossed));
    throw error;
  }
  Object.assign(state, emptyForm());
}

function drawnBorder() {
  const polygon = state.map.drawnPolygon();
  if (!polygon) throw new Refusal("", { status: 422, title: "no border", errors: { polygon: [] } });
  return polygon;
}

function send(area) {
  if (state.area) return call(`/campaign/areas/${state.area.id}`, area, { method: "PATCH" });
  return call("/campaign/areas", { id: state.id, unit: office.session.unit, ...area });
}

/** What to do about a field that was refused. */
export const areaProblems = {
  polygon: () => state.map.borderProblem(),
  entrances: () => text(state.area ? "changed_entrances" : "entrances"),
};
