/** What the poster and the list of names share: one sheet to print. */

import { html } from "../../../ui/html.js";
import { button, page } from "../../../ui/layout.js";
import { nameIn, organisation } from "../../../ui/organisation.js";
import { loadStyles } from "../../../ui/render.js";
/** @import { Content } from "../../../types.js" */
/** @import { Petition } from "./forms.js" */
import { buildUrl } from "../../../ui/url.js";
import { t } from "../texts/index.js";

await Promise.all(["../../../ui/sheets.css", "sheet.css"].map((file) => loadStyles(new URL(file, import.meta.url))));

/** In large letters, a longer demand would push the poster's code off the sheet. */
const LONG_TITLE = 80;

/** @param {Petition} petition */
function senderOf({ unit_kind, unit_name }) {
  if (unit_kind === "party") return organisation.name ?? unit_name;
  return ["district", "branch"].includes(unit_kind) ? nameIn(unit_name) : unit_name;
}

/** @type {(petition: Petition, kind: "poster" | "names", content: Content) => Content} */
export const renderSheet = (petition, kind, content) => html`<div class="sheets"><article class="sheet ${kind}">
  <p><b>${senderOf(petition)}</b></p>
  <h2 class=${petition.title.length > LONG_TITLE ? "long" : ""}>${petition.title}</h2>${content}</article></div>`;

/** @type {(title: string, id: string | undefined, isReady: boolean, content: Content) => Content} */
export function renderSheetPage(title, id, isReady, content) {
  const back = { label: t("petitions.back"), href: buildUrl(`/petitions/${id}`) };
  const actions = isReady && button(t("letters.print"), () => print(), { variant: "primary" });
  return page({ title, back, actions, guide: "petition" }, content);
}
