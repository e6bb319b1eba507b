/** A member changes their e-mail address: the new address, and then the code that is mailed there. */

/** @import { Session } from "../../types.js" */
/** @import { Explain } from "../../parts/errors.js" */
import { post } from "../../api/client.js";
import { forgetSession } from "../../api/session.js";
import { openForm } from "../../parts/form.js";
import { html, nothing } from "../../parts/html.js";
import { t } from "../../texts/app/index.js";

/** @type {Explain} */
function explain({ status, message, more }) {
  if (status === 429) return t("me.address_limit");
  if (status === 409) return t("me.duplicate");
  if (more.attempts_left === 0) return t("me.code_used_up");
  return status === 403 && message.includes("holds a post") ? t("me.needs_passkey") : undefined;
}

/** @type {(session: Session, email: string) => unknown} */
function askForCode({ method }, email) {
  // A session that a mailed code opened ends with the address that the code went to.
  const endsSession = method === "code";
  const look = { autocomplete: "one-time-code", maxLength: 20, invalid: t("me.code_invalid") };
  return openForm({
    title: t("me.confirm_address"),
    submit: t("me.change_address"),
    fields: (fields) => html`<p>${t("me.code_sent", { email })}</p>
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
  const look = { type: "email", autocomplete: "email", hint: t("me.address_hint"), invalid: t("me.address_invalid") };
  await openForm({
    title: t("me.change_address"),
    submit: t("me.send_code"),
    fields: (fields) => fields.input("email", t("me.new_address"), look),
    explain,
    save: async (values) => {
      await post("/membership/me/address", { body: { email: values.text("email") } });
      email = values.text("email");
    },
  });
  if (email) await askForCode(session, email);
}
