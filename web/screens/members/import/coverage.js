/** Whether a file is for this year, and has all the members. */

import { formatNumber } from "../../../texts/formats.js";
/** @import { Fields, Values } from "../../../ui/fields.js" */
/** @import { Import } from "./imports.js" */
import { html, nothing } from "../../../ui/html.js";
import { t } from "../texts/index.js";

/** @param {Import} upload */
const lacks = ({ missing, members }) =>
  t("import.lacks", { missing: formatNumber(missing), members: formatNumber(members) });

/** @param {Import} upload */
export function renderCoverageAlerts(upload) {
  const year = html`<p class="ds-alert" data-color="danger">${t("import.wrong_year")}</p>`;
  const missing = html`<p class="ds-alert" data-color=${upload.lacks_many ? "warning" : "info"}>
    ${lacks(upload)} ${upload.lacks_many ? t("import.lacks_many") : nothing}</p>`;
  return html`${upload.is_wrong_year ? year : nothing}${upload.missing ? missing : nothing}`;
}

/**
 * @param {Import} upload
 * @param {Fields} fields
 */
export function renderCoverageFields(upload, fields) {
  const options = {
    value: !(upload.lacks_many || upload.is_wrong_year),
    hint: t("import.complete_hint", { count: upload.missing }),
  };
  const year = () => fields.checkbox("is_year_checked", t("import.year_checked"), { isRequired: true });
  return html`${upload.missing ? fields.checkbox("is_complete", t("import.complete"), options) : nothing}
    ${upload.is_wrong_year ? year() : nothing}`;
}

/**
 * @param {Import} upload
 * @param {Values} values
 */
export const readCoverageFields = (upload, values) => ({
  is_complete: upload.missing ? values.isChecked("is_complete") : null,
  is_year_checked: values.isChecked("is_year_checked"),
});
