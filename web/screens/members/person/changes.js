/** How the forms save. Each change names the revision that the officer saw, and so does its undo. */

import { formatPhone } from "../../../texts/formats.js";
import { programme } from "../../../texts/programme.js";
/** @import { Fields, Values } from "../../../ui/fields.js" */
/** @import { MutationResult } from "../../../ui/mutation.js" */
import { diffValues } from "../../../ui/form.js";
import { html } from "../../../ui/html.js";
import { t } from "../texts/index.js";

/** @typedef {{name: string | null, phone: string | null, email: string | null}} Contact */

/**
 * Sends the values that differ. The undo sends back the earlier ones.
 * @template {Record<string, unknown>} T
 * @param {{revision: string}} person
 * @param {T} before
 * @param {T} after
 * @param {(body: Partial<T> & {revision: string}) => Promise<{revision: string}>} send
 * @returns {Promise<MutationResult | undefined>}
 */
export async function saveChanges({ revision }, before, after, send) {
  const { changes, earlier } = diffValues(before, after);
  if (!Object.keys(changes).length) return;
  const saved = await send({ ...changes, revision });
  return { successMessage: t("person.saved"), undo: () => send({ ...earlier, revision: saved.revision }) };
}

/**
 * The details as the form shows them.
 * @type {(contact: Contact) => Contact}
 */
export const contactAsInForm = ({ name, phone, email }) => ({ name, email, phone: phone && formatPhone(phone) });

/** @type {(fields: Fields, contact: Contact, emailHint?: string) => unknown} */
export const renderContactFields = (fields, { name, phone, email }, hint) => html`
  ${fields.input("name", t("calls.name"), { value: name, maxLength: 200, errorMessage: t("calls.name_invalid") })}
  ${fields.input("phone", t("calls.phone"), { value: phone, type: "tel", isOptional: true, errorMessage: t("members.invalid.phone", { example: programme.phones.example }) })}
  ${fields.input("email", t("calls.email"), { value: email, type: "email", isOptional: true, hint, errorMessage: t("form.email") })}`;

/** @param {Values} values */
export const readContactFields = (values) => ({
  name: values.text("name"),
  phone: values.optional("phone"),
  email: values.optional("email"),
});
