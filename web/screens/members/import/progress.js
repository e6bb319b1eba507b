/** An import that the service is working on, or that ended before it changed anything. */

/** @import { Import, Show } from "./imports.js" */
import { Form } from "../../../parts/form.js";
import { html, nothing } from "../../../parts/html.js";
import { card } from "../../../parts/layout.js";
import { loadOnce, part } from "../../../parts/loading.js";
import { formatNumber } from "../../../texts/formats.js";
import { t } from "../texts/index.js";
import { layoutOptions, readTable } from "./columns.js";
import { anotherFile, cancelButton, problemAlert, progressBar } from "./imports.js";

/** The problems that another sheet, header row or encoding can solve. */
const LAYOUT_PROBLEMS = ["sheet", "header", "encoding", "empty"];

/** @param {Import} upload */
export function progressStep(upload) {
  const { status, rows, rows_done } = upload;
  const title = t(`import.status.${status}`);
  const isCounted = status !== "reading" && rows > 0;
  return card(
    { title, actions: cancelButton(upload) },
    html`${progressBar(title, isCounted ? rows_done / rows : 0)}
      ${isCounted ? html`<p><b>${t("import.progress", { done: formatNumber(rows_done), count: rows })}</b></p>` : nothing}
      <p class="soft">${t("import.may_close")}</p>`,
  );
}

/**
 * Returns the function that draws why the file cannot be read, and the way on.
 * @param {Import} upload
 * @param {Show} show
 */
export function failedStep(upload, show) {
  const canRetry = upload.is_mine && LAYOUT_PROBLEMS.includes(upload.problem?.kind ?? "");
  const createForm = async () =>
    new Form({ ...layoutOptions(upload, await readTable(upload), show), secondary: anotherFile("secondary") });
  const form = canRetry ? loadOnce(createForm) : null;
  return () =>
    card(
      { title: t("import.unchanged") },
      html`${problemAlert(upload)}
        <div class="import-order">${form ? part(form, (loadedForm) => loadedForm.view()) : anotherFile("primary")}</div>`,
    );
}

/** An import that is discarded, only partly uploaded, or waiting for another person. @param {Import} upload */
export function stoppedStep(upload) {
  const isCancelled = upload.status === "cancelled";
  const reason = isCancelled ? "import.discarded" : upload.is_mine ? "import.interrupted" : "import.not_mine";
  return card(
    { title: t("import.unchanged") },
    html`<p>${t(reason)}</p>
      <div class="buttons">${anotherFile("primary")}${isCancelled ? nothing : cancelButton(upload)}</div>`,
  );
}
