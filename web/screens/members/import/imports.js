/** What the steps of an import share. */

import { post } from "../../../api/client.js";
import { storedText } from "../../../texts/stored/index.js";
import { html, nothing } from "../../../ui/html.js";
import { bar, button } from "../../../ui/layout.js";
import { confirmAndMutate } from "../../../ui/mutation.js";
import { buildUrl } from "../../../ui/url.js";
import { isTextKey, t } from "../texts/index.js";

/** @typedef {Membership["ImportResponse"]} Import */
/**
 * Gives the page an import that a request has returned, so that it shows the step for the new status.
 *
 * @typedef {(upload: Import) => void} ShowImport
 */

export const IMPORT_PURPOSE = storedText("purpose.import");

/** @param {{id: string}} upload */
export const importPathOption = ({ id }) => ({ path: { import_id: id } });

/** @param {Import} upload */
export const isBusy = ({ status }) => ["reading", "previewing", "applying"].includes(status);

/** @param {string} field */
export function fieldName(field) {
  const key = `import.field.${field}`;
  return isTextKey(key) ? t(key) : field;
}

/** @param {"primary" | "secondary"} variant */
export const renderAnotherFile = (variant) => button(t("import.another"), buildUrl("/members/import"), { variant });

/** @param {Import} upload */
export function renderCancelButton(upload) {
  const isApplying = upload.status === "applying";
  const confirmLabel = t(isApplying ? "import.stop" : "import.discard");
  const message = t(isApplying ? "import.stop.about" : "import.discard.about");
  const cancel = async () => {
    await post("/membership/imports/{import_id}/cancel", importPathOption(upload));
  };
  return button(confirmLabel, () => confirmAndMutate({ title: `${confirmLabel}?`, message, confirmLabel }, cancel), {
    variant: "tertiary",
  });
}

/**
 * @param {string} label
 * @param {number} share
 */
export const renderProgressBar = (label, share) =>
  html`<div role="progressbar" aria-label=${label} aria-valuenow=${Math.floor(share * 100)}>${bar(share)}</div>`;

/**
 * Says why the import failed. The service's English sentence has the details.
 * @param {Import} upload
 */
export const renderProblemAlert = ({ problem }) =>
  problem
    ? html`<div class="ds-alert" data-color=${problem.kind === "sheet" ? "info" : "danger"} role="alert">
        <p>${t(`import.problem.${problem.kind}`)}</p>
        <small lang="en">${problem.detail}</small></div>`
    : nothing;
