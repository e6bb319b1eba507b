/** What the sign-in page shows. */

import { html, nothing } from "../lib/lit-html/lit-html.js";
import { language, switchLanguage } from "../texts/language.js";
import { mark, organisation } from "../ute/mark.js";
import { formatEnd } from "../ute/time.js";
import { isAboutAccount } from "./party_account.js";
import { t } from "./texts/index.js";

/**
 * @import { AccountProblem } from "./party_account.js"
 * @typedef {AccountProblem | "offline" | "incomplete" | "wrong_code" | "send_first"} Problem
 *
 * @typedef {object} Shown
 * @property {Access["LinkPreview"] | null} link
 * @property {Access["SessionResponse"] | null} session this device's
 * @property {Access["Trial"][]} trials the roles to try
 * @property {Access["SignInResponse"] | null} account where party accounts sign in, and the posts of who has done so
 * @property {Problem | null} problem
 * @property {number} unsent the reports of the last session that could not be sent
 * @property {boolean} isBusy
 *
 * @typedef {object} Actions
 * @property {() => void} load
 * @property {() => void} useLink
 * @property {(code: string) => void} useCode
 * @property {(trial: Access["Trial"]) => void} useTrial
 * @property {(post: Access["PostResponse"]) => void} usePost
 * @property {() => void} useAccount
 */

const ROLES = /** @type {const} */ (["volunteer", "welcome_officer", "programme_officer", "leader"]);
const CLOSED = /** @type {const} */ (["used", "ended", "revoked"]);

/** @param {{role: string}} holder */
const roleOf = ({ role }) => ROLES.find((each) => each === role) ?? "volunteer";

/**
 * The party is no place, so "i Partiet" would not be Swedish.
 * @param {{unit: string, unit_name: string}} holder
 */
const placeOf = ({ unit, unit_name: name }) => (unit === "SE" ? t("start.party") : name);

/** @type {(shown: Shown, actions: Actions) => unknown} */
export function page(shown, actions) {
  const { account, link } = shown;
  const content = account?.posts.length ? choice(account.posts, actions) : link && invitation(link, shown, actions);
  return html`<header><div>
      ${mark()}
      <p><strong>Samtal</strong>${organisation?.name ? html`<small>${organisation.name}</small>` : nothing}</p>
      <button class="quiet" lang=${language === "sv" ? "en" : "sv"} @click=${switchLanguage}>${t("start.language")}</button>
    </div></header>
    <main class=${content || !shown.trials.length ? "" : "wide"}>
      ${problem(shown, actions)}
      <fieldset role="none" ?disabled=${shown.isBusy}>${content ?? welcome(shown, actions)}</fieldset>
    </main>`;
}

/** @type {(link: Access["LinkPreview"], shown: Shown, actions: Actions) => unknown} */
function invitation(link, { session }, { useLink }) {
  const closed = CLOSED.find((state) => state === link.state);
  if (closed) {
    return html`<section class="card">
      <div role="alert"><h1>${t(`link.${closed}`)}</h1></div>
      <a href="/start">${t("link.other_ways")}</a>
    </section>`;
  }
  return html`<section class="card">
    <p class="soft">${t("link.welcome")}</p>
    <h1>${t(`invitation.${roleOf(link)}`, { unit: placeOf(link), end: formatEnd(link.until) })}</h1>
    ${session ? html`<p>${t("link.replaces", { unit: placeOf(session), next: placeOf(link) })}</p>` : nothing}
    <button class="primary" @click=${useLink}>${t("link.begin")}</button>
  </section>`;
}

/** @type {<Holder extends Access["Trial"]>(holders: Holder[], onChoose: (holder: Holder) => void) => unknown} */
const roles = (holders, onChoose) => html`<ul class="roles">
  ${holders.map(
    (holder) => html`<li><button @click=${() => onChoose(holder)}>
      <strong>${t(`role.${roleOf(holder)}`, { unit: placeOf(holder) })}</strong>
      <small>${t(`task.${roleOf(holder)}`)}</small>
    </button></li>`,
  )}
</ul>`;

/** @type {(posts: Access["PostResponse"][], actions: Actions) => unknown} */
const choice = (posts, { usePost }) => html`<section class="card">
  <h1>${t("account.choose")}</h1>
  ${roles(posts, usePost)}
  <p class="soft">${t("account.change")}</p>
</section>`;

/** @type {(shown: Shown, actions: Actions) => unknown} */
function welcome({ trials, account }, { useTrial, useCode, useAccount }) {
  /** @param {SubmitEvent & {target: HTMLFormElement}} event */
  const submit = (event) => {
    event.preventDefault();
    useCode(String(new FormData(event.target).get("code")));
  };
  const trialCard = html`<section class="card trials">
    <div><h2>${t("start.trials")}</h2><p class="soft">${t("start.invented")}</p></div>
    ${roles(trials, useTrial)}
  </section>`;
  return html`<div class="intro"><h1>${t("start.headline")}</h1><p class="soft">${t("start.about")}</p></div>
    ${trials.length ? trialCard : nothing}
    <section class="card">
      <h2>${t("start.title")}</h2>
      ${account?.address ? html`<button class="primary" @click=${useAccount}>${t("account.sign_in")}</button>` : nothing}
      <p>${t("start.no_link")}</p>
      <form @submit=${submit}>
        <label for="code">${t("start.have_code")}</label>
        <input id="code" name="code" required minlength="8" maxlength="12" autocapitalize="characters"
          autocomplete="off" spellcheck="false">
        <button>${t("start.open")}</button>
      </form>
    </section>
    <p><a href="/mot-oss">${t("start.curious")}</a></p>`;
}

/** @type {(shown: Shown, actions: Actions) => unknown} */
function problem({ problem: name, unsent, session }, { load }) {
  if (!name) return nothing;
  // Who is signed in can go on without a party account.
  const hasRemedy = isAboutAccount(name) ? session : name === "offline" || name === "send_first";
  const remedy = html`<button @click=${() => load()}>${t(isAboutAccount(name) ? "account.go_on" : "start.again")}</button>`;
  return html`<div class="notice row">
    <p role="alert">${t(`problem.${name}`, { count: unsent, unit: session?.unit_name ?? "" })}</p>
    ${hasRemedy ? remedy : nothing}
  </div>`;
}
