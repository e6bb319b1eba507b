/**
 * The two dialogs in which a member changes their e-mail address. In the first they enter the new address, to which the
 * server mails a code. In the second they enter that code, and only then does the address change.
 *
 * The same dialogs confirm the member's present address, if mail to it has come back undelivered (`email_bounced`).
 * The server stops most mail to such an address, until a code proves that it works.
 */

/** @import { Session } from "../../types.js" */
/** @import { ErrorFormatter } from "../../ui/errors.js" */
import { post } from "../../api/client.js";
import { watchMail } from "../../api/mail_status.js";
import { ServiceUnavailableError } from "../../api/requests.js";
import { forgetSession } from "../../api/session.js";
import { carryMessage } from "../../api/storage.js";
import { openDialog } from "../../ui/dialog.js";
import { ValidationError } from "../../ui/errors.js";
import { Form, openFormDialog } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { button } from "../../ui/layout.js";
import { mailNotice, PASTED_ADDRESS } from "../../ui/mailed_code.js";
import { rerender } from "../../ui/render.js";
import { t } from "./texts/index.js";

/** @typedef {Membership["MeResponse"]} Me */

/** @type {ErrorFormatter} */
function formatAddressError({ code }) {
  // The new address would make the member a duplicate of another record.
  if (code === "person_registered") return t("me.duplicate");
  // A member who holds a role cannot change their address unless they have signed in with a passkey.
  if (code === "member_holds_role") return t("me.needs_passkey");
  return undefined;
}

/** @param {Membership["NewAddressRequest"]} body */
async function requestCode(body) {
  try {
    await post("/membership/me/address", { body });
  } catch (error) {
    const hasAskedTooOften = error instanceof ServiceUnavailableError && error.isRateLimited;
    // No field is named `limit`, so the form shows this message at its top.
    if (hasAskedTooOften) throw new ValidationError({ limit: t("me.address_limit") });
    throw error;
  }
}

/**
 * Starts to check whether an outage or the mail quota delays the code, in which case `mailNotice` says so.
 *
 * @param {Me} me
 */
function watchForDelayedCode(me) {
  // A member who joined through the public form is a newcomer until the party has verified them (`confirmed_at`).
  // Their codes have a lower priority, so they can be delayed while other members' codes are not.
  const purpose = me.confirmed_at ? "address" : "newcomer_address";
  watchMail(purpose, rerender);
}

/**
 * Opens the sign-in page, which confirms the change, and leads back to the member's details.
 *
 * @returns {Promise<never>} Never resolves, so that the form stays busy until the browser has left the page.
 */
async function signInAgain() {
  await forgetSession();
  carryMessage(t("me.address_changed_sign_in"));
  location.replace("/start?next=%2Fme%2Fdetails");
  return new Promise(() => {});
}

/**
 * Opens the second dialog, in which the member enters the mailed code.
 *
 * @param {Session} session
 * @param {Me} me
 * @param {object} options
 * @param {string | undefined} [options.sentTo] The address to which a code has just been sent. It is undefined if the
 *   member has a code from earlier.
 * @param {string | undefined} [options.codeFromLink] The code in the mail's link. It is filled in, but not submitted.
 */
export function openCodeDialog(session, me, { sentTo, codeFromLink }) {
  if (sentTo) watchForDelayedCode(me);
  // With a code from earlier we don't know its address, and assume that it is the present one if that has bounced.
  const isForPresentAddress = sentTo === undefined || sentTo === me.email;
  const confirmsBouncedAddress = me.email_bounced && isForPresentAddress;
  // If the member signed in with a code that was mailed to the old address, changing the address ends that session.
  const changeEndsSession = session.method === "code";
  const warnsOfSignOut = changeEndsSession && !confirmsBouncedAddress;
  const codeOptions = {
    value: codeFromLink,
    autocomplete: "one-time-code",
    inputMode: "numeric",
    errorMessage: t("mailed_code.wrong"),
  };
  return openFormDialog({
    title: t(confirmsBouncedAddress ? "me.confirm_own_address" : "me.confirm_address"),
    submitLabel: t(confirmsBouncedAddress ? "me.confirm_own_address" : "me.change_address"),
    fields(fields) {
      const introduction = sentTo
        ? mailNotice(t("me.code_sent", { email: sentTo }))
        : html`<p>${t("mailed_code.about")}</p>`;
      const warning = warnsOfSignOut ? html`<p>${t("me.sign_in_again")}</p>` : nothing;
      return html`${introduction}
      ${warning}${fields.input("code", t("me.code"), codeOptions)}`;
    },
    // If the response was lost, the change has ended the session, and the repetition is refused.
    formatError: (error) =>
      warnsOfSignOut && error.code === "unauthorized" ? t("me.signed_out_by_change") : formatAddressError(error),
    async save(values) {
      const digits = values.text("code").replace(/\D/g, "");
      const saved = await post("/membership/me/address/confirm", { body: { code: digits } });
      if (saved.email === me.email) return { successMessage: t("me.address_confirmed") };
      if (changeEndsSession) return signInAgain();
      return { successMessage: t("me.address_changed", { email: saved.email ?? "" }) };
    },
  });
}

/**
 * Opens the first dialog, in which the member enters an e-mail address, and then the second.
 *
 * @param {Session} session
 * @param {Me} me
 * @param {string} [bouncedEmail] Is filled in, so that the member can confirm it, or correct a typing error in it.
 */
export async function changeEmailAddress(session, me, bouncedEmail) {
  /** @type {string | undefined} */
  let sentTo;
  const emailOptions = { ...PASTED_ADDRESS, errorMessage: t("me.address_invalid") };
  const form = new Form({
    submitLabel: t("me.send_code"),
    fields: (fields) =>
      bouncedEmail
        ? fields.input("email", t("me.email"), { ...emailOptions, hint: t("me.flagged_hint"), value: bouncedEmail })
        : fields.input("email", t("me.new_address"), { ...emailOptions, hint: t("me.address_hint") }),
    formatError: formatAddressError,
    // If the member corrects the address, the new one gets a code of its own.
    async change(values) {
      const email = values.text("email");
      await requestCode({ email, retry_id: values.id });
      sentTo = email;
    },
  });
  const hasCodeFromEarlier = await openDialog(
    t(bouncedEmail ? "me.confirm_own_address" : "me.change_address"),
    (close) => html`${form.render(close)}
      <div>${button(t("mailed_code.have"), () => close(true), { variant: "tertiary" })}</div>`,
  );
  if (sentTo || hasCodeFromEarlier) await openCodeDialog(session, me, { sentTo });
}
