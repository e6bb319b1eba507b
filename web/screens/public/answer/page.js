/** The link says whether the member answers a consultation or the panel. */

/** @import { PublicContext, Screen } from "../../../types.js" */
import { linkValue } from "../../../parts/address.js";
import { loadStyles } from "../../../parts/drawing.js";
import { consultation } from "./consultation.js";
import { ending } from "./ending.js";
import { panel } from "./panel.js";

await loadStyles(new URL("answer.css", import.meta.url));

/** The panel's link cannot be looked up. Its length shows that it was cut, before the member has answered in vain. */
const PANEL_TOKEN_LENGTH = 64;
const MAX_TOKEN_LENGTH = 100;

/** @type {Screen<PublicContext>} */
export default function answer() {
  addEventListener("hashchange", () => location.reload());
  const consultationToken = linkValue("r")?.slice(0, MAX_TOKEN_LENGTH);
  const panelToken = linkValue("p")?.slice(0, PANEL_TOKEN_LENGTH);
  if (consultationToken) return consultation(consultationToken);
  return panelToken?.length === PANEL_TOKEN_LENGTH ? panel(panelToken) : () => ending("incomplete");
}
