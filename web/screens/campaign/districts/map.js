/** The election districts on a map, shaded by one of their figures. It needs no server with maps. */

/** @import { Measure } from "./forms.js" */
/** @import { District } from "./page.js" */
import { project } from "../../../canvass/outline.js";
import { redraw } from "../../../parts/drawing.js";
import { html, nothing, svg } from "../../../parts/html.js";
import { button } from "../../../parts/layout.js";
import { t } from "../../../texts/app/index.js";
import { formatMeasure, MEASURES, measureLabel } from "./forms.js";

const [LIGHTEST, DARKEST] = [0.08, 0.85];
const MAX_ZOOM = 16;

export class DistrictMap {
  /** @type {Measure} */
  #measure = "potential";
  #zoom = 1;

  /** @param {(district: District) => unknown} onChoose */
  constructor(onChoose) {
    this.onChoose = onChoose;
  }

  /**
   * @param {District[]} districts
   * @param {District[]} suggested
   */
  view(districts, suggested) {
    const values = districts.flatMap((district) => district[this.#measure] ?? []);
    const [low, high] = [Math.min(...values), Math.max(...values)];
    const { width, height, pathOf } = project(districts.flatMap(({ borders }) => borders));
    /** @param {District} district */
    const shape = (district) => {
      const value = district[this.#measure];
      const shade =
        typeof value === "number" ? LIGHTEST + ((DARKEST - LIGHTEST) * (value - low)) / (high - low || 1) : 0;
      return svg`<path d=${pathOf(district.borders)} fill-opacity=${shade} ?data-suggested=${suggested.includes(district)}
        @click=${() => this.onChoose(district)}><title>${describe(district)}</title></path>`;
    };
    const size = `${this.#zoom * 100}%`;
    const look = { isIconOnly: true, isRepeatable: true };
    // The suggested come last, so that no neighbour covers their outline.
    const ordered = [...districts.filter((district) => !suggested.includes(district)), ...suggested];
    return html`<div class="toolbar">
        ${values.length ? this.#measureMenu() : nothing}
        ${button(t("doors.zoom_in"), () => this.#zoomBy(2), { ...look, icon: "plus" })}
        ${button(t("doors.zoom_out"), () => this.#zoomBy(0.5), { ...look, icon: "minus" })}
      </div>
      <div class="district-map" role="img" tabindex="0" aria-label=${t("doors.map")}>
        <svg viewBox="0 0 ${width} ${height}" width=${size} height=${size}>${ordered.map(shape)}</svg>
      </div>
      ${values.length ? this.#legend(low, high) : nothing}`;
  }

  #measureMenu() {
    const choose = (/** @type {Event & {target: HTMLSelectElement}} */ event) => {
      this.#measure = MEASURES[event.target.selectedIndex];
      redraw();
    };
    return html`<select class="ds-input shaded-by" aria-label=${t("districts.shading")} @change=${choose}>
      ${MEASURES.map((each) => html`<option ?selected=${each === this.#measure}>${measureLabel(each)}</option>`)}
    </select>`;
  }

  /** @type {(low: number, high: number) => unknown} */
  #legend = (low, high) => html`<div class="toolbar">
    <span class="shading">${formatMeasure(this.#measure, low)}<i></i>${formatMeasure(this.#measure, high)}</span>
    <span class="suggested-key"><i></i>${t("districts.suggested")}</span></div>`;

  /** The map grows within a frame that scrolls, and keeps its centre. @param {number} factor */
  #zoomBy(factor) {
    const frame = document.querySelector(".district-map");
    if (!frame || this.#zoom * factor < 1 || this.#zoom * factor > MAX_ZOOM) return;
    const { scrollLeft, scrollTop, clientWidth, clientHeight } = frame;
    this.#zoom *= factor;
    redraw();
    const margin = (factor - 1) / 2;
    frame.scrollTo(scrollLeft * factor + clientWidth * margin, scrollTop * factor + clientHeight * margin);
  }
}

/** @param {District} district */
function describe(district) {
  const measures = MEASURES.filter((each) => typeof district[each] === "number");
  const lines = measures.map((each) => `${measureLabel(each)}: ${formatMeasure(each, district[each])}`);
  return [district.name, ...lines].join("\n");
}
