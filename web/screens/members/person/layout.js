/** What the pages of members and prospects have in common. */

/** @import { Content, Session } from "../../../types.js" */
/** @import { Resource } from "../../../ui/resource.js" */
import { hasErrorCode } from "../../../api/requests.js";
import { openPerson } from "../../../features/calls/person.js";
import { formatPhone } from "../../../texts/formats.js";
import { storedText } from "../../../texts/stored/index.js";
import { html, nothing } from "../../../ui/html.js";
import { button, card, mailLink, mailUrl, messagePage, page, phoneLink, tag } from "../../../ui/layout.js";
import { loadStyles } from "../../../ui/render.js";
import { renderResource } from "../../../ui/resource.js";
import { t } from "../texts/index.js";

await loadStyles(new URL("person.css", import.meta.url));

/** @typedef {{label: string, description: string, run: () => unknown, isDestructive: boolean}} Action */
/** @typedef {{title: string, description: Content, isDone: boolean, action?: Content}} Step */

/** The reasons that a person sees in the log of who has read their details. */
export const PERSON_PURPOSES = {
  read: storedText("purpose.person"),
  change: storedText("purpose.correction"),
  merge: storedText("purpose.duplicate_search"),
};

/**
 * Both scopes are tested, because a token does not list a scope that another of its scopes implies.
 * @param {string[]} scopes
 */
export const mayChange = (scopes) => scopes.includes("membership:welcome") || scopes.includes("membership:write");

/** @param {{name: string | null}} person */
export const personName = ({ name }) => name ?? t("calls.unnamed");

/** @type {(label: string, onClick: () => unknown, ariaContext: string) => Content} */
export const renderTextButton = (label, onClick, ariaContext) =>
  html`<button class="text-button" type="button" aria-label="${label}: ${ariaContext}" @click=${onClick}>${label}</button>`;

/** @type {(colour: "info" | "warning", text: string, action?: Content) => Content} */
export const renderBanner = (colour, text, action) =>
  html`<div class="ds-alert banner" data-color=${colour}><div class="heading"><p>${text}</p>${action}</div></div>`;

/**
 * Renders the person, or why they cannot be shown.
 * @template T
 * @param {Resource<T>} profile
 * @param {string} title
 * @param {(person: T) => Content} renderPerson
 */
export function renderPersonPage(profile, title, renderPerson) {
  const { value, error } = profile;
  if (hasErrorCode(error, "forbidden")) return messagePage(t("person.hidden"), t("person.hidden_about"));
  if (hasErrorCode(error, "not_found")) return messagePage(t("person.gone"), t("person.gone_about"));
  return value ? renderResource(profile, renderPerson) : page({ title }, renderResource(profile, renderPerson));
}

/**
 * @param {Step[]} steps
 * @param {boolean} isUnderWay Whether the first step that is not done is somebody's next thing to do.
 */
export function renderStepList(steps, isUnderWay) {
  const next = isUnderWay ? steps.find((step) => !step.isDone) : undefined;
  const entries = steps.map(
    (step) => html`<li class=${step.isDone ? "done" : ""} aria-current=${step === next ? "step" : nothing}>
      <b>${step.title}</b><small class="soft">${step.description}</small>${step.isDone ? nothing : step.action}</li>`,
  );
  return html`<ol class="journey" aria-label=${t("person.journey")}>${entries}</ol>`;
}

/** @type {(steps: Content, cards: Content, history: Content) => Content} */
export const renderPersonColumns = (steps, cards, history) =>
  html`<div class="person-columns">${card({}, steps)}<div class="stack">${cards}</div>${history}</div>`;

/** @param {Action} action */
const renderActionButton = ({ label, description, run, isDestructive }) =>
  html`<button class="ds-button" type="button" data-variant="tertiary" data-color=${isDestructive ? "danger" : "accent"}
    @click=${run}><span>${label} <small class="detail">${description}</small></span></button>`;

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
  const writeButton = email && button(t("person.write"), mailUrl(email), { icon: "mail" });
  const recordCallButton = canCall && button(t("person.record_call"), call, { variant: "primary", icon: "phone" });
  const destructiveLast = [...actions].sort((a, b) => Number(a.isDestructive) - Number(b.isDestructive));
  // There is one main button. If it records a call, the button for writing moves to "More options".
  return {
    actions: recordCallButton || writeButton,
    menuItems: [recordCallButton && writeButton, ...destructiveLast.map(renderActionButton)],
  };
}

/**
 * The phone number and the e-mail address, with a tag in place of a link that must not be used.
 * @param {Membership["PersonToCall"] | null} person
 * @returns {[string, Content][]}
 */
export function renderContactFacts(person) {
  if (!person) return [];
  const { phone, email } = person.contact ?? {};
  const missing = html`<span class="soft">${t("calls.no_contact")}</span>`;
  const doNotCallPhone = html`${phone && formatPhone(phone)} ${tag(t("calls.do_not_call"), "danger")}`;
  const bounced = html`${email} ${tag(t("calls.bounced"), "warning")}`;
  const usablePhone = phone ? phoneLink(phone) : missing;
  const usableEmail = email ? mailLink(email) : missing;
  return [
    [t("calls.phone"), person.do_not_call ? doNotCallPhone : usablePhone],
    [t("calls.email"), person.email_bounced ? bounced : usableEmail],
  ];
}
