/** The meetings of a unit: who came to those that were held, and what can be done with the next ones. */

import { Refusal } from "../common/server.js";
import { textsOf } from "../common/words.js";
import { html, nothing } from "../lib/lit-html.js";
import { call, callAll, office, onSubmit, redraw, showDay, showTime } from "../office/office.js";
import { shared } from "../office/share.js";
import { meetingForm } from "./meeting_form.js";

const text = textsOf({
  who_came: ["Vilka kom?", "Who came?"],
  count: ["Antal som kom", "Number who came"],
  members_came: ["De anmälda medlemmarna kom ({count})", "The members who had signed up came ({count})"],
  curious_came: ["De anmälda nyfikna kom ({count})", "The curious people who had signed up came ({count})"],
  grade: ["Hur gick det? 1 till 5", "How did it go? 1 to 5"],
  save: ["Spara", "Save"],
  signed_up: ["Anmälda: {who}", "Signed up: {who}"],
  member: ["1 medlem", "1 member"],
  members: ["{count} medlemmar", "{count} members"],
  prospect: ["1 nyfiken", "1 curious person"],
  prospects: ["{count} nyfikna", "{count} curious people"],
  change: ["Ändra", "Change"],
  share: ["Dela", "Share"],
  cancel: ["Ställ in", "Cancel"],
  missed: ["Blev inte av", "Did not happen"],
  actions: ["Vad vill du göra med {title}?", "What would you like to do with {title}?"],
  inform: [
    "De anmälda får inget meddelande härifrån. Medlemsansvarig har deras nummer.",
    "This page does not notify those who have signed up. The welcome officer has their numbers.",
  ],
  link: ["Med koden eller länken anmäler sig nyfikna till mötet.", "With the code or the link, curious people sign up to the meeting."],
  why: ["Varför blir mötet inte av?", "Why does the meeting not happen?"],
  too_few: ["För få kommer", "Too few people come"],
  no_leader: ["Ingen kan leda det", "Nobody can lead it"],
  no_venue: ["Lokalen saknas", "There is no venue"],
  weather: ["Vädret", "The weather"],
  other: ["Något annat", "Something else"],
  cancel_meeting: ["Ställ in mötet", "Cancel the meeting"],
});

const REASONS = ["too_few", "no_leader", "no_venue", "weather", "other"];

/** The action that is open, and the meeting that it is about. */
const opened = { id: null, action: null };

export const heldMeeting = (meeting) => html`<section>
  <h2>${text("who_came")}</h2>
  <p>${meeting.title} · ${showDay(meeting.starts_at)}</p>
  <form @submit=${onSubmit((values) => reportAttendance(meeting, values))}>
    <div class="fields">
      <label>${text("count")}<input name="count" type="number" inputmode="numeric" min="0" max="100000" required></label>
      <label>${text("grade")}<input name="grade" type="number" inputmode="numeric" min="1" max="5"></label>
    </div>
    ${cameField("members", meeting.signed_up_members)} ${cameField("curious", meeting.signed_up_prospects)}
    <button ?disabled=${office.isBusy}>${text("save")}</button>
  </form>
  ${actions(meeting, ["missed"])}
</section>`;

const cameField = (name, count) =>
  count ? html`<label class="check"><input name=${name} type="checkbox" ?checked=${name === "members"}>${text(`${name}_came`, { count })}</label>` : nothing;

/** Those who had signed up are recorded by id. Everybody who is not a member counts as a guest. */
async function reportAttendance({ id }, { count, grade, members: membersCame, curious }) {
  const list = membersCame || curious ? (await callAll(`/campaign/activities/${id}/signups?status=signed_up`)).items : [];
  const idsOf = (name) => list.map((signup) => signup[name]).filter(Boolean);
  const members = membersCame ? idsOf("member_id") : [];
  const prospects = curious ? idsOf("prospect_id") : [];
  if (members.length + prospects.length > Number(count)) throw new Refusal("", { status: 422, errors: { signups: [] } });
  await call(`/campaign/activities/${id}/attendance`, { members, prospects, guests: Number(count) - members.length });
  if (grade) await call(`/campaign/activities/${id}/evaluation`, { grade: Number(grade) });
}

export const nextMeeting = (meeting) => html`<li>
  <div><strong>${meeting.title}</strong><br><span class="soft">${showTime(meeting.starts_at)}${meeting.place ? ` · ${meeting.place}` : ""}</span></div>
  ${signedUp(meeting)} ${actions(meeting, meeting.open ? ["change", "share", "cancel"] : ["change", "cancel"])}
</li>`;

function signedUp({ signed_up_members: members, signed_up_prospects: prospects }) {
  const who = [counted(members, "member"), counted(prospects, "prospect")].filter(Boolean).join(", ");
  return who ? html`<p>${text("signed_up", { who })}</p>` : nothing;
}

const counted = (count, name) => count && text(count === 1 ? name : `${name}s`, { count });

const isOpen = (meeting, action) => opened.id === meeting.id && opened.action === action;

const actions = (meeting, names) => html`
  <div class="row" role="group" aria-label=${text("actions", { title: meeting.title })}>
    ${names.map((name) => html`<button aria-expanded=${isOpen(meeting, name)} @click=${() => toggle(meeting, name)}>${text(name)}</button>`)}
  </div>
  ${names.filter((name) => isOpen(meeting, name)).map((name) => ACTIONS[name](meeting))}`;

function toggle(meeting, action) {
  Object.assign(opened, isOpen(meeting, action) ? { id: null } : { id: meeting.id, action });
  redraw();
}

const informed = (meeting) =>
  meeting.signed_up_members + meeting.signed_up_prospects ? html`<p>${text("inform")}</p>` : nothing;

function changeForm(meeting) {
  const save = async (values) => {
    await call(`/campaign/activities/${meeting.id}`, values, { method: "PATCH" });
    opened.id = null;
  };
  return html`${informed(meeting)} ${meetingForm(meeting, save)}`;
}

/** Only branches have a public page of their own. For other units, people choose where they live first. */
function sharedLink({ id, unit }) {
  const path = office.session.unit_kind === "branch" ? `/mot-oss/${unit}` : "/mot-oss";
  return shared(`${location.origin}${path}#a=${id}`, text("link"));
}

const cancelForm = (meeting) => html`${informed(meeting)} ${reasonForm(meeting, text("cancel_meeting"))}`;

const missedForm = (meeting) => reasonForm(meeting, text("save"));

function reasonForm(meeting, label) {
  const cancel = ({ reason }) => call(`/campaign/activities/${meeting.id}/cancel`, { reason });
  return html`<form @submit=${onSubmit(cancel)}>
    <label>${text("why")}<select name="reason" required>
      <option value=""></option>
      ${REASONS.map((reason) => html`<option value=${reason}>${text(reason)}</option>`)}
    </select></label>
    <button ?disabled=${office.isBusy}>${label}</button>
  </form>`;
}

const ACTIONS = { change: changeForm, share: sharedLink, cancel: cancelForm, missed: missedForm };
