/** The people whom a member can reach, and what the member shows to them. */

import { get, put } from "../../api/client.js";
import { face } from "../../parts/cover.js";
import { html, nothing } from "../../parts/html.js";
import { icon } from "../../parts/icon.js";
import { button, card, empty, mailAddress, mailLink, phoneAddress, phoneLink, rows } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { act } from "../../parts/notice.js";
import { switches } from "../../parts/switches.js";
import { readContactAddress } from "../../subjects/mail/contact_address.js";
import { roleTitle } from "../../texts/roles.js";
import { foldedCard } from "./cards.js";
import { t } from "./texts/index.js";

/** @typedef {Membership["OwnContact"]} Contact */

const DETAILS = /** @type {const} */ (["shows_name", "shows_phone", "shows_email"]);

const loadVisibility = () => load(() => get("/membership/me/visibility", {}));

function loadContacts() {
  return load(async () => {
    const [me, { items }] = await Promise.all([get("/membership/me", {}), get("/membership/me/contacts", {})]);
    return { me, people: items, address: await readContactAddress(me.unit) };
  });
}

/** @param {Contact} contact */
const labelOf = ({ relation, role, unit_name }) =>
  relation === "officer" ? `${roleTitle(role ?? "")}, ${unit_name}` : t(`me.contacts.${relation}`);

/** @param {string | null} name */
const faceOf = (name) => (name ? face(name) : icon("circle-user"));

/** @param {Contact} contact */
function personRow(contact) {
  const { name, phone, email } = contact;
  const label = labelOf(contact);
  const ways = [phone && phoneLink(phone), email && mailLink(email)].filter(Boolean);
  return {
    lead: faceOf(name),
    title: name ?? label,
    about: html`${name ? label : t("me.unnamed")}${ways.map((way) => html`<span class="way">${way}</span>`)}`,
  };
}

/** @param {Membership["ContactAddressResponse"]} address */
export const addressRow = ({ email, unit_name }) => ({
  lead: icon("mail"),
  title: unit_name,
  about: html`<span class="way">${mailLink(email ?? "")}</span>`,
});

/**
 * Reminds a member to show a phone number or an e-mail address, if they are a mentor, a mentee or a listed contact.
 * @type {(people: Contact[], ownName: unknown) => unknown}
 */
function visibilityReminder(people, ownName) {
  const isPaired = people.some(({ relation }) => relation !== "officer");
  const isListed = people.some((person) => person.name === ownName);
  if (!isPaired && !isListed) return nothing;
  return html`<p class="soft">${t(isPaired ? "me.contacts.both" : "me.contacts.unreachable")}</p>`;
}

export function contactsCard() {
  const visibility = loadVisibility();
  const contacts = loadContacts();
  /** @param {NonNullable<typeof contacts.value>} value */
  function view({ me, people, address }) {
    const entries = [...people.map(personRow), ...(address.email ? [addressRow(address)] : [])];
    const hidesOwnDetails = visibility.value && !visibility.value.shows_phone && !visibility.value.shows_email;
    if (!entries.length) return empty(t("me.contacts.none"));
    const canReachSomebody = address.email || people.some(({ phone, email }) => phone || email);
    const comeInstead = html`<p class="soft">${t("me.contacts.no_way")} <a href="/me/calendar">${t("me.contacts.come")}</a></p>`;
    const reminder = hidesOwnDetails ? visibilityReminder(people, me.name) : nothing;
    return html`${rows(entries)}${canReachSomebody ? nothing : comeInstead}${reminder}`;
  }
  return () => card({ title: t("me.contacts.title") }, part(contacts, view));
}

/** One row for the first page: the mentor, or else the first contact who can be reached, or the unit's address. */
export function closestContactCard() {
  const contacts = loadContacts();
  /** @param {NonNullable<typeof contacts.value>} value */
  function choose({ people, address }) {
    const person =
      people.find(({ relation }) => relation === "mentor") ?? people.find(({ phone, email }) => phone || email);
    if (person) {
      const { name, phone, email } = person;
      const label = person.relation === "officer" ? roleTitle(person.role ?? "") : labelOf(person);
      return { lead: faceOf(name), name: name ?? t("me.unnamed"), label, phone, email };
    }
    return {
      lead: icon("users"),
      name: t("me.contacts.title"),
      label: address.unit_name,
      phone: null,
      email: address.email,
    };
  }
  return () => {
    if (!contacts.value) return nothing;
    const { lead, name, label, phone, email } = choose(contacts.value);
    const look = { isIconOnly: true, about: name };
    const end = html`${email ? button(t("me.contacts.write"), mailAddress(email), { icon: "mail", ...look }) : nothing}
      ${phone ? button(t("me.contacts.call"), phoneAddress(phone), { icon: "phone", ...look }) : nothing}`;
    return card({}, rows([{ lead, title: html`<a href="/me/details">${name}</a>`, about: label, end }]));
  };
}

export function visibilityCard() {
  const visibility = loadVisibility();
  /** @param {Membership["Visibility"]} body */
  const save = (body) => put("/membership/me/visibility", { body });
  /** @param {Membership["Visibility"]} stored */
  const view = (stored) =>
    switches(
      DETAILS.map((name) => ({
        id: name,
        label: t(`me.visibility.${name}`),
        about: t(stored[name] ? "me.visibility.on" : "me.visibility.off"),
        isOn: stored[name],
        onChange: () =>
          act(async () => {
            await save({ ...stored, [name]: !stored[name] });
            return { done: t("me.choice_saved"), undo: () => save(stored) };
          }),
      })),
    );
  return () => foldedCard(t("me.visibility.title"), html`<p>${t("me.visibility.about")}</p>${part(visibility, view)}`);
}
