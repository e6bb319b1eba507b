/** A member's details, and the forms that change them. */

/** @import { Content } from "../../../types.js" */
/** @import { Fields } from "../../../ui/fields.js" */
/** @import { Member } from "./membership.js" */
/** @import { Vocabulary } from "../../../features/members/vocabulary.js" */
import { patch } from "../../../api/client.js";
import { backgroundFacts, backgroundIn, renderBackgroundFields } from "../../../features/members/background.js";
import { HAS_LANGUAGES, knownLanguage, languageField } from "../../../features/members/languages.js";
import { formatPersonalNumber } from "../../../features/members/personal_numbers.js";
import { addressLines, countryField } from "../../../features/members/postal_address.js";
import { wordsAfter } from "../../../features/members/vocabulary.js";
import { addDays, formatDay, languageName, today } from "../../../texts/formats.js";
import { isInUse, programme } from "../../../texts/programme.js";
import { openFormDialog } from "../../../ui/form.js";
import { html, nothing } from "../../../ui/html.js";
import { card, descriptionList, tag } from "../../../ui/layout.js";
import { rerender } from "../../../ui/render.js";
import { buildUrl } from "../../../ui/url.js";
import { t } from "../texts/index.js";
import { contactIn, renderContactFields, saveChanges, shownContact } from "./changes.js";
import { mayChange, PERSON_PURPOSES, personName, renderContactFacts, renderTextButton } from "./layout.js";

/** @typedef {Membership["PersonalResponse"]} Personal */
/** @typedef {Membership["RevisedMemberPatch"]} Patch */

const TEXTS = /** @type {const} */ (["street", "postal_code", "city", "personal_number", "member_number"]);

let isNumberShown = false;

/** @type {(member: Member) => (body: Patch) => Promise<{revision: string}>} */
const patcherOf = (member) => (body) =>
  patch("/membership/members/{member_id}", { path: { member_id: member.id }, body, purpose: PERSON_PURPOSES.change });

/**
 * The number stays off the screen until it is asked for, since others may be looking.
 * @param {string} number
 */
function renderPersonalNumber(number) {
  const toggle = () => {
    isNumberShown = !isNumberShown;
    rerender();
  };
  const label = t(isNumberShown ? "person.hide" : "person.show");
  return html`${isNumberShown ? `${formatPersonalNumber(number)} ` : nothing}${renderTextButton(label, toggle, t("person.personal_number"))}`;
}

/**
 * Officers and imports may register a child, so the page reminds them of the guardian.
 * @param {Personal["birth_date"]} born
 */
function minimumAgeWarning(born) {
  const age = programme.minimum_age;
  const latestBirth = `${Number(today().slice(0, 4)) - age}${today().slice(4)}`;
  return born && born > latestBirth ? t("person.too_young", { age }) : null;
}

/** @type {(personal: Personal) => [string, Content][]} */
function renderPersonalFacts({ language, ...personal }) {
  const address = addressLines(personal).join("\n");
  return [
    [t("person.address"), address && html`<span class="prose">${address}</span>`],
    [t("person.language"), HAS_LANGUAGES ? languageName(knownLanguage(language)) : null],
    [t("person.personal_number"), personal.personal_number && renderPersonalNumber(personal.personal_number)],
    ...backgroundFacts(personal),
    [t("person.age"), minimumAgeWarning(personal.birth_date)],
    [t("person.member_number"), personal.member_number],
  ];
}

/** @param {Member} member */
function renderFee({ paid_until: day, status, is_fee_exempt }) {
  if (is_fee_exempt && status === "member") return t("fees.list.exempt");
  if (!day) return null;
  const isUnpaid = day < addDays(today(), -programme.fees.grace_days) && status === "member";
  const values = { day: formatDay(day) };
  return isUnpaid ? tag(t("calls.fee_lapsed", values), "warning") : t("person.paid", values);
}

/**
 * @param {Member} member
 * @param {Vocabulary} vocabulary
 * @param {string[]} scopes
 */
