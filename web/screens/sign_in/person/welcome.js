/**
 * The first step on the sign-in page, which offers every way to sign in:
 *
 * - Any member can have a code mailed, which gives access only to their own pages.
 * - An officer, who holds a role in the party, uses a passkey or single sign-on.
 * - A volunteer in a *canvass* (an occasion of door-knocking) needs no account. To go on with a canvass on this device,
 *   they type a code that is shown on the phone where they began.
 *
 * `runStepAction` runs a button's action, and shows its error. Its second argument can choose the error's text.
 */

/** @import { CanvassSession } from "../canvass.js" */
import { IS_DEMO } from "../../../api/demo.js";
import { signInWithPasskey } from "../../../api/passkeys.js";
import { organisation } from "../../../canvass/logo.js";
import { html, nothing } from "../../../lib/lit-html/lit-html.js";
import { publicPaths } from "../../../texts/programme.js";
import { t } from "../../../texts/sign_in/index.js";
import { openCanvass } from "../canvass.js";
import { renderNotice, unitNameAsPlace } from "../shell.js";
import { renderEmailField, requestCodeAndShowStep, showCodeStep } from "./code.js";
import { leaveForProvider } from "./single_sign_on.js";
import {
  createSubmitListener,
  isOwnDevice,
  leaveForNextUrl,
  renderLinkToSiteOrigin,
  renderOwnDeviceBox,
  renderPasskeyButton,
  runStepAction,
  showStep,
} from "./steps.js";

/**
 * @typedef {object} WelcomeData
 * @property {Access["SignInOptions"]} options The installation's sign-in methods.
 * @property {CanvassSession} canvass The canvass that this device has already joined, or null.
 */

/** The CSS class of a button or link that is not the page's primary one. */
const SECONDARY = "";

/**
 * Renders a picture in the organisation's colour. Its URL is built here as in `ui/cover_url.js`, because importing that
 * module would load the whole application's API client.
 */
function renderCover() {
  if (!organisation) return nothing;
  return html`<img alt="" src="/covers/${organisation.colour.slice(1)}/messages-square/poster-0.svg">`;
}

/** @param {string} subtitle */
export const renderIntro = (subtitle = t("start.about")) => html`<div class="intro">
  ${renderCover()}
  <div><h1 tabindex="-1">${t("start.headline")}</h1><p class="soft">${subtitle}</p></div>
</div>`;

/**
 * @param {WelcomeData} data
 * @param {unknown} extraLink Shown last. The demo uses it for the way back to its own first step.
 */
export function renderWelcome(data, extraLink = nothing) {
  const { options, canvass } = data;
  const renderThisStep = () => renderWelcome(data, extraLink);
  const showCanvassCodeStep = () => showStep(() => renderCanvassCodeStep(canvass, renderThisStep));
  // A new installation has no officers until `samtal setup` has appointed the party's first chair.
  const needsSetup = !options.has_chair && !IS_DEMO;
  const pageForVisitors = publicPaths.meet;
  return html`<div class="welcome">
    ${renderIntro()}
    ${canvass ? renderLinkToCanvass(canvass) : nothing}
    ${needsSetup ? renderSetupCard() : nothing}
    ${renderSignInCard(options, renderThisStep)}
    <div class="others">
      <button class="quiet" @click=${showCanvassCodeStep}>${t("canvass.have_code")}</button>
      <a href=${pageForVisitors}>${t("start.curious")}</a>
      ${extraLink}
    </div>
  </div>`;
}

/** @param {Access["SessionResponse"]} canvass */
function renderLinkToCanvass(canvass) {
  const label = t("canvass.go_on", { unit: unitNameAsPlace(canvass) });
  return html`<a class="card" href=${publicPaths.volunteer}><strong>${label}</strong></a>`;
}

const renderSetupCard = () => html`<section class="card setup">
  <h2>${t("setup.title")}</h2>
  <p>${t("setup.about")}</p>
  <code>samtal setup</code>
</section>`;

/**
 * @param {Access["SignInOptions"]} options
 * @param {() => unknown} renderWelcomeStep What the next step's Back button shows.
 */
function renderSignInCard(options, renderWelcomeStep) {
  const onSubmit = createSubmitListener((email) => requestCodeAndShowStep(email, renderWelcomeStep));
  const onHasCode = () => showCodeStep(null, renderWelcomeStep);
  return html`<section class="card sign-in">
    <div><h2>${t("start.sign_in")}</h2><p class="soft">${t("code.about")}</p></div>
    ${renderNotice()}
    <form class="inline" @submit=${onSubmit}>
      ${renderEmailField()}
      <button class="primary">${t("code.send")}</button>
    </form>
    <div class="others"><button class="quiet" @click=${onHasCode}>${t("code.have")}</button></div>
    <h2 class="for-roles">${t("start.with_role")}</h2>
    ${renderOfficerSignIn(options)}
  </section>`;
}

/** @param {Access["SignInOptions"]} options */
function renderOfficerSignIn({ address: siteOrigin, has_single_sign_on: hasSingleSignOn }) {
  // Both methods work only at the site's configured origin. If the page was opened under another name, link to it.
  const linkToSiteOrigin = renderLinkToSiteOrigin(siteOrigin, SECONDARY);
  if (linkToSiteOrigin) return linkToSiteOrigin;
  const onPasskey = () =>
    runStepAction(
      () => signInWithPasskey(isOwnDevice()).then(leaveForNextUrl),
      (error) => (error.code === "not_found" ? t("passkey.refused") : undefined),
    );
  const onSingleSignOn = () => runStepAction(() => leaveForProvider(isOwnDevice()));
  return html`${renderPasskeyButton(t("passkey.sign_in"), onPasskey, SECONDARY)}
    ${hasSingleSignOn ? html`<button @click=${onSingleSignOn}>${t("single_sign_on.sign_in")}</button>` : nothing}
    ${renderOwnDeviceBox()}`;
}

/**
 * @param {CanvassSession} previousCanvass Its unsent reports must be sent before this device joins another.
 * @param {() => unknown} renderWelcomeStep
 */
function renderCanvassCodeStep(previousCanvass, renderWelcomeStep) {
  /** @param {string} typedCode */
  function joinCanvass(typedCode) {
    const code = typedCode.replace(/[^a-z0-9]/gi, "").toUpperCase();
    return runStepAction(
      () => openCanvass(code, previousCanvass),
      (error) => (error.code === "not_found" || error.code === "invalid" ? t("canvass.wrong_code") : undefined),
    );
  }
  return html`<section class="card">
    <h1>${t("canvass.title")}</h1>
    <p>${t("canvass.about")}</p>
    ${renderNotice()}
    <form @submit=${createSubmitListener(joinCanvass)}>
      <label for="code">${t("code.label")}</label>
      <input id="code" class="code" required minlength="8" maxlength="12" autocapitalize="characters" autocomplete="off"
        spellcheck="false" autofocus>
      <button class="primary">${t("canvass.open")}</button>
    </form>
    <div class="others"><button class="quiet" @click=${() => showStep(renderWelcomeStep)}>${t("start.back")}</button></div>
  </section>`;
}
