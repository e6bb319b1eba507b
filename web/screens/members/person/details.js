/**
 * The card "Details" on a member's page, and the dialog in which an officer edits those details.
 *
 * The server sets the parts of `member` that the officer may not see to null:
 *
 * - `to_call` is what is needed to phone or write to the member: the phone number and e-mail address, and whether they
 *   may be used. Officers who contact members get it.
 * - `personal` has the name, the contact details, the postal address, the personal (national identity) number and the
 *   "background": date of birth, gender and trade union. Only the registrar, who maintains the member register, gets it.
 *
 * `interests` and `competences` are tags, such as "housing", whose choices and labels come from the party's `vocabulary`.
 * `programme` is the party's configuration. It may have a single language, and its country may have no personal numbers.
 */

/** @import { Content } from "../../../types.js" */
/** @import { Fields, Values } from "../../../ui/fields.js" */
/** @import { Member } from "./membership.js" */
/** @import { Vocabulary } from "../../../features/members/vocabulary.js" */
import { patch } from "../../../api/client.js";
import { limits } from "../../../api/limits/membership.js";
import { backgroundFacts, readBackgroundFields, renderBackgroundFields } from "../../../features/members/background.js";
import { readContactFields, renderContactFields } from "../../../features/members/contact_fields.js";
import { HAS_LANGUAGES, knownLanguage, languageField } from "../../../features/members/languages.js";
import { formatPersonalNumber } from "../../../features/members/personal_numbers.js";
import { addressLines, countryField } from "../../../features/members/postal_address.js";
import { checkedInStoredOrder } from "../../../features/members/vocabulary.js";
import { addDays, formatDay, languageName, today } from "../../../texts/formats.js";
import { isInUse, programme } from "../../../texts/programme.js";
import { openFormDialog } from "../../../ui/form.js";
import { html, nothing } from "../../../ui/html.js";
import { card, descriptionList, tag } from "../../../ui/layout.js";
import { rerender } from "../../../ui/render.js";
import { buildUrl } from "../../../ui/url.js";
import { t } from "../texts/index.js";
import { saveChanges, shownMember } from "./changes.js";
import { mayChange, PERSON_PURPOSES, personName, renderContactFacts, renderTextButton } from "./layout.js";

/** @typedef {Membership["PersonalResponse"]} Personal */
/** @typedef {Membership["RevisedMemberPatch"]} Patch */
/** @typedef {"street" | "postal_code" | "city" | "personal_number" | "member_number"} TextFieldName */

const HAS_PERSONAL_NUMBERS = isInUse("personal_number");

/** Every link loads a new page, so this starts as false for each member. */
let isPersonalNumberShown = false;

/**
 * The number stays off the screen until it is asked for, since others may be looking.
 *
 * @param {string} number
 */
function renderPersonalNumber(number) {
  const toggle = () => {
    isPersonalNumberShown = !isPersonalNumberShown;
    rerender();
  };
  const shownNumber = isPersonalNumberShown ? `${formatPersonalNumber(number)} ` : nothing;
  const label = t(isPersonalNumberShown ? "person.hide" : "person.show");
  return html`${shownNumber}${renderTextButton(label, toggle, t("person.personal_number"))}`;
}

/**
 * A child can be registered as a member, so the card reminds the officer that a guardian must have agreed.
 *
 * @param {Personal["birth_date"]} birthDate
 */
function minimumAgeWarning(birthDate) {
  const age = programme.minimum_age;
  // On 2026-05-03, with a minimum age of 13, the latest birth date is 2013-05-03.
  const latestBirthYear = Number(today().slice(0, 4)) - age;
  const latestBirthDate = `${latestBirthYear}${today().slice(4)}`;
  return birthDate && birthDate > latestBirthDate ? t("person.too_young", { age }) : null;
}

/**
 * @param {Personal} personal
 * @returns {[string, Content][]} Labels and values. The card leaves out a label whose value is empty.
 */
function renderPersonalFacts(personal) {
  const address = addressLines(personal).join("\n");
  return [
    [t("person.address"), address && html`<span class="prose">${address}</span>`],
    [t("person.language"), HAS_LANGUAGES ? languageName(knownLanguage(personal.language)) : null],
    [t("person.personal_number"), personal.personal_number && renderPersonalNumber(personal.personal_number)],
    ...backgroundFacts(personal),
    [t("person.age"), minimumAgeWarning(personal.birth_date)],
    [t("person.member_number"), personal.member_number],
  ];
}

/**
 * The membership fee counts as unpaid once a grace period has passed after the last day that was paid for.
 *
 * @param {Member} member
 */
function renderFee({ paid_until: paidUntil, status, is_fee_exempt }) {
  const isCurrentMember = status === "member";
  if (is_fee_exempt && isCurrentMember) return t("fees.list.exempt");
  if (!paidUntil) return null;
  const day = formatDay(paidUntil);
  const hasGracePeriodPassed = paidUntil < addDays(today(), -programme.fees.grace_days);
  if (hasGracePeriodPassed && isCurrentMember) return tag(t("calls.fee_lapsed", { day }), "warning");
  return t("person.paid", { day });
}

/** @param {{id: string, name: string | null} | null} member */
const renderMemberLink = (member) =>
  member && html`<a href=${buildUrl(`/members/${member.id}`)}>${personName(member)}</a>`;

