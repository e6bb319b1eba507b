/** A member changes their e-mail address: the new address, and then the code that is mailed there. */

/** @import { Session } from "../../types.js" */
/** @import { ErrorFormatter } from "../../ui/errors.js" */
import { post } from "../../api/client.js";
import { watchMail } from "../../api/mail_status.js";
import { ServiceUnavailableError } from "../../api/requests.js";
import { forgetSession } from "../../api/session.js";
import { openDialog } from "../../ui/dialog.js";
import { ValidationError } from "../../ui/errors.js";
import { Form, openFormDialog } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { button } from "../../ui/layout.js";
import { mailNotice, PASTED_ADDRESS } from "../../ui/mailed_code.js";
import { rerender } from "../../ui/render.js";
import { t } from "./texts/index.js";

/** @type {ErrorFormatter} */
function explain({ code }) {
  if (code === "person_registered") return t("me.duplicate");
  return code === "member_holds_role" ? t("me.needs_passkey") : undefined;
}

/**
 * @param {unknown} error
 * @returns {never}
 */
function explainLimit(error) {
  throw error instanceof ServiceUnavailableError && error.isRateLimited
    ? new ValidationError({ limit: t("me.address_limit") })
    : error;
}

/**
 * Without `email`, the code was asked for earlier. The code may be for the present address, if that is flagged.
 * `linked` is the code in the mail's link, which is filled in but not sent.
 * @type {(session: Session, me: Membership["MeResponse"], email?: string, linked?: string) => unknown}
 */
export function askForCode({ method }, me, email, linked) {
  if (email) watchMail(me.confirmed_at ? "address" : "newcomer_address", rerender);
  // A session that a mailed code opened ends with the address that the code went to.
  const endsSession = method === "code";
  const isChange = !me.email_bounced || (email ?? me.email) !== me.email;
  const options = {
    value: linked,
    autocomplete: "one-time-code",
    inputMode: "numeric",
    errorMessage: t("mailed_code.wrong"),
  };
  return openFormDialog({
    title: t(isChange ? "me.confirm_address" : "me.confirm_own_address"),
    submitLabel: t(isChange ? "me.change_address" : "me.confirm_own_address"),
    fields: (
      fields,
    ) => html`${email ? mailNotice(t("me.code_sent", { email })) : html`<p>${t("mailed_code.about")}</p>`}
      ${endsSession && isChange ? html`<p>${t("me.sign_in_again")}</p>` : nothing}${fields.input("code", t("me.code"), options)}`,
    formatError: explain,
    save: async (values) => {
      const body = { code: values.text("code").replace(/\D/g, "") };
      const confirmed = await post("/membership/me/address/confirm", { body });
      if (confirmed.email === me.email) return { successMessage: t("me.address_confirmed") };
      if (!endsSession) return { successMessage: t("me.address_changed") };
      await forgetSession();
      location.replace("/start?next=%2Fme%2Fdetails");
      return new Promise(() => {});
    },
  });
}

/**
 * With `flagged`, the form offers to confirm that address, in which the member may also find a typing error.
 * @type {(session: Session, me: Membership["MeResponse"], flagged?: string) => Promise<void>}
 */
export async function changeAddress(session, me, flagged) {
  let email = "";
  const options = { ...PASTED_ADDRESS, hint: t("me.address_hint"), errorMessage: t("me.address_invalid") };
  const form = new Form({
    submitLabel: t("me.send_code"),
    fields: (fields) =>
      flagged
        ? fields.input("email", t("me.email"), { ...options, hint: t("me.flagged_hint"), value: flagged })
        : fields.input("email", t("me.new_address"), options),
    formatError: explain,
    save: async (values) => {
      await post("/membership/me/address", { body: { email: values.text("email") } }).catch(explainLimit);
      email = values.text("email");
    },
  });
  const hasCode = await openDialog(
    t(flagged ? "me.confirm_own_address" : "me.change_address"),
    (close) => html`${form.render(close)}
      <div>${button(t("mailed_code.have"), () => close(true), { variant: "tertiary" })}</div>`,
  );
  if (email || hasCode) await askForCode(session, me, email || undefined);
}
