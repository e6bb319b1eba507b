/** The organisation's colour on buttons and links, with enough contrast whatever the colour is. */

/** These give a contrast of 4.5 to the page, also where the colour tints it. */
const [MAX_LUMINANCE_ON_LIGHT, MIN_LUMINANCE_ON_DARK] = [0.115, 0.45];

/** @param {string} colour */
const channelsOf = (colour) => [1, 3, 5].map((start) => Number.parseInt(colour.slice(start, start + 2), 16));

/** @param {number[]} channels */
const luminanceOf = (channels) =>
  [0.2126, 0.7152, 0.0722].reduce((sum, weight, index) => {
    const value = (channels[index] ?? 0) / 255;
    return sum + weight * (value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4);
  }, 0);

/** Returns black or white. One of them has a contrast of at least 4.5 to any colour. @param {string} colour */
export const textColourOn = (colour) => (luminanceOf(channelsOf(colour)) > 0.18 ? "#000" : "#fff");

/**
 * Adds black (0) or white (255) to a colour until it is readable.
 * @param {string} colour
 * @param {0 | 255} end
 * @param {(luminance: number) => boolean} isReadable
 */
function shade(colour, end, isReadable) {
  let channels = channelsOf(colour);
  while (!isReadable(luminanceOf(channels))) channels = channels.map((value) => value + (end - value) * 0.02);
  return `rgb(${channels.map(Math.round).join(" ")})`;
}

/** @param {string} colour As `#rrggbb`. */
export function applyColour(colour) {
  const { style } = document.documentElement;
  const onLight = shade(colour, 0, (luminance) => luminance <= MAX_LUMINANCE_ON_LIGHT);
  const onDark = shade(colour, 255, (luminance) => luminance >= MIN_LUMINANCE_ON_DARK);
  style.setProperty("--brand", colour);
  style.setProperty("--on-brand", textColourOn(colour));
  style.setProperty("--accent-on-light", onLight);
  style.setProperty("--accent-on-dark", onDark);
}
