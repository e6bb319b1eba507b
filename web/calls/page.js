/** The page of welcome officers: whom to call today, and what came of it. */

import { textsOf } from "../common/words.js";
import { html, nothing } from "../lib/lit-html.js";
import { act, call, callAll, dayIn, longList, mailLink, open, showDay, showTime, telephoneLink } from "../office/office.js";
import { expand, missingSteps, outcomeOf } from "./outcomes.js";
import { spamSection } from "./spam.js";

const text = textsOf({
  who_called: ["Vem ringde?", "Who called?"],
  name_or_number: ["Namn, telefon eller e-post", "Name, telephone or e-mail"],
  search: ["Sök", "Search"],
  nobody_found: ["Ingen i {unit} har det. Prova början av namnet, minst två bokstäver.", "Nobody in {unit} has this. Try the start of the name, at least two letters."],
  more_found: ["Fler passar än de som visas. Skriv mer av namnet.", "More people fit than are shown. Type more of the name."],
  declined: ["har tackat nej", "has declined"],
  member: ["medlem", "member"],
  left: ["har lämnat", "has left"],
  today: ["Ring i dag", "Call today"],
  nobody: ["Ingen väntar på dig.", "Nobody is waiting for you."],
  logged: ["Varje gång namn visas här noteras det hos personen.", "Each time names are shown here, it is noted with the person."],
  call: ["Ring", "Call"],
  write: ["Skriv", "Write"],
  no_contact: ["Inga kontaktuppgifter", "No contact details"],
  unnamed: ["Namn saknas", "No name"],
  join: ["vill bli medlem", "wants to join"],
  come: ["vill komma på ett möte", "wants to come to a meeting"],
  come_to: ["vill komma på {title}, {time}", "wants to come to {title}, {time}"],
  came_to: ["ville komma på {title}, {time}", "wanted to come to {title}, {time}"],
  cancelled: ["ville komma på {title}, som är inställt", "wanted to come to {title}, which is cancelled"],
  know_more: ["vill veta mer", "wants to know more"],
  prospect: ["är intresserad", "is curious"],
  since: ["sedan {day}", "since {day}"],
  asked: ["uppringd {day}", "called {day}"],
  new_member: ["ny medlem {day}", "joined {day}"],
  lacks: ["saknar {what}", "lacks {what}"],
  introduction: ["introduktion", "introduction"],
  education: ["medlemsutbildning", "member education"],
  lapsing: ["avgiften går ut {day}", "the fee runs out on {day}"],
  lapsed: ["avgiften gick ut {day}", "the fee ran out on {day}"],
  called_today: ["Uppringda i dag", "Called today"],
  said_will_pay: ["uppringd {day}: ska betala", "called {day}: will pay"],
  said_later: ["uppringd {day}: ring igen", "called {day}: call again"],
  said_no_reply: ["uppringd {day}: svarade inte", "called {day}: no reply"],
  said_wants_to_leave: ["uppringd {day}: vill lämna partiet", "called {day}: wants to leave the party"],
  end_membership: [
    "Be den som sköter medlemsregistret att avsluta medlemskapet. Sedan försvinner raden.",
    "Ask whoever manages the register of members to end the membership. The row then disappears.",
  ],
});

/** Written to the access log of each person who is shown, who can read it. */
const PURPOSE = "Samtal med nya och intresserade";

const state = { rows: [], calledToday: [], found: null, isTruncated: false, mentors: [] };

const read = (path, unit, more = "") => callAll(`/membership/${path}?unit=${unit}${more}`, { purpose: PURPOSE });

