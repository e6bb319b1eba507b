/** `/petitions/{id}/list`: the names to hand over. Each reading is in the access log. */

/** @import { Screen } from "../../../types.js" */
/** @import { Petition } from "./forms.js" */
import { getAll, remove } from "../../../api/client.js";
import { compareTexts, formatDate, formatNumber } from "../../../texts/formats.js";
import { storedText } from "../../../texts/stored/index.js";
import { html, nothing } from "../../../ui/html.js";
import { button } from "../../../ui/layout.js";
import { spellOutLinks } from "../../../ui/links.js";
import { confirmAndMutate } from "../../../ui/mutation.js";
import { createResource, createStaticResource, renderResource } from "../../../ui/resource.js";
import { t } from "../texts/index.js";
import { fetchPetition } from "./forms.js";
import { renderSheet, renderSheetPage } from "./sheet.js";

/** @typedef {Membership["ListedSignature"]} Signature */

/**
 * @param {Petition} petition
 * @param {number} named
 */
function renderSummary({ recipient, online, paper }, named) {
  const day = formatDate(Date.now(), { dateStyle: "long" });
  const counts = { count: online + paper, online: formatNumber(online), paper: formatNumber(paper) };
  return html`<p><b>${t("petitions.list_to", { recipient, day })}</b></p>
    <p>${t("petitions.list_counts", counts)} ${online > named ? t("petitions.list_missing", { count: online - named }) : nothing}</p>`;
}

/** @type {Screen} */
export default function listScreen({ path: { id: petition_id = "" } }) {
  const path = { petition_id };
  const petition = createResource(() => fetchPetition(petition_id));
  const signatures = createStaticResource(async () => {
    const purpose = storedText("purpose.petition");
    const rows = await getAll("/membership/petitions/{petition_id}/signatures", { path, purpose });
    return rows.sort((a, b) => compareTexts(a.name, b.name));
  });
  /** @param {Signature} signature */
  function removeSignature({ id, name }) {
    const question = { title: t("petitions.remove_title", { name }), message: t("petitions.remove_about") };
    return confirmAndMutate({ ...question, confirmLabel: t("petitions.remove") }, async () => {
      await remove("/membership/signatures/{signature_id}", { path: { signature_id: id } });
      signatures.value = signatures.value?.filter((signature) => signature.id !== id);
      return { successMessage: t("petitions.removed") };
    });
  }
  const options = /** @type {const} */ ({ icon: "x", isIconOnly: true, variant: "tertiary" });
  /** @param {Signature} row */
  const renderLine = (row) =>
    html`<li>${row.name} ${button(t("petitions.remove"), () => removeSignature(row), { ...options, ariaContext: row.name })}</li>`;
  /** @type {(shown: Petition, rows: Signature[]) => unknown} */
  const renderList = (shown, rows) => html`<p class="soft">${t("petitions.list_about")}</p>
    ${renderSheet(shown, "names", html`<p class="prose">${spellOutLinks(shown.text)}</p>${renderSummary(shown, rows.length)}<ol>${rows.map(renderLine)}</ol>`)}`;
  const renderContent = () =>
    renderResource(petition, (shown) => renderResource(signatures, (rows) => renderList(shown, rows)));
  return () =>
    renderSheetPage(t("petitions.list"), petition_id, Boolean(petition.value && signatures.value), renderContent());
}
