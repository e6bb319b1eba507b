/** The branches that a public page can be about. */

import { get } from "../../../api/client.js";
import { organisation } from "../../../parts/organisation.js";
import { compareTexts } from "../../../texts/formats.js";

/** Returns the branch code that an address begins with. Spreadsheets drop its leading zero. @param {string} text */
export const branchCodeIn = (text) => /^\d{3,4}(?!\d)/.exec(text)?.[0].padStart(4, "0") ?? text.toLowerCase();

/** Returns all branches by name, and puts the page's own into the frame. @param {string | undefined} code */
export async function readBranches(code) {
  const { items } = await get("/access/branches", { token: null });
  organisation.place = items.find((branch) => branch.code === code)?.name;
  return items.sort((a, b) => compareTexts(a.name, b.name));
}
