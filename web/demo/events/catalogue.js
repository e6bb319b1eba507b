/** The list of all events. `scripts/generate-documents` writes `catalogue.json` from the services' code. */

import { send } from "../../api/requests.js";
import { html } from "../../parts/html.js";
import { card } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { t } from "../../texts/demo/index.js";

/** @param {string} text */
const withCode = (text) => text.split("`").map((piece, index) => (index % 2 ? html`<code>${piece}</code>` : piece));

/** @typedef {{ meaning: string, type: string }} Field */
/** @typedef {{ summary: string, fields: Record<string, Field> }} Entry */

/** @type {(name: string, field: Field) => unknown} */
const fieldRow = (name, { meaning, type }) =>
  html`<li><code>${name}</code><p>${withCode(meaning)} <span>${withCode(type)}</span></p></li>`;

/** @type {(type: string, entry: Entry) => unknown} */
const eventRow = (type, { summary, fields }) => html`<div id=${type}>
  <dt><code>${type}</code></dt>
  <dd>
    ${withCode(summary)}
    <ul>${Object.entries(fields).map(([name, field]) => fieldRow(name, field))}</ul>
  </dd>
</div>`;

/** @type {(services: string[], types: string[]) => unknown} */
function contentsCard(services, types) {
  const lists = services.map((service) => {
    const ownTypes = types.filter((type) => type.startsWith(`${service}.`));
    const links = ownTypes.map((type) => html`<li><a href="#${type}"><code>${type.split(".")[1]}</code></a></li>`);
    return html`<h3>${service}</h3><ul>${links}</ul>`;
  });
  const title = t("events.contents");
  return card({ title }, html`<nav class="contents" aria-label=${title}>${lists}</nav>`);
}

/** @type {(service: string, entries: Record<string, Entry>) => unknown} */
function serviceCard(service, entries) {
  const events = Object.entries(entries).filter(([type]) => type.startsWith(`${service}.`));
  return card(
    { title: service, actions: html`<a href="/${service}/docs">${t("events.reference")}</a>` },
    html`<dl class="catalogue" lang="en">
      ${events.map(([type, entry]) => eventRow(type, entry))}
    </dl>`,
  );
}

/** Starts to load the catalogue, and returns the function that draws it. */
export function catalogue() {
  const file = load(() => send(new URL("catalogue.json", import.meta.url).href));
  return () =>
    part(file, (entries) => {
      const types = Object.keys(entries);
      const services = [...new Set(types.map((type) => type.split(".")[0]))];
      return [contentsCard(services, types), services.map((service) => serviceCard(service, entries))];
    });
}
