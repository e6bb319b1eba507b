/** `/petitions/{id}/list`: the names to hand over. Each reading is in the access log. */

/** @import { Screen } from "../../../types.js" */
/** @import { Petition } from "./forms.js" */
import { getAll, post } from "../../../api/client.js";
import { html, nothing } from "../../../parts/html.js";
import { button } from "../../../parts/layout.js";
import { spellOutLinks } from "../../../parts/links.js";
import { load, loadOnce, part } from "../../../parts/loading.js";
import { askAndAct } from "../../../parts/notice.js";
import { compareTexts, formatDate, formatNumber } from "../../../texts/formats.js";
import { storedText } from "../../../texts/stored/index.js";
import { t } from "../texts/index.js";
import { readPetition } from "./forms.js";
import { sheet, sheetPage } from "./sheet.js";

/** @typedef {Membership["ListedSignature"]} Signature */

/** @param {Petition} petition @param {number} named */
function summary({ recipient, online, paper }, named) {
  const day = formatDate(Date.now(), { dateStyle: "long" });
  const counts = { count: online + paper, online: formatNumber(online), paper: formatNumber(paper) };
  return html`<p><b>${t("petitions.list_to", { recipient, day })}</b></p>
    <p>${t("petitions.list_counts", counts)} ${online > named ? t("petitions.list_missing", { count: online - named }) : nothing}</p>`;
}

/** @type {Screen} */
export default function listScreen({ path: { id: petition_id = "" } }) {
  const path = { petition_id };
  const petition = load(() => readPetition(petition_id));
  const signatures = loadOnce(async () => {
    const purpose = storedText("purpose.petition");
    const rows = await getAll("/membership/petitions/{petition_id}/signatures", { path, purpose });
    return rows.sort((a, b) => compareTexts(a.name, b.name));
  });
  /** @param {Signature} signature */
  function remove({ id, name }) {
    const question = { title: t("petitions.remove_title", { name }), consequence: t("petitions.remove_about") };
    return askAndAct({ ...question, action: t("petitions.remove") }, async () => {
      await post("/membership/signatures/{signature_id}/remove", { path: { signature_id: id }, body: {} });
      signatures.value = signatures.value?.filter((signature) => signature.id !== id);
      return { done: t("petitions.removed") };
    });
  }
  const look = /** @type {const} */ ({ icon: "x", isIconOnly: true, variant: "tertiary" });
  /** @param {Signature} row */
  const line = (row) =>
    html`<li>${row.name} ${button(t("petitions.remove"), () => remove(row), { ...look, about: row.name })}</li>`;
  /** @type {(shown: Petition, rows: Signature[]) => unknown} */
  const view = (shown, rows) => html`<p class="soft">${t("petitions.list_about")}</p>
    ${sheet(shown, "names", html`<p class="prose">${spellOutLinks(shown.text)}</p>${summary(shown, rows.length)}<ol>${rows.map(line)}</ol>`)}`;
  const content = () => part(petition, (shown) => part(signatures, (rows) => view(shown, rows)));
  return () => sheetPage(t("petitions.list"), petition_id, Boolean(petition.value && signatures.value), content());
}
