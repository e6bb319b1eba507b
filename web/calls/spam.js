/** Discards a flood of requests from the public page at once. */

import { textsOf } from "../common/words.js";
import { html, nothing } from "../lib/lit-html.js";
import { act, call, office, redraw } from "../office/office.js";

const text = textsOf({
  clear_spam: ["Rensa skräp", "Clear spam"],
  about_spam: ["De här har skrivit på den öppna sidan, och ingen har ringt dem. Markera det som är skräp.", "These people wrote on the public page, and nobody has called them. Select what is spam."],
  select_all: ["Markera alla", "Select all"],
  discard_selected: ["Ta bort {count} markerade", "Discard {count} selected"],
  discard_many: ["Ta bort {count} som skräp? Uppgifterna och anmälningarna till möten försvinner för gott.", "Discard {count} as spam? The details and the sign-ups to meetings are deleted for good."],
});

/** Fewer are quicker to discard one by one. */
const MIN_REQUESTS = 6;
const selected = new Set();
let isOpen = false;

const detailOf = ({ contact }) => contact?.phone ?? contact?.email ?? "";

export function spamSection(rows) {
  const requests = rows.filter((row) => row.wishes?.length && !row.last_asked_on);
  if (requests.length < MIN_REQUESTS) return nothing;
  requests.sort((one, other) => detailOf(one).localeCompare(detailOf(other)));
  const toggle = () => {
    isOpen = !isOpen;
    select(requests, false);
  };
  return html`<section>
    <button class="quiet" aria-expanded=${isOpen} @click=${toggle}>${text("clear_spam")}</button>
    ${isOpen ? choices(requests) : nothing}
  </section>`;
}

function choices(requests) {
  const spam = requests.filter(({ id }) => selected.has(id));
  return html`<p>${text("about_spam")}</p>
    <div class="row">
      <button @click=${() => select(requests, true)}>${text("select_all")}</button>
      <button ?disabled=${office.isBusy || !spam.length} @click=${() => discard(spam)}>${text("discard_selected", { count: spam.length })}</button>
    </div>
    ${requests.map((row) => html`<label class="check">
      <input type="checkbox" .checked=${selected.has(row.id)} @change=${({ target }) => select([row], target.checked)}>
      ${row.contact?.name} · ${detailOf(row)}
    </label>`)}`;
}

function select(rows, isSelected) {
  for (const { id } of rows) selected[isSelected ? "add" : "delete"](id);
  redraw();
}

function discard(spam) {
  if (!confirm(text("discard_many", { count: spam.length }))) return;
  act(async () => {
    for (const { id } of spam) await call(`/membership/prospects/${id}/discard`, {});
    isOpen = false;
  });
}
