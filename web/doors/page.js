/** The page for areas: an evening at the doors, who has which area, and new areas. */

import { newId } from "../common/server.js";
import { formatEnd, textsOf } from "../common/words.js";
import { html, nothing } from "../lib/lit-html.js";
import { act, call, callAll, longList, office, onSubmit, open, reload } from "../office/office.js";
import { accessAddress, shared } from "../office/share.js";
import { areaForm, areaProblems, changeArea } from "./area_form.js";
import { availability } from "./availability.js";

const text = textsOf({
  start_evening: ["Starta kvällen", "Start the evening"],
  about_evening: ["Alla som skannar koden får ett eget område.", "Everybody who scans the code gets an area of their own."],
  until: ["Slutar klockan", "Ends at"],
  phones: ["Högsta antal telefoner", "Maximum number of phones"],
  no_free_area: ["Inget område är ledigt. Ta tillbaka ett eller lägg till ett nytt.", "No area is free. Take one back or add a new one."],
  new_code: ["Visa en ny kod", "Show a new code"],
  evening: ["Kvällen", "The evening"],
  evening_until: ["Kvällen slutar {time}", "The evening ends {time}"],
  no_phones: ["Ingen har skannat koden än.", "Nobody has scanned the code yet."],
  phone: ["Telefon {number}", "Phone {number}"],
  without_area: ["har inget område", "has no area"],
  areas: ["Områden", "Areas"],
  no_areas: ["Skriv adresserna till det första området.", "Write the addresses of the first area."],
  round: ["omgång {round}", "round {round}"],
  change: ["Ändra", "Change"],
  doors: ["{count} dörrar", "{count} doors"],
  doors_done: ["{doors} dörrar och {conversations} samtal i omgång {round}", "{doors} doors and {conversations} conversations in round {round}"],
  take_back: ["Ta tillbaka", "Take back"],
  next_round: ["Börja nästa omgång", "Begin the next round"],
});

const FOLLOW_MS = 20_000;
const state = { areas: [], progress: null, devices: [], evening: null, key: null };

async function load({ unit }) {
  state.areas = (await callAll(`/campaign/areas?unit=${unit}`)).items;
  state.progress = await call(`/campaign/areas/progress?unit=${unit}`);
  const links = (await callAll(`/access/links?unit=${unit}&open=true`)).items;
  const isEvening = (link) => link.unit === unit && link.role === "volunteer" && link.devices > 1;
  const evenings = new Set(links.filter(isEvening).map((link) => link.id));
  state.evening = links.find(isEvening);
  const devices = evenings.size ? (await callAll(`/access/sessions?unit=${unit}`)).items : [];
  state.devices = devices.filter((device) => evenings.has(device.link_id) && device.state === "open");
}

const view = () => html`${state.evening ? eveningSection(state.evening) : startForm()} ${areasSection()} ${areaForm(state.areas)}`;

const hasFreeArea = () => state.areas.some((area) => !area.assignment);

const startForm = () => html`<section>
  <h1>${text("start_evening")}</h1>
  <p>${text(hasFreeArea() ? "about_evening" : "no_free_area")}</p>
  <form @submit=${onSubmit(startEvening)}>
    <div class="fields">
      <label>${text("until")}<input name="until" type="time" required .value=${"21:00"}></label>
      <label>${text("phones")}<input name="devices" type="number" inputmode="numeric" min="2" max="500" required .value=${"50"}></label>
    </div>
    <button class="primary" ?disabled=${office.isBusy}>${text("start_evening")}</button>
  </form>
</section>`;

const MAX_PHONES = 50;

function startEvening({ until, devices }) {
  const [hours, minutes] = until.split(":");
  const end = new Date();
  end.setHours(hours, minutes, 0, 0);
  if (end <= new Date()) end.setDate(end.getDate() + 1);
  return addCode(end.toISOString(), Number(devices));
}

/** A code can be shown only while this page is open: nobody stores it. */
async function addCode(until, devices = MAX_PHONES) {
  const link = { id: newId(), role: "volunteer", unit: office.session.unit, until, devices };
  state.key = (await call("/access/links", { ...link, label: text("evening") })).key;
}

const eveningSection = ({ until }) => html`<section>
  <h1>${text("evening_until", { time: formatEnd(until) })}</h1>
  ${state.key ? shared(accessAddress(state.key)) : html`<button @click=${() => act(() => addCode(until))}>${text("new_code")}</button>`}
  ${hasFreeArea() ? nothing : html`<p class="notice bad">${text("no_free_area")}</p>`}
  ${state.progress ? progressLine(state.progress) : nothing}
  ${state.devices.length ? longList("phones", state.devices, deviceRow) : html`<p>${text("no_phones")}</p>`}
</section>`;

function progressLine({ rounds }) {
  const latest = rounds.at(-1);
  return latest ? html`<p role="status">${text("doors_done", latest)}</p>` : nothing;
}

function deviceRow({ subject }, index) {
  const area = state.areas.find((each) => each.assignment?.assignee === subject);
  return html`<li class="head">
    <div>${text("phone", { number: state.devices.length - index })} · ${area ? area.name : text("without_area")}</div>
    ${area ? takeBackButton(area) : nothing}
  </li>`;
}

const takeBackButton = (area) => html`<button @click=${() => act(() => takeBack(area))}>${text("take_back")}</button>`;

const takeBack = ({ id, assignment }) => call(`/campaign/areas/${id}/release`, { assignment_id: assignment.id });

const areasSection = () => html`<section>
  <h2>${text("areas")}</h2>
  ${state.areas.length ? longList("areas", state.areas, areaRow) : html`<p>${text("no_areas")}</p>`}
</section>`;

function areaRow(area) {
  const { name, households, round, assignment } = area;
  return html`<li class="head wraps">
    <div><strong>${name}</strong><br><span class="soft">${availability(area)} · ${text("doors", { count: households })} · ${text("round", { round })}</span></div>
    <div class="row">
      <button class="quiet" aria-label=${`${text("change")} ${name}`} @click=${() => changeArea(area)}>${text("change")}</button>
      ${assignment ? takeBackButton(area) : html`<button class="quiet" @click=${() => act(() => beginRound(area))}>${text("next_round")}</button>`}
    </div>
  </li>`;
}

const beginRound = ({ id, round }) => call(`/campaign/areas/${id}/rounds`, { round: round + 1 });

const problems = {
  until: ["Välj en tid inom ett dygn.", "Choose a time within a day."],
  name: ["Skriv områdets namn, utan namn och nummer till någon.", "Write the name of the area, without anybody's name or number."],
  ...areaProblems,
  round: ["Någon har redan börjat nästa omgång.", "Somebody has begun the next round already."],
};

await open({ name: "areas", load, view, problems });
setInterval(() => state.evening && !document.hidden && !office.isBusy && reload(), FOLLOW_MS);
