/** "What happened?": what came of a call, for each kind of person on the list. */

import { newId } from "../common/server.js";
import { textsOf } from "../common/words.js";
import { html, nothing } from "../lib/lit-html.js";
import { act, call, dayIn, office, onSubmit, redraw } from "../office/office.js";

const text = textsOf({
  what_happened: ["Vad hände?", "What happened?"],
  joined: ["Blev medlem", "Joined"],
  later: ["Inte medlem än", "Not a member yet"],
  declined: ["Tackade nej", "Declined"],
  no_reply: ["Svarade inte", "No reply"],
  spam: ["Skräp", "Spam"],
  discard_anyway: ["Ta bort som skräp? Uppgifterna och anmälningarna till möten försvinner för gott.", "Discard as spam? The details and the sign-ups to meetings are deleted for good."],
  name: ["Namn", "Name"],
  phone: ["Telefon", "Telephone"],
  email: ["E-post", "E-mail"],
  register: ["Registrera medlemmen", "Register the member"],
  offered_introduction: ["Erbjuden introduktion", "Offered the introduction"],
  offered_education: ["Erbjuden medlemsutbildning", "Offered member education"],
  first_task: ["Första uppdraget", "First task"],
  task_title: ["Till exempel: dela ut flygblad", "For example: hand out leaflets"],
  save: ["Spara", "Save"],
  mentor: ["Ge en mentor", "Give a mentor"],
  no_mentor: ["Ingen mentor är ledig", "No mentor is free"],
  will_pay: ["Ska betala", "Will pay"],
  call_later: ["Vill bli uppringd igen", "Wants another call"],
  wants_to_leave: ["Vill lämna", "Wants to leave"],
});

const TRAINING = { introduction: "digital_introduction", education: "member_education" };

/** The person whose form is open, and whether they become a member. */
const opened = { id: null, isJoining: false };

export const missingSteps = (member) =>
  Object.keys(TRAINING).filter((name) => member[name] && !member[name].offered_on && !member[name].completed_on);

export function expand(id) {
  Object.assign(opened, { id, isJoining: false });
  redraw();
}

/** A button, and once it was tapped what can have happened. */
export function outcomeOf(row, mentors) {
  if (opened.id !== row.id) return html`<button class="quiet" @click=${() => expand(row.id)}>${text("what_happened")}</button>`;
  if (row.kind === "lapsing") return feeAnswers(row);
  if (row.kind === "new") return firstSteps(row, mentors);
  return opened.isJoining ? joinForm(row) : wishAnswers(row);
}

/** Saves something, after which the person needs no form. */
const finish = (save) => act(async () => {
  await save();
  opened.id = null;
});

const answers = (buttons) => html`<div class="row" role="group" aria-label=${text("what_happened")}>${buttons}</div>`;

const FEE_ANSWERS = { will_pay: "will_pay", wants_to_leave: "wants_to_leave", later: "call_later", no_reply: "no_reply" };

const feeAnswers = (row) => answers(Object.entries(FEE_ANSWERS).map(([answer, label]) => html`
  <button @click=${() => finish(() => recordFeeCall(row, answer))}>${text(label)}</button>`));

const recordFeeCall = (row, answer) =>
  call(`/membership/members/${row.id}/fee-call`, { called_on: dayIn(), answer }, { method: "PUT" });

const wishAnswers = (row) => answers(html`
  <button @click=${beginJoin}>${text("joined")}</button>
  ${["later", "declined"].map((answer) => html`<button @click=${() => finish(() => ask(row, answer))}>${text(answer)}</button>`)}
  <button @click=${() => finish(() => ask(row, null))}>${text("no_reply")}</button>
  ${row.wishes.length ? html`<button @click=${() => discard(row)}>${text("spam")}</button>` : nothing}`);

function discard({ id }) {
  if (confirm(text("discard_anyway"))) finish(() => call(`/membership/prospects/${id}/discard`, {}));
}

const ask = (row, answer) =>
  call(`/membership/prospects/${row.id}/asks`, { id: newId(), asked_on: dayIn(), by: office.session.subject, answer });

function beginJoin() {
  opened.isJoining = true;
  redraw();
}

const joinForm = (row) => html`<form @submit=${onSubmit((values) => join(row, values))}>
  <label>${text("name")}<input name="name" required maxlength="200" .value=${row.contact?.name ?? ""}></label>
  <label>${text("phone")}<input name="phone" type="tel" .value=${row.contact?.phone ?? ""}></label>
  <label>${text("email")}<input name="email" type="email" .value=${row.contact?.email ?? ""}></label>
  <button ?disabled=${office.isBusy}>${text("register")}</button>
</form>`;

async function join(row, values) {
  const member = { id: newId(), unit: row.unit, joined_on: dayIn(), source: row.source, prospect_id: row.id };
  await call("/membership/members", { ...member, ...values });
  opened.id = null;
}

const firstSteps = (row, mentors) => html`
  ${answers(html`
    ${missingSteps(row).map((name) => html`<button @click=${() => act(() => offer(row, name))}>${text(`offered_${name}`)}</button>`)}
    ${mentors.length ? html`<button @click=${() => act(() => giveMentor(row, mentors[0]))}>${text("mentor")}</button>` : html`<span class="soft">${text("no_mentor")}</span>`}`)}
  <form @submit=${onSubmit(({ title }) => giveTask(row, title))}>
    <label>${text("first_task")}<input name="title" maxlength="80" required placeholder=${text("task_title")}></label>
    <button ?disabled=${office.isBusy}>${text("save")}</button>
  </form>`;

const offer = (row, name) =>
  call("/training/offers", { id: newId(), member_id: row.id, kind: TRAINING[name], offered_on: dayIn() });

const giveTask = (row, title) =>
  call("/membership/assignments", { id: newId(), member_id: row.id, unit: row.unit, role: "local", title, started_on: dayIn() });

const giveMentor = (row, mentor_id) =>
  call("/membership/mentorships", { id: newId(), mentor_id, mentee_id: row.id, unit: row.unit, started_on: dayIn() });
