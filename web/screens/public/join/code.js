/** The second step of joining: the code from the mail. */

/** @import { Fields, Values } from "../../../parts/fields.js" */
import { post } from "../../../api/client.js";
import { ApiError, send, Unreachable } from "../../../api/requests.js";
import { IS_DEMO } from "../../../api/session.js";
import { Invalid } from "../../../parts/errors.js";
import { Form } from "../../../parts/form.js";
import { html, nothing } from "../../../parts/html.js";
import { button, card } from "../../../parts/layout.js";
import { PASTED_ADDRESS } from "../../../parts/mailed_code.js";
import { t } from "../../../texts/public/index.js";

/** @param {Fields} fields */
export function codeField(fields) {
  const field = fields.declare("code", t("join.code"), { invalid: t("mailed_code.wrong") });
  return html`<div class="ds-field">
    <label class="ds-label" for=${field.id}>${field.label}</label>
    <input class="ds-input digits" id=${field.id} name="code" required inputmode="numeric" autocomplete="one-time-code"
      aria-invalid=${field.isInvalid} aria-describedby=${field.describedBy}>
    ${field.error}</div>`;
}

/** @param {Values} values */
export function readCode(values) {
  const code = values.text("code").replace(/\D/g, "");
  if (code.length !== 12) throw new Invalid({ code: t("join.all_digits") });
  return code;
}

/** Returns whether the new member is signed in. If not, they are a member all the same. @param {string} token */
async function signIn(token) {
  try {
    await send("/access/sign-in/joining", { token });
    return true;
  } catch (error) {
    if (error instanceof ApiError || error instanceof Unreachable) return false;
    throw error;
  }
}

/**
 * Returns the function that draws the step.
 * @param {() => {token: string, email?: string, requestId?: string}} readForm Without `email`, the form was sent elsewhere.
 * @param {(result: Membership["ApplicationStatus"], isSignedIn: boolean) => void} onConfirmed
 * @param {() => void} goBack
 */
export function codeForm(readForm, onConfirmed, goBack) {
  const addressField = (/** @type {Fields} */ fields) =>
    fields.input("email", t("meet.email"), { ...PASTED_ADDRESS, invalid: t("form.email") });
  const create = () =>
    new Form({
      submit: t("join.title"),
      fields: (fields) => html`${readForm().email ? nothing : addressField(fields)}${codeField(fields)}`,
      save: async (values) => {
        const { token, requestId, email = values.text("email") } = readForm();
        const body = { token, email, code: readCode(values) };
        const result = await post("/membership/joining/confirm", { body, token: null, requestId });
        onConfirmed(result, result.status === "joined" && (await signIn(token)));
      },
    });
  let form = create();
  const startAgain = () => {
    form = create();
    goBack();
  };
  const mailbox = html`<p><a href="/mailbox" target="_blank">${t("join.mailbox")}</a></p>`;
  return () => html`
    ${card({}, html`${IS_DEMO ? mailbox : nothing}${form.view()}`)}
    <p class="soft">${t("join.no_mail")}</p>
    ${button(t("join.again"), startAgain, { variant: "tertiary" })}`;
}
