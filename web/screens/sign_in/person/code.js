/** Signing in with a mailed code. */

import { IS_DEMO } from "../../../api/demo.js";
import { send } from "../../../api/requests.js";
import { html, nothing } from "../../../lib/lit-html/lit-html.js";
import { language } from "../../../texts/language.js";
import { t } from "../../../texts/sign_in/index.js";
import { notice } from "../shell.js";
import { choices, goOn, onSubmit, run, showStep } from "./steps.js";

/** @typedef {() => unknown} View */

/** @type {(email: string, back: View) => Promise<void>} */
export const requestCode = (email, back) =>
  run(
    async () => {
      await send("/access/sign-in/code", { email, language });
      showCodeStep(email, back);
    },
    () => t("code.bad_email"),
  );

/**
 * The step survives a reload, since a phone may drop the page while its owner reads mail. The address does not.
 * @param {string | null} email
 * @param {View} back
 */
export function showCodeStep(email, back) {
  history.replaceState("code", "");
  const goBack = () => {
    history.replaceState(null, "");
    showStep(back);
  };
  const sendAgain = () =>
    run(async () => {
      await send("/access/sign-in/code", { email, language });
      document.querySelector("form")?.reset();
      return { text: t("code.sent_again"), isGood: true };
    });
  showStep(
    () => html`<section class="card">
      <h1>${t("code.title")}</h1>
      <p>${t("code.sent", { email: email ?? t("code.the_address") })}</p>
      ${IS_DEMO ? html`<a href="/mailbox" target="_blank">${t("code.mailbox")}</a>` : nothing}
      ${notice()}
      <form @submit=${onSubmit((code) => verify(code.replace(/\D/g, ""), undefined, goBack))}>
        <label for="code">${t("code.label")}</label>
        <input id="code" class="code" required inputmode="numeric" autocomplete="one-time-code" autofocus>
        <button class="primary">${t("start.sign_in")}</button>
      </form>
      <div class="others">
        ${email ? html`<button class="quiet" @click=${sendAgain}>${t("code.send_again")}</button>` : nothing}
        <button class="quiet" @click=${goBack}>${t("start.back")}</button>
      </div>
    </section>`,
  );
}

/** @type {(code: string, memberId: string | undefined, goBack: () => void) => Promise<void>} */
const verify = (code, memberId, goBack) =>
  run(
    async () => {
      /** @type {Access["VerifyResponse"]} */
      const { is_signed_in, people } = await send("/access/sign-in/code/verify", { code, member_id: memberId });
      if (is_signed_in) return goOn();
      const entries = people.map(({ member_id: id, name }) => ({
        title: name,
        choose: () => verify(code, id, goBack),
      }));
      showStep(
        () => html`<section class="card">
          <div><h1 tabindex="-1">${t("code.who")}</h1><p class="soft">${t("code.shared")}</p></div>
          ${notice()}${choices(entries)}
          <div class="others"><button class="quiet" @click=${goBack}>${t("start.back")}</button></div>
        </section>`,
      );
    },
    (error) => t(error.more.attempts_left === 0 ? "code.spent" : "code.wrong"),
  );
