/**
 * The card that shows a member their own record. It has three buttons, which change:
 *
 * - the contact details, together with the member's interests and competences. Those two are lists of words, which the
 *   member picks from the party's `Vocabulary`;
 * - the e-mail address, which needs a mailed code, and has its dialogs in address.js;
 * - the background, which is the date of birth, the gender and, if the party records it, the trade union.
 *
 * A new postal address does not move the member to another branch. If they enter a new town, `TransferOffer` therefore
 * shows how to ask for such a transfer.
 */

/** @import { Session } from "../../types.js" */
/** @import { Fields, Values } from "../../ui/fields.js" */
import { get, patch } from "../../api/client.js";
import { limits } from "../../api/limits/membership.js";
import { hasErrorCode } from "../../api/requests.js";
import { fetchContactAddress } from "../../features/mail/contact_address.js";
import { backgroundFacts, readBackgroundFields, renderBackgroundFields } from "../../features/members/background.js";
import { knownLanguage, languageField } from "../../features/members/languages.js";
import { addressLines, countryField } from "../../features/members/postal_address.js";
import { Vocabulary } from "../../features/members/vocabulary.js";
import { formatDay, formatPhone } from "../../texts/formats.js";
import { isInUse, programme } from "../../texts/programme.js";
import { ValidationError } from "../../ui/errors.js";
import { openFormDialog } from "../../ui/form.js";
import { html } from "../../ui/html.js";
import { button, card, descriptionList } from "../../ui/layout.js";
import { noticeLink } from "../../ui/privacy_notice.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { getHashParam, readQuery } from "../../ui/url.js";
import { changeEmailAddress, openCodeDialog } from "./address.js";
import { renderBounceNotice } from "./bounce.js";
import { t } from "./texts/index.js";
import { TransferOffer } from "./transfer.js";

/** @typedef {Membership["MeResponse"]} Me */
/** @typedef {Membership["MePatch"]} Changes */

const backgroundTitle = () => t(isInUse("union") ? "background.change" : "background.change_without_union");

/**
 * A list of words is sent with the list that it replaces, so that the server keeps what others have added or removed.
 *
 * @param {Changes} changes
 * @param {Changes} replaced
 */
const patchMe = (changes, replaced) =>
  patch("/membership/me", {
    body: { ...changes, earlier_interests: replaced.interests, earlier_competences: replaced.competences },
  });

/**
 * Saves the fields that the member has changed. Replacing or removing a union ends its consent, which no undo returns.
 *
 * @param {Values} values
 * @param {(values: Values) => Changes} toBody
 */
async function saveChanges(values, toBody) {
  const { changes, earlier, replaced } = values.diff(toBody);
  if (!Object.keys(changes).length) return;
  await patchMe(changes, replaced);
  const { interests, competences } = toBody(values);
  const undo = () =>
    patchMe(earlier, {
      interests: earlier.interests && interests,
      competences: earlier.competences && competences,
    });
  return { successMessage: t("me.saved"), undo: Object.keys(earlier).length && !earlier.union ? undo : undefined };
}

/**
 * Returns the saved contact details, as the form shows them.
 *
 * @param {Me} me
 */
const contactDetailsOf = (me) => ({
  phone: me.phone && formatPhone(me.phone),
  street: me.street,
  postal_code: me.postal_code,
  city: me.city,
  country: me.country,
  language: knownLanguage(me.language),
  interests: me.interests,
  competences: me.competences,
});

/** @typedef {ReturnType<typeof contactDetailsOf>} ContactDetails */

/**
 * @param {Fields} fields
 * @param {ContactDetails} saved
 * @param {Vocabulary} vocabulary
 */
function renderContactFields(fields, saved, vocabulary) {
  const optional = { isOptional: true };
  const phoneOptions = {
    ...optional,
    value: saved.phone,
    type: "tel",
    autocomplete: "tel",
    errorMessage: t("members.invalid.phone", { example: programme.phones.example }),
  };
  const streetOptions = { ...optional, value: saved.street, autocomplete: "street-address" };
  const postalCodeOptions = {
    ...optional,
    value: saved.postal_code,
    autocomplete: "postal-code",
    errorMessage: t("me.postal_code_invalid"),
  };
  const cityOptions = { ...optional, value: saved.city, autocomplete: "address-level2" };
  return html`
      ${fields.input("phone", t("me.phone"), phoneOptions)}
      ${fields.input("street", t("person.street"), streetOptions)}
      <div class="columns">
        ${fields.input("postal_code", t("person.postal_code"), postalCodeOptions)}
        ${fields.input("city", t("person.city"), cityOptions)}
      </div>
      ${countryField(fields, saved.country)}
      ${languageField(fields, t("me.mail_language"), { value: saved.language })}
      ${vocabulary.field(fields, "interests", saved.interests)}
      ${vocabulary.field(fields, "competences", saved.competences)}`;
}

