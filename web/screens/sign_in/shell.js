/**
 * The frame of the sign-in page, `/start`: its header and footer, and its state. The page shows one *view* at a time,
 * which is a function that renders a step of signing in, and at most one *notice*, which is a message about an action.
 */

import { organisation, renderLogoImage } from "../../canvass/logo.js";
import { html, nothing, render } from "../../lib/lit-html/lit-html.js";
import { nextLanguage, switchLanguage } from "../../texts/language.js";
import { programme, publicPaths } from "../../texts/programme.js";
import { t } from "../../texts/start/index.js";

/**
 * @typedef {object} Notice
 * @property {string} text
 * @property {() => unknown} [retry] Adds a button "Try again".
 * @property {boolean} [isSuccess] Without it, the notice is styled as a problem.
 */

/** @type {{view: (() => unknown) | null, notice: Notice | null, isBusy: boolean}} */
const pageState = { view: null, notice: null, isBusy: false };

/**
 * Changes the page's state, and renders the page.
 * @param {Partial<typeof pageState>} changes
 */
export function updatePage(changes) {
  Object.assign(pageState, changes);
  const { view, isBusy } = pageState;
  if (!view) return;
  const page = html`<header><div>
      ${renderLogoImage()}
      <p><strong>${organisation?.name ?? "Samtal"}</strong></p>
      ${nextLanguage && html`<button class="quiet" lang=${nextLanguage.code} @click=${switchLanguage}>${nextLanguage.name}</button>`}
    </div></header>
    <main aria-busy=${isBusy}>${view()}</main>
    <footer><a href=${publicPaths.privacy} target="_blank">${t("start.privacy")}</a></footer>`;
  render(page, document.body);
}

/** Renders the current notice. Each view calls this itself, to place the notice beside its buttons. */
export function renderNotice() {
  if (!pageState.notice) return nothing;
  const { text, retry, isSuccess } = pageState.notice;
  return html`<div class="notice row ${isSuccess ? "good" : ""}">
    <p role="alert">${text}</p>
    ${retry ? html`<button type="button" @click=${() => retry()}>${t("start.again")}</button>` : nothing}
  </div>`;
}

/**
 * Runs a button's action, and shows the notice that it returns. The page is busy meanwhile, and ignores other actions.
 * @param {() => Promise<Notice | void>} action
 * @param {(error: unknown) => string} describeError Gives the notice's text if the action fails.
 */
export async function runAction(action, describeError) {
  if (pageState.isBusy) return;
  updatePage({ notice: null, isBusy: true });
  const notice = await action().catch((error) => ({ text: describeError(error) }));
  updatePage({ notice: notice ?? null, isBusy: false });
  document.querySelector(".notice")?.scrollIntoView({ block: "nearest" });
}

/**
 * Opens another page. The promise never resolves, so an action that returns it keeps this page busy until it is gone.
 * @param {string} url
 * @returns {Promise<never>}
 */
export function leaveFor(url) {
  location.replace(url);
  return new Promise(() => {});
}

/**
 * Renders the view for an invitation or other sign-in link that is incomplete, used or expired.
 * @param {string} title
 * @param {string} [explanation]
 */
export const renderUnusableLink = (title, explanation) => html`<section class="card">
  <div role="alert"><h1>${title}</h1></div>
  ${explanation ? html`<p>${explanation}</p>` : nothing}
  <a href="/start">${t("link.other_ways")}</a>
</section>`;

/** @param {Notice} notice */
const showOnlyNotice = (notice) =>
  updatePage({ view: () => html`<h1>${t("start.title")}</h1>${renderNotice()}`, notice });

/** @param {() => unknown} retry */
export const showOffline = (retry) => showOnlyNotice({ text: t("problem.offline"), retry });

/** A session is a cookie, so a code or an invitation would be used up for nothing. */
export const showBlockedCookies = () => showOnlyNotice({ text: t("problem.cookies"), retry: () => location.reload() });

/**
 * Returns the words for a unit (a part of the party) in a sentence such as "Go on knocking on doors in …".
 * That is its name, such as "Malmö", but "the whole party" for the top unit, whose name is not the name of a place.
 * @param {{unit: string, unit_name: string}} linkOrSession `unit` is the unit's code.
 */
export function unitNameAsPlace({ unit, unit_name: name }) {
  const topUnit = programme.root; // `programme` is the installation's configuration.
  return unit === topUnit ? t("start.party") : name;
}