export function renderDetailsCard(member, vocabulary, scopes) {
  const { mentor, recruiter, personal, mail_opt_out_on: optedOut } = member;
  const title = t("person.details");
  const change = renderTextButton(t("person.change"), () => changeDetails(member, vocabulary), title);
  const joined = member.joined_on ? formatDay(member.joined_on) : t("person.unknown_day");
  const list = descriptionList([
    [t("person.joined"), `${joined}, ${t(`person.source.${member.source}`).toLowerCase()}`],
    [
      t("person.recruiter"),
      recruiter && html`<a href=${buildUrl(`/members/${recruiter.id}`)}>${personName(recruiter)}</a>`,
    ],
    ...renderContactFacts(member.to_call),
    [t("person.mail_opt_out"), optedOut && t("person.mail_opt_out_recorded", { day: formatDay(optedOut) })],
    ...(personal ? renderPersonalFacts(personal) : []),
    [t("calls.fee"), renderFee(member)],
    vocabulary.fact("interests", member.interests),
    vocabulary.fact("competences", member.competences),
    [t("calls.mentor"), mentor && html`<a href=${buildUrl(`/members/${mentor.id}`)}>${personName(mentor)}</a>`],
  ]);
  return card({ title, actions: mayChange(scopes) && change }, list);
}

/** @type {(fields: Fields, member: Member, personal: Personal) => Content} */
function renderPersonalFields(fields, member, personal) {
  /** @type {(name: (typeof TEXTS)[number], options: Parameters<Fields["input"]>[2]) => Content} */
  const input = (name, options) =>
    fields.input(name, t(`person.${name}`), { value: personal[name], isOptional: true, ...options });
  const paid = { type: "date", value: member.paid_until, isOptional: true, errorMessage: t("person.paid_invalid") };
  return html`
    <div class="columns wide">
      <div class="stack">
        ${renderContactFields(fields, shownContact(personal), t("person.email_hint"))} ${input("street", { maxLength: 200 })}
        <div class="columns">
          ${input("postal_code", { errorMessage: t("person.postal_code_invalid") })} ${input("city", { maxLength: 200 })}
        </div>
        ${countryField(fields, personal.country)}
        ${languageField(fields, t("person.language"), { value: knownLanguage(personal.language) })}
        ${fields.input("paid_until", t("person.paid_until"), paid)}
      </div>
      <div class="stack">
        ${isInUse("personal_number") ? input("personal_number", { errorMessage: t("person.personal_number_invalid") }) : nothing}
        ${input("member_number", { maxLength: 40 })} ${renderBackgroundFields(fields, personal, t("background.consent"))}
      </div>
    </div>`;
}

/**
 * A registrar changes everything, and a welcome officer the interests and competences.
 * @param {Member} member
 * @param {Vocabulary} vocabulary
 */
function changeDetails(member, vocabulary) {
  const { personal, interests, competences, paid_until } = member;
  const language = HAS_LANGUAGES ? knownLanguage(personal?.language) : null;
  const before = { ...personal, ...(personal && shownContact(personal)), interests, competences, paid_until, language };
  return openFormDialog({
    title: t("person.change_details"),
    isWide: true,
    formatError: ({ code }) => (code === "person_registered" ? t("person.taken") : undefined),
    fields: (fields) => html`${personal ? renderPersonalFields(fields, member, personal) : nothing}
      ${vocabulary.field(fields, "interests", interests)} ${vocabulary.field(fields, "competences", competences)}`,
    save: (values) => {
      const names = [...TEXTS, "country", "language", "paid_until"].filter(isInUse);
      const texts = Object.fromEntries(names.map((name) => [name, values.optional(name)]));
      const after = {
        ...(personal && { ...contactIn(values), ...texts, ...backgroundIn(values, personal) }),
        interests: wordsAfter(interests, values.all("interests")),
        competences: wordsAfter(competences, values.all("competences")),
      };
      return saveChanges(member, /** @type {Patch} */ (before), after, patcherOf(member));
    },
  });
}
