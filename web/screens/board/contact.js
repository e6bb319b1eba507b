/** The card on which a chair sets the unit's contact address. */

import { put } from "../../api/client.js";
import { limits } from "../../api/limits/membership.js";
import { describeReplies, fetchContactAddress } from "../../features/mail/contact_address.js";
import { openFormDialog } from "../../ui/form.js";
import { html } from "../../ui/html.js";
import { button, card } from "../../ui/layout.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { t } from "./texts/index.js";

/** @type {(code: string, own: string | null) => unknown} */
function editContactAddress(code, own) {
  /** @param {string | null} email */
  const store = (email) => put("/membership/units/{code}/contact-address", { path: { code }, body: { email } });
  return openFormDialog({
    title: t("contact.title"),
    limits: limits.ContactAddressRequest,
    fields: (fields) => html`<p>${t("contact.about")}</p>
      ${fields.input("email", t("contact.email"), { value: own, type: "email", isOptional: true, hint: t("contact.hint"), errorMessage: t("contact.invalid") })}`,
    change: async (values) => {
      const { email } = values.diff((from) => ({ email: from.optional("email") })).changes;
      if (email === undefined) return undefined;
      await store(email);
      return { successMessage: t(email ? "contact.saved" : "contact.removed"), undo: () => store(own) };
    },
  });
}

/**
 * Starts to load the address, and returns the function that renders its card.
 * @param {string} code
 */
export function createContactCard(code) {
  const contact = createResource(() => fetchContactAddress(code));
  return () => {
    const own = (contact.value?.unit === code && contact.value.email) || null;
    const actions =
      contact.value && button(t(own ? "contact.change" : "contact.set"), () => editContactAddress(code, own));
    return card(
      { title: t("contact.title"), actions },
      renderResource(contact, (value) => describeReplies(value, code)),
    );
  };
}
