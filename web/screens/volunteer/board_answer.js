/** What a board last answered its members, so that volunteers can tell voters what came of their words. */

import { sendAsPhone } from "../../api/requests.js";
import { readState, saveState } from "../../canvass/storage.js";
import { html, nothing } from "../../lib/lit-html/lit-html.js";
import { t } from "../../texts/volunteer/index.js";
import { storeSession } from "./sender.js";

let latest = await readState("board_answer");

export async function refreshBoardAnswer() {
  try {
    /** @type {Campaign["LatestBoardAnswerResponse"]} */
    const response = await sendAsPhone(storeSession, "/campaign/board-answers/latest");
    latest = response.latest;
    await saveState("board_answer", latest);
  } catch {
    // Without coverage, the stored answer will do.
  }
}

/**
 * The answer is unfolded until the day's first conversation.
 * @param {boolean} isOpen
 */
export const renderLatestBoardAnswer = (isOpen) =>
  latest
    ? html`<details class="board-answer" ?open=${isOpen}>
        <summary>${t("board_answer.title")}</summary>
        <p><strong>${latest.question}</strong></p>
        <p class="words">${latest.text}</p>
        <p><small>${latest.unit_name}, ${latest.answered_on}</small></p>
      </details>`
    : nothing;
