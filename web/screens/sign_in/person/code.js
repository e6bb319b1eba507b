/**
 * Signing in with a mailed code. The step that takes the code is reached in three ways:
 *
 * - This page has just asked for the code, so it knows the e-mail address, and can ask for a new code.
 * - The person has a code from elsewhere, and types the e-mail address too.
 * - The mail's link fills in the code, and also the e-mail address if this browser asked for it.
 */

import { IS_DEMO } from "../../../api/demo.js";
import { mail, watchMail } from "../../../api/mail_status.js";
import { ServiceUnavailableError, send } from "../../../api/requests.js";
import { html, nothing } from "../../../lib/lit-html/lit-html.js";
import { language } from "../../../texts/language.js";
import { t } from "../../../texts/sign_in/index.js";
import { leave, renderNotice, updatePage } from "../shell.js";
import { nextUrl, renderChoices, run, showStep } from "./steps.js";

/** @typedef {() => unknown} View */

// Mail programs escape `=`, and take punctuation after a link as a part of it.
export const linkedCode = location.hash.match(/^#code(?:=|%3D)(\d{12})/i)?.[1];

/** The mail's link opens a new tab and has no e-mail address, so the browser remembers the request. */
const ASKED = "asked_for_code";
const CODE_LIFETIME_MS = 30 * 60 * 1000;

/**
 * The request that was stored when this page loaded. Only `showLinkedCode` needs it.
 * @type {{email: string, search: string, until: number} | null}
 */
let earlierRequest = JSON.parse(localStorage.getItem(ASKED) ?? "null");

function forgetRequest() {
  earlierRequest = null;
  localStorage.removeItem(ASKED);
}

if (earlierRequest && earlierRequest.until < Date.now()) forgetRequest();

/** The type `email` would refuse a pasted address, which the service cleans. */
export const renderAddressField = (value = "") => html`<label for="email">${t("code.email")}</label>
  <input id="email" name="email" required maxlength="254" inputmode="email" autocomplete="email" autocapitalize="none"
    spellcheck="false" value=${value}>`;

/**
 * For example "in 5 minutes".
 * @param {number} seconds
 */
function describeWait(seconds) {
  const format = new Intl.RelativeTimeFormat(language);
  const minutes = Math.max(1, Math.ceil(seconds / 60));
  return minutes > 60 ? format.format(Math.ceil(minutes / 60), "hour") : format.format(minutes, "minute");
}

/**
 * Asks for a code, and stores the request for the tab that the link opens.
 * Returns null, or a notice if a limit or an outage stops the request.
 * @param {string} email
 */
async function askForCode(email) {
  try {
    // `is_stopped` means that Samtal cannot send mail at present.
    mail.isStopped = (await send("/access/sign-in/code", { email, language })).is_stopped;
    const until = Date.now() + CODE_LIFETIME_MS;
    localStorage.setItem(ASKED, JSON.stringify({ email, search: location.search, until }));
    return null;
  } catch (error) {
    // `ServiceUnavailableError` covers a rate limit as well as an outage.
    if (!(error instanceof ServiceUnavailableError)) throw error;
    return { text: error.isRateLimited ? t("code.limit", { when: describeWait(error.seconds) }) : t("code.not_sent") };
  }
}

/**
 * `run` shows the notice that its first function returns, if any. The second function words an error from the service.
 * @type {(email: string, back: View) => Promise<void>}
 */
export const requestCode = (email, back) =>
  run(
    async () => {
      const refusal = await askForCode(email);
      if (refusal) return refusal;
      return showCodeStep(email, back);
    },
    ({ errors }) => (errors.email ? t("code.bad_email") : undefined),
  );

/**
 * Fills in the link's code and waits for a tap, since mail scanners open links.
 * @param {View} back
 */
export function showLinkedCode(back) {
  // The query says where the person was heading.
  if (earlierRequest) history.replaceState(null, "", location.pathname + earlierRequest.search + location.hash);
  showCodeStep(null, back, { email: earlierRequest?.email ?? "", code: linkedCode ?? "" });
}

/**
 * The step is noted in `history.state`, from which `page.js` restores it, since a phone may drop the page while its
 * owner reads mail.
 * @param {string | null} email Where this page had the code sent. If it is null, the form asks for the e-mail address.
 * @param {View} back
 * @param {{email: string, code: string}} [fromLink] What the form's two fields start with, if the mail's link led here.
 */
export function showCodeStep(email, back, fromLink) {
  history.replaceState({ email }, "");
  const goBack = () => {
    forgetRequest();
    // Forget the step, and remove a link's code from the URL.
    const url = fromLink ? location.pathname + location.search : location.href;
    history.replaceState(null, "", url);
    showStep(back);
  };
  const sendAgain = () =>
    run(async () => {
      const refusal = await askForCode(email ?? "");
      document.querySelector("form")?.reset();
      if (refusal) return refusal;
      // If mail is stopped, `renderAbout` already says so.
      return mail.isStopped ? undefined : { text: t("code.sent_again"), isGood: true };
    });
  const submit = (/** @type {SubmitEvent & {target: HTMLFormElement}} */ event) => {
    event.preventDefault();
    const typed = new FormData(event.target);
    verify({ email: email ?? String(typed.get("email")), code: String(typed.get("code")).replace(/\D/g, "") }, goBack);
  };
  const renderAbout = () => {
    if (fromLink) return html`<p>${t("code.about_link")}</p>`;
    if (!email) return html`<p>${t("code.about_earlier")}</p>`;
    if (mail.isStopped) return html`<p class="notice" role="alert">${t("code.stopped")}</p>`;
    return html`<p>${t("code.sent", { email })}</p>`;
  };
  showStep(
    () => html`<section class="card">
      <h1 tabindex="-1">${t(fromLink ? "code.title_link" : "code.title")}</h1>
      ${renderAbout()}
      ${IS_DEMO ? html`<a href="/mailbox" target="_blank">${t("code.mailbox")}</a>` : nothing}
      ${renderNotice()}
      <form @submit=${submit}>
        ${email ? nothing : renderAddressField(fromLink?.email)}
        <label for="code">${t("code.label")}</label>
        <input id="code" name="code" class="code" required inputmode="numeric" autocomplete="one-time-code"
          value=${fromLink?.code ?? ""} ?autofocus=${Boolean(email)}>
        <button class="primary">${t("start.sign_in")}</button>
      </form>
      <div class="others">
        ${email ? html`<button class="quiet" @click=${sendAgain}>${t("code.send_again")}</button>` : nothing}
        <button class="quiet" @click=${goBack}>${t("start.back")}</button>
      </div>
    </section>`,
  );
  // `mail.isStopped` changes when mail stops or works again.
  const rerender = () => updatePage({});
  if (email) watchMail("sign_in", rerender);
}

/** @type {(body: Access["VerifyRequest"], goBack: () => void) => Promise<void>} */
const verify = (body, goBack) =>
  run(
    async () => {
      /** @type {Access["VerifyResponse"]} */
      const { is_signed_in, people } = await send("/access/sign-in/code/verify", body);
      if (is_signed_in) {
        forgetRequest();
        // A code opens no role, so the overview would only redirect to the member's own pages.
        return leave(nextUrl("/me"));
      }
      // Several members share the e-mail address, so ask which of them this is, and submit the same code with the answer.
      const entries = people.map(({ member_id: id, name }) => ({
        title: name,
        choose: () => verify({ ...body, member_id: id }, goBack),
      }));
      showStep(
        () => html`<section class="card">
          <div><h1 tabindex="-1">${t("code.who")}</h1><p class="soft">${t("code.shared")}</p></div>
          ${renderNotice()}${renderChoices(entries)}
          <div class="others"><button class="quiet" @click=${goBack}>${t("start.back")}</button></div>
        </section>`,
      );
    },
    ({ code, errors }) => (code === "invalid" ? t(errors.email ? "code.bad_email" : "code.wrong") : undefined),
  );
