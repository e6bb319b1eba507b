/** `/petitions/{id}/poster`: the demand, with a code that leads to the public page. */

import { formatLongDay } from "../../../texts/formats.js";
/** @import { Screen } from "../../../types.js" */
/** @import { Petition } from "./forms.js" */
import { html, nothing } from "../../../ui/html.js";
import { spellOutLinks } from "../../../ui/links.js";
import { createResource, renderResource } from "../../../ui/resource.js";
import { codePicture, localWarning } from "../../../ui/share.js";
import { t } from "../texts/index.js";
import { fetchPetition, publicUrl } from "./forms.js";
import { renderSheet, renderSheetPage } from "./sheet.js";

/** A longer text would push the code off the sheet. */
const MAX_TEXT_LENGTH = 350;

/** @param {Petition} petition */
function renderPoster(petition) {
  const [lead = ""] = spellOutLinks(petition.text).split("\n");
  const url = publicUrl(petition);
  const content = html`${petition.title.length + lead.length <= MAX_TEXT_LENGTH ? html`<p class="prose">${lead}</p>` : nothing}
    ${codePicture(url)}
    <p class="call"><b>${t("petitions.poster_call", { day: formatLongDay(petition.last_day) })}</b></p><p>${url}</p>`;
  return html`${localWarning()}${renderSheet(petition, "poster", content)}`;
}

/** @type {Screen} */
export default function posterScreen({ path }) {
  const petition = createResource(() => fetchPetition(path.id));
  return () =>
    renderSheetPage(t("petitions.poster"), path.id, Boolean(petition.value), renderResource(petition, renderPoster));
}
