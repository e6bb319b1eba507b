/** The consultations that ask the member: the open ones as cards to answer, and the closed ones as a list. */

import { get, post } from "../../api/client.js";
import { cover, coverTile } from "../../parts/cover.js";
import { html, nothing } from "../../parts/html.js";
import { card, rows, tag } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { Answering } from "../../subjects/consultations/answering.js";
import { nameOfUnit } from "../../subjects/consultations/views.js";
import { t } from "./texts/index.js";

/** @typedef {Campaign["OwnQuestionResponse"]} Question */

/** @type {Map<string, Answering>} */
const answerings = new Map();

/** Returns the member's part in a consultation, which lasts as long as the page. @param {string} consultation_id */
export function answeringOf(consultation_id) {
  const answering =
    answerings.get(consultation_id) ??
    new Answering((body) => post("/campaign/me/consultation-answers", { body: { consultation_id, ...body } }));
  answerings.set(consultation_id, answering);
  return answering;
}

/** @param {Question} question */
const link = ({ id, question }) => html`<a href="/me/consultations/${id}">${question}</a>`;

/** @type {(question: Question, isMain: boolean) => unknown} */
function openCard(question, isMain) {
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
  lead: coverTile(question.question, "megaphone"),
  title: link(question),
  about: nameOfUnit(question.unit, question.unit_name),
  end: question.board_answer && tag(t("consultations.status.answered"), "success", "check"),
});

/** @param {Question[]} questions */
function view(questions) {
  if (!questions.length) return card({ title: t("questions.title") }, html`<p class="soft">${t("questions.none")}</p>`);
  // A member whose answer came too late must read that where they sent it.
  const open = questions.filter(({ id, status }) => status === "open" || answerings.get(id)?.isLate());
  const closed = questions.filter(({ status }) => status === "closed");
  // Statements come first. The order does not depend on the answers, so that no card moves when it is answered.
  open.sort((a, b) => Number(b.kind === "statements") - Number(a.kind === "statements"));
  const first = open.find((question) => question.kind === "statements" && !question.has_answered);
  return [
    open.map((question) => openCard(question, question === first)),
    closed.length ? card({ title: t("answer.results") }, rows(closed.map(closedRow))) : nothing,
  ];
}

export function questionsCard() {
  const questions = load(() => get("/campaign/me/consultations", {}));
  return () => part(questions, ({ items }) => view(items));
}
