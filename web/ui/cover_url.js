/** The URLs of the generated covers, which `services/access/pages/covers.py` renders. */

/** @import { IconName } from "../types.js" */
import { organisation } from "./organisation.js";

const VARIANTS = 6;

/**
 * Returns the URL of an SVG in the party's colour, which crops itself to a box of any shape.
 * @param {string} seed Such as an id. The same seed gives the same pattern, also on the public pages.
 * @param {IconName} icon
 * @param {"thumb" | "tile" | "card" | "poster" | "banner" | "stage"} layout
 */
export function coverUrl(seed, icon, layout) {
  const variant = [...seed].reduce((sum, letter) => sum + letter.charCodeAt(0), 0) % VARIANTS;
  return `/covers/${organisation.colour.slice(1)}/${icon}/${layout}-${variant}.svg`;
}
