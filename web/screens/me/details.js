/** A member's own details, and the form that changes them. */

/** @import { Session } from "../../types.js" */
import { get, patch } from "../../api/client.js";
import { hasErrorCode } from "../../api/requests.js";
import { fetchContactAddress } from "../../features/mail/contact_address.js";
import { backgroundFacts, backgroundIn, renderBackgroundFields } from "../../features/members/background.js";
import { knownLanguage, languageField } from "../../features/members/languages.js";
import { addressLines, countryField } from "../../features/members/postal_address.js";
import { Vocabulary, wordsAfter } from "../../features/members/vocabulary.js";
import { formatDay, formatPhone } from "../../texts/formats.js";
import { isInUse, programme } from "../../texts/programme.js";
import { ValidationError } from "../../ui/errors.js";
import { diffValues, openFormDialog } from "../../ui/form.js";
import { html } from "../../ui/html.js";
import { button, card, descriptionList } from "../../ui/layout.js";
import { noticeLink } from "../../ui/privacy_notice.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { getHashParam, readQuery } from "../../ui/url.js";
import { askForCode, changeAddress } from "./address.js";
import { renderBounceNotice } from "./bounce.js";
import { t } from "./texts/index.js";
import { TransferOffer } from "./transfer.js";

const backgroundTitle = () => t(isInUse("union") ? "background.change" : "background.change_without_union");

/** @typedef {Membership["MeResponse"]} Me */

/** @param {Membership["MePatch"]} body */
const send = (body) => patch("/membership/me", { body });

/**
 * @param {Membership["MePatch"]} changes
 * @param {Membership["MePatch"]} earlier
 */
async function save(changes, earlier) {
  if (!Object.keys(changes).length) return;
  await send(changes);
  return { successMessage: t("me.saved"), undo: () => send(earlier) };
}

/** @type {(me: Me, vocabulary: Vocabulary, transfer: TransferOffer) => unknown} */
function change(me, vocabulary, transfer) {
  const { street, postal_code, city, country, interests, competences } = me;
  const phone = me.phone && formatPhone(me.phone);
  const language = knownLanguage(me.language);
  const optional = { isOptional: true, maxLength: 200 };
  const phoneLook = {
    type: "tel",
    autocomplete: "tel",
    errorMessage: t("members.invalid.phone", { example: programme.phones.example }),
  };
  const codeLook = { autocomplete: "postal-code", errorMessage: t("person.postal_code_invalid") };
  return openFormDialog({
    title: t("me.change_details"),
    fields: (fields) => html`
      ${fields.input("phone", t("me.phone"), { ...optional, ...phoneLook, value: phone })}
      ${fields.input("street", t("person.street"), { ...optional, autocomplete: "street-address", value: street })}
      <div class="columns">
        ${fields.input("postal_code", t("person.postal_code"), { ...optional, ...codeLook, value: postal_code })}
        ${fields.input("city", t("person.city"), { ...optional, autocomplete: "address-level2", value: city })}
      </div>
      ${countryField(fields, country)}
      ${languageField(fields, t("me.mail_language"), { value: language })}
      ${vocabulary.field(fields, "interests", interests)} ${vocabulary.field(fields, "competences", competences)}`,
    formatError: ({ code }) => (code === "person_registered" ? t("me.duplicate") : undefined),
    save: async (values) => {
      const { changes, earlier } = diffValues(
        { phone, street, postal_code, city, country, language, interests, competences },
        {
          phone: values.optional("phone"),
          street: values.optional("street"),
          postal_code: values.optional("postal_code"),
          city: values.optional("city"),
          country: values.optional("country"),
          language: knownLanguage(values.optional("language")),
          interests: wordsAfter(interests, values.all("interests")),
          competences: wordsAfter(competences, values.all("competences")),
        },
      );
      const outcome = await save(changes, earlier);
      transfer.consider(me, changes);
      return outcome;
    },
  });
}

/** @type {(error: unknown, unit: string) => Promise<never>} */
async function explainMinimumAge(error, unit) {
  if (!hasErrorCode(error, "too_young")) throw error;
  const email = (await fetchContactAddress(unit).catch(() => null))?.email;
  const way = email ? t("me.too_young_write", { email }) : t("me.too_young_ask");
  throw new ValidationError({ birth_date: `${t("me.too_young", { age: programme.minimum_age })} ${way}` });
}

/** @param {Me} me */
const changeBackground = (me) =>
  openFormDialog({
    title: backgroundTitle(),
    fields: (fields) =>
      html`<p>${t("background.about")}</p>${renderBackgroundFields(fields, me, t("background.own_consent"))}${noticeLink()}`,
    save: (values) => {
      const { changes, earlier } = diffValues(me, backgroundIn(values, me));
      return save(changes, earlier).catch((error) => explainMinimumAge(error, me.unit));
    },
  });

/** @type {(me: Me, vocabulary: Vocabulary, session: Session, transfer: TransferOffer) => unknown} */
function view(me, vocabulary, session, transfer) {
  const address = addressLines(me).join("\n");
  return html`
    ${renderBounceNotice(me, session)}${transfer.render(me)}
    ${descriptionList([
      [t("me.name"), me.name],
      [t("me.email"), me.email],
      [t("me.phone"), me.phone && formatPhone(me.phone)],
      [t("person.address"), address && html`<span class="prose">${address}</span>`],
      ...backgroundFacts(me),
      [t("me.unit"), me.unit_name],
      [t("me.joined"), me.joined_on ? formatDay(me.joined_on) : t("person.unknown")],
      [t("calls.fee"), me.paid_until && t("person.paid", { day: formatDay(me.paid_until) })],
      vocabulary.fact("interests", me.interests),
      vocabulary.fact("competences", me.competences),
    ])}
    <div class="buttons">
      ${button(t("me.change_details"), () => change(me, vocabulary, transfer), { icon: "pencil" })}
      ${button(t("me.change_address"), () => changeAddress(session, me), { icon: "mail" })}
      ${button(backgroundTitle(), () => changeBackground(me), { icon: "circle-user" })}
    </div>
    <p class="soft">${t("me.correct")}</p>`;
}

/** @param {Session} session */
export function createDetailsCard(session) {
  const own = createResource(async () => {
    const me = await get("/membership/me", {});
    // The mail with a code for a new address links here.
    if (readQuery().has("code")) {
      const code = getHashParam("address_code") ?? undefined;
      history.replaceState(null, "", location.pathname);
      askForCode(session, me, undefined, code);
    }
    return me;
  });
  const vocabulary = new Vocabulary("/membership/me/vocabulary");
  const transfer = new TransferOffer();
  return () =>
    card(
      { title: t("me.contact") },
      renderResource(own, (me) => view(me, vocabulary, session, transfer)),
    );
}
