/** The election districts on a map, shaded by one of their figures. */

import { html, nothing, svg } from "../../../ui/html.js";
/** @import { Measure } from "./district.js" */
/** @import { District } from "./page.js" */
import { rerender } from "../../../ui/render.js";
import { BorderMap } from "../border_map.js";
import { t } from "../texts/index.js";
import { formatMeasure, MEASURES, measureLabel } from "./district.js";

const LIGHTEST = 0.08;
const DARKEST = 0.85;

export class DistrictMap {
  /** @type {Measure} */
  #measure = "potential";
  #map = new BorderMap();

  /** @param {(district: District) => unknown} onChoose */
  constructor(onChoose) {
    this.onChoose = onChoose;
  }

  /**
   * @param {District[]} districts
   * @param {District[]} suggested
   */
  render(districts, suggested) {
    const values = districts.flatMap((district) => district[this.#measure] ?? []);
    const low = Math.min(...values);
    const high = Math.max(...values);
    /** @type {(district: District, path: string) => unknown} */
    const renderShape = (district, path) => {
      const value = district[this.#measure];
      const shade =
        typeof value === "number" ? LIGHTEST + ((DARKEST - LIGHTEST) * (value - low)) / (high - low || 1) : 0;
      return svg`<path d=${path} fill-opacity=${shade} ?data-suggested=${suggested.includes(district)}
        @click=${() => this.onChoose(district)}><title>${describeDistrict(district)}</title></path>`;
    };
    // The suggested come last, so that no neighbour covers their outline.
    const ordered = [...districts.filter((district) => !suggested.includes(district)), ...suggested];
    return html`<div class="toolbar">
        ${values.length ? this.#renderMeasureMenu() : nothing}
        ${this.#map.buttons()}
      </div>
      ${this.#map.render(ordered, renderShape)}
      ${values.length ? this.#legend(low, high) : nothing}`;
  }

  #renderMeasureMenu() {
    const choose = (/** @type {Event & {target: HTMLSelectElement}} */ event) => {
      this.#measure = MEASURES[event.target.selectedIndex];
      rerender();
    };
    return html`<select class="ds-input shaded-by" aria-label=${t("districts.shading")} @change=${choose}>
      ${MEASURES.map((measure) => html`<option ?selected=${measure === this.#measure}>${measureLabel(measure)}</option>`)}
    </select>`;
  }

  /** @type {(low: number, high: number) => unknown} */
  #legend = (low, high) => html`<div class="toolbar">
    <span class="shading">${formatMeasure(this.#measure, low)}<i></i>${formatMeasure(this.#measure, high)}</span>
    <span class="suggested-key"><i></i>${t("districts.suggested")}</span></div>`;
}

/** @param {District} district */
function describeDistrict(district) {
  const measures = MEASURES.filter((measure) => typeof district[measure] === "number");
  const lines = measures.map((measure) => `${measureLabel(measure)}: ${formatMeasure(measure, district[measure])}`);
  return [district.name, ...lines].join("\n");
}
