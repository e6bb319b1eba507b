/** A member's details, and the forms that change them. */

/** @import { Content } from "../../../types.js" */
/** @import { Fields } from "../../../parts/fields.js" */
/** @import { Member } from "./membership.js" */
/** @import { Vocabulary } from "../../../subjects/members/vocabulary.js" */
import { patch } from "../../../api/client.js";
import { addressOf } from "../../../parts/address.js";
import { redraw } from "../../../parts/drawing.js";
import { openForm } from "../../../parts/form.js";
import { html, nothing } from "../../../parts/html.js";
import { card, facts, tag } from "../../../parts/layout.js";
import { backgroundFacts, backgroundFields, backgroundIn } from "../../../subjects/members/background.js";
import { HAS_LANGUAGES, knownLanguage, languageField } from "../../../subjects/members/languages.js";
import { formatPersonalNumber } from "../../../subjects/members/personal_numbers.js";
import { addressLines, countryField } from "../../../subjects/members/postal_address.js";
import { wordsAfter } from "../../../subjects/members/vocabulary.js";
import { addDays, formatDay, languageName, today } from "../../../texts/formats.js";
import { isInUse, programme } from "../../../texts/programme.js";
import { t } from "../texts/index.js";
import { contactFields, contactIn, saveChanges, shownContact } from "./changes.js";
import { contactFacts, mayChange, nameOf, PURPOSES, textButton } from "./layout.js";

/** @typedef {Membership["PersonalResponse"]} Personal */
/** @typedef {Membership["RevisedMemberPatch"]} Patch */

const TEXTS = /** @type {const} */ (["street", "postal_code", "city", "personal_number", "member_number"]);

let isNumberShown = false;

/** @type {(member: Member) => (body: Patch) => Promise<{revision: string}>} */
const patcherOf = (member) => (body) =>
  patch("/membership/members/{member_id}", { path: { member_id: member.id }, body, purpose: PURPOSES.change });

/** The number stays off the screen until it is asked for, since others may be looking. @param {string} number */
function personalNumber(number) {
  const toggle = () => {
    isNumberShown = !isNumberShown;
    redraw();
  };
  const label = t(isNumberShown ? "person.hide" : "person.show");
  return html`${isNumberShown ? `${formatPersonalNumber(number)} ` : nothing}${textButton(label, toggle, t("person.personal_number"))}`;
}

/** Officers and imports may register a child, so the page reminds them of the guardian. @param {Personal["birth_date"]} born */
function minimumAgeWarning(born) {
  const age = programme.minimum_age;
  const latestBirth = `${Number(today().slice(0, 4)) - age}${today().slice(4)}`;
  return born && born > latestBirth ? t("person.too_young", { age }) : null;
}

/** @type {(personal: Personal) => [string, Content][]} */
function personalFacts({ language, ...personal }) {
  const address = addressLines(personal).join("\n");
  return [
    [t("person.address"), address && html`<span class="prose">${address}</span>`],
    [t("person.language"), HAS_LANGUAGES ? languageName(knownLanguage(language)) : null],
    [t("person.personal_number"), personal.personal_number && personalNumber(personal.personal_number)],
    ...backgroundFacts(personal),
    [t("person.age"), minimumAgeWarning(personal.birth_date)],
    [t("person.member_number"), personal.member_number],
  ];
}

/** @param {Member} member */
function fee({ paid_until: day, status, is_fee_exempt }) {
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
export function detailsCard(member, vocabulary, scopes) {
  const { mentor, recruiter, personal, mail_opt_out_on: optedOut } = member;
  const title = t("person.details");
  const change = textButton(t("person.change"), () => changeDetails(member, vocabulary), title);
  const joined = member.joined_on ? formatDay(member.joined_on) : t("person.unknown_day");
  const list = facts([
    [t("person.joined"), `${joined}, ${t(`person.source.${member.source}`).toLowerCase()}`],
    [
      t("person.recruiter"),
      recruiter && html`<a href=${addressOf(`/members/${recruiter.id}`)}>${nameOf(recruiter)}</a>`,
    ],
    ...contactFacts(member.to_call),
    [t("person.mail_opt_out"), optedOut && t("person.mail_opt_out_recorded", { day: formatDay(optedOut) })],
    ...(personal ? personalFacts(personal) : []),
    [t("calls.fee"), fee(member)],
    vocabulary.fact("interests", member.interests),
    vocabulary.fact("competences", member.competences),
    [t("calls.mentor"), mentor && html`<a href=${addressOf(`/members/${mentor.id}`)}>${nameOf(mentor)}</a>`],
  ]);
  return card({ title, actions: mayChange(scopes) && change }, list);
}

/** @type {(fields: Fields, member: Member, personal: Personal) => Content} */
function personalFields(fields, member, personal) {
  /** @type {(name: (typeof TEXTS)[number], options: Parameters<Fields["input"]>[2]) => Content} */
  const input = (name, options) =>
    fields.input(name, t(`person.${name}`), { value: personal[name], isOptional: true, ...options });
  const paid = { type: "date", value: member.paid_until, isOptional: true, invalid: t("person.paid_invalid") };
  return html`
    <div class="columns wide">
      <div class="stack">
        ${contactFields(fields, shownContact(personal), t("person.email_hint"))} ${input("street", { maxLength: 200 })}
        <div class="columns">
          ${input("postal_code", { invalid: t("person.postal_code_invalid") })} ${input("city", { maxLength: 200 })}
        </div>
        ${countryField(fields, personal.country)}
        ${languageField(fields, t("person.language"), { value: knownLanguage(personal.language) })}
        ${fields.input("paid_until", t("person.paid_until"), paid)}
      </div>
      <div class="stack">
        ${isInUse("personal_number") ? input("personal_number", { invalid: t("person.personal_number_invalid") }) : nothing}
        ${input("member_number", { maxLength: 40 })} ${backgroundFields(fields, personal, t("background.consent"))}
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
  return openForm({
    title: t("person.change_details"),
    isWide: true,
    explain: ({ code }) => (code === "person_registered" ? t("person.taken") : undefined),
    fields: (fields) => html`${personal ? personalFields(fields, member, personal) : nothing}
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
