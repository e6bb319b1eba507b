/** Starts the demo's page "Watch an event being counted", or its event catalogue. Neither uses a session. */

import { t } from "../../texts/demo/index.js";
import { nextLanguage, switchLanguage } from "../../texts/language.js";
/** @import { Content } from "../../types.js" */
import { coverPage } from "../../ui/cover.js";
import { html, nothing } from "../../ui/html.js";
import { button, card } from "../../ui/layout.js";
import { loadOrganisation, logoImage, organisation } from "../../ui/organisation.js";
import { mount, rerender } from "../../ui/render.js";
import { demo, describeProgress, loadDemoRoles } from "../roles.js";
import { createCatalogueView } from "./catalogue.js";
import { renderLanes } from "./lanes.js";
import { state } from "./state.js";
import { renderDetails, renderLatestEvents } from "./traces.js";
import { startPolling } from "./watching.js";

const IS_CATALOGUE = location.pathname === "/demo/catalogue";

/** @type {(title: string, description: string, content: Content) => Content} */
const renderDemoPage = (title, description, content) => html`
  <header>
    <span class="brand">${logoImage()}${organisation.name ?? "Samtal"}</span>
    <nav>
      <a href="/${state.selected?.lane.service ?? "campaign"}/docs">${t("events.reference")}</a>
      ${IS_CATALOGUE ? html`<a href="/demo/events">${t("events.title")}</a>` : html`<a href="/demo/catalogue">${t("events.catalogue")}</a>`}
      ${nextLanguage && html`<span lang=${nextLanguage.code}>${button(nextLanguage.name, switchLanguage, { variant: "tertiary" })}</span>`}
      ${button(t("events.application"), "/")}
    </nav>
  </header>
  <main>${coverPage({ title, below: description, seed: "event", icon: "radio", overlap: true }, content)}</main>`;

/** @param {Content} text */
const renderWarning = (text) => html`<p class="ds-alert" data-color="warning" role="alert">${text}</p>`;

function renderEventsView() {
  const { isLocal, unavailableServices, failures } = state;
  if (!isLocal) return card({}, renderWarning(t("events.not_local")));
  return html`${renderLanes()}
    ${failures.length ? renderWarning(html`${t("events.failures", { count: failures.length })} ${failures.at(-1)}`) : nothing}
    ${unavailableServices.size ? renderWarning(t("events.away", { services: [...unavailableServices].sort().join(", ") })) : nothing}
    ${demo.progress < 1 ? html`<p class="ds-alert" data-color="info">${describeProgress()}. ${t("events.filling")}</p>` : nothing}
    <div class="traces">${renderDetails()}${renderLatestEvents()}</div>`;
}

/** The party gets its name and its colour while the demo is being filled. */
async function onProgress() {
  await loadOrganisation();
  rerender();
}

document.body.replaceChildren();
await Promise.all([loadOrganisation(), loadDemoRoles(onProgress).catch(() => {})]);
if (IS_CATALOGUE) {
  const renderCatalogue = createCatalogueView();
  mount(() => renderDemoPage(t("events.catalogue"), t("events.catalogue_about"), renderCatalogue()));
} else {
  mount(() => renderDemoPage(t("events.title"), t("events.about"), renderEventsView()));
  startPolling();
}
