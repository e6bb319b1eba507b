/**
 * The map on which the border of an area is drawn, with Leaflet and its plugin Geoman. It is loaded only when somebody draws.
 *
 * The map has two modes. After `startDrawing`, each click adds a corner, and `state.border` is null. When the border is
 * closed, Geoman fires "pm:create", and `startEditing` stores the border and lets the user drag its corners.
 */

import { programme } from "../../texts/programme.js";
import { html, nothing } from "../../ui/html.js";
import { button } from "../../ui/layout.js";
/** @import { Content } from "../../types.js" */
/** @import { Area } from "./status.js" */
import { loadStyles, rerender } from "../../ui/render.js";
import { t } from "./texts/index.js";

// Geoman extends Leaflet, so the order matters. Both define globals and export nothing.
for (const file of ["leaflet/leaflet.js", "leaflet-geoman/leaflet-geoman.min.js"]) await import(`../../lib/${file}`);
const STYLES = ["../../lib/leaflet/leaflet.css", "../../lib/leaflet-geoman/leaflet-geoman.css", "map.css"];
await Promise.all(STYLES.map((file) => loadStyles(new URL(file, import.meta.url))));

// Corners cannot be dragged with a keyboard, so Tab skips them. Keyboard users pan the map, and use `addCornerInCentre`.
L.Marker.mergeOptions({ keyboard: false });

const [WEST, SOUTH, EAST, NORTH] = programme.country.bounds ?? [-180, -60, 180, 75];
const COUNTRY = L.latLngBounds([SOUTH, WEST], [NORTH, EAST]);
const MAX_ZOOM = 19;
const COORDINATE_DECIMALS = 10;
const MIN_CORNERS = 3;
/** Our own event on the map, at which Geoman closes the border. Geoman accepts any event, but its types list only some. */
const FINISH_EVENT = /** @type {"snap"} */ ("finish");
/** A polygon's coordinates are a list of rings, so its lists of points lie one level deep. */
const RING_DEPTH = 1;
/** Space for new areas beside what is there, as a share of it. */
const MARGIN = 0.4;
const MIN_LABELLED_PIXELS = 64;
const NEIGHBOUR = { color: "#4a4744", weight: 2, fillOpacity: 0.12 };
const OWN = { color: "#0b57d0", weight: 4, fillOpacity: 0.15 };
const OVERLAP = { color: "#b3261e", weight: 5 };

const element = Object.assign(document.createElement("div"), { className: "map" });
element.setAttribute("role", "application");
element.setAttribute("aria-label", t("doors.map"));

/**
 * The other areas' borders, by id.
 * @type {Map<string, L.Polygon>}
 */
const neighbours = new Map();
/** @type {{border: L.Polygon | null, corners: number, hasTiles: boolean}} */
const state = { border: null, corners: 0, hasTiles: true };
/** @type {L.Map} */
let map;
/**
 * Gets the border after each change, or null while it has fewer than three corners.
 * @type {(polygon: Campaign["GeoPolygon"] | null) => void}
 */
let onBorderChange = () => {};

/** @param {string} name */
const readMetaTag = (name) => document.querySelector(`meta[name=${name}]`)?.getAttribute("content") ?? "";

function createMap() {
  map = L.map(element, { zoomControl: false });
  map.attributionControl.setPrefix(false);
  L.control.zoom({ zoomInTitle: t("doors.zoom_in"), zoomOutTitle: t("doors.zoom_out") }).addTo(map);
  L.tileLayer(readMetaTag("map-tiles"), {
    attribution: readMetaTag("map-attribution"),
    maxZoom: MAX_ZOOM,
    // A paid tile server often checks which site is asking, so the browser must send our origin.
    referrerPolicy: "origin",
  })
    .on("tileerror", () => update({ hasTiles: false }))
    .on("tileload", () => {
      if (!state.hasTiles) update({ hasTiles: true });
    })
    .addTo(map);
  map.on("pm:drawstart", ({ workingLayer }) =>
    workingLayer.on("pm:vertexadded", () => {
      update({ corners: state.corners + 1 });
      const canClose = state.corners >= MIN_CORNERS && workingLayer instanceof L.Polyline;
      reportBorder(canClose ? L.polygon(workingLayer.getLatLngs()) : null);
    }),
  );
  map.on("pm:create", ({ layer }) => {
    if (!(layer instanceof L.Polygon)) return;
    startEditing(layer);
    reportBorder(layer);
  });
  map.on("zoomend", updateLabels);
}

/** @param {Partial<typeof state>} changes */
function update(changes) {
  Object.assign(state, changes);
  rerender();
}

/** @param {Campaign["GeoPolygon"]} polygon */
const pointsOf = ({ coordinates }) => L.GeoJSON.coordsToLatLngs(coordinates, RING_DEPTH);

/**
 * Shows the border of an area among the others, or begins to draw one. The map must be on the page.
 * @param {Area["polygon"] | undefined} polygon
 * @param {Area[]} areas
 * @param {typeof onBorderChange} onChange
 */
