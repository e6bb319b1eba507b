/** The fields for a person's name, phone number and e-mail address. The form's `limits` give their lengths. */

/** @import { Fields, Values } from "../../ui/fields.js" */
import { t } from "../../texts/app/index.js";
import { formatPhone } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";
import { html } from "../../ui/html.js";

/** @typedef {{name?: string | null, phone?: string | null, email?: string | null}} Contact */

/** @type {(fields: Fields, contact: Contact, emailHint?: string) => unknown} */
export function renderContactFields(fields, { name, phone, email }, hint) {
  const phoneError = t("members.invalid.phone", { example: programme.phones.example });
  return html`
    ${fields.input("name", t("calls.name"), { value: name, errorMessage: t("calls.name_invalid") })}
    ${fields.input("phone", t("calls.phone"), { value: phone && formatPhone(phone), type: "tel", isOptional: true, errorMessage: phoneError })}
    ${fields.input("email", t("calls.email"), { value: email, type: "email", isOptional: true, hint, errorMessage: t("form.email") })}`;
}

/** @param {Values} values */
export const readContactFields = (values) => ({
  name: values.text("name"),
  phone: values.optional("phone"),
  email: values.optional("email"),
});
