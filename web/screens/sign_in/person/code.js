/**
 * Signing in with a code that is mailed to a member. The step that takes the code is reached in three ways:
 *
 *     how the person came                      `sentTo`       the form
 *     this page has just requested the code    the address    has only the code's field, and can request a new code
 *     "I already have a mailed code"           null           also asks for the e-mail address
 *     the link in the mail (`fromLink`)        null           has both fields, filled in as far as they are known
 *
 * `runStepAction` runs a button's action, and shows the *notice* (a message) that it returns, or its error. Its second
 * argument can choose the error's text.
 */

import { IS_DEMO } from "../../../api/demo.js";
import { mail, watchMail } from "../../../api/mail_status.js";
import { ServiceUnavailableError, send } from "../../../api/requests.js";
import { browserStorage } from "../../../api/storage.js";
import { html, nothing } from "../../../lib/lit-html/lit-html.js";
import { language } from "../../../texts/language.js";
import { t } from "../../../texts/sign_in/index.js";
import { leaveFor, renderNotice, updatePage } from "../shell.js";
import { nextUrl, renderChoices, runStepAction, showStep } from "./steps.js";

/**
 * A function that renders a step of the sign-in page.
 * @typedef {() => unknown} Step
 */

/**
 * The code in the URL, if the mail's link opened this page: `#code=123456789012`. Some mail programs escape the `=`, or
 * include the punctuation after the link, so the pattern allows both.
 */
