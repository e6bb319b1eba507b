/** What the pages of members and prospects have in common. */

/** @import { Content, Session } from "../../../types.js" */
/** @import { Resource } from "../../../parts/loading.js" */
import { hasCode } from "../../../api/requests.js";
import { loadStyles } from "../../../parts/drawing.js";
import { html, nothing } from "../../../parts/html.js";
import { button, card, deadEnd, mailAddress, mailLink, page, phoneLink, tag } from "../../../parts/layout.js";
import { part } from "../../../parts/loading.js";
import { openPerson } from "../../../subjects/calls/person.js";
import { formatPhone } from "../../../texts/formats.js";
import { storedText } from "../../../texts/stored/index.js";
import { t } from "../texts/index.js";

await loadStyles(new URL("person.css", import.meta.url));

/** @typedef {{label: string, about: string, run: () => unknown, isDestructive: boolean}} Action */
/** @typedef {{title: string, about: Content, isDone: boolean, action?: Content}} Step */

export const PURPOSES = {
  read: storedText("purpose.person"),
  change: storedText("purpose.correction"),
  merge: storedText("purpose.duplicate_search"),
};

/** Both scopes are tested, because a token does not list a scope that another of its scopes implies. @param {string[]} scopes */
export const mayChange = (scopes) => scopes.includes("membership:welcome") || scopes.includes("membership:write");

/** @param {{name: string | null}} person */
export const nameOf = ({ name }) => name ?? t("calls.unnamed");

/** @type {(label: string, onClick: () => unknown, about: string) => Content} */
export const textButton = (label, onClick, about) =>
  html`<button class="text-button" type="button" aria-label="${label}: ${about}" @click=${onClick}>${label}</button>`;

/** @type {(colour: "info" | "warning", text: string, action?: Content) => Content} */
export const banner = (colour, text, action) =>
  html`<div class="ds-alert banner" data-color=${colour}><div class="heading"><p>${text}</p>${action}</div></div>`;

/**
 * Draws the person, or why they cannot be shown.
 * @template T
 * @param {Resource<T>} profile
 * @param {string} title
 * @param {(person: T) => Content} view
 */
export function personPage(profile, title, view) {
  const { value, error } = profile;
  if (hasCode(error, "forbidden")) return deadEnd(t("person.hidden"), t("person.hidden_about"));
  if (hasCode(error, "not_found")) return deadEnd(t("person.gone"), t("person.gone_about"));
  return value ? part(profile, view) : page({ title }, part(profile, view));
}

/**
 * @param {Step[]} steps
 * @param {boolean} isUnderWay Whether the first step that is not done is somebody's next thing to do.
 */
export function stepList(steps, isUnderWay) {
  const next = isUnderWay ? steps.find((step) => !step.isDone) : undefined;
  const entries = steps.map(
    (step) => html`<li class=${step.isDone ? "done" : ""} aria-current=${step === next ? "step" : nothing}>
      <b>${step.title}</b><small class="soft">${step.about}</small>${step.isDone ? nothing : step.action}</li>`,
  );
  return html`<ol class="journey" aria-label=${t("person.journey")}>${entries}</ol>`;
}

/** @type {(steps: Content, cards: Content, history: Content) => Content} */
export const columns = (steps, cards, history) =>
  html`<div class="person-columns">${card({}, steps)}<div class="stack">${cards}</div>${history}</div>`;

/** @param {Action} action */
const actionButton = ({ label, about, run, isDestructive }) =>
  html`<button class="ds-button" type="button" data-variant="tertiary" data-color=${isDestructive ? "danger" : "accent"}
    @click=${run}><span>${label} <small class="detail">${about}</small></span></button>`;

/**
 * The buttons beside the name.
 * @param {Session} session
 * @param {Action[]} actions
 * @param {Membership["PersonToCall"] | null} person Null for somebody who must not be contacted.
 */
export function headingButtons(session, actions, person) {
  const email = person?.email_bounced ? null : person?.contact?.email;
  const canCall = person && session.scopes.includes("membership:welcome");
  const call = () => person && openPerson(person, session);
  const write = email && button(t("person.write"), mailAddress(email), { icon: "mail" });
  const record = canCall && button(t("person.record_call"), call, { variant: "primary", icon: "phone" });
  const destructiveLast = [...actions].sort((a, b) => Number(a.isDestructive) - Number(b.isDestructive));
  // There is one main button. If it records a call, the button for writing moves to "More options".
  return { actions: record || write, more: [record && write, ...destructiveLast.map(actionButton)] };
}

/**
 * The phone number and the e-mail address, with a tag in place of a link that must not be used.
 * @param {Membership["PersonToCall"] | null} person
 * @returns {[string, Content][]}
 */
export function contactFacts(person) {
  if (!person) return [];
  const { phone, email } = person.contact ?? {};
  const missing = html`<span class="soft">${t("calls.no_contact")}</span>`;
  const refused = html`${phone && formatPhone(phone)} ${tag(t("calls.do_not_call"), "danger")}`;
  const bounced = html`${email} ${tag(t("calls.bounced"), "warning")}`;
  const usablePhone = phone ? phoneLink(phone) : missing;
  const usableEmail = email ? mailLink(email) : missing;
  return [
    [t("calls.phone"), person.do_not_call ? refused : usablePhone],
    [t("calls.email"), person.email_bounced ? bounced : usableEmail],
  ];
}
