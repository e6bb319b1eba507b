/** A member changes their e-mail address: the new address, and then the code that is mailed there. */

/** @import { Session } from "../../types.js" */
/** @import { Explain } from "../../parts/errors.js" */
import { post } from "../../api/client.js";
import { watchMail } from "../../api/mail_status.js";
import { Unreachable } from "../../api/requests.js";
import { forgetSession } from "../../api/session.js";
import { openDialog } from "../../parts/dialog.js";
import { redraw } from "../../parts/drawing.js";
import { Invalid } from "../../parts/errors.js";
import { Form, openForm } from "../../parts/form.js";
import { html, nothing } from "../../parts/html.js";
import { button } from "../../parts/layout.js";
import { mailNotice, PASTED_ADDRESS } from "../../parts/mailed_code.js";
import { t } from "../../texts/app/index.js";

/** @type {Explain} */
function explain({ status, message }) {
  if (status === 409) return t("me.duplicate");
  return status === 403 && message.includes("holds a post") ? t("me.needs_passkey") : undefined;
}

/** @param {unknown} error @returns {never} */
function explainLimit(error) {
  throw error instanceof Unreachable && error.isOften ? new Invalid({ limit: t("me.address_limit") }) : error;
}

/** Without `email`, the code was asked for earlier. @type {(session: Session, email?: string) => unknown} */
export function askForCode({ method }, email) {
  if (email) watchMail(redraw);
  // A session that a mailed code opened ends with the address that the code went to.
  const endsSession = method === "code";
  const look = { autocomplete: "one-time-code", inputMode: "numeric", invalid: t("mailed_code.wrong") };
  return openForm({
    title: t("me.confirm_address"),
    submit: t("me.change_address"),
    fields: (
      fields,
    ) => html`${email ? mailNotice(t("me.code_sent", { email })) : html`<p>${t("mailed_code.about")}</p>`}
      ${endsSession ? html`<p>${t("me.sign_in_again")}</p>` : nothing}${fields.input("code", t("me.code"), look)}`,
    explain,
    save: async (values) => {
      await post("/membership/me/address/confirm", { body: { code: values.text("code").replace(/\D/g, "") } });
      if (!endsSession) return { done: t("me.address_changed") };
      await forgetSession().catch(() => {});
      location.replace("/start?next=%2Fme%2Fdetails");
      return new Promise(() => {});
    },
  });
}

/** @param {Session} session */
export async function changeAddress(session) {
  let email = "";
  const look = { ...PASTED_ADDRESS, hint: t("me.address_hint"), invalid: t("me.address_invalid") };
  const form = new Form({
    submit: t("me.send_code"),
    fields: (fields) => fields.input("email", t("me.new_address"), look),
    explain,
    save: async (values) => {
      await post("/membership/me/address", { body: { email: values.text("email") } }).catch(explainLimit);
      email = values.text("email");
    },
  });
  const hasCode = await openDialog(
    t("me.change_address"),
    (close) => html`${form.view(close)}
      <div>${button(t("mailed_code.have"), () => close(true), { variant: "tertiary" })}</div>`,
  );
  if (email || hasCode) await askForCode(session, email);
}
