/** The start page: opens a link, or the page of a device that is signed in. */

import { readQueue, readState, saveState } from "../ute/queue.js";
import { html, nothing, render } from "../lib/lit-html/lit-html.js";
import { send } from "../api/requests.js";
import { currentLanguage, formatEnd, switchLanguage, textsOf } from "../ute/words.js";
import { firstAnswer, hash, id, key, readLink } from "./link.js";
import { accountText, isAboutAccount, leaveForProvider, readOutcome } from "./party_account.js";

const text = textsOf({
  title: ["Samtal", "Samtal"],
  about: ["Rapportera samtal med väljare och följ partiets mål.", "Report conversations with voters, and follow the party's goals."],
  language: ["English", "Svenska"],
  volunteer: ["Du får rapportera samtal i {unit} till {end}.", "You can report conversations in {unit} until {end}."],
  welcome_officer: ["Du tar hand om nya och intresserade i {unit}.", "You look after new and curious people in {unit}."],
  programme_officer: ["Du planerar verksamheten i {unit}.", "You plan the activities of {unit}."],
  leader: ["Du leder arbetet i {unit}.", "You lead the work in {unit}."],
  begin: ["Börja", "Start"],
  replaces: ["Du är inloggad i {unit}. Börja byter till {next}.", "You are signed in in {unit}. Start changes to {next}."],
  send_first: [
    "{count} rapporter från {unit} är inte skickade än. Vänta tills de är det, och börja sedan.",
    "{count} reports from {unit} are not sent yet. Wait until they are, then start.",
  ],
  used: ["Länken är redan använd på en annan telefon. Be om en ny.", "The link was used on another phone. Ask for a new one."],
  ended: ["Länken har slutat gälla. Be om en ny.", "The link has ended. Ask for a new one."],
  revoked: ["Länken är avstängd. Be om en ny.", "The link was withdrawn. Ask for a new one."],
  incomplete: ["Länken är ofullständig. Kopiera hela länken och öppna den igen.", "The link is incomplete. Copy all of it, and open it again."],
  offline: ["Ingen täckning just nu.", "No coverage right now."],
  again: ["Försök igen", "Try again"],
  no_link: [
    "Har du fått en länk? Öppna den på den här telefonen. Annars får du en av den som leder kvällen eller din arbetarekommun.",
    "Did you get a link? Open it on this phone. Otherwise, ask whoever leads the evening or your branch for one.",
  ],
  have_code: ["Jag har en kod", "I have a code"],
  open: ["Öppna", "Open"],
  wrong_code: ["Koden är fel, använd eller äldre än tio minuter. Hämta en ny.", "The code is wrong, used, or older than ten minutes. Get a new one."],
  trials: ["Prova som", "Try as"],
  try_volunteer: ["Volontär i {unit}", "Volunteer in {unit}"],
  try_welcome_officer: ["Medlemsansvarig i {unit}", "Welcome officer in {unit}"],
  try_programme_officer: ["Verksamhetsansvarig i {unit}", "Programme officer in {unit}"],
  try_leader: ["Ledare i {unit}", "Leader in {unit}"],
  party: ["hela partiet", "the whole party"],
  curious: ["Jag är nyfiken på partiet", "I am curious about the party"],
});

/** What came of signing in with a party account, until it was shown. */
let outcome = readOutcome(hash);
/**
 * What the page shows: the link's preview, this device's session, roles to try, and a problem.
 * `account` says where people sign in with their party account, and the posts of who has done so.
 */
const shown = { link: null, session: null, trials: [], account: null, problem: null, isBusy: false };
const POST_PATH = "/access/sign-in/session";

async function load(answer = readLink()) {
  const cameBack = outcome;
  Object.assign(shown, { problem: isAboutAccount(outcome) ? outcome : null, isBusy: false });
  outcome = null;
  shown.session = (await readState("session")) ?? null;
  try {
    [shown.link, shown.session] = await answer;
    if (!key) shown.trials = (await send("/access/trials")).items;
    if (cameBack || (!key && !shown.session)) shown.account = await send("/access/sign-in");
  } catch (error) {
    shown.problem = error.status === undefined ? "offline" : "incomplete";
  }
  const posts = shown.account?.posts ?? [];
  // The browser may have come back twice.
  if (posts.length) shown.problem = null;
  if (posts.length === 1) await beginPost(posts[0]);
  else if (shown.session && !cameBack && !offersMore(shown)) await openFirstPage(shown.session).catch(hinder);
  else redraw();
}

/** Officers need the list of their pages, volunteers do not. */
async function openFirstPage(session) {
  if (session.role === "volunteer") return location.replace("/ute");
  const { firstPage } = await import("../office/office.js");
  location.replace(firstPage(session));
}

/** Whether the link gives this device something that it does not have. */
const offersMore = ({ link, session }) => link?.state === "open" && ["role", "unit", "until"].some((name) => link[name] !== session[name]);

const begin = (linkKey) => openSession("/access/sessions", { key: linkKey });
const beginPost = ({ assignment_id }) => openSession(POST_PATH, { assignment_id });

/** The party is no place, so "i Partiet" would not be Swedish. */
const placeOf = ({ unit, unit_name: name }) => (unit === "SE" ? text("party") : name);

