/** The page for curious people: one question at a time, and nothing is stored before the last one. */

import { Refusal, newId, readAll, send } from "../common/server.js";
import { currentLanguage, textsOf } from "../common/words.js";
import { html, nothing } from "../lib/lit-html.js";
import { act, open, redraw, state } from "../office/public.js";

const text = textsOf({
  which_unit: ["Var bor du?", "Where do you live?"],
  why_unit: ["Då visar vi Socialdemokraternas möten där.", "We then show the Social Democrats' meetings there."],
  municipality: ["Kommun", "Municipality"],
  next: ["Fortsätt", "Continue"],
  title: ["Träffa Socialdemokraterna i {unit}", "Meet the Social Democrats in {unit}"],
  no_meetings: ["Inga möten är planerade. Lämna ditt nummer, så hör vi av oss.", "No meetings are planned. Leave your number, and we will be in touch."],
  meeting_over: ["Mötet har varit, eller är inställt.", "That meeting is over, or was cancelled."],
  all_meetings: ["Visa alla {count} möten", "Show all {count} meetings"],
  in_town: ["i {name}", "in {name}"],
  organised_by: ["ordnas av {name}", "organised by {name}"],
  come: ["Jag kommer", "I'm coming"],
  what: ["Vad vill du?", "What would you like?"],
  what_else: ["Eller vill du något annat?", "Or would you like something else?"],
  know_more: ["Veta mer", "Know more"],
  wish_come: ["Komma på ett möte", "Come to a meeting"],
  join: ["Bli medlem", "Become a member"],
  who: ["Hur når vi dig?", "How can we reach you?"],
  name: ["Namn", "Name"],
  phone: ["Telefon", "Telephone"],
  or_email: ["Eller e-post", "Or e-mail"],
  consent: [
    "Socialdemokraterna i {unit} får spara mina uppgifter för att höra av sig. De tas bort ett år efter att vi senast hördes, eller när jag vill.",
    "The Social Democrats in {unit} may store my details to contact me. They are deleted a year after we were last in touch, or when I want.",
  ],
  send: ["Skicka", "Send"],
  thanks: ["Tack! Medlemsansvarig i {unit} hör av sig inom 7 dagar.", "Thank you! The welcome officer in {unit} will be in touch within 7 days."],
  remove: ["Ta bort mina uppgifter", "Delete my details"],
  about_removal: [
    "Vi tar bort det du skickade när du fick den här länken. Har du skickat formuläret flera gånger har varje gång sin egen länk.",
    "We delete what you sent when you got this link. If you sent the form several times, each time has its own link.",
  ],
  meet: ["Tack! Vi ses {time}.", "Thank you! See you {time}."],
  keep_link: ["Vill du kunna ta bort dina uppgifter senare? Spara länken:", "Want to be able to delete your details later? Keep this link:"],
  no_contact: ["Skriv ett telefonnummer eller en e-postadress.", "Write a telephone number or an e-mail address."],
  not_loaded: ["Sidan kunde inte hämtas.", "The page could not be loaded."],
  again: ["Försök igen", "Try again"],
  unknown_unit: ["Vi hittar inte kommunen. Välj den här.", "We cannot find that municipality. Choose it here."],
  removed: ["Det du skickade är borttaget.", "What you sent is deleted."],
  wrong_phone: ["Skriv numret med riktnummer, till exempel 070-174 06 15.", "Write the number with its area code, such as 070-174 06 15."],
  wrong_email: ["Skriv hela e-postadressen.", "Write the whole e-mail address."],
  often: ["Många skriver just nu. Vänta en minut, och försök igen.", "Many people are writing right now. Wait a minute, and try again."],
  full: ["Vi kan inte ta emot fler i dag, så inget är sparat. Försök igen i morgon.", "We cannot take more requests today, so nothing was saved. Try again tomorrow."],
  back: ["Tillbaka", "Back"],
});

