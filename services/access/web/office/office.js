/** The frame of the pages for officers: whose page it is, the way to the others, and what hinders. */

import { isAboutSession, readAll, renewToken, send, sendSigned } from "../common/server.js";
import { currentLanguage, switchLanguage, textsOf } from "../common/words.js";
import { html, nothing, render } from "../lib/lit-html.js";

const text = textsOf({
  language: ["English", "Svenska"],
  sign_out: ["Logga ut", "Sign out"],
  pages: ["Sidor", "Pages"],
  people: ["Folk", "People"],
  plan: ["Planen", "Plan"],
  areas: ["Områden", "Areas"],
  devices: ["Åtkomst", "Access"],
  support: ["Stöd", "Support"],
  goals: ["Målen", "Goals"],
  more: ["Visa fler", "Show more"],
  shown: ["Visar {shown} av {total}", "Showing {shown} of {total}"],
  total: ["{total} i listan", "{total} in the list"],
  loading: ["Hämtar …", "Loading …"],
  not_saved: ["Ingen anslutning, så inget är sparat. Försök igen.", "No connection, so nothing was saved. Try again."],
  saved: ["Sparat.", "Saved."],
  no_coverage: ["Ingen anslutning. Sidan försöker igen av sig själv.", "No connection. The page tries again by itself."],
  no_access: ["Du har inte längre tillgång till {unit}. Fråga den som gav dig länken.", "You no longer have access to {unit}. Ask whoever gave you the link."],
  withdrawn: ["Din åtkomst är avstängd. Fråga den som gav dig länken.", "Your access was withdrawn. Ask whoever gave you the link."],
  check: ["Kontrollera det här, och försök igen:", "Check this, and try again:"],
  refused: ["Det gick inte. Ladda om sidan och försök igen. Ärende {id}", "That did not work. Reload the page and try again. Case {id}"],
});

const ADDRESSES = { people: "/folk", plan: "/plan", areas: "/omraden", devices: "/behorighet", support: "/distrikt" };
const OFFICERS_OF_BRANCH = ["people", "plan", "areas", "devices"];
const OFFICERS_ABOVE = ["support", "people", "plan", "devices"];
const PAGES = { welcome_officer: ["people"], programme_officer: ["plan", "areas", "devices"] };
const RETRY_MS = 10_000;
const ROWS = 50;

/** Whose page it is, and what hinders. `isBusy` while something is being saved. */
export const office = { session: null, problem: null, isBusy: false, isSaved: false, isLoaded: false };

let page;
let retry;

/** The pages of a role; a leader's depend on the kind of unit. */
const pagesOf = ({ role, unit_kind: kind }) =>
  PAGES[role] ?? (["party", "district"].includes(kind) ? OFFICERS_ABOVE : OFFICERS_OF_BRANCH);

/** The address of the page with which somebody with this session begins. */
export const firstPage = (session) => (session.role === "volunteer" ? "/ute" : ADDRESSES[pagesOf(session)[0]]);

const keepSession = (session) => {
  office.session = session;
};

/** The answer of a service. With a `purpose`, names and numbers are shown, and the access is logged. */
export const call = (path, body, { purpose, method } = {}) =>
  sendSigned(keepSession, path, body, purpose ? { "X-Purpose": purpose } : {}, method);

/** As `call`, for a list: the answer has the `items` of all pages. */
export const callAll = (path, options) => readAll(path, (address) => call(address, undefined, options));

/** Addresses for links. Encoded, since strangers write them: an e-mail address can hold `?bcc=`. */
export const telephoneLink = (number) => `tel:${encodeURIComponent(number).replace("%2B", "+")}`;
export const mailLink = (address) => `mailto:${encodeURIComponent(address).replace(/%40(?!.*%40)/, "@")}`;

/** Opens a page: its `name`, a `load` that fetches what it shows, and the `view` of that. */
export async function open(opened) {
  page = opened;
  // After signing out, "back" must not show names.
  addEventListener("pageshow", (event) => event.persisted && location.reload());
  document.body.replaceChildren();
  redraw();
  await reload();
}

export async function reload() {
  clearTimeout(retry);
  try {
    if (!office.session) keepSession(await renewToken());
    if (!pagesOf(office.session).includes(page.name)) return location.replace(firstPage(office.session));
    await page.load(office.session);
    Object.assign(office, { isLoaded: true, problem: null });
  } catch (error) {
    hinder(error);
    if (error.status === undefined) retry = setTimeout(reload, RETRY_MS);
  }
  redraw();
}

/**
 * Does what a button or a form asks for, and then shows the page anew. The input stays if it fails.
 * `saves` is false for what only reads.
 */
