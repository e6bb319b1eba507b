/** The choice of year. */

import { get } from "../api/client.js";
import { t } from "../texts/common/index.js";
import { thisYear } from "../texts/formats.js";
import { html, keyed } from "../ui/html.js";
import { createResource } from "../ui/resource.js";

/** Loads the years that have figures, and returns the function that renders their menu. Its `first` gives the earliest. */
export function loadYearMenu() {
  const known = createResource(() => get("/metrics/years", {}));
  const firstYear = () => known.value?.first ?? thisYear();
  const renderMenu = (/** @type {number} */ chosen, /** @type {(year: number) => void} */ choose) => {
    const first = firstYear();
    const recent = Array.from({ length: thisYear() - first }, (_, index) => first + index);
    const years = [...new Set([chosen, thisYear(), ...recent])].sort((a, b) => b - a);
    const onChange = (/** @type {Event & {target: HTMLSelectElement}} */ event) => choose(Number(event.target.value));
    return html`<select class="ds-input year" aria-label=${t("goals.year")} autocomplete="off" @change=${onChange}>
      ${years.map((year) => keyed(year, html`<option ?selected=${year === chosen}>${year}</option>`))}</select>`;
  };
  return Object.assign(renderMenu, { first: firstYear });
}
