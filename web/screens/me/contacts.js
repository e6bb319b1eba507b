/** The people whom a member can reach, and what the member shows to them. */

import { get, patch } from "../../api/client.js";
import { fetchContactAddress } from "../../features/mail/contact_address.js";
import { roleTitle } from "../../texts/roles.js";
import { face } from "../../ui/cover.js";
import { html, nothing } from "../../ui/html.js";
import { icon } from "../../ui/icon.js";
import { button, card, emptyState, itemList, mailLink, mailUrl, phoneLink, phoneUrl } from "../../ui/layout.js";
import { runMutation } from "../../ui/mutation.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { switches } from "../../ui/switches.js";
import { renderFoldedCard } from "./cards.js";
import { t } from "./texts/index.js";

/** @typedef {Membership["OwnContact"]} Contact */

const DETAILS = /** @type {const} */ (["shows_name", "shows_phone", "shows_email"]);

const loadVisibility = () => createResource(() => get("/membership/me/visibility", {}));

function loadContacts() {
  return createResource(async () => {
    const [me, { items }] = await Promise.all([get("/membership/me", {}), get("/membership/me/contacts", {})]);
    return { me, people: items, address: await fetchContactAddress(me.unit) };
  });
}

/** @param {Contact} contact */
const labelOf = ({ relation, role, unit_name }) =>
  relation === "officer" ? `${roleTitle(role ?? "")}, ${unit_name}` : t(`me.contacts.${relation}`);

/** @param {string | null} name */
const renderFace = (name) => (name ? face(name) : icon("circle-user"));

/** @param {Contact} contact */
function personRow(contact) {
  const { name, phone, email } = contact;
  const label = labelOf(contact);
  const ways = [phone && phoneLink(phone), email && mailLink(email)].filter(Boolean);
  return {
    leading: renderFace(name),
    title: name ?? label,
    description: html`${name ? label : t("me.unnamed")}${ways.map((way) => html`<span class="way">${way}</span>`)}`,
  };
}

/** @param {Membership["ContactAddressResponse"]} address */
export const addressRow = ({ email, unit_name }) => ({
  leading: icon("mail"),
  title: unit_name,
  description: html`<span class="way">${mailLink(email ?? "")}</span>`,
});

/**
 * Reminds a member to show a phone number or an e-mail address, if they are a mentor, a mentee or a listed contact.
 * @type {(people: Contact[], ownName: unknown) => unknown}
 */
function renderVisibilityReminder(people, ownName) {
  const isPaired = people.some(({ relation }) => relation !== "officer");
  const isListed = people.some((person) => person.name === ownName);
  if (!isPaired && !isListed) return nothing;
  return html`<p class="soft">${t(isPaired ? "me.contacts.both" : "me.contacts.unreachable")}</p>`;
}

export function createContactsCard() {
  const visibility = loadVisibility();
  const contacts = loadContacts();
  /** @param {NonNullable<typeof contacts.value>} value */
  function renderContacts({ me, people, address }) {
    const entries = [...people.map(personRow), ...(address.email ? [addressRow(address)] : [])];
    const hidesOwnDetails = visibility.value && !visibility.value.shows_phone && !visibility.value.shows_email;
    if (!entries.length) return emptyState(t("me.contacts.none"));
    const canReachSomebody = address.email || people.some(({ phone, email }) => phone || email);
    const comeInstead = html`<p class="soft">${t("me.contacts.no_way")} <a href="/me/calendar">${t("me.contacts.come")}</a></p>`;
    const reminder = hidesOwnDetails ? renderVisibilityReminder(people, me.name) : nothing;
    return html`${itemList(entries)}${canReachSomebody ? nothing : comeInstead}${reminder}`;
  }
  return () => card({ title: t("me.contacts.title") }, renderResource(contacts, renderContacts));
}

/** One row for the first page: the mentor, or else the first contact who can be reached, or the unit's address. */
export function createClosestContactCard() {
  const contacts = loadContacts();
  /** @param {NonNullable<typeof contacts.value>} value */
  function choose({ people, address }) {
    const person =
      people.find(({ relation }) => relation === "mentor") ?? people.find(({ phone, email }) => phone || email);
    if (person) {
      const { name, phone, email } = person;
      const label = person.relation === "officer" ? roleTitle(person.role ?? "") : labelOf(person);
      return { leading: renderFace(name), name: name ?? t("me.unnamed"), label, phone, email };
    }
    return {
      leading: icon("users"),
      name: t("me.contacts.title"),
      label: address.unit_name,
      phone: null,
      email: address.email,
    };
  }
  return () => {
    if (!contacts.value) return nothing;
    const { leading, name, label, phone, email } = choose(contacts.value);
    const options = { isIconOnly: true, ariaContext: name };
    const trailing = html`${email ? button(t("me.contacts.write"), mailUrl(email), { icon: "mail", ...options }) : nothing}
      ${phone ? button(t("me.contacts.call"), phoneUrl(phone), { icon: "phone", ...options }) : nothing}`;
    return card(
      {},
      itemList([{ leading, title: html`<a href="/me/details">${name}</a>`, description: label, trailing }]),
    );
  };
}

export function createVisibilityCard() {
  const visibility = loadVisibility();
  /** @param {Membership["VisibilityPatch"]} body */
  const save = (body) => patch("/membership/me/visibility", { body });
  /** @param {Membership["Visibility"]} stored */
  const renderSwitches = (stored) =>
    switches(
      DETAILS.map((name) => ({
        id: name,
        label: t(`me.visibility.${name}`),
        description: t(stored[name] ? "me.visibility.on" : "me.visibility.off"),
        isOn: stored[name],
        onChange: () =>
          runMutation(async () => {
            await save({ [name]: !stored[name] });
            // Switching back is no undo: it is stored as a new answer, under the present privacy notice.
            return { successMessage: t("me.choice_saved") };
          }),
      })),
    );
  return () =>
    renderFoldedCard(
      t("me.visibility.title"),
      html`<p>${t("me.visibility.about")}</p>${renderResource(visibility, renderSwitches)}`,
    );
}