/** Opens a session on this device, and then its first page. */
async function openSession(path, body) {
  Object.assign(shown, { problem: null, isBusy: true });
  redraw();
  try {
    if (shown.session) await sendFirst();
    await saveState("device", id);
    const { unit } = (await readState("session")) ?? {};
    const session = await send(path, { ...body, id });
    // Only volunteers work without coverage, so the phone remembers nobody else.
    await saveState("session", session.role === "volunteer" ? { ...session, difference: 0 } : null);
    // It may name an area of the last unit.
    if (unit !== session.unit) await saveState("today", null);
    await openFirstPage(session);
  } catch (error) {
    if (path === POST_PATH && error.status) error.problem = "expired";
    else if (error.status === 409) return load();
    if (error.status === 404) error.problem ??= "wrong_code";
    hinder(error);
  }
}

function hinder({ problem: name = "offline", count }) {
  if (name === "expired") shown.account.posts = [];
  Object.assign(shown, { problem: name, count, isBusy: false });
  redraw();
}

/** Signs in with a party account. */
async function signIn() {
  const { address } = shown.account;
  // The provider sends the browser back there, so that is where to begin.
  if (location.origin !== address) location.assign(`${address}/`);
  else {
    Object.assign(shown, { problem: null, isBusy: true });
    redraw();
    await leaveForProvider().catch(hinder);
  }
}

/** Sends the reports of the last session, which need its token. */
async function sendFirst() {
  const { sendQueue } = await import("../ute/deliveries.js");
  await sendQueue(() => {});
  const count = (await readQueue()).filter((entry) => !entry.problem).length;
  if (count) throw Object.assign(new Error(), { problem: "send_first", count });
}

async function beginTrial({ role, unit }) {
  try {
    await begin((await send("/access/trials/begin", { role, unit })).key);
  } catch {
    shown.problem = "offline";
    redraw();
  }
}

function useCode(event) {
  event.preventDefault();
  begin(event.target.elements.code.value.replace(/[^a-z0-9]/gi, "").toUpperCase());
}

function redraw() {
  render(page(), document.body);
}

const page = () => html`
  <header><strong>${text("title")}</strong>
    <button class="quiet" lang=${currentLanguage() === "sv" ? "en" : "sv"} @click=${changeLanguage}>${text("language")}</button></header>
  <main>
    ${shown.problem ? problem(shown) : nothing}
    ${shown.account?.posts.length ? choice(shown) : shown.link ? invitation(shown) : welcome()}
  </main>`;

function invitation({ link, session, isBusy }) {
  if (link.state !== "open") return html`<h1 role="alert">${text(link.state)}</h1>`;
  return html`
    <h1>${text(link.role, { unit: placeOf(link), end: formatEnd(link.until) })}</h1>
    ${session ? html`<p>${text("replaces", { unit: placeOf(session), next: placeOf(link) })}</p>` : nothing}
    <button class="primary" ?disabled=${isBusy} @click=${() => begin(key)}>${text("begin")}</button>`;
}

const accountButton = () => html`<button ?disabled=${shown.isBusy} @click=${signIn}>${accountText("sign_in")}</button>`;

const choice = ({ account, isBusy }) => html`
  <h1>${accountText("choose")}</h1>
  ${account.posts.map((post) => html`
    <button class="primary" ?disabled=${isBusy} @click=${() => beginPost(post)}>${text(`try_${post.role}`, { unit: placeOf(post) })}</button>`)}
  <p>${accountText("change")}</p>`;

const welcome = () => html`
  <h1>${text("about")}</h1>
  ${key ? nothing : html`<p>${text("no_link")}</p>`}
  ${shown.trials.length ? html`<h2>${text("trials")}</h2>` : nothing}
  ${shown.trials.map((trial, index) => html`
    <button class=${index ? "" : "primary"} ?disabled=${shown.isBusy} @click=${() => beginTrial(trial)}>${text(`try_${trial.role}`, { unit: placeOf(trial) })}</button>`)}
  <form class="row" @submit=${useCode}>
    <label class="whole" for="code">${text("have_code")}</label>
    <input id="code" name="code" size="9" required minlength="8" maxlength="12" autocapitalize="characters" autocomplete="off" spellcheck="false">
    <button ?disabled=${shown.isBusy}>${text("open")}</button>
  </form>
  ${shown.account?.address ? accountButton() : nothing}
  <p><a href="/mot-oss">${text("curious")}</a></p>`;

const problem = ({ problem: name, count, session }) => html`
  <p class="notice bad" role="alert">${isAboutAccount(name) ? accountText(name) : text(name, { count, unit: session?.unit_name })}</p>
  ${hasRemedy(name, session) ? html`<button @click=${() => load()}>${isAboutAccount(name) ? accountText("go_on") : text("again")}</button>` : nothing}`;

/** Whether loading the page again helps. Who is signed in can go on without a party account. */
const hasRemedy = (name, session) => (isAboutAccount(name) ? session : !["incomplete", "wrong_code"].includes(name));

function changeLanguage() {
  switchLanguage();
  redraw();
}

// The link of `samtal goals --link`.
if (location.hash.startsWith("#token=")) location.replace(`/metrics/${location.hash}`);
document.body.replaceChildren();
addEventListener("hashchange", () => location.reload());
// Back from the provider's page, the buttons work again.
addEventListener("pageshow", (event) => event.persisted && load());
await load(firstAnswer);
// The phone may lose its coverage right after the start.
if (key) import("../ute/offline.js").then(({ installWorker }) => installWorker()).catch(() => {});
