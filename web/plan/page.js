/** The page of programme officers: what was held, what comes, and what the year still asks for. */

import { newId } from "../common/server.js";
import { currentLanguage, textsOf } from "../common/words.js";
import { html, nothing } from "../lib/lit-html.js";
import { act, call, callAll, dayIn, longList, office, open, redraw, showDay } from "../office/office.js";
import { shared } from "../office/share.js";
import { meetingForm } from "./meeting_form.js";
import { heldMeeting, nextMeeting } from "./meetings.js";

const text = textsOf({
  upcoming: ["Kommande möten", "Upcoming meetings"],
  nothing_planned: ["Inget är planerat.", "Nothing is planned."],
  plan_meeting: ["Planera ett möte", "Plan a meeting"],
  calendar: ["Få mötena i din kalender", "Get the meetings in your calendar"],
  calendar_use: [
    "Lägg till adressen i ditt kalenderprogram. Den visas bara nu, och alla som har den kan läsa kalendern.",
    "Add the address to your calendar program. It is shown only now, and everybody who has it can read the calendar.",
  ],
  wheel: ["I årshjulet nu", "In the wheel now"],
  no_wheel: ["Årshjulet har inget mer för den här tiden.", "The wheel has nothing more for this time."],
  cancel: ["Avbryt", "Cancel"],
  until: ["till {day}", "until {day}"],
  plan: ["Planera", "Plan"],
  left: ["Kvar att göra i år", "Left to do this year"],
  all_done: ["Allt som partiet har lovat är gjort.", "All that the party undertook is done."],
  done: ["Gjort", "Done"],
  by_itself: ["Bockas av automatiskt.", "Ticked off automatically."],
});

const AHEAD_DAYS = 60;
const state = { held: [], upcoming: [], entries: [], commitments: [], kinds: [], planned: null, calendar: null };

async function load({ unit }) {
  const activities = await callAll(`/campaign/activities?unit=${unit}&status=planned&from=${dayIn(-60)}`);
  const own = activities.items.filter((activity) => activity.unit === unit);
  const isOver = (activity) => Date.parse(activity.ends_at) < Date.now();
  Object.assign(state, { held: own.filter(isOver), upcoming: own.filter((each) => !isOver(each)) });
  state.kinds = (await callAll("/campaign/activity-kinds")).items;
  state.entries = await entriesInTime(unit);
  const { items } = await call(`/membership/commitments?unit=${unit}`);
  state.commitments = items.filter((commitment) => commitment.own && !commitment.fulfilled_on);
}

/** The wheel's entries of these weeks for which the unit has no activity: the earliest of each template. */
async function entriesInTime(unit) {
  const wheels = (await callAll(`/campaign/wheels?unit=${unit}`)).items;
  const current = wheels.filter((wheel) => wheel.published_at && wheel.starts_on <= dayIn() && wheel.ends_on >= dayIn());
  const whole = [];
  for (const wheel of current) whole.push(...(await call(`/campaign/wheels/${wheel.id}?unit=${unit}`)).entries);
  const isNow = (entry) => entry.from <= dayIn(AHEAD_DAYS) && entry.to >= dayIn();
  const due = whole.filter((entry) => isNow(entry) && !entry.dropped && !entry.withdrawn_at && !entry.planned && !entry.held);
  due.sort((one, other) => one.from.localeCompare(other.from));
  const isSame = (one, other) => one.template_id === other.template_id && one.title === other.title;
  return due.filter((entry) => entry === due.find((other) => isSame(entry, other)));
}

const view = () => html`
  ${state.held.map(heldMeeting)}
  <section>
    <h1>${text("upcoming")}</h1>
    ${state.upcoming.length ? longList("meetings", state.upcoming, nextMeeting) : html`<p>${text("nothing_planned")}</p>`}
    ${state.planned === "new" ? planForm({}) : html`<button class="primary" @click=${() => plan("new")}>${text("plan_meeting")}</button>`}
    ${state.calendar ? shared(state.calendar, text("calendar_use")) : html`<button class="quiet" @click=${() => act(addCalendar, false)}>${text("calendar")}</button>`}
  </section>
  <section>
    <h2>${text("wheel")}</h2>
    ${state.entries.length ? html`<ul class="rows">${state.entries.map(entryRow)}</ul>` : html`<p>${text("no_wheel")}</p>`}
  </section>
  <section>
    <h2>${text("left")}</h2>
    ${state.commitments.length ? html`<ul class="rows">${state.commitments.map(commitmentRow)}</ul>` : html`<p>${text("all_done")}</p>`}
  </section>`;

/** The calendar has the meetings that are open to all, and the wheel. */
async function addCalendar() {
  const { address } = await call(`/campaign/units/${office.session.unit}/calendar`, { id: newId() });
  state.calendar = `${location.origin}${address}`;
}

function plan(what) {
  state.planned = what;
  redraw();
}

const entryRow = (entry) => html`<li>
  <div class="head">
    <div><strong>${entry.title}</strong><br><span class="soft">${text("until", { day: showDay(entry.to) })}</span></div>
    ${state.planned === entry.id ? nothing : html`<button @click=${() => plan(entry.id)}>${text("plan")}</button>`}
  </div>
  ${state.planned === entry.id ? planForm(entry) : nothing}
</li>`;

const planForm = (entry) => html`${meetingForm(entry, (values) => saveMeeting(entry, values), state.kinds)}
  <button class="quiet" @click=${() => plan(null)}>${text("cancel")}</button>`;

async function saveMeeting({ id: entry_id = null }, values) {
  await call("/campaign/activities", { id: newId(), unit: office.session.unit, mode: "physical", entry_id, ...values });
  state.planned = null;
}

function commitmentRow(commitment) {
  const inSwedish = currentLanguage() === "sv";
  const facts = inSwedish ? commitment.fulfilled_by_sv : commitment.fulfilled_by;
  return html`<li class="head">
    <div>${capitalise(inSwedish ? commitment.undertaking_sv : commitment.undertaking)}${facts ? html`<br><span class="soft">${text("by_itself")}</span>` : nothing}</div>
    ${facts ? nothing : html`<button @click=${() => act(() => fulfil(commitment))}>${text("done")}</button>`}
  </li>`;
}

const capitalise = (sentence) => sentence[0].toUpperCase() + sentence.slice(1);

const fulfil = ({ key }) => call(`/membership/units/${office.session.unit}/commitments/${key}`, { fulfilled_on: dayIn() });

const problems = {
  closed_reason: ["Skriv varför mötet är stängt, eller öppna det för alla.", "Write why the meeting is closed, or open it to all."],
  open: ["Skriv varför mötet är stängt, eller öppna det för alla.", "Write why the meeting is closed, or open it to all."],
  starts_at: ["Välj en tid som inte har varit.", "Choose a time that is not over."],
  ends_at: ["Mötet måste sluta efter att det börjar.", "The meeting must end after it begins."],
  title: ["Skriv vad som händer, utan namn och nummer.", "Write what happens, without names and numbers."],
  place: ["Skriv platsen, utan namn och nummer till någon.", "Write the place, without anybody's name or number."],
  description: ["Beskriv mötet utan telefonnummer och e-post.", "Describe the meeting without telephone numbers and e-mail addresses."],
  link: ["Skriv hela länken, med https:// först.", "Write the whole link, beginning with https://."],
  signups: ["Fler var anmälda än som kom. Ta bort bocken vid de anmälda.", "More had signed up than came. Clear the box of those who had signed up."],
  guests: ["Antalet är för stort.", "The number is too large."],
};

await open({ name: "plan", load, view, problems });