export const linkedCode = location.hash.match(/^#code(?:=|%3D)(\d{12})/i)?.[1];

/**
 * The key in `browserStorage` of the latest request for a code. The mail's link opens a new tab and contains only the
 * code, so that tab reads the e-mail address, and the query string of the original page, from there.
 */
const REQUEST_KEY = "asked_for_code";
const CODE_LIFETIME_MS = 30 * 60 * 1000;

/**
 * The request that was stored when this page loaded. Only `showLinkedCode` needs it.
 * @type {{email: string, search: string, until: number} | null}
 */
let earlierRequest = JSON.parse(browserStorage.getItem(REQUEST_KEY) ?? "null");

function forgetRequest() {
  earlierRequest = null;
  browserStorage.removeItem(REQUEST_KEY);
}

if (earlierRequest && earlierRequest.until < Date.now()) forgetRequest();

/**
 * The field is not `type="email"`, which would refuse a pasted address with invisible characters.
 * The server removes those.
 */
export const renderEmailField = (value = "") => html`<label for="email">${t("code.email")}</label>
  <input id="email" name="email" required inputmode="email" autocomplete="email" autocapitalize="none"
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
 * Has the server mail a code, and stores the request. Returns null, or a notice if a rate limit or an outage stops it.
 * @param {string} email
 */
async function requestCode(email) {
  try {
    const response = await send("/access/sign-in/code", { email, language });
    // The server cannot send mail at present, and will send the code when it can.
    mail.isStopped = response.is_stopped;
    const until = Date.now() + CODE_LIFETIME_MS;
    browserStorage.setItem(REQUEST_KEY, JSON.stringify({ email, search: location.search, until }));
    return null;
  } catch (error) {
    if (!(error instanceof ServiceUnavailableError)) throw error;
    if (error.isRateLimited) return { text: t("code.limit", { when: describeWait(error.seconds) }) };
    return { text: t("code.not_sent") };
  }
}

/**
 * @param {string} email
 * @param {Step} previousStep
 */
export const requestCodeAndShowStep = (email, previousStep) =>
  runStepAction(
    async () => {
      const failureNotice = await requestCode(email);
      if (failureNotice) return failureNotice;
      return showCodeStep(email, previousStep);
    },
    ({ errors }) => (errors.email ? t("code.bad_email") : undefined),
  );

/** @param {string} email */
const requestNewCode = (email) =>
  runStepAction(async () => {
    const failureNotice = await requestCode(email);
    document.querySelector("form")?.reset();
    if (failureNotice) return failureNotice;
    // If mail is stopped, `renderExplanation` already says so.
    return mail.isStopped ? undefined : { text: t("code.sent_again"), isSuccess: true };
  });

/**
 * Fills in the link's code, but does not submit it, because mail scanners open links and would use the code up.
 * @param {Step} previousStep
 */
export function showLinkedCode(previousStep) {
  // Restore the query string, whose `next` says where the person was heading.
  if (earlierRequest) history.replaceState(null, "", location.pathname + earlierRequest.search + location.hash);
  showCodeStep(null, previousStep, { email: earlierRequest?.email ?? "", code: linkedCode ?? "" });
}

/**
 * @param {string | null} sentTo
 * @param {boolean} isFromLink
 */
function renderExplanation(sentTo, isFromLink) {
  if (isFromLink) return html`<p>${t("code.about_link")}</p>`;
  if (!sentTo) return html`<p>${t("code.about_earlier")}</p>`;
  if (mail.isStopped) return html`<p class="notice" role="alert">${t("code.stopped")}</p>`;
  return html`<p>${t("code.sent", { email: sentTo })}</p>`;
}

/**
 * @param {string | null} sentTo The e-mail address to which this page had the code sent.
 * @param {Step} previousStep
 * @param {{email: string, code: string}} [fromLink] What the two fields start with, if the mail's link led here.
 */
export function showCodeStep(sentTo, previousStep, fromLink) {
  // A phone may reload the page while its owner reads mail. `page.js` then restores this step from `history.state`.
  history.replaceState({ email: sentTo }, "");
  const goBack = () => {
    forgetRequest();
    // Forget the step, and remove a link's code from the URL.
    const url = fromLink ? location.pathname + location.search : location.href;
    history.replaceState(null, "", url);
    showStep(previousStep);
  };
  /** @param {SubmitEvent & {target: HTMLFormElement}} event */
  const submit = (event) => {
    event.preventDefault();
    const values = new FormData(event.target);
    const email = sentTo ?? String(values.get("email"));
    const code = String(values.get("code")).replace(/\D/g, "");
    verifyCode({ email, code }, goBack);
  };
  showStep(
    () => html`<section class="card">
      <h1 tabindex="-1">${t(fromLink ? "code.title_link" : "code.title")}</h1>
      ${renderExplanation(sentTo, Boolean(fromLink))}
      ${IS_DEMO ? html`<a href="/mailbox" target="_blank">${t("code.mailbox")}</a>` : nothing}
      ${renderNotice()}
      <form @submit=${submit}>
        ${sentTo ? nothing : renderEmailField(fromLink?.email)}
        <label for="code">${t("code.label")}</label>
        <input id="code" name="code" class="code" required inputmode="numeric" autocomplete="one-time-code"
          value=${fromLink?.code ?? ""} ?autofocus=${Boolean(sentTo)}>
        <button class="primary">${t("start.sign_in")}</button>
      </form>
      <div class="others">
        ${sentTo ? html`<button class="quiet" @click=${() => requestNewCode(sentTo)}>${t("code.send_again")}</button>` : nothing}
        <button class="quiet" @click=${goBack}>${t("start.back")}</button>
      </div>
    </section>`,
  );
  // `watchMail` polls the server, and keeps `mail.isStopped` up to date.
  const rerender = () => updatePage({});
  if (sentTo) watchMail("sign_in", rerender);
}

/**
 * @param {Access["VerifyRequest"]} body
 * @param {() => void} goBack
 * @returns {Promise<void>}
 */
const verifyCode = (body, goBack) =>
  runStepAction(
    async () => {
      /** @type {Access["VerifyResponse"]} */
      const { is_signed_in: isSignedIn, people } = await send("/access/sign-in/code/verify", body);
      if (!isSignedIn) return showMemberChoice(people, body, goBack);
      forgetRequest();
      // A mailed code gives access only to the member's own pages, even for an officer, so go there by default.
      return leaveFor(nextUrl("/me"));
    },
    (error) => {
      if (error.code !== "invalid") return undefined;
      return t(error.errors.email ? "code.bad_email" : "code.wrong");
    },
  );

/**
 * Asks which of the members who share the e-mail address this is, and submits the code again with the answer.
 * @param {Access["VerifyResponse"]["people"]} people
 * @param {Access["VerifyRequest"]} body
 * @param {() => void} goBack
 */
function showMemberChoice(people, body, goBack) {
  const choices = people.map(({ member_id, name }) => ({
    title: name,
    choose: () => verifyCode({ ...body, member_id }, goBack),
  }));
  showStep(
    () => html`<section class="card">
      <div><h1 tabindex="-1">${t("code.who")}</h1><p class="soft">${t("code.shared")}</p></div>
      ${renderNotice()}${renderChoices(choices)}
      <div class="others"><button class="quiet" @click=${goBack}>${t("start.back")}</button></div>
    </section>`,
  );
}
