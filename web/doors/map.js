/** The map on which the border of an area is drawn. It is loaded only when somebody draws. */

import { textsOf } from "../common/words.js";
import "../lib/leaflet.js";
import "../lib/leaflet-geoman.js";
import { html, nothing } from "../lib/lit-html.js";
import { redraw } from "../office/office.js";

const text = textsOf({
  map: ["Karta", "Map"],
  zoom_in: ["Närmare", "Zoom in"],
  zoom_out: ["Längre bort", "Zoom out"],
  how_to_draw: ["Klicka på kartan vid varje hörn. Gränsen fäster vid områdena intill.", "Click on the map at each corner. The border snaps to the areas beside it."],
  how_to_correct: ["Dra i hörnen för att ändra gränsen, eller rita om den.", "Drag the corners to change the border, or draw it again."],
  keyboard: [
    "Med tangentbord: flytta kartan med piltangenterna, zooma med + och −, och sätt hörn i mitten.",
    "With a keyboard: move the map with the arrow keys, zoom with + and −, and place corners in the centre.",
  ],
  corner: ["Sätt hörn i mitten", "Place a corner in the centre"],
  finish: ["Klar med gränsen", "Border done"],
  start_over: ["Rita om", "Draw again"],
  no_border: ["Rita en gräns med minst tre hörn, som inte korsar sig själv, eller fortsätt utan karta.", "Draw a border with at least three corners that does not cross itself, or continue without a map."],
  crosses: ["Området korsar {name}.", "The area crosses {name}."],
  no_tiles: ["Kartbilderna kommer inte fram just nu.", "The pictures of the map cannot be loaded right now."],
});

const { L } = globalThis;
// Their corners follow the mouse alone: a keyboard places corners in the centre.
L.Marker.mergeOptions({ keyboard: false });

const SWEDEN = [[55.2, 10.8], [69.1, 24.2]];
const MAX_ZOOM = 19;
const DECIMALS = 10;
/** Space for new areas beside what is there, as a share of it. */
const MARGIN = 0.4;
const MIN_LABELLED_PIXELS = 64;
const NEIGHBOUR = { color: "#4a4744", weight: 2, fillOpacity: 0.12 };
const OWN = { color: "#0b57d0", weight: 4, fillOpacity: 0.15 };
const CROSSING = { color: "#b3261e", weight: 5 };

const element = document.createElement("div");
element.className = "map";
element.setAttribute("role", "application");

const neighbours = L.featureGroup();
const state = { own: null, corners: 0, crossed: null, hasTiles: true };
let map;

await new Promise((resolve, reject) => {
  const stylesheet = document.createElement("link");
  Object.assign(stylesheet, { rel: "stylesheet", href: "/web/areas/map.css", onload: resolve, onerror: reject });
  document.head.append(stylesheet);
});

const setting = (name) => document.querySelector(`meta[name=${name}]`).content;

function createMap() {
  map = L.map(element, { zoomControl: false });
  map.attributionControl.setPrefix(false);
  L.control.zoom({ zoomInTitle: text("zoom_in"), zoomOutTitle: text("zoom_out") }).addTo(map);
  // Servers with a contract often ask which site their tiles are for.
  L.tileLayer(setting("map-tiles"), { attribution: setting("map-attribution"), maxZoom: MAX_ZOOM, referrerPolicy: "origin" })
    .on("tileerror", () => update({ hasTiles: false }))
    .on("tileload", () => state.hasTiles || update({ hasTiles: true }))
    .addTo(map);
  neighbours.addTo(map);
  map.on("pm:drawstart", ({ workingLayer }) => workingLayer.on("pm:vertexadded", () => update({ corners: state.corners + 1 })));
  map.on("pm:create", ({ layer }) => correct(layer));
  map.on("zoomend", () => neighbours.eachLayer(showLabel));
}

function update(changes) {
  Object.assign(state, changes);
  redraw();
}

