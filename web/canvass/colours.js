/** Sets the organisation's colour, from which `ui/theme.css` derives its tints. */

/** @param {string} colour */
const channelsOf = (colour) => [1, 3, 5].map((start) => Number.parseInt(colour.slice(start, start + 2), 16));

/** @param {number[]} channels */
const luminanceOf = (channels) =>
  [0.2126, 0.7152, 0.0722].reduce((sum, weight, index) => {
    const value = (channels[index] ?? 0) / 255;
    return sum + weight * (value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4);
  }, 0);

/**
 * Returns black or white. One of them has a contrast of at least 4.5 to any colour.
 * @param {string} colour
 */
export const textColourOn = (colour) => (luminanceOf(channelsOf(colour)) > 0.18 ? "#000" : "#fff");

/**
 * @param {string} colour As `#rrggbb`.
 */
export function applyColour(colour) {
  const { style } = document.documentElement;
  style.setProperty("--brand", colour);
  style.setProperty("--on-brand", textColourOn(colour));
}
