/** One sentence on what voters said, for the board. It is sent at once, and is not stored with the phone's reports. */

import { ApiError, randomId, sendAsPhone } from "../../api/requests.js";
import { hasUnsaved, noteInput } from "../../api/unsaved.js";
import { html } from "../../lib/lit-html/lit-html.js";
import { t } from "../../texts/volunteer/index.js";
import { status, storeSession } from "./sender.js";

/**
 * Runs what needs coverage, and shows the text that it returns.
 * @typedef {(request: () => Promise<unknown>) => void} RunOnline
 */

/**
 * Identifies the sentence that is being written, so that a retry counts once. Null while the form is closed.
 * @type {string | null}
 */
let retryId = null;

export const isProposing = () => retryId !== null;

/** @type {(id: string | null) => Promise<void>} */
async function setRetryId(id) {
  retryId = id;
}

/** @param {RunOnline} runOnline */
export const renderProposalButton = (runOnline) =>
  html`<button ?disabled=${status.isWaiting} @click=${() => runOnline(() => setRetryId(randomId()))}>${t("proposal.open")}</button>`;

/** @param {ApiError} error */
function describeRefusedText(error) {
  const part = error.quotes.get("text");
  if (!part) return t("proposal.no_sentence");
  return t(part.reason === "control_character" ? "proposal.invisible" : "proposal.personal", { quote: part.quote });
}

/** @type {(unit: string, values: FormData) => Promise<string>} */
async function sendProposal(unit, values) {
  const body = { retry_id: retryId, unit, text: String(values.get("text")).trim() };
  try {
    await sendAsPhone(storeSession, "/campaign/door-proposals", body);
  } catch (error) {
    if (error instanceof ApiError && "text" in error.errors) return describeRefusedText(error);
    // The id is in use if an earlier attempt arrived, and only its response was lost.
    if (!(error instanceof ApiError && error.code === "id_in_use")) throw error;
    await setRetryId(null);
    return t("proposal.sent_earlier");
  }
  await setRetryId(null);
  return t("proposal.sent");
}

/** @type {(unit: string, runOnline: RunOnline) => unknown} */
export function renderProposalForm(unit, runOnline) {
  /** @param {SubmitEvent & {target: HTMLFormElement}} event */
  const submit = (event) => {
    event.preventDefault();
    const values = new FormData(event.target);
    runOnline(() => sendProposal(unit, values));
  };
  const cancel = () => {
    if (!hasUnsaved(document) || confirm(t("proposal.discard"))) runOnline(() => setRetryId(null));
  };
  return html`<form @input=${noteInput} @submit=${submit}>
    <div class="card">
      <label for="heard"><strong>${t("proposal.text")}</strong></label>
      <p id="heard-hint">${t("proposal.hint")}</p>
      <textarea id="heard" name="text" rows="3" maxlength="300" required aria-describedby="heard-hint"></textarea>
    </div>
    <button class="primary" ?disabled=${status.isWaiting}>${t("proposal.send")}</button>
    <button type="button" ?disabled=${status.isWaiting} @click=${cancel}>${t("proposal.cancel")}</button>
  </form>`;
}