/**
 * @param {Values} values
 * @returns {ContactDetails}
 */
const readContactDetails = (values) => ({
  phone: values.optional("phone"),
  street: values.optional("street"),
  postal_code: values.optional("postal_code"),
  city: values.optional("city"),
  country: values.optional("country"),
  language: knownLanguage(values.optional("language")),
  interests: values.all("interests"),
  competences: values.all("competences"),
});

/**
 * @param {Me} me
 * @param {Vocabulary} vocabulary
 * @param {TransferOffer} transferOffer
 */
function changeContactDetails(me, vocabulary, transferOffer) {
  const saved = contactDetailsOf(me);
  return openFormDialog({
    title: t("me.change_details"),
    limits: limits.MePatch,
    fields: (fields) => renderContactFields(fields, saved, vocabulary),
    // "person_registered" means that the change would make the member a duplicate of another record.
    formatError: ({ code }) => (code === "person_registered" ? t("me.duplicate") : undefined),
    async change(values) {
      const result = await saveChanges(values, readContactDetails);
      transferOffer.showIfMoved(me, { city: values.optional("city") });
      return result;
    },
  });
}

/**
 * Returns the error for a date of birth that makes the member too young. It says how to contact their unit.
 *
 * @param {string} unitCode
 */
async function buildTooYoungError(unitCode) {
  const contact = await fetchContactAddress(unitCode).catch(() => null);
  const email = contact?.email;
  const rule = t("me.too_young", { age: programme.minimum_age });
  const advice = email ? t("me.too_young_write", { email }) : t("me.too_young_ask");
  return new ValidationError({ birth_date: `${rule} ${advice}` });
}

/** @param {Me} me */
const changeBackground = (me) =>
  openFormDialog({
    title: backgroundTitle(),
    fields(fields) {
      const backgroundFields = renderBackgroundFields(fields, me, t("background.own_consent"));
      return html`<p>${t("background.about")}</p>${backgroundFields}${noticeLink()}`;
    },
    async change(values) {
      try {
        return await saveChanges(values, (typed) => readBackgroundFields(typed, me));
      } catch (error) {
        if (hasErrorCode(error, "too_young")) throw await buildTooYoungError(me.unit);
        throw error;
      }
    },
  });

/**
 * @param {Me} me
 * @param {Vocabulary} vocabulary
 */
function renderFacts(me, vocabulary) {
  const postalAddress = addressLines(me).join("\n");
  return descriptionList([
    [t("me.name"), me.name],
    [t("me.email"), me.email],
    [t("me.phone"), me.phone && formatPhone(me.phone)],
    [t("person.address"), postalAddress && html`<span class="prose">${postalAddress}</span>`],
    ...backgroundFacts(me),
    [t("me.unit"), me.unit_name],
    [t("me.joined"), me.joined_on ? formatDay(me.joined_on) : t("person.unknown")],
    [t("calls.fee"), me.paid_until && t("person.paid", { day: formatDay(me.paid_until) })],
    vocabulary.fact("interests", me.interests),
    vocabulary.fact("competences", me.competences),
  ]);
}

/**
 * The mail that confirms a new e-mail address links to this page, with "?code" as a flag. The code itself is in the
 * URL's fragment, as `address_code`, because a fragment reaches no server's log.
 *
 * @param {Session} session
 * @param {Me} me
 */
function askForCodeIfLinked(session, me) {
  if (!readQuery().has("code")) return;
  const codeFromLink = getHashParam("address_code") ?? undefined;
  history.replaceState(null, "", location.pathname); // So that the dialog opens only once.
  openCodeDialog(session, me, { codeFromLink });
}

/** @param {Session} session */
export function createDetailsCard(session) {
  const meResource = createResource(async () => {
    const me = await get("/membership/me", {});
    askForCodeIfLinked(session, me); // The dialog needs `me`, so it cannot open earlier.
    return me;
  });
  const vocabulary = new Vocabulary("/membership/me/vocabulary");
  const transferOffer = new TransferOffer();

  /** @param {Me} me */
  const renderDetails = (me) => html`
    ${renderBounceNotice(me, session)}${transferOffer.render(me)}
    ${renderFacts(me, vocabulary)}
    <div class="buttons">
      ${button(t("me.change_details"), () => changeContactDetails(me, vocabulary, transferOffer), { icon: "pencil" })}
      ${button(t("me.change_address"), () => changeEmailAddress(session, me), { icon: "mail" })}
      ${button(backgroundTitle(), () => changeBackground(me), { icon: "circle-user" })}
    </div>
    <p class="soft">${t("me.correct")}</p>`;

  return () => card({ title: t("me.contact") }, renderResource(meResource, renderDetails));
}