/** Shows the border of an area, or begins to draw one. The map must be on the page. */
export function show(polygon, areas) {
  if (!map) createMap();
  map.invalidateSize();
  neighbours.clearLayers();
  areas.forEach(addNeighbour);
  state.own?.remove();
  const own = polygon && L.geoJSON(polygon).getLayers()[0];
  const bounds = (own ?? neighbours).getBounds();
  showAll(bounds.isValid() ? bounds.pad(MARGIN) : SWEDEN);
  if (own) correct(own.addTo(map));
  else draw();
}

function addNeighbour({ id, polygon, label }) {
  const layer = L.geoJSON(polygon, { ...NEIGHBOUR, interactive: false }).getLayers()[0];
  layer.areaId = id;
  // As a text: a name is no HTML.
  layer.bindTooltip(Object.assign(document.createElement("span"), { textContent: label }), { permanent: true, direction: "center" });
  return layer.addTo(neighbours);
}

function showAll(bounds) {
  map.fitBounds(bounds, { animate: false });
  neighbours.eachLayer(showLabel);
}

/** Labels of areas that are small on the screen would cover each other. */
function showLabel(layer) {
  const bounds = layer.getBounds();
  const width = map.latLngToContainerPoint(bounds.getNorthEast()).x - map.latLngToContainerPoint(bounds.getSouthWest()).x;
  if (width < MIN_LABELLED_PIXELS) layer.closeTooltip();
  else layer.openTooltip();
}

function draw() {
  state.own?.remove();
  update({ own: null, corners: 0, crossed: null });
  map.pm.disableDraw();
  map.pm.enableDraw("Polygon", { tooltips: false, finishOn: "finish", templineStyle: OWN, hintlineStyle: OWN, pathOptions: OWN });
}

function correct(layer) {
  map.pm.disableDraw();
  layer.pm.enable({ removeLayerBelowMinVertexCount: false });
  layer.on("pm:edit", hideCrossing);
  state.own = layer;
  hideCrossing();
}

function addCorner() {
  const latlng = map.getCenter();
  // Geoman snaps when the mouse moves.
  map.fire("mousemove", { latlng }).fire("click", { latlng });
}

/** The border as GeoJSON, or null if it has fewer than three corners. */
export function drawnPolygon() {
  map.fire("finish");
  return state.own && state.own.toGeoJSON(DECIMALS).geometry;
}

/** Outlines the area and the one that it crosses, until the border changes. */
export function showCrossing(area) {
  hideCrossing();
  const known = neighbours.getLayers().find((layer) => layer.areaId === area.id);
  const crossed = (known ?? addNeighbour(area)).setStyle(CROSSING).bringToFront();
  state.own.setStyle(CROSSING);
  showAll(crossed.getBounds().extend(state.own.getBounds()).pad(MARGIN));
  update({ crossed: area });
}

function hideCrossing() {
  neighbours.setStyle(NEIGHBOUR);
  state.own.setStyle(OWN);
  update({ crossed: null });
}

/** What to do about a border that was refused. */
export const borderProblem = () => (state.crossed ? text("crosses", state.crossed) : text("no_border"));

/** The map with its buttons, and one to go on without it. */
export function mapView(closeButton) {
  element.setAttribute("aria-label", text("map"));
  return html`
    <p>${state.own ? text("how_to_correct") : html`${text("how_to_draw")} <span class="soft">${text("keyboard")}</span>`}</p>
    ${state.crossed ? html`<p class="notice bad">${text("crosses", state.crossed)}</p>` : nothing}
    ${state.hasTiles ? nothing : html`<p class="notice bad" role="status">${text("no_tiles")}</p>`}
    ${element}
    <div class="row">
      ${state.own ? nothing : html`<button type="button" @click=${addCorner}>${text("corner")}</button>`}
      ${state.own || state.corners < 3 ? nothing : html`<button type="button" @click=${() => map.fire("finish")}>${text("finish")}</button>`}
      ${state.own || state.corners ? html`<button type="button" @click=${draw}>${text("start_over")}</button>` : nothing}
      ${closeButton}
    </div>`;
}