const MEETINGS = 5;
const [, , unit] = location.pathname.split("/").map(decodeURIComponent);
const fragment = new URLSearchParams(location.hash.slice(1));
/** Made here, so that a form that is sent twice makes one prospect, who alone knows the key. */
const newKeys = () => ({ id: newId(), key: newId() + newId() });
/** Without it, the form still works: somebody may have copied only a part of the link. */
const conversation = /^[0-9a-f-]{36}$/.test(fragment.get("c")) ? fragment.get("c") : null;
const request = { ...newKeys(), conversation_id: conversation };
const shown = { step: fragment.get("w") ? "remove" : unit ? "wish" : "unit", isLoaded: false, branches: [], meetings: [], isWhole: false, linked: null, chosen: null, name: "" };

async function load() {
  const { items } = await send("/access/branches");
  shown.branches = items;
  shown.isLoaded = true;
  shown.name = items.find((branch) => branch.code === unit)?.name ?? "";
  if (unit && !shown.name) shown.step = "unit";
  else if (unit) await loadMeetings();
}

/** Reads the open meetings, the branch's own first, and the one that the link is about. */
async function loadMeetings() {
  const { items } = await readAll(`/campaign/activities/open?unit=${unit}`);
  shown.meetings = [...items.filter((each) => !each.organiser), ...items.filter((each) => each.organiser)];
  shown.linked = items.find(({ id }) => id === fragment.get("a"));
}

const STEPS = { unit: chooseUnit, wish: chooseWish, person: askPerson, thanks, remove: askRemoval, removed: () => html`<h1>${text("removed")}</h1>` };

function go(step, values = {}) {
  Object.assign(request, values);
  shown.step = step;
  redraw();
}

function chooseUnit() {
  return html`<h1>${text(unit ? "unknown_unit" : "which_unit")}</h1>
    <p>${text("why_unit")}</p>
    <form @submit=${openUnit}>
      <label>${text("municipality")}<select name="unit" required>
        <option value=""></option>
        ${shown.branches.map(({ code, name }) => html`<option value=${code}>${name}</option>`)}
      </select></label>
      <button class="primary">${text("next")}</button>
    </form>`;
}

function openUnit(event) {
  event.preventDefault();
  location.assign(`/mot-oss/${new FormData(event.target).get("unit")}${location.hash}`);
}

function chooseWish() {
  if (shown.linked) return invitation(shown.linked);
  return html`<h1>${text("title", { unit: shown.name })}</h1>
    ${fragment.has("a") ? html`<p class="notice">${text("meeting_over")}</p>` : nothing}
    ${shown.meetings.length ? meetingList() : html`<p>${text("no_meetings")}</p>`}
    <h2>${text(shown.meetings.length ? "what_else" : "what")}</h2>
    <button class=${shown.meetings.length ? "" : "primary"} @click=${() => go("person", { wish: "know_more" })}>${text("know_more")}</button>
    ${shown.meetings.length ? nothing : html`<button @click=${() => go("person", { wish: "come" })}>${text("wish_come")}</button>`}
    <button @click=${() => go("person", { wish: "join" })}>${text("join")}</button>`;
}

function meetingList() {
  const meetings = shown.isWhole ? shown.meetings : shown.meetings.slice(0, MEETINGS);
  const showAll = () => {
    shown.isWhole = true;
    redraw();
  };
  return html`<ul class="rows">${meetings.map(meetingRow)}</ul>
    ${meetings.length < shown.meetings.length ? html`<button class="quiet" @click=${showAll}>${text("all_meetings", { count: shown.meetings.length })}</button>` : nothing}`;
}

const invitation = (meeting) => html`<h1>${meeting.title}</h1>
  <p>${timeAndPlace(meeting)}</p>
  ${meeting.description ? html`<p>${meeting.description}</p>` : nothing}
  <button class="primary" @click=${() => come(meeting)}>${text("come")}</button>
  <h2>${text("what_else")}</h2>
  <button @click=${() => go("person", { wish: "know_more" })}>${text("know_more")}</button>
  <button @click=${() => go("person", { wish: "join" })}>${text("join")}</button>`;

const meetingRow = (meeting) => html`<li class="head">
  <div><strong>${meeting.title}</strong><br><span class="soft">${timeAndPlace(meeting)}</span></div>
  <button aria-label="${text("come")}: ${meeting.title}" @click=${() => come(meeting)}>${text("come")}</button>
</li>`;

const joined = (...parts) => parts.filter(Boolean).join(" · ");