export async function act(action, saves = true) {
  if (office.isBusy) return;
  Object.assign(office, { isBusy: true, isSaved: false, problem: null });
  redraw();
  try {
    await action();
    Object.assign(office, { isBusy: false, isSaved: saves });
    await reload();
  } catch (error) {
    office.isBusy = false;
    hinder(error);
    if (error.status === undefined) office.problem = text("not_saved");
    redraw();
    document.querySelector("[role=alert]")?.focus();
  }
}

function hinder(error) {
  if (isAboutSession(error, 401)) location.replace("/");
  else if (isAboutSession(error, 403)) Object.assign(office, { problem: text("withdrawn"), isLoaded: false });
  else if (error.status === undefined && error.name !== "Error") throw error;
  else office.problem = describe(error);
}

/** What went wrong in the reader's language: the page's own sentence for a field, if it has one. */
function describe({ status, errors = {}, requestId }) {
  if (status === undefined) return text("no_coverage");
  if (status === 403) return text("no_access", { unit: office.session?.unit_name });
  const own = Object.keys(errors).map((field) => page.problems?.[field.split(".")[0]]);
  const inLanguage = (both) => both[currentLanguage() === "sv" ? 0 : 1];
  const sentences = own.filter(Boolean).map((sentence) => (typeof sentence === "function" ? sentence() : inLanguage(sentence)));
  if (sentences.length) return `${text("check")} ${sentences.join(" ")}`;
  return text("refused", { id: requestId ?? "–" });
}

export function redraw() {
  render(frame(), document.body);
}

async function signOut() {
  await send("/access/leave", {});
  location.replace("/");
}

function changeLanguage() {
  switchLanguage();
  redraw();
}

function frame() {
  const { session, problem, isLoaded } = office;
  return html`
    <header>
      <strong>${session?.unit_name ?? "Samtal"}</strong>
      <div class="row">
        <button class="quiet" lang=${currentLanguage() === "sv" ? "en" : "sv"} @click=${changeLanguage}>${text("language")}</button>
        <button class="quiet" @click=${() => act(signOut, false)}>${text("sign_out")}</button>
      </div>
    </header>
    <main>
      ${problem ? html`<p class="notice bad" role="alert" tabindex="-1">${problem}</p>` : nothing}
      ${office.isSaved && !problem ? html`<p class="notice saved" role="status">${text("saved")}</p>` : nothing}
      ${isLoaded ? page.view(session) : html`<p role="status">${problem ? nothing : text("loading")}</p>`}
    </main>
    ${session ? navigation(session) : nothing}`;
}

const navigation = (session) => html`<nav class="pages" aria-label=${text("pages")}>
  ${pagesOf(session).map((name) => html`<a href=${ADDRESSES[name]} aria-current=${page.name === name ? "page" : nothing}>${text(name)}</a>`)}
  <a href="/metrics/?unit=${session.unit}">${text("goals")}</a>
</nav>`;

const lengths = {};

/** A list of rows with their number, 50 more at a time. Its `name` is its own on the page. */
export function longList(name, items, row) {
  const length = lengths[name] ?? ROWS;
  const showMore = () => {
    lengths[name] = length + ROWS;
    redraw();
  };
  const isCut = items.length > length;
  return html`<p class="soft">${text(isCut ? "shown" : "total", { shown: length, total: items.length })}</p>
    <ul class="rows">${items.slice(0, length).map(row)}</ul>
    ${isCut ? html`<button @click=${showMore}>${text("more")}</button>` : nothing}`;
}

/** The values of a form, without those that were left empty. */
export function valuesOf(form) {
  const values = [...new FormData(form)].map(([name, value]) => [name, value.trim()]);
  return Object.fromEntries(values.filter(([, value]) => value !== ""));
}

/** The handler of a form: `save` gets its values. */
export const onSubmit = (save) => (event) => {
  event.preventDefault();
  const form = event.target;
  return act(async () => {
    await save(valuesOf(form));
    form.reset();
  });
};

/** Today as the services write it, or a number of days later. */
export const dayIn = (days = 0) =>
  new Date(Date.now() + days * 86_400_000).toLocaleDateString("sv-SE", { timeZone: "Europe/Stockholm" });

/** A day or an instant in the reader's language. */
export function showDay(value, options = { day: "numeric", month: "long" }) {
  return new Date(value).toLocaleString(currentLanguage() === "sv" ? "sv-SE" : "en-GB", { timeZone: "Europe/Stockholm", ...options });
}

export const showTime = (value) =>
  showDay(value, { weekday: "short", day: "numeric", month: "long", hour: "2-digit", minute: "2-digit" });
