/** What surrounds every step of signing in. The page shows one view at a time. */

import { organisation, renderLogoImage } from "../../canvass/logo.js";
import { html, nothing, render } from "../../lib/lit-html/lit-html.js";
import { nextLanguage, switchLanguage } from "../../texts/language.js";
import { programme, publicPaths } from "../../texts/programme.js";
import { t } from "../../texts/start/index.js";

/** @typedef {{text: string, retry?: () => unknown, isGood?: boolean}} Notice */

/** @type {{view: (() => unknown) | null, notice: Notice | null, isBusy: boolean}} */
const shown = { view: null, notice: null, isBusy: false };

/** @param {Partial<typeof shown>} changes */
export function updatePage(changes) {
  const { view, isBusy } = Object.assign(shown, changes);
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

/** Each view places the notice beside its action. */
export function renderNotice() {
  if (!shown.notice) return nothing;
  const { text, retry, isGood } = shown.notice;
  return html`<div class="notice row ${isGood ? "good" : ""}">
    <p role="alert">${text}</p>
    ${retry ? html`<button type="button" @click=${() => retry()}>${t("start.again")}</button>` : nothing}
  </div>`;
}

/**
 * Runs what a button asks for, and shows the notice that it returns. A second tap meanwhile is ignored.
 * @param {() => Promise<Notice | void>} action
 * @param {(error: unknown) => string} explain
 */
export async function act(action, explain) {
  if (shown.isBusy) return;
  updatePage({ notice: null, isBusy: true });
  const notice = await action().catch((error) => ({ text: explain(error) }));
  updatePage({ notice: notice ?? null, isBusy: false });
  document.querySelector(".notice")?.scrollIntoView({ block: "nearest" });
}

/**
 * Opens another page. The buttons stay off meanwhile.
 * @type {(url: string) => Promise<never>}
 */
export function leave(url) {
  location.replace(url);
  return new Promise(() => {});
}

/**
 * A link that leads nowhere.
 * @type {(title: string, about?: string) => unknown}
 */
export const renderDeadEnd = (title, about) => html`<section class="card">
  <div role="alert"><h1>${title}</h1></div>
  ${about ? html`<p>${about}</p>` : nothing}
  <a href="/start">${t("link.other_ways")}</a>
</section>`;

/** @param {() => unknown} retry */
export const showOffline = (retry) =>
  updatePage({
    view: () => html`<h1>${t("start.title")}</h1>${renderNotice()}`,
    notice: { text: t("problem.offline"), retry },
  });

/**
 * The party is no place, so its name cannot follow "in".
 * @param {{unit: string, unit_name: string}} holder
 */
export const unitNameAsPlace = ({ unit, unit_name: name }) => (unit === programme.root ? t("start.party") : name);