/**
 * @param {Member} member
 * @param {Vocabulary} vocabulary
 * @param {string[]} scopes The officer's permissions.
 */
export function renderDetailsCard(member, vocabulary, scopes) {
  const { personal, mail_opt_out_on: optOutDay } = member;
  const title = t("person.details");
  const editButton = renderTextButton(t("person.change"), () => openDetailsForm(member, vocabulary), title);
  const joiningDay = member.joined_on ? formatDay(member.joined_on) : t("person.unknown_day");
  const howRecruited = t(`person.source.${member.source}`).toLowerCase();
  const personalFacts = personal ? renderPersonalFacts(personal) : [];
  const facts = descriptionList([
    [t("person.joined"), `${joiningDay}, ${howRecruited}`],
    [t("person.recruiter"), renderMemberLink(member.recruiter)],
    ...renderContactFacts(member.to_call),
    [t("person.mail_opt_out"), optOutDay && t("person.mail_opt_out_recorded", { day: formatDay(optOutDay) })],
    ...personalFacts,
    [t("calls.fee"), renderFee(member)],
    vocabulary.fact("interests", member.interests),
    vocabulary.fact("competences", member.competences),
    [t("calls.mentor"), renderMemberLink(member.mentor)],
  ]);
  return card({ title, actions: mayChange(scopes) && editButton }, facts);
}

/**
 * Renders the part of the form that only the registrar gets.
 *
 * @param {Fields} fields
 * @param {Member} member
 * @param {Personal} personal
 */
function renderRegistrarFields(fields, member, personal) {
  /**
   * @param {TextFieldName} name
   * @param {Parameters<Fields["input"]>[2]} [options]
   */
  const textField = (name, options) =>
    fields.input(name, t(`person.${name}`), { value: personal[name], isOptional: true, ...options });
  const paidUntilOptions = {
    type: "date",
    value: member.paid_until,
    isOptional: true,
    errorMessage: t("person.paid_invalid"),
  };
  const unionConsentLabel = t("background.consent"); // Storing somebody's trade union needs their consent.
  return html`
    <div class="columns wide">
      <div class="stack">
        ${renderContactFields(fields, personal, t("person.email_hint"))} ${textField("street")}
        <div class="columns">
          ${textField("postal_code", { errorMessage: t("person.postal_code_invalid") })} ${textField("city")}
        </div>
        ${countryField(fields, personal.country)}
        ${languageField(fields, t("person.language"), { value: knownLanguage(personal.language) })}
        ${fields.input("paid_until", t("person.paid_until"), paidUntilOptions)}
      </div>
      <div class="stack">
        ${HAS_PERSONAL_NUMBERS ? textField("personal_number", { errorMessage: t("person.personal_number_invalid") }) : nothing}
        ${textField("member_number")} ${renderBackgroundFields(fields, personal, unionConsentLabel)}
      </div>
    </div>`;
}

/**
 * Returns what the user has entered in the fields of `renderRegistrarFields`. An empty or absent field gives null.
 *
 * @param {Values} values
 * @param {Personal} personal
 */
function readRegistrarFields(values, personal) {
  const names = ["street", "postal_code", "city", "member_number", "country", "language", "paid_until"];
  if (HAS_PERSONAL_NUMBERS) names.push("personal_number");
  const plainValues = Object.fromEntries(names.map((name) => [name, values.optional(name)]));
  return { ...readContactFields(values), ...plainValues, ...readBackgroundFields(values, personal) };
}

/**
 * An officer who does not get `personal` can edit only the interests and competences.
 *
 * @param {Member} member
 * @param {Vocabulary} vocabulary
 */
function openDetailsForm(member, vocabulary) {
  const shown = shownMember(member);
  const purpose = PERSON_PURPOSES.change; // The member sees this in the log of who has read their details.
  /** @param {Patch} body */
  const sendPatch = (body) =>
    patch("/membership/members/{member_id}", { path: { member_id: member.id }, body, purpose });
  /** @param {Values} values */
  function toBody(values) {
    const { personal, interests, competences } = shown.person;
    return {
      ...(personal && readRegistrarFields(values, personal)),
      interests: checkedInStoredOrder(interests, values.all("interests")),
      competences: checkedInStoredOrder(competences, values.all("competences")),
    };
  }
  /** @param {"sign_in" | "union"} topic */
  const questionAbout = (topic) => ({
    title: t(`person.${topic}_ask`),
    message: t(`person.${topic}_about`),
    confirmLabel: t("person.change_anyway"),
  });
  const finals = () => [
    { fields: member.sign_in_fields, question: questionAbout("sign_in") },
    // The record of a consent goes with its union, and an officer cannot enter the notice that the member saw.
    { fields: shown.person.personal?.union ? ["union"] : [], question: questionAbout("union") },
  ];
  return openFormDialog({
    title: t("person.change_details"),
    isWide: true,
    limits: limits.RevisedMemberPatch,
    // "person_registered" means that another member already has these details.
    formatError: ({ code }) => (code === "person_registered" ? t("person.taken") : undefined),
    fields: (fields) => {
      const { personal, interests, competences } = shown.person;
      return html`${personal ? renderRegistrarFields(fields, shown.person, personal) : nothing}
        ${vocabulary.field(fields, "interests", interests)} ${vocabulary.field(fields, "competences", competences)}`;
    },
    change: (values) => saveChanges(shown, values, toBody, sendPatch, finals()),
  });
}
