/** An import that the service is working on, or that ended before it changed anything. */

import { formatNumber } from "../../../texts/formats.js";
/** @import { Import, ShowImport } from "./imports.js" */
import { Form } from "../../../ui/form.js";
import { html, nothing } from "../../../ui/html.js";
import { card } from "../../../ui/layout.js";
import { createStaticResource, renderResource } from "../../../ui/resource.js";
import { t } from "../texts/index.js";
import { fetchTable, layoutFormOptions } from "./columns.js";
import { renderAnotherFile, renderCancelButton, renderProblemAlert, renderProgressBar } from "./imports.js";

/** The problems that another sheet, header row or encoding can solve. */
const LAYOUT_PROBLEMS = ["sheet", "header", "encoding", "empty"];

/** @param {Import} upload */
export function renderProgressStep(upload) {
  const { status, rows, rows_done } = upload;
  const title = t(`import.status.${status}`);
  const isCounted = status !== "reading" && rows > 0;
  return card(
    { title, actions: renderCancelButton(upload) },
    html`${renderProgressBar(title, isCounted ? rows_done / rows : 0)}
      ${isCounted ? html`<p><b>${t("import.progress", { done: formatNumber(rows_done), count: rows })}</b></p>` : nothing}
      <p class="soft">${t("import.may_close")}</p>`,
  );
}

/**
 * Returns the function that renders why the file cannot be read, and the way on.
 * @param {Import} upload
 * @param {ShowImport} showImport
 */
export function createFailedStep(upload, showImport) {
  const canRetry = upload.is_mine && LAYOUT_PROBLEMS.includes(upload.problem?.kind ?? "");
  const createForm = async () =>
    new Form({
      ...layoutFormOptions(upload, await fetchTable(upload), showImport),
      secondary: renderAnotherFile("secondary"),
    });
  const form = canRetry ? createStaticResource(createForm) : null;
  return () =>
    card(
      { title: t("import.unchanged") },
      html`${renderProblemAlert(upload)}
        <div class="import-order">${form ? renderResource(form, (loadedForm) => loadedForm.render()) : renderAnotherFile("primary")}</div>`,
    );
}

/**
 * An import that is discarded, only partly uploaded, or waiting for another person.
 * @param {Import} upload
 */
export function renderStoppedStep(upload) {
  const isCancelled = upload.status === "cancelled";
  const reason = isCancelled ? "import.discarded" : upload.is_mine ? "import.interrupted" : "import.not_mine";
  return card(
    { title: t("import.unchanged") },
    html`<p>${t(reason)}</p>
      <div class="buttons">${renderAnotherFile("primary")}${isCancelled ? nothing : renderCancelButton(upload)}</div>`,
  );
}
