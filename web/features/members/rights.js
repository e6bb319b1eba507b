/** A person's right to get everything that is stored about them. */

import { get, saveFile } from "../../api/client.js";
import { ServiceUnavailableError } from "../../api/requests.js";
import { t } from "../../texts/app/index.js";
import { today } from "../../texts/formats.js";
import { storedText } from "../../texts/stored/index.js";
import { openDialog } from "../../ui/dialog.js";
import { describeError } from "../../ui/errors.js";
import { html } from "../../ui/html.js";
import { button } from "../../ui/layout.js";
import { showResult } from "../../ui/mutation.js";
import { showErrorToast } from "../../ui/toast.js";
import { readableExport } from "./export.js";

/** @typedef {{kind: "member" | "prospect", id: string}} Person */

/**
 * Asks for the format, and saves the file. Its name has no name in it, since browsers list their downloads.
 * @param {string} description
 * @param {() => Promise<Parameters<typeof readableExport>[0]>} fetchData
 */
async function saveExport(description, fetchData) {
  const format = await openDialog(
    t("rights.export"),
    (close) => html`
      <p>${description}</p>
      <div class="buttons">
        ${button(t("rights.readable"), () => close("html"), { variant: "primary", icon: "download" })}
        ${button(t("rights.json"), () => close("json"))}
      </div>`,
  );
  if (!format) return;
  try {
    const data = await fetchData();
    const text = format === "html" ? await readableExport(data) : JSON.stringify(data, null, 2);
    const type = format === "html" ? "text/html" : "application/json";
    saveFile(new Blob([text], { type }), `${t("rights.file")}-${today()}.${format}`);
    await showResult({ successMessage: t("rights.exported") });
  } catch (error) {
    showErrorToast(
      error instanceof ServiceUnavailableError && !error.isRateLimited ? t("rights.incomplete") : describeError(error),
    );
  }
}

export const exportOwnData = () => saveExport(t("rights.own_about"), () => get("/membership/me/export", {}));

/** @param {Person} person */
export function exportPerson({ kind, id }) {
  const purpose = storedText("purpose.request");
  return saveExport(t("rights.export_about"), () =>
    kind === "member"
      ? get("/membership/members/{member_id}/export", { path: { member_id: id }, purpose })
      : get("/membership/prospects/{prospect_id}/export", { path: { prospect_id: id }, purpose }),
  );
}