export function showBorder(polygon, areas, onChange) {
  onBorderChange = onChange;
  if (!map) createMap();
  map.invalidateSize();
  for (const layer of [...neighbours.values(), state.border]) layer?.remove();
  neighbours.clear();
  areas.forEach(addNeighbour);
  const border = polygon ? L.polygon(pointsOf(polygon)) : null;
  zoomTo(border ? [border] : [...neighbours.values()]);
  if (border) startEditing(border.addTo(map));
  else startDrawing();
  element.scrollIntoView({ block: "center" });
}

/** @param {Area} area */
function addNeighbour({ id, name, status, polygon }) {
  if (!polygon || neighbours.has(id)) return;
  // An element, because Leaflet would read a string as HTML.
  const label = Object.assign(document.createElement("span"), {
    textContent: `${name} (${t(`doors.status.${status}`)})`,
  });
  const layer = L.polygon(pointsOf(polygon), { ...NEIGHBOUR, interactive: false });
  neighbours.set(id, layer.bindTooltip(label, { permanent: true, direction: "center" }).addTo(map));
}

/** @param {L.Polygon[]} layers */
function zoomTo(layers) {
  map.fitBounds(layers.length ? L.featureGroup(layers).getBounds().pad(MARGIN) : COUNTRY, { animate: false });
  updateLabels();
}

/** Labels of areas that are small on the screen would cover each other. */
function updateLabels() {
  for (const layer of neighbours.values()) {
    const bounds = layer.getBounds();
    const width =
      map.latLngToContainerPoint(bounds.getNorthEast()).x - map.latLngToContainerPoint(bounds.getSouthWest()).x;
    if (width < MIN_LABELLED_PIXELS) layer.closeTooltip();
    else layer.openTooltip();
  }
}

function startDrawing() {
  state.border?.remove();
  update({ border: null, corners: 0 });
  reportBorder(null);
  hideCrossing();
  map.pm.disableDraw();
  const styles = { templineStyle: OWN, hintlineStyle: OWN, pathOptions: OWN };
  map.pm.enableDraw("Polygon", { tooltips: false, finishOn: FINISH_EVENT, ...styles });
}

/** Closes a border that is being drawn, if it has enough corners. `state.border` is then set before this returns. */
const finishDrawing = () => map.fire(FINISH_EVENT);

/** @param {L.Polygon} layer */
function startEditing(layer) {
  map.pm.disableDraw();
  layer.pm.enable({ removeLayerBelowMinVertexCount: false });
  layer.on("pm:edit", () => {
    hideCrossing();
    reportBorder(layer);
  });
  update({ border: layer });
  hideCrossing();
}

function addCornerInCentre() {
  const latlng = map.getCenter();
  // Geoman snaps to a nearby border only when the mouse moves, so a move comes before the click.
  map.fire("mousemove", { latlng }).fire("click", { latlng });
}

/** @param {L.Polygon | null} border */
function reportBorder(border) {
  const geometry = border?.toGeoJSON(COORDINATE_DECIMALS).geometry;
  onBorderChange(geometry?.type === "Polygon" ? { type: "Polygon", coordinates: geometry.coordinates } : null);
}

/**
 * Outlines the area and the one that it crosses, until the border changes.
 * @param {Area} area
 */
export function showOverlap(area) {
  finishDrawing();
  hideCrossing();
  addNeighbour(area);
  const layers = [state.border, neighbours.get(area.id)?.bringToFront()].flatMap((layer) => layer ?? []);
  for (const layer of layers) layer.setStyle(OVERLAP);
  zoomTo(layers);
}

function hideCrossing() {
  for (const layer of neighbours.values()) layer.setStyle(NEIGHBOUR);
  state.border?.setStyle(OWN);
}

/**
 * The map with its buttons. `id` is that of the form's field.
 * @param {string} id
 * @param {Content} closeButton
 */
export function renderEditor(id, closeButton) {
  element.id = id;
  const { border, corners, hasTiles } = state;
  const isDrawing = border === null;
  const canFinish = isDrawing && corners >= MIN_CORNERS;
  const canStartOver = !isDrawing || corners > 0;
  return html`
    <p>${isDrawing ? html`${t("doors.how_to_draw")} <span class="soft">${t("doors.keyboard")}</span>` : t("doors.how_to_edit")}</p>
    ${hasTiles ? nothing : html`<p class="ds-alert" data-color="warning" role="status">${t("doors.no_tiles")}</p>`}
    ${element}
    <div class="buttons">
      ${isDrawing ? button(t("doors.corner"), addCornerInCentre) : nothing}
      ${canFinish ? button(t("doors.finish"), finishDrawing, { icon: "check" }) : nothing}
      ${canStartOver ? button(t("doors.start_over"), startDrawing) : nothing}
      ${closeButton}
    </div>`;
}
