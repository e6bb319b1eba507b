/** The link says whether the member answers a consultation or the panel. */

import { loadStyles } from "../../../ui/render.js";
/** @import { PublicContext, Screen } from "../../../types.js" */
import { getHashParam } from "../../../ui/url.js";
import { createConsultationView } from "./consultation.js";
import { renderEnding } from "./ending.js";
import { createPanelView } from "./panel.js";

await loadStyles(new URL("answer.css", import.meta.url));

/** A mail program may have added punctuation after the token. */
const PANEL_TOKEN_LENGTH = 64;
const MAX_TOKEN_LENGTH = 100;

/** @type {Screen<PublicContext>} */
export default function answer() {
  addEventListener("hashchange", () => location.reload());
  const consultationToken = getHashParam("r")?.slice(0, MAX_TOKEN_LENGTH);
  const panelToken = getHashParam("p")?.slice(0, PANEL_TOKEN_LENGTH);
  if (consultationToken) return createConsultationView(consultationToken);
  return panelToken ? createPanelView(panelToken) : () => renderEnding("incomplete");
}
