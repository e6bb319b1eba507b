/** The page where access is given and withdrawn: officers by their posts, and volunteers' phones. */

import { newId, send } from "../common/server.js";
import { textsOf } from "../common/words.js";
import { html, nothing } from "../lib/lit-html.js";
import { act, call, callAll, dayIn, longList, office, open, redraw, showDay, showTime, valuesOf } from "../office/office.js";
import { accessAddress, shared } from "../office/share.js";

const text = textsOf({
  lost: ["Borttappad telefon?", "Lost phone?"],
  about_lost: [
    "Stäng av den här nedanför. Den kommer inte åt något mer, och det som den har sparat tas bort.",
    "Withdraw its access below. It cannot reach anything any more, and what it had stored is deleted.",
  ],
  officers: ["Ansvariga", "Officers"],
  about_officers: ["Uppdraget i registret ger tillgång, och tar den tillbaka när det slutar.", "The post in the register gives access, and takes it back when it ends."],
  no_officers: ["Ingen har ett uppdrag här. Lägg in dem i registret först.", "Nobody has a post here. Enter them in the register first."],
  welcome_officer: ["Medlemsansvarig", "Welcome officer"],
  programme_officer: ["Verksamhetsansvarig", "Programme officer"],
  leader: ["Ledare", "Leader"],
  volunteer: ["Volontär", "Volunteer"],
  has_access: ["har tillgång", "has access"],
  you: ["du", "you"],
  create: ["Gör länk", "Create link"],
  about_leaders: ["Ledare får sin länk av den som driver Samtal.", "Leaders get their link from the operator of Samtal."],
  devices: ["Telefoner och datorer", "Phones and computers"],
  nobody: ["Ingen är inbjuden.", "Nobody is invited."],
  last_used: ["senast använd {time}", "last used {time}"],
  until: ["gäller till {time}", "valid until {time}"],
  withdraw: ["Stäng av", "Withdraw access"],
  withdraw_anyway: ["Stäng av? Länkar som har gjorts på telefonen slutar också gälla.", "Withdraw the access? Links that were created on the phone end too."],
  ended: ["tiden är slut, men kan skicka det som väntar", "has ended, but can send what waits"],
  revoked: ["avstängd", "withdrawn"],
  clean_up: ["Städa upp", "Clean up"],
  about_withdraw: [
    "Det som telefonen inte har skickat försvinner. Den kan rapportera i högst tio minuter efter avstängningen.",
    "What the phone has not sent is lost. It can report for at most ten minutes after the withdrawal.",
  ],
  whole_link: ["Alla {count} telefoner på samma länk", "All {count} phones on the same link"],
  free_areas: ["Frigör områdena", "Free the areas"],
  void_reports: ["Stryk rapporterna från och med {day}. Det går inte att ångra.", "Void the reports from {day} on. This cannot be undone."],
  confirm: ["Bekräfta", "Confirm"],
  cancel: ["Avbryt", "Cancel"],
  result: ["Strukna rapporter: {reports}. Frigjorda områden: {areas}.", "Reports voided: {reports}. Areas freed: {areas}."],
});

const PURPOSE = "Tillgång till sidorna";
const POSTS = ["welcome_officer", "programme_officer"];
const UNTIL = { day: "numeric", month: "long", year: "numeric", hour: "2-digit", minute: "2-digit" };
const state = { posts: [], links: [], devices: [], branches: new Map(), created: null, withdrawing: null, result: null };

const isLeader = () => office.session.role === "leader";

async function load({ unit }) {
  const query = `unit=${unit}`;
  state.links = (await callAll(`/access/links?${query}&open=true`)).items;
  state.devices = (await callAll(`/access/sessions?${query}`)).items;
  state.branches = new Map((await send("/access/branches")).items.map(({ code, name }) => [code, name]));
  state.posts = [];
  if (!isLeader()) return;
  for (const role of POSTS) {
    const { items } = await callAll(`/membership/assignments?${query}&open=true&role=${role}`, { purpose: PURPOSE });
    state.posts.push(...items);
  }
}

const view = () => html`
  <section><h1>${text("lost")}</h1><p>${text("about_lost")}</p></section>
  <section>
    <h2>${text("devices")}</h2>
    ${state.devices.length ? longList("devices", state.devices, deviceRow) : html`<p>${text("nobody")}</p>`}
  </section>
  ${isLeader() ? officersSection() : nothing}`;

function deviceRow(device) {
  const access = device.state === "open" ? text("until", { time: showDay(device.until, UNTIL) }) : text(device.state);
  const button = html`<button @click=${() => withdraw(device)}>${text(device.state === "revoked" ? "clean_up" : "withdraw")}</button>`;
  const isChosen = state.withdrawing === device.id;
  return html`<li>
    <div class="head">
      <div><strong>${nameOf(device)}</strong><br><span class="soft">${text("last_used", { time: showTime(device.used_at) })} · ${access}</span></div>
      ${!isChosen && (isLeader() || device.role === "volunteer") ? button : nothing}
    </div>
    ${isChosen ? withdrawForm(device) : nothing}
    ${state.result?.for === device.id ? html`<p role="status">${text("result", state.result)}</p>` : nothing}
  </li>`;
}

