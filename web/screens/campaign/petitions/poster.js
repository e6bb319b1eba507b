/** `/petitions/{id}/poster`: the demand, with a code that leads to the public page. */

/** @import { Screen } from "../../../types.js" */
/** @import { Petition } from "./forms.js" */
import { html, nothing } from "../../../parts/html.js";
import { spellOutLinks } from "../../../parts/links.js";
import { load, part } from "../../../parts/loading.js";
import { codePicture, localWarning } from "../../../parts/share.js";
import { formatLongDay } from "../../../texts/formats.js";
import { t } from "../texts/index.js";
import { publicAddress, readPetition } from "./forms.js";
import { sheet, sheetPage } from "./sheet.js";

/** A longer text would push the code off the sheet. */
const MAX_TEXT_LENGTH = 350;

/** @param {Petition} petition */
function poster(petition) {
  const [lead = ""] = spellOutLinks(petition.text).split("\n");
  const address = publicAddress(petition);
  const content = html`${petition.title.length + lead.length <= MAX_TEXT_LENGTH ? html`<p class="prose">${lead}</p>` : nothing}
    ${codePicture(address)}
    <p class="call"><b>${t("petitions.poster_call", { day: formatLongDay(petition.last_day) })}</b></p><p>${address}</p>`;
  return html`${localWarning()}${sheet(petition, "poster", content)}`;
}

/** @type {Screen} */
export default function posterScreen({ path }) {
  const petition = load(() => readPetition(path.id));
  return () => sheetPage(t("petitions.poster"), path.id, Boolean(petition.value), part(petition, poster));
}
