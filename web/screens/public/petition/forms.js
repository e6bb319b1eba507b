/** The two steps of signing: name and address, and the code from the mail. */

/** @import { Petition, Sent } from "./page.js" */
import { post } from "../../../api/client.js";
import { hasCode, newId } from "../../../api/requests.js";
import { IS_DEMO } from "../../../api/session.js";
import { Invalid } from "../../../parts/errors.js";
import { Form } from "../../../parts/form.js";
import { html, nothing } from "../../../parts/html.js";
import { button, card } from "../../../parts/layout.js";
import { reloadAll } from "../../../parts/loading.js";
import { mailNotice, PASTED_ADDRESS } from "../../../parts/mailed_code.js";
import { organisation } from "../../../parts/organisation.js";
import { shownNotice } from "../../../parts/privacy_notice.js";
import { via } from "../../../parts/via.js";
import { language } from "../../../texts/language.js";
import { t } from "../../../texts/public/index.js";
import { codeField, readCode } from "../join/code.js";
import { explainLimit } from "../meet/interest.js";

/** The petition was reworded or closed meanwhile, so the page must show it anew. @param {unknown} error */
async function explainRefusal(error) {
  if (!hasCode(error, "petition_reworded", "petition_closed")) explainLimit(error);
  await reloadAll();
  throw new Invalid({ changed: t("petition.changed") });
}

/**
 * Returns the function that draws the form.
 * @param {() => Petition} readPetition
 * @param {(sent: Sent) => void} onSent
 */
export function signingForm(readPetition, onSent) {
  let typed = { name: "", email: "", may_contact: false };
  const privacy = shownNotice();
  const form = new Form({
    submit: t("petition.sign"),
    fields: (fields) => html`
      ${fields.input("name", t("meet.name"), { value: typed.name, maxLength: 100, autocomplete: "name", invalid: t("meet.name_invalid") })}
      ${fields.input("email", t("meet.email"), { value: typed.email, ...PASTED_ADDRESS, invalid: t("form.email") })}
      ${fields.checkbox("may_contact", t("petition.may_contact", { organisation: organisation.name ?? t("frame.party") }), { value: typed.may_contact })}`,
    save: async (values) => {
      const { id: petition_id, revision } = readPetition();
      typed = { name: values.text("name"), email: values.text("email"), may_contact: values.isTicked("may_contact") };
      const shown = { petition_id, revision, notice_version: privacy.version() };
      const body = { ...typed, ...shown, token: newId(), language, via: via() };
      await post("/membership/signatures", { body, token: null }).catch(explainRefusal);
      onSent({ token: body.token, email: body.email });
    },
  });
  return () => html`${form.view()}
    <p class="soft">${t("petition.privacy", { recipient: readPetition().recipient })}</p>
    <p class="soft">${t("petition.contact_about")}</p>
    ${privacy.link()}`;
}

/**
 * Returns the function that draws the step.
 * @param {() => Sent} readSent
 * @param {(isSigned: boolean) => void} onLeft
 */
export function codeStep(readSent, onLeft) {
  const create = () =>
    new Form({
      submit: t("petition.confirm"),
      fields: codeField,
      save: async (values) => {
        const body = { token: readSent().token, code: readCode(values) };
        await post("/membership/signatures/confirm", { body, token: null }).catch(explainRefusal);
        onLeft(true);
      },
    });
  let form = create();
  const startAgain = () => {
    form = create();
    onLeft(false);
  };
  const mailbox = html`<p><a href="/mailbox" target="_blank">${t("join.mailbox")}</a></p>`;
  return () => html`
    ${mailNotice(t("join.code_sent", { email: readSent().email }))}
    ${card({}, html`${IS_DEMO ? mailbox : nothing}${form.view()}`)}
    <p class="soft">${t("join.no_mail")} ${t("petition.few_mails")}</p>
    ${button(t("join.again"), startAgain, { variant: "tertiary" })}`;
}