async function load({ unit }) {
  const [prospects, welcome, lapsing] = [await read("prospects", unit), await read("welcome", unit), await read("lapsing", unit, "&to_call=true")];
  const meetings = await readMeetings(prospects.items);
  state.mentors = welcome.mentor_ids;
  const rows = [
    ...prospects.items.map((prospect) => prospectRow(prospect, meetings)),
    ...welcome.items.filter(lacksSomething).map((member) => ({ id: member.member_id, kind: "new", ...member })),
    ...lapsing.items.map((member) => ({ id: member.id, kind: "lapsing", ...member })),
  ].sort((one, other) => newJoinWish(other).localeCompare(newJoinWish(one)) || urgency(one).localeCompare(urgency(other)));
  state.rows = rows.filter((row) => !wasCalledToday(row));
  state.calledToday = rows.filter(wasCalledToday);
}

/** The meetings that curious people say they come to, by id. */
async function readMeetings(prospects) {
  const ids = new Set(prospects.flatMap(({ wishes }) => wishes.map(meetingId)).filter(Boolean));
  return new Map(await Promise.all([...ids].map(async (id) => [id, await readMeeting(id)])));
}

const meetingId = ({ wish, activity_id: id }) => (wish === "come" ? id : null);

function prospectRow(prospect, meetings) {
  const wishes = prospect.wishes.map((wish) => ({ ...wish, meeting: meetings.get(meetingId(wish)) }));
  return { ...prospect, kind: "prospect", wishes };
}

/** A meeting, unless there is none, or it was held by a unit whose meetings the officer cannot read. */
async function readMeeting(id) {
  try {
    return await call(`/campaign/activities/${id}`);
  } catch (error) {
    if (error.status === 403 || error.status === 404) return undefined;
    throw error;
  }
}

const isOver = ({ ends_at: end }) => Date.parse(end) < Date.now();

/** Training opens what a member is owed a moment after the join. Until then, the member must not leave the list. */
const hasJustJoined = (member) => member.joined_on === dayIn() && !member.introduction && !member.education;

const lacksSomething = (member) => hasJustJoined(member) || missingSteps(member).length > 0;

const wantsToLeave = ({ call: last }) => last?.answer === "wants_to_leave";
const wasCalledToday = (row) => (row.call?.called_on ?? row.last_asked_on) === dayIn();

/** When a person asked to join, if nobody has called since; otherwise empty. The newest are first on the list. */
function newJoinWish({ wishes = [], last_asked_on: called, consent_at: sentAt }) {
  const day = wishes.find(({ wish }) => wish === "join")?.sent_on;
  return day && day > (called ?? "") ? `${day} ${sentAt}` : "";
}

/**
 * The order of all others, as a text. Those who want to join, or to come to a meeting, and fees that run out
 * this week come first. Within each group, whoever has waited longest comes first.
 */
function urgency(row) {
  const isUrgent = row.wish === "join" || row.wishes?.some(({ meeting }) => meeting && !isOver(meeting)) || row.paid_until <= dayIn(7);
  const rank = wantsToLeave(row) ? 4 : isUrgent ? 0 : { prospect: 1, new: 2, lapsing: 3 }[row.kind];
  return `${rank} ${row.registered_on ?? row.paid_until ?? row.joined_on}`;
}

function reasonOf(row) {
  if (row.kind === "lapsing") {
    const fee = text(row.paid_until < dayIn() ? "lapsed" : "lapsing", { day: showDay(row.paid_until) });
    return row.call ? `${fee} · ${text(`said_${row.call.answer}`, { day: showDay(row.call.called_on) })}` : fee;
  }
  if (row.kind === "new") {
    const joined = text("new_member", { day: showDay(row.joined_on) });
    const what = missingSteps(row).map((name) => text(name)).join(", ");
    return what ? `${joined} · ${text("lacks", { what })}` : joined;
  }
  const asked = row.last_asked_on ? ` · ${text("asked", { day: showDay(row.last_asked_on) })}` : "";
  const wishes = row.wishes.length ? row.wishes : [{ wish: "prospect", sent_on: row.registered_on }];
  return `${[...new Set(wishes.map(wishOf))].join(" · ")}${asked}`;
}

