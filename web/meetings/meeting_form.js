/** The form of a meeting, to plan or to change it. */

import { textsOf } from "../common/words.js";
import { html, nothing } from "../lib/lit-html.js";
import { dayIn, office, onSubmit } from "../office/office.js";

const text = textsOf({
  title: ["Vad händer?", "What happens?"],
  kind: ["Typ av möte", "Type of meeting"],
  description: ["Mer om mötet", "More about the meeting"],
  place: ["Var", "Where"],
  link: ["Länk till mötet", "Link to the meeting"],
  day: ["Dag", "Day"],
  from: ["Från", "From"],
  to: ["Till", "To"],
  everybody: ["Öppet för alla", "Open to all"],
  reason: ["Varför är mötet stängt?", "Why is the meeting closed?"],
  save: ["Spara", "Save"],
});

/** A form with what is known of the meeting. `save` gets the values as the service wants them. */
export function meetingForm(meeting, save, kinds = []) {
  const isNew = !meeting.starts_at;
  return html`<form @submit=${onSubmit((values) => save(requestOf(meeting, values)))}>
    <label>${text("title")}<input name="title" required maxlength="200" .value=${meeting.title ?? ""}></label>
    ${isNew ? kindField(meeting, kinds) : nothing}
    ${meeting.mode === "remote" ? nothing : html`<label>${text("place")}<input name="place" ?required=${isNew} maxlength="200" .value=${meeting.place ?? ""}></label>`}
    ${meeting.link ? html`<label>${text("link")}<input name="link" type="url" required maxlength="500" .value=${meeting.link}></label>` : nothing}
    <div class="fields">
      <label>${text("day")}<input name="day" type="date" required min=${dayIn()} .value=${dayOf(meeting)}></label>
      <label>${text("from")}<input name="from" type="time" required .value=${timeOf(meeting.starts_at) ?? "18:00"}></label>
      <label>${text("to")}<input name="to" type="time" required .value=${timeOf(meeting.ends_at) ?? "20:00"}></label>
    </div>
    <label>${text("description")}<textarea name="description" maxlength="5000" .value=${meeting.description ?? ""}></textarea></label>
    ${meeting.kind === "decision_meeting" && !isNew ? nothing : openFields(meeting)}
    <button class=${isNew ? "primary" : nothing} ?disabled=${office.isBusy}>${text("save")}</button>
  </form>`;
}

const kindField = (meeting, kinds) => html`<label>${text("kind")}<select name="kind" required>
  ${kinds.map(({ word, label }) => html`<option value=${word} ?selected=${word === (meeting.kind ?? "theme_meeting")}>${label}</option>`)}
</select></label>`;

const openFields = ({ open = true, closed_reason: reason }) => html`
  <label class="check"><input name="open" type="checkbox" ?checked=${open}>${text("everybody")}</label>
  <label class="reason">${text("reason")}<input name="closed_reason" maxlength="200" .value=${reason ?? ""}></label>`;

/** The day of a meeting, or for a new one a day of the wheel's entry that leaves time to invite people. */
function dayOf({ starts_at: start, from = "" }) {
  if (start) return swedish(start).slice(0, 10);
  return from > dayIn(7) ? from : dayIn(7);
}

const timeOf = (instant) => instant && swedish(instant).slice(11, 16);

/** `2026-12-24 18:00:00`, in Sweden. */
const swedish = (instant) => new Date(instant).toLocaleString("sv-SE", { timeZone: "Europe/Stockholm" });

function requestOf(meeting, { day, from, to, open, closed_reason: reason, ...values }) {
  const times = { starts_at: instantOf(day, from), ends_at: instantOf(lastDay(meeting, day), to) };
  if (!meeting.starts_at) return { ...values, ...times, ...(open ? {} : { open: false, closed_reason: reason }) };
  const emptied = { description: null, ...(meeting.mode === "remote" ? {} : { place: null }) };
  const openness = meeting.kind === "decision_meeting" ? {} : { open: Boolean(open), closed_reason: open ? null : (reason ?? null) };
  return { ...emptied, ...values, ...times, ...openness };
}

/** A meeting of several days stays as long when it is moved. */
function lastDay({ starts_at: start, ends_at: end }, day) {
  if (!start) return day;
  const days = Date.parse(swedish(end).slice(0, 10)) - Date.parse(swedish(start).slice(0, 10));
  return new Date(Date.parse(day) + days).toISOString().slice(0, 10);
}

/** The instant of a time in Sweden, whatever the clock of this computer shows. */
function instantOf(day, time) {
  const asUtc = new Date(`${day}T${time}:00Z`);
  const shown = new Date(`${swedish(asUtc).replace(" ", "T")}Z`);
  return new Date(2 * asUtc - shown).toISOString();
}
