/** Starts the demo's page "Watch an event being counted", or its event catalogue. Neither uses a session. */

/** @import { Content } from "../../types.js" */
import { coverPage } from "../../parts/cover.js";
import { redraw, show } from "../../parts/drawing.js";
import { html, nothing } from "../../parts/html.js";
import { button, card } from "../../parts/layout.js";
import { loadOrganisation, logoImage, organisation } from "../../parts/organisation.js";
import { t } from "../../texts/demo/index.js";
import { nextLanguage, switchLanguage } from "../../texts/language.js";
import { demo, describeProgress, followDemo } from "../roles.js";
import { catalogue } from "./catalogue.js";
import { lanes } from "./lanes.js";
import { state } from "./state.js";
import { details, latestEvents } from "./traces.js";
import { watch } from "./watching.js";

const IS_CATALOGUE = location.pathname === "/demo/catalogue";

/** @type {(title: string, about: string, content: Content) => Content} */
const frame = (title, about, content) => html`
  <header>
    <span class="brand">${logoImage()}${organisation.name ?? "Samtal"}</span>
    <nav>
      <a href="/${state.selected?.lane.service ?? "campaign"}/docs">${t("events.reference")}</a>
      ${IS_CATALOGUE ? html`<a href="/demo/events">${t("events.title")}</a>` : html`<a href="/demo/catalogue">${t("events.catalogue")}</a>`}
      ${nextLanguage && html`<span lang=${nextLanguage.code}>${button(nextLanguage.name, switchLanguage, { variant: "tertiary" })}</span>`}
      ${button(t("events.application"), "/")}
    </nav>
  </header>
  <main>${coverPage({ title, below: about, seed: "event", icon: "radio", overlap: true }, content)}</main>`;

/** @param {Content} text */
const warning = (text) => html`<p class="ds-alert" data-color="warning" role="alert">${text}</p>`;

function eventsView() {
  const { isLocal, away, failures } = state;
  if (!isLocal) return card({}, warning(t("events.not_local")));
  return html`${lanes()}
    ${failures.length ? warning(html`${t("events.failures", { count: failures.length })} ${failures.at(-1)}`) : nothing}
    ${away.size ? warning(t("events.away", { services: [...away].sort().join(", ") })) : nothing}
    ${demo.progress < 1 ? html`<p class="ds-alert" data-color="info">${describeProgress()}. ${t("events.filling")}</p>` : nothing}
    <div class="traces">${details()}${latestEvents()}</div>`;
}

/** The party gets its name and its colour while the demo is being filled. */
async function onProgress() {
  await loadOrganisation();
  redraw();
}

document.body.replaceChildren();
await Promise.all([loadOrganisation(), followDemo(onProgress).catch(() => {})]);
if (IS_CATALOGUE) {
  const view = catalogue();
  show(() => frame(t("events.catalogue"), t("events.catalogue_about"), view()));
} else {
  show(() => frame(t("events.title"), t("events.about"), eventsView()));
  watch();
}