function wishOf({ wish, meeting, sent_on: day }) {
  if (!meeting) return `${text(wish)} ${text("since", { day: showDay(day) })}`;
  const name = meeting.status === "cancelled" ? "cancelled" : isOver(meeting) ? "came_to" : "come_to";
  return text(name, { title: meeting.title, time: showTime(meeting.starts_at) });
}

const view = ({ unit_name: unit }) => html`
  <section>
    <div class="head"><h1>${text("today")}</h1><button class="quiet" @click=${beginSearch}>${text("who_called")}</button></div>
    ${state.rows.length ? longList("people", state.rows, personRow) : html`<p>${text("nobody")}</p>`}
    <p class="soft">${text("logged")}</p>
  </section>
  ${spamSection(state.rows)}
  ${state.calledToday.length ? html`<section><h2>${text("called_today")}</h2>${longList("called", state.calledToday, personRow)}</section>` : nothing}
  <section>
    <h2>${text("who_called")}</h2>
    <form @submit=${search} role="search">
      <label>${text("name_or_number")}<input name="what" required autocomplete="off"></label>
      <button>${text("search")}</button>
    </form>
    ${state.found && !state.found.length ? html`<p role="status">${text("nobody_found", { unit })}</p>` : nothing}
    ${state.isTruncated ? html`<p class="notice" role="status">${text("more_found")}</p>` : nothing}
    ${state.found?.length ? longList("found", state.found, foundRow) : nothing}
  </section>`;

const personRow = (row) => html`<li>
  <div class="head">
    <div><strong>${row.contact?.name ?? text("unnamed")}</strong><br><span class="soft">${reasonOf(row)}</span></div>
    ${wantsToLeave(row) ? nothing : contactButton(row.contact, () => expand(row.id))}
  </div>
  ${wantsToLeave(row) ? html`<p>${text("end_membership")}</p>` : nothing}
  ${outcomeOf(row, state.mentors)}
</li>`;

function contactButton(contact, onCall) {
  if (contact?.phone) return html`<a class="button call" href=${telephoneLink(contact.phone)} @click=${onCall}>${text("call")}</a>`;
  if (contact?.email) return html`<a class="button" href=${mailLink(contact.email)} @click=${onCall}>${text("write")}</a>`;
  return html`<span class="soft">${text("no_contact")}</span>`;
}

/** The list above the search can be long. */
const beginSearch = () => document.querySelector("[role=search] input").focus();

/** Whatever is typed is looked for in the field that it fits. */
function search(event) {
  event.preventDefault();
  const what = new FormData(event.target).get("what").trim();
  const field = what.includes("@") ? "email" : /^[+\d][\d\s()/-]+$/.test(what) ? "phone" : "name";
  return act(async () => {
    const find = (people) => call(`/membership/${people}/search`, { [field]: what }, { purpose: text("who_called") });
    const [members, prospects] = [await find("members"), await find("prospects")];
    state.found = [...members.members, ...prospects.prospects];
    state.isTruncated = members.truncated || prospects.truncated;
  }, false);
}

const STATUS_TEXTS = { registered: "prospect", asked: "prospect" };

const foundRow = ({ status, contact, joined_on, registered_on }) => html`<li class="head">
  <div><strong>${contact.name ?? text("unnamed")}</strong><br><span class="soft">${text(STATUS_TEXTS[status] ?? status)} · ${showDay(joined_on ?? registered_on, { year: "numeric", month: "long", day: "numeric" })}</span></div>
  ${contactButton(contact, () => {})}
</li>`;

const problems = {
  name: ["Skriv ett namn.", "Write a name."],
  phone: ["Skriv numret med riktnummer, till exempel 040-123 45.", "Write the number with its area code, such as 040-123 45."],
  email: ["Skriv hela e-postadressen.", "Write the whole e-mail address."],
  title: ["Skriv vad uppdraget är, utan telefonnummer.", "Write what the task is, without a telephone number."],
  asked_on: ["Personen anmälde sig i dag. Försök igen i morgon.", "The person registered today. Try again tomorrow."],
};

await open({ name: "people", load, view, problems });
