/** A map of borders that can be zoomed. It needs no server with maps. */

import { project } from "../../canvass/outline.js";
import { html } from "../../ui/html.js";
import { button } from "../../ui/layout.js";
import { rerender } from "../../ui/render.js";
import { t } from "./texts/index.js";

const MAX_ZOOM = 16;

export class BorderMap {
  #zoom = 1;

  buttons() {
    const options = { isIconOnly: true, isRepeatable: true };
    return html`${button(t("doors.zoom_in"), () => this.#zoomBy(2), { ...options, icon: "plus" })}
      ${button(t("doors.zoom_out"), () => this.#zoomBy(0.5), { ...options, icon: "minus" })}`;
  }

  /**
   * Renders the places in their order, so later ones cover earlier ones. At least one must have a border.
   * @template {{borders: Campaign["GeoPolygon"][]}} Place
   * @param {Place[]} places
   * @param {(place: Place, path: string) => unknown} shape Returns the SVG element for a place and its path data.
   */
  render(places, shape) {
    const { width, height, pathOf } = project(places.flatMap(({ borders }) => borders));
    const size = `${this.#zoom * 100}%`;
    return html`<div class="border-map" role="img" tabindex="0" aria-label=${t("doors.map")}>
      <svg viewBox="0 0 ${width} ${height}" width=${size} height=${size}>
        ${places.map((place) => shape(place, pathOf(place.borders)))}
      </svg></div>`;
  }

  /**
   * The map grows within a frame that scrolls, and keeps its centre.
   * @param {number} factor
   */
  #zoomBy(factor) {
    const frame = document.querySelector(".border-map");
    if (!frame || this.#zoom * factor < 1 || this.#zoom * factor > MAX_ZOOM) return;
    const { scrollLeft, scrollTop, clientWidth, clientHeight } = frame;
    this.#zoom *= factor;
    rerender();
    const margin = (factor - 1) / 2;
    frame.scrollTo(scrollLeft * factor + clientWidth * margin, scrollTop * factor + clientHeight * margin);
  }
}
