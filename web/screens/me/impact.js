/** What shows a member that their part matters: the branch's past week, and a board's new answer. */

import { get } from "../../api/client.js";
import { addDays, today } from "../../texts/formats.js";
import { coverTile } from "../../ui/cover.js";
import { html } from "../../ui/html.js";
import { button } from "../../ui/layout.js";
import { createResource } from "../../ui/resource.js";
import { t } from "./texts/index.js";

const FIGURES = /** @type {const} */ (["recruited", "conversations", "activities"]);
const FIGURES_SHOWN = 2;
/** An answer is new by its date alone, because a mark that it was seen would point to a proposal's author. */
const NEW_DAYS = 14;

/** Returns the function that describes the past week. It gives null if nothing has happened, or nothing is known. */
export function createPastWeekView() {
  const week = createResource(() => get("/mail/me/past-week", {}));
  return () => {
    const phrases = FIGURES.flatMap((name) => {
      const count = week.value?.[name] ?? 0;
      return count > 0 ? t(`overview.week.${name}`, { count }).replace(" ", "\u00a0") : [];
    });
    if (!phrases.length) return null;
    return html`${t("me.past_week", { unit: week.value?.unit_name ?? "" })}<br><b>${phrases.slice(0, FIGURES_SHOWN).join(", ")}</b>`;
  };
}

/** Returns the function that gives the row, if any, for the newest answer to a consultation or an own proposal. */
export function createAnswerRowsBuilder() {
  const proposals = createResource(() => get("/campaign/me/proposals", { query: { limit: 500 } }));
  return (/** @type {Campaign["OwnQuestionResponse"][]} */ consultations) => {
    const answers = [
      // Others may see the first page, so it does not quote the proposal.
      ...(proposals.value?.items ?? []).flatMap(({ answer, handled_on }) =>
        answer && handled_on ? { day: handled_on, about: t("me.answered_proposal"), url: "/me/say" } : [],
      ),
      ...consultations.flatMap(({ id, question, board_answer }) =>
        board_answer ? { day: board_answer.answered_on, about: question, url: `/me/consultations/${id}` } : [],
      ),
    ];
    const [newest] = answers.sort((a, b) => Date.parse(b.day) - Date.parse(a.day));
    if (!newest || newest.day <= addDays(today(), -NEW_DAYS)) return [];
    const { about, url } = newest;
    const trailing = button(t("me.news.read"), url, { ariaContext: about });
    const topic = html`<span class="topic">${about}</span>`;
    return [{ leading: coverTile("answer", "megaphone"), title: t("me.answered"), description: topic, trailing }];
  };
}
