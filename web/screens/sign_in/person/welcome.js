/** The first step: every way to sign in. */

/** @import { Canvass } from "../canvass.js" */
import { IS_DEMO } from "../../../api/demo.js";
import { signInWithPasskey } from "../../../api/passkeys.js";
import { organisation } from "../../../canvass/logo.js";
import { html, nothing } from "../../../lib/lit-html/lit-html.js";
import { publicPaths } from "../../../texts/programme.js";
import { t } from "../../../texts/sign_in/index.js";
import { openCanvass } from "../canvass.js";
import { renderNotice, unitNameAsPlace } from "../shell.js";
import { renderAddressField, requestCode, showCodeStep } from "./code.js";
import { leaveForProvider } from "./single_sign_on.js";
import {
  goOn,
  isOwnDevice,
  onSubmit,
  renderOwnDeviceBox,
  renderPasskeyButton,
  renderWayToSite,
  run,
  showStep,
} from "./steps.js";

/** @typedef {{site: Access["SignInOptions"], canvass: Canvass}} Offer */

/**
 * The cover's URL is as in `ui/cover_url.js`, which would load the whole application's client.
 * @param {string} about The line below the headline.
 */
export const renderIntro = (about = t("start.about")) => html`<div class="intro">
  ${organisation ? html`<img alt="" src="/covers/${organisation.colour.slice(1)}/messages-square/poster-0.svg">` : nothing}
  <div><h1 tabindex="-1">${t("start.headline")}</h1><p class="soft">${about}</p></div>
</div>`;

/**
 * @param {Offer} offer
 * @param {unknown} way One more link among the others.
 */
export function renderWelcome(offer, way = nothing) {
  const { site, canvass } = offer;
  const renderBack = () => renderWelcome(offer, way);
  return html`<div class="welcome">
    ${renderIntro()}
    ${canvass ? html`<a class="card" href=${publicPaths.volunteer}><strong>${t("canvass.go_on", { unit: unitNameAsPlace(canvass) })}</strong></a>` : nothing}
    ${site.has_chair || IS_DEMO ? nothing : renderSetupCard()}
    ${renderSignInCard(site, renderBack)}
    <div class="others">
      <button class="quiet" @click=${() => showStep(() => renderCanvassCode(canvass, renderBack))}>${t("canvass.have_code")}</button>
      <a href=${publicPaths.meet}>${t("start.curious")}</a>
      ${way}
    </div>
  </div>`;
}

const renderSetupCard = () => html`<section class="card setup">
  <h2>${t("setup.title")}</h2>
  <p>${t("setup.about")}</p>
  <code>samtal setup</code>
</section>`;

/** @type {(site: Access["SignInOptions"], back: () => unknown) => unknown} */
function renderSignInCard({ address, has_single_sign_on: hasSingleSignOn }, back) {
  const usePasskey = () =>
    run(
      () => signInWithPasskey(isOwnDevice()).then(goOn),
      ({ code }) => (code === "not_found" ? t("passkey.refused") : undefined),
    );
  const useSingleSignOn = () => run(() => leaveForProvider(isOwnDevice()));
  const forRoles = html`${renderPasskeyButton(t("passkey.sign_in"), usePasskey, "")}
    ${hasSingleSignOn ? html`<button @click=${useSingleSignOn}>${t("single_sign_on.sign_in")}</button>` : nothing}
    ${renderOwnDeviceBox()}`;
  return html`<section class="card sign-in">
    <div><h2>${t("start.sign_in")}</h2><p class="soft">${t("code.about")}</p></div>
    ${renderNotice()}
    <form class="inline" @submit=${onSubmit((email) => requestCode(email, back))}>
      ${renderAddressField()}
      <button class="primary">${t("code.send")}</button>
    </form>
    <div class="others"><button class="quiet" @click=${() => showCodeStep(null, back)}>${t("code.have")}</button></div>
    <h2 class="for-roles">${t("start.with_role")}</h2>
    ${renderWayToSite(address, "") ?? forRoles}
  </section>`;
}

/** @type {(canvass: Canvass, back: () => unknown) => unknown} */
function renderCanvassCode(canvass, back) {
  /** @param {string} code */
  const useCode = (code) =>
    run(
      () => openCanvass(code.replace(/[^a-z0-9]/gi, "").toUpperCase(), canvass),
      ({ code }) => (code === "not_found" || code === "invalid" ? t("canvass.wrong_code") : undefined),
    );
  return html`<section class="card">
    <h1>${t("canvass.title")}</h1>
    <p>${t("canvass.about")}</p>
    ${renderNotice()}
    <form @submit=${onSubmit(useCode)}>
      <label for="code">${t("code.label")}</label>
      <input id="code" class="code" required minlength="8" maxlength="12" autocapitalize="characters" autocomplete="off"
        spellcheck="false" autofocus>
      <button class="primary">${t("canvass.open")}</button>
    </form>
    <div class="others"><button class="quiet" @click=${() => showStep(back)}>${t("start.back")}</button></div>
  </section>`;
}
