/** The choice of encoding for a text file that is not Unicode. Every form that reads a table uses it. */

import { t } from "../../texts/app/index.js";
import { html, live, nothing } from "../../ui/html.js";
import { loadStyles } from "../../ui/render.js";

await loadStyles(new URL("encodings.css", import.meta.url));

/** @typedef {Membership["Reading"]} Reading */

/**
 * Whether the user has yet to confirm a rare encoding, for which a small file from Windows can be mistaken.
 * @param {Reading[]} readings
 * @param {string | null | undefined} chosen The encoding that the user has chosen, if any.
 */
export const mustChooseEncoding = (readings, chosen) =>
  !chosen && readings.some(({ encoding, is_used }) => is_used && encoding !== "cp1252");

/**
 * Shows a few of the file's accented words in each encoding, since the detection can be wrong.
 * @param {Reading[]} readings From the service. It sends none if there is nothing to check.
 * @param {string | null | undefined} chosen
 * @param {(encoding: Reading["encoding"]) => unknown} choose Has the file read again.
 */
export function renderEncodingChoice(readings, chosen, choose) {
  if (!readings.length) return nothing;
  const isOpen = mustChooseEncoding(readings, chosen);
  const options = readings.map(({ encoding, words, is_used }) => {
    const id = `encoding-${encoding}`;
    return html`<div class="ds-field">
      <input class="ds-input" type="radio" name="encoding" id=${id} .checked=${live(is_used && !isOpen)} @change=${() => choose(encoding)}>
      <label class="ds-label" for=${id}>${words.join(", ")}
        <small class="detail">${t(`import.encoding.${encoding}`)}</small></label></div>`;
  });
  return html`<fieldset class="choices import-encodings">
    <legend class="ds-label">${t("import.encoding")}</legend>${options}
    <p class="soft">${t("import.encoding.none")}</p></fieldset>`;
}
