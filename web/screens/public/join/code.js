/** The second step of joining: the code from the mail. */

/** @import { Fields } from "../../../parts/fields.js" */
import { post } from "../../../api/client.js";
import { ApiError, send, Unreachable } from "../../../api/requests.js";
import { IS_DEMO } from "../../../api/session.js";
import { Invalid } from "../../../parts/errors.js";
import { Form } from "../../../parts/form.js";
import { html, nothing } from "../../../parts/html.js";
import { button, card } from "../../../parts/layout.js";
import { t } from "../../../texts/public/index.js";

/** @param {Fields} fields */
function codeField(fields) {
  const field = fields.declare("code", t("join.code"), {});
  return html`<div class="ds-field">
    <label class="ds-label" for=${field.id}>${field.label}</label>
    <input class="ds-input digits" id=${field.id} name="code" required inputmode="numeric" autocomplete="one-time-code"
      aria-invalid=${field.isInvalid} aria-describedby=${field.describedBy}>
    ${field.error}</div>`;
}

/** @param {unknown} error @returns {never} */
function explainCode(error) {
  if (!(error instanceof ApiError && error.errors.code)) throw error;
  throw new Invalid({ code: t(error.more.attempts_left ? "join.wrong_code" : "join.old_code") });
}

/** Returns whether the new member is signed in. If not, they are a member all the same. @param {string} key */
async function signIn(key) {
  try {
    await send("/access/sign-in/joining", { key });
    return true;
  } catch (error) {
    if (error instanceof ApiError || error instanceof Unreachable) return false;
    throw error;
  }
}

/**
 * Returns the function that draws the step.
 * @param {() => string} key
 * @param {(status: Membership["ApplicationStatus"]["status"], isSignedIn: boolean) => void} onConfirmed
 * @param {() => void} goBack
 */
export function codeForm(key, onConfirmed, goBack) {
  const create = () =>
    new Form({
      submit: t("join.title"),
      fields: codeField,
      save: async (values) => {
        const body = { key: key(), code: values.text("code").replace(/\D/g, "") };
        if (body.code.length !== 12) throw new Invalid({ code: t("join.all_digits") });
        const { status } = await post("/membership/joining/confirm", { body, token: null }).catch(explainCode);
        onConfirmed(status, status === "joined" && (await signIn(body.key)));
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
