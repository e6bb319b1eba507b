// The libraries that are classic scripts. Leaflet's types declare `L`, and Geoman's add `pm` to it.
import "leaflet";
import "@geoman-io/leaflet-geoman-free";

declare global {
  const Chart: typeof import("chart.js").Chart;
  const SimpleWebAuthnBrowser: typeof import("@simplewebauthn/browser");
}
