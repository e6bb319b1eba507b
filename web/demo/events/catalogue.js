/** The list of all events. `scripts/generate-documents` writes `catalogue.json` from the services' code. */

import { send } from "../../api/requests.js";
import { html } from "../../parts/html.js";
import { card } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { t } from "../../texts/demo/index.js";

/** @param {string} text */
const withCode = (text) => text.split("`").map((piece, index) => (index % 2 ? html`<code>${piece}</code>` : piece));

/** @typedef {{ summary: string, fields: Record<string, string> }} Entry */

/** @type {(type: string, entry: Entry) => unknown} */
const eventRow = (type, { summary, fields }) => html`<div>
  <dt><code>${type}</code></dt>
  <dd>
    ${withCode(summary)}
    <ul>${Object.entries(fields).map(([name, kind]) => html`<li><code>${name}</code><span>${withCode(kind)}</span></li>`)}</ul>
  </dd>
</div>`;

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
      const services = new Set(Object.keys(entries).map((type) => type.split(".")[0]));
      return [...services].map((service) => serviceCard(service, entries));
    });
}
