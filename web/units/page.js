/** The page for districts and the party: which units need a call, and what was agreed with them. */

import { newId, send } from "../common/server.js";
import { currentLanguage, textsOf } from "../common/words.js";
import { html, nothing } from "../lib/lit-html.js";
import { act, call, callAll, dayIn, longList, office, onSubmit, open, showDay, telephoneLink } from "../office/office.js";

const text = textsOf({
  title: ["Vilka behöver stöd?", "Who needs support?"],
  all_well: ["Alla är i gång.", "All are under way."],
  silent: ["Ingen aktivitet sedan {day}", "No activity since {day}"],
  never_heard: ["Ingen aktivitet på ett år", "No activity for a year"],
  no_number: ["Telefonnummer saknas", "No telephone number"],
  welcome_officer: ["Ingen medlemsansvarig", "No welcome officer"],
  programme_officer: ["Ingen verksamhetsansvarig", "No programme officer"],
  union_leader: ["Ingen facklig ledare", "No union leader"],
  post_welcome_officer: ["medlemsansvarig", "welcome officer"],
  post_programme_officer: ["verksamhetsansvarig", "programme officer"],
  one_fewer: ["1 medlem färre än för ett år sedan", "1 member fewer than a year ago"],
  fewer: ["{count} medlemmar färre än för ett år sedan", "{count} members fewer than a year ago"],
  agreed: ["{day}: {what}. Följ upp {until}.", "{day}: {what}. Look again {until}."],
  open: ["Visa", "Show"],
  call: ["Ring", "Call"],
  officers: ["Ansvariga", "Officers"],
  no_officers: ["Ingen ansvarig finns i registret.", "The register has no officer."],
  what: ["Vad kom ni överens om?", "What did you agree?"],
  until: ["Följ upp", "Look again"],
  save: ["Spara", "Save"],
  done: ["Klart", "Done"],
  goals: ["Målen", "Goals"],
  break_down: ["Bryt ner målen", "Break the goals down"],
  about_targets: ["Varje enhet får sin del, efter antalet medlemmar.", "Each unit gets its part, by its number of members."],
  undivided: ["{target} i år, inte fördelat", "{target} this year, not divided"],
  divide: ["Bryt ner", "Break down"],
});

const PURPOSE = "Stöd till enheten";
const state = { needs: [], targets: [], names: {}, opened: null, officers: [] };

async function load({ unit }) {
  const { items } = await call(`/membership/follow-ups?unit=${unit}`);
  state.needs = items.sort((one, other) => other.need - one.need);
  const targets = (await call(`/metrics/targets?unit=${unit}&year=${year()}`)).items;
  state.targets = targets.filter((each) => each.divisible && each.target && !each.broken_down);
  // The goal board has the names of the goals.
  if (state.targets.length) state.names = await send(`/metrics/web/locales/${currentLanguage()}.json`);
}

const year = () => dayIn().slice(0, 4);

function reasonsOf({ silent, heard_on, vacancies, members, members_a_year_ago }) {
  const reasons = vacancies.map((role) => text(role));
  if (silent) reasons.unshift(heard_on ? text("silent", { day: showDay(heard_on) }) : text("never_heard"));
  const count = members_a_year_ago - members;
  if (count > 0) reasons.push(text(count === 1 ? "one_fewer" : "fewer", { count }));
  return reasons;
}

const view = () => html`<section>
  <h1>${text("title")}</h1>
  ${state.needs.some((each) => each.need) ? nothing : html`<p>${text("all_well")}</p>`}
  ${longList("needs", state.needs, needRow)}
</section>
${state.targets.length ? targetsSection() : nothing}`;

const targetsSection = () => html`<section>
  <h2>${text("break_down")}</h2>
  <p>${text("about_targets")}</p>
  <ul class="rows">${state.targets.map((each) => html`<li class="head">
    <div><strong>${state.names.goals?.[each.key] ?? each.key}</strong><br><span class="soft">${text("undivided", { target: each.target })}</span></div>
    <button @click=${() => act(() => divide(each))}>${text("divide")}</button>
  </li>`)}</ul>
</section>`;

const divide = ({ key }) => call(`/metrics/targets/${key}/${year()}/${office.session.unit}/break-down`, { by: "members" });

const needRow = (need) => html`<li>
  <div class="head">
    <div><strong>${need.name}</strong><br><span class="soft">${reasonsOf(need).join(" · ")}</span></div>
    ${state.opened === need.unit ? nothing : html`<button aria-label="${text("open")} ${need.name}" @click=${() => act(() => show(need.unit), false)}>${text("open")}</button>`}
  </div>
  ${need.follow_ups.map(agreement)}
  ${state.opened === need.unit ? details(need) : nothing}
</li>`;

const agreement = ({ id, agreed_on, until, text: what }) => html`<div class="head">
  <span>${text("agreed", { day: showDay(agreed_on), what: (what ?? "").replace(/\.$/, ""), until: showDay(until) })}</span>
  <button @click=${() => act(() => call(`/membership/follow-ups/${id}/end`, { ended_on: dayIn() }))}>${text("done")}</button>
</div>`;

async function show(unit) {
  const path = `/membership/assignments?unit=${unit}&open=true`;
  const lists = await Promise.all(
    ["welcome_officer", "programme_officer"].map((role) => callAll(`${path}&role=${role}`, { purpose: PURPOSE })),
  );
  state.officers = lists.flatMap((list) => list.items).filter((each) => each.unit === unit);
  state.opened = unit;
}

const details = ({ unit }) => html`
  <h2>${text("officers")}</h2>
  ${state.officers.length ? html`<ul>${state.officers.map(officerRow)}</ul>` : html`<p>${text("no_officers")}</p>`}
  <form @submit=${onSubmit((values) => agree(unit, values))}>
    <label>${text("what")}<textarea name="text" required maxlength="2000"></textarea></label>
    <label>${text("until")}<input name="until" type="date" required min=${dayIn()} value=${dayIn(30)}></label>
    <div class="row"><button ?disabled=${office.isBusy}>${text("save")}</button><a href="/metrics/?unit=${unit}">${text("goals")}</a></div>
  </form>`;

const officerRow = ({ role, contact }) => html`<li class="head">
  <div>${contact?.name ?? "–"} · <span class="soft">${text(`post_${role}`)}</span></div>
  ${contact?.phone ? html`<a class="button call" href=${telephoneLink(contact.phone)}>${text("call")}</a>` : html`<span class="soft">${text("no_number")}</span>`}
</li>`;

const agree = (unit, values) => call("/membership/follow-ups", { id: newId(), unit, agreed_on: dayIn(), ...values });

const problems = {
  text: ["Skriv utan telefonnummer, e-post och personnummer.", "Write without telephone numbers, e-mail addresses and personal numbers."],
  until: ["Välj en dag efter i dag.", "Choose a day after today."],
};

await open({ name: "support", load, view, problems });