/** Officers by name, all others by their role and what their link is for. */
function nameOf({ subject, role, label, unit }) {
  const post = state.posts.find((each) => each.member_id === subject);
  const branch = unit === office.session.unit ? null : state.branches.get(unit);
  const own = subject === office.session.subject ? text("you") : null;
  return [post?.contact?.name, text(role), branch, label, own].filter(Boolean).join(" · ");
}

function withdraw({ id, role }) {
  if (role === "volunteer") choose(id);
  else if (confirm(text("withdraw_anyway"))) act(() => call(`/access/sessions/${id}/revoke`, {}));
}

function choose(id) {
  Object.assign(state, { withdrawing: id, result: null });
  redraw();
}

/** The phones of a link by subject, each with the browser that opened it first: the list has that one last. */
const phonesOf = (linkId) => new Map(state.devices.filter((each) => each.link_id === linkId).map((each) => [each.subject, each]));

function withdrawForm(device) {
  const phones = phonesOf(device.link_id);
  const option = (name, label, isChecked) => html`<label class="check"><input type="checkbox" name=${name} ?checked=${isChecked}>${label}</label>`;
  const submit = (event) => {
    event.preventDefault();
    act(() => withdrawPhones(device, valuesOf(event.target)));
  };
  return html`<form @submit=${submit}>
    <p>${text("about_withdraw")}</p>
    ${option("areas", text("free_areas"), true)}
    ${option("reports", text("void_reports", { day: showDay(phones.get(device.subject).opened_at) }))}
    ${phones.size > 1 ? option("link", text("whole_link", { count: phones.size })) : nothing}
    <div class="row">
      <button ?disabled=${office.isBusy}>${text("confirm")}</button>
      <button type="button" class="quiet" @click=${() => choose(null)}>${text("cancel")}</button>
    </div>
  </form>`;
}

/** Each step can be repeated, so the form stays until all are done. */
async function withdrawPhones(device, { areas, reports, link }) {
  await call(link ? `/access/links/${device.link_id}/revoke` : `/access/sessions/${device.id}/revoke`, {});
  // More phones may have opened the link since the page was loaded.
  await load(office.session);
  const phones = phonesOf(device.link_id);
  const result = { for: device.id, reports: 0, areas: 0 };
  for (const phone of link ? phones.values() : [phones.get(device.subject)]) {
    if (reports) result.reports += await voidReports(phone);
    if (areas) result.areas += await freeAreas(phone, reports);
  }
  Object.assign(state, { withdrawing: null, result });
}

async function voidReports({ unit, subject, opened_at }) {
  const first = new Date(opened_at).toLocaleDateString("sv-SE", { timeZone: "Europe/Stockholm" });
  let count = 0;
  for (const day = new Date(first); day <= new Date(dayIn()); day.setUTCDate(day.getUTCDate() + 1)) {
    const request = { unit, logged_by: subject, reported_on: day.toISOString().slice(0, 10), reason: "withdrawn" };
    const { visits, tallies, conversations } = await call("/campaign/conversations/void", request);
    count += visits + tallies + conversations;
  }
  return count;
}

/** Without its reports, the areas that the phone has marked as done are not done. */
async function freeAreas({ unit, subject, opened_at }, isVoided) {
  const request = { unit, assignee: subject, ...(isVoided && { done_since: opened_at }) };
  const { released, reopened } = await call("/campaign/areas/take-back", request);
  return released + reopened;
}

const officersSection = () => html`<section>
  <h2>${text("officers")}</h2>
  <p>${text("about_officers")}</p>
  ${state.posts.length ? longList("posts", state.posts, postRow) : html`<p>${text("no_officers")}</p>`}
  <p class="soft">${text("about_leaders")}</p>
</section>`;

function postRow(post) {
  const links = state.links.filter((link) => link.assignment_id === post.id).map((link) => link.id);
  const hasAccess = state.devices.some((device) => links.includes(device.link_id));
  return html`<li>
    <div class="head">
      <div><strong>${post.contact?.name ?? "–"}</strong><br><span class="soft">${text(post.role)}${hasAccess ? ` · ${text("has_access")}` : ""}</span></div>
      <button @click=${() => act(() => create({ ...post, assignment_id: post.id }))}>${text("create")}</button>
    </div>
    ${createdLink(post.id)}
  </li>`;
}

const createdLink = (id) => (state.created?.for === id ? shared(accessAddress(state.created.key)) : nothing);

async function create({ id, role, unit, assignment_id }) {
  const { until } = office.session;
  const { key } = await call("/access/links", { id: newId(), role, unit, until, assignment_id });
  state.created = { for: id, key };
}

const problems = {
  assignment_id: ["Uppdraget har slutat, eller har inte nått hit än. Försök igen om en stund.", "The post has ended, or is not known here yet. Try again in a while."],
};

await open({ name: "devices", load, view, problems });
