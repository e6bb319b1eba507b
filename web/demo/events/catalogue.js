/** The list of all events. `scripts/generate-documents` writes `catalogue.json` from the services' code. */

import { send } from "../../api/requests.js";
import { t } from "../../texts/demo/index.js";
import { html } from "../../ui/html.js";
import { card } from "../../ui/layout.js";
import { createResource, renderResource } from "../../ui/resource.js";

/** @param {string} text */
const withCode = (text) => text.split("`").map((piece, index) => (index % 2 ? html`<code>${piece}</code>` : piece));

/** @typedef {{ meaning: string, type: string }} Field */
/** @typedef {{ summary: string, fields: Record<string, Field> }} Entry */

/** @type {(name: string, field: Field) => unknown} */
const renderFieldRow = (name, { meaning, type }) =>
  html`<li><code>${name}</code><p>${withCode(meaning)} <span>${withCode(type)}</span></p></li>`;

/** @type {(type: string, entry: Entry) => unknown} */
const renderEventRow = (type, { summary, fields }) => html`<div id=${type}>
  <dt><code>${type}</code></dt>
  <dd>
    ${withCode(summary)}
    <ul>${Object.entries(fields).map(([name, field]) => renderFieldRow(name, field))}</ul>
  </dd>
</div>`;

/** @type {(services: string[], types: string[]) => unknown} */
function renderContentsCard(services, types) {
  const lists = services.map((service) => {
    const ownTypes = types.filter((type) => type.startsWith(`${service}.`));
    const links = ownTypes.map((type) => html`<li><a href="#${type}"><code>${type.split(".")[1]}</code></a></li>`);
    return html`<h3>${service}</h3><ul>${links}</ul>`;
  });
  const title = t("events.contents");
  return card({ title }, html`<nav class="contents" aria-label=${title}>${lists}</nav>`);
}

/** @type {(service: string, entries: Record<string, Entry>) => unknown} */
function renderServiceCard(service, entries) {
  const events = Object.entries(entries).filter(([type]) => type.startsWith(`${service}.`));
  return card(
    { title: service, actions: html`<a href="/${service}/docs">${t("events.reference")}</a>` },
    html`<dl class="catalogue" lang="en">
      ${events.map(([type, entry]) => renderEventRow(type, entry))}
    </dl>`,
  );
}

/** Starts to load the catalogue, and returns the function that renders it. */
export function createCatalogueView() {
  const file = createResource(() => send(new URL("catalogue.json", import.meta.url).href));
  return () =>
    renderResource(file, (entries) => {
      const types = Object.keys(entries);
      const services = [...new Set(types.map((type) => type.split(".")[0]))];
      return [renderContentsCard(services, types), services.map((service) => renderServiceCard(service, entries))];
    });
}
