import { redraw } from "../frame/drawing.js";
import { getUnit } from "../frame/session.js";

/** @type {Map<string, string>} */
const names = new Map();

/**
 * Returns a unit's name for a template. It is empty until the name has loaded, and the code if that fails.
 * @param {string} code
 */
export function unitName(code) {
  if (!names.has(code)) {
    names.set(code, "");
    getUnit(code)
      .then(({ name }) => names.set(code, name))
      .catch(() => names.set(code, code))
      .then(redraw);
  }
  return names.get(code) ?? "";
}
