/** The consultations that ask the member: the open ones as cards to answer, and the closed ones as a list. */

import { get, post } from "../../api/client.js";
import { Answering } from "../../features/consultations/answering.js";
import { nameOfUnit } from "../../features/consultations/views.js";
import { cover, coverTile } from "../../ui/cover.js";
import { html, nothing } from "../../ui/html.js";
import { card, itemList, tag } from "../../ui/layout.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { t } from "./texts/index.js";

/** @typedef {Campaign["OwnQuestionResponse"]} Question */

/** @type {Map<string, Answering>} */
const answerings = new Map();

/**
 * Returns the member's part in a consultation, which lasts as long as the page.
 * @param {string} consultation_id
 */
export function answeringOf(consultation_id) {
  const answering =
    answerings.get(consultation_id) ??
    new Answering((body) => post("/campaign/me/consultation-answers", { body: { consultation_id, ...body } }));
  answerings.set(consultation_id, answering);
  return answering;
}

/** @param {Question} question */
const renderLink = ({ id, question }) => html`<a href="/me/consultations/${id}">${question}</a>`;

/** @type {(question: Question, isMain: boolean) => unknown} */
function renderOpenCard(question, isMain) {
  const asker = t("answer.from", { unit: nameOfUnit(question.unit, question.unit_name) });
  const heading = html`<h2>${question.question}</h2><p class="soft">${asker}</p>`;
  return card({}, [
    cover({ seed: question.question, icon: "megaphone", shape: "card" }, heading),
    answeringOf(question.id).form(question, { isMain }),
    html`<a href="/me/consultations/${question.id}">${t("answer.who_sees")}</a>`,
  ]);
}

/** @param {Question} question */
const closedRow = (question) => ({
  leading: coverTile(question.question, "megaphone"),
  title: renderLink(question),
  description: nameOfUnit(question.unit, question.unit_name),
  trailing: question.board_answer && tag(t("consultations.status.answered"), "success", "check"),
});

/** @param {Question[]} questions */
function renderQuestions(questions) {
  if (!questions.length) return card({ title: t("questions.title") }, html`<p class="soft">${t("questions.none")}</p>`);
  // A member whose answer came too late must read that where they sent it.
  const open = questions.filter(({ id, status }) => status === "open" || answerings.get(id)?.isLate());
  const closed = questions.filter(({ status }) => status === "closed");
  // Statements come first. The order does not depend on the answers, so that no card moves when it is answered.
  open.sort((a, b) => Number(b.kind === "statements") - Number(a.kind === "statements"));
  const first = open.find((question) => question.kind === "statements" && !question.has_answered);
  return [
    open.map((question) => renderOpenCard(question, question === first)),
    closed.length ? card({ title: t("answer.results") }, itemList(closed.map(closedRow))) : nothing,
  ];
}

export function createQuestionsCard() {
  const questions = createResource(() => get("/campaign/me/consultations", {}));
  return () => renderResource(questions, ({ items }) => renderQuestions(items));
}
