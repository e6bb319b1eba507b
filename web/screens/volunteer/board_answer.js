/**
 * Shows a door-knocking volunteer the latest *board answer*, as something to tell voters about.
 *
 * A unit of the party, such as a branch, can put a `question` to its members in a ballot, such as "Which issue should
 * we campaign on?" Afterwards the unit's board (its elected committee) publishes a `text` in answer to the result. The
 * server picks the latest answer to a question that the members of the volunteer's unit were asked.
 */

import { sendAsPhone } from "../../api/requests.js";
import { readState, saveState } from "../../canvass/storage.js";
import { html, nothing } from "../../lib/lit-html/lit-html.js";
import { t } from "../../texts/volunteer/index.js";
import { storeSession } from "./sender.js";

// The answer is stored on the phone, so that it can be shown offline. There is none until a board has answered.
let latestAnswer = await readState("board_answer");

/** Fetches the latest answer, and stores it on the phone. */
export async function refreshBoardAnswer() {
  try {
    // `sendAsPhone` authenticates with the access token of the volunteer's phone. If it has to renew the token first,
    // it passes the renewed session to `storeSession`.
    /** @type {Campaign["LatestBoardAnswerResponse"]} */
    const response = await sendAsPhone(storeSession, "/campaign/board-answers/latest");
    latestAnswer = response.latest;
    await saveState("board_answer", latestAnswer);
  } catch {
    // The volunteer can work without the newest answer, so after any failure, such as being offline, the old one stays.
  }
}

/**
 * @param {boolean} isOpen Whether the answer is unfolded. Otherwise only its heading shows.
 */
export const renderLatestBoardAnswer = (isOpen) =>
  latestAnswer
    ? html`<details class="board-answer" ?open=${isOpen}>
        <summary>${t("board_answer.title")}</summary>
        <p><strong>${latestAnswer.question}</strong></p>
        <p class="words">${latestAnswer.text}</p>
        <p><small>${latestAnswer.unit_name}, ${latestAnswer.answered_on}</small></p>
      </details>`
    : nothing;