const timeAndPlace = (meeting) => joined(showTime(meeting.starts_at), placeOf(meeting));

/** Every town has a library. So a meeting of another branch names its town. */
function placeOf({ place, organiser, mode }) {
  const isInTown = organiser?.kind === "branch" && mode !== "remote";
  return joined(place, organiser && text(isInTown ? "in_town" : "organised_by", organiser));
}

function come(meeting) {
  shown.chosen = meeting;
  go("person", { wish: "come", activity_id: meeting.id });
}

const showTime = (instant) =>
  new Date(instant).toLocaleString(currentLanguage() === "sv" ? "sv-SE" : "en-GB", {
    timeZone: "Europe/Stockholm", weekday: "long", day: "numeric", month: "long", hour: "2-digit", minute: "2-digit",
  });

function askPerson() {
  const { chosen } = shown;
  return html`<h1>${text("who")}</h1>
    ${chosen ? html`<p>${chosen.title} · ${timeAndPlace(chosen)}</p>` : nothing}
    <form @submit=${sendInterest}>
      <label>${text("name")}<input name="name" required maxlength="100" autocomplete="name"></label>
      <label>${text("phone")}<input name="phone" type="tel" autocomplete="tel"></label>
      <label>${text("or_email")}<input name="email" type="email" autocomplete="email"></label>
      <label class="check"><input name="consent" type="checkbox" required>${text("consent", { unit: shown.name })}</label>
      <button class="primary" ?disabled=${state.isBusy}>${text("send")}</button>
      <button type="button" class="quiet" @click=${goBack}>${text("back")}</button>
    </form>`;
}

function goBack() {
  shown.chosen = null;
  go("wish", { activity_id: null });
}

function sendInterest(event) {
  event.preventDefault();
  const { name, phone, email } = Object.fromEntries(new FormData(event.target));
  return act(async () => {
    if (!phone.trim() && !email.trim()) throw new Refusal("", { status: 422, errors: { contact: [] } });
    const person = { unit, name, phone: phone.trim() || null, email: email.trim() || null, consent: true };
    await register({ ...request, ...person });
    shown.step = "thanks";
  }, explain);
}

/** What was sent without an answer, as a text. It may have arrived. */
let unanswered = null;

async function register({ id, key, ...wishes }) {
  const sent = JSON.stringify(wishes);
  if (unanswered !== null && unanswered !== sent) {
    // Under the same key, the service would keep what came first.
    await send("/membership/interest/withdraw", { key });
    Object.assign(request, newKeys());
  }
  unanswered = sent;
  try {
    await send("/membership/interest", { ...wishes, id: request.id, key: request.key });
  } catch (error) {
    if (error.status !== undefined) unanswered = null;
    throw error;
  }
}

function explain({ isOften, seconds, errors = {} }) {
  if (isOften) return text(seconds > 60 ? "full" : "often");
  if (errors.contact) return text("no_contact");
  const field = ["phone", "email"].find((name) => errors[name]);
  return field && text(`wrong_${field}`);
}

function thanks() {
  const address = `${location.origin}/mot-oss#w=${request.key}`;
  const { chosen } = shown;
  return html`<h1>${chosen ? text("meet", { time: showTime(chosen.starts_at) }) : text("thanks", { unit: shown.name })}</h1>
    ${chosen ? html`<p>${joined(chosen.title, placeOf(chosen))}</p>` : nothing}
    <p>${text("keep_link")}</p>
    <p><a href=${address}>${text("remove")}</a></p>`;
}

function askRemoval() {
  return html`<h1>${text("remove")}</h1>
    <p>${text("about_removal")}</p>
    <button class="primary" ?disabled=${state.isBusy} @click=${() => act(removeDetails)}>${text("remove")}</button>`;
}

async function removeDetails() {
  await send("/membership/interest/withdraw", { key: fragment.get("w") });
  shown.step = "removed";
}

const notLoaded = () => html`<h1>${text("not_loaded")}</h1><button class="primary" @click=${() => act(load)}>${text("again")}</button>`;

open(() => (shown.isLoaded || state.isBusy || shown.step.startsWith("remove") ? STEPS[shown.step]() : notLoaded()));
addEventListener("hashchange", () => location.reload());
if (shown.step !== "remove") await act(load);
