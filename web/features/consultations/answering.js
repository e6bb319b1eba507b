/**
 * Lets a member answer a consultation and read its result, whether they are signed in or came by a mailed link.
 * An answer is one of the options, or a ballot on all statements. It is secret, so the browser does not store it.
 */

import { ApiError, hasErrorCode, randomId } from "../../api/requests.js";
import { t } from "../../texts/common/index.js";
import { coverPage } from "../../ui/cover.js";
import { confirm } from "../../ui/dialog.js";
import { html, nothing } from "../../ui/html.js";
import { button, card } from "../../ui/layout.js";
import { runMutation } from "../../ui/mutation.js";
import { rerender } from "../../ui/render.js";
import { Ballot } from "./ballot.js";
import { renderBoardAnswer, renderMemberResult } from "./result.js";
import { formatMoment, nameOfUnit, renderResultBars } from "./views.js";

/**
 * A consultation as a member sees it. `answers` counts those who have answered.
 * @typedef {Campaign["QuestionResponse"]} Question
 */
/** @typedef {Campaign["ConsultationAnswerRequest"]} Body */

const RETRY_SECONDS = 5;
const STATEMENTS_PER_MINUTE = 6;

/** Waits a few seconds, or until the device is online again. */
const waitToRetry = () =>
  new Promise((resolve) => {
    addEventListener("online", resolve, { once: true });
    setTimeout(resolve, 1000 * RETRY_SECONDS);
  });

/**
 * @param {string} text
 * @param {"info" | "success" | "warning"} colour
 * @param {string} [id]
 */
const renderStatusLine = (text, colour = "info", id = undefined) =>
  html`<p class="ds-alert state" id=${id ?? nothing} data-color=${colour} role="status" tabindex="-1">${text}</p>`;

/** Create one for each consultation, and call `page` or `form` each time that the screen is rendered. */
export class Answering {
  /**
   * What came of this page's answer, or null until it is sent. It is "waiting" between attempts while the service cannot be
   * reached. It is "late" if the consultation had closed, or "unsure" if an earlier attempt may still have arrived in time.
   * @type {"sending" | "waiting" | "saved" | "already_answered" | "late" | "unsure" | null}
   */
  #progress = null;
  /** @type {Ballot | undefined} */
  #ballot;
  #statusId = randomId();
  #tryToSend;

  /**
   * @param {(body: Body) => Promise<unknown>} send
   */
  constructor(send) {
    this.#tryToSend = (/** @type {Body} */ body) =>
      runMutation(async () => {
        this.#progress = await this.#outcomeOf(send(body));
        this.#ballot = undefined;
      });
  }

  /** Whether the consultation closed before this page's answer was confirmed. */
  isLate = () => this.#progress === "late" || this.#progress === "unsure";

  #isOnItsWay = () => this.#progress === "sending" || this.#progress === "waiting";

  /**
   * Returns what came of sending the answer. The service refuses a repetition like any second answer, or else
   * somebody could find out how the member voted by trying each option.
   * @param {Promise<unknown>} sending
   */
  async #outcomeOf(sending) {
    try {
      await sending;
      return "saved";
    } catch (error) {
      if (hasErrorCode(error, "already_answered")) return "already_answered";
      // An attempt that got no response may have arrived before the close.
      if (hasErrorCode(error, "consultation_not_open")) return this.#progress === "waiting" ? "unsure" : "late";
      // After a refusal, the member still has the ballot, and can send it again.
      if (error instanceof ApiError) this.#progress = null;
      throw error;
    }
  }

  /**
   * An unsent answer is lost with the page, so the page tries again by itself until the service responds.
   * @param {Body} body
   */
  async #submit(body) {
    this.#progress = "sending";
    rerender();
    while (this.#isOnItsWay()) {
      await this.#tryToSend(body);
      if (!this.#isOnItsWay()) break;
      this.#progress = "waiting";
      rerender();
      await waitToRetry();
    }
    document.getElementById(this.#statusId)?.focus();
  }

  /** @param {Question} question */
  async #fillInBallot(question) {
    this.#ballot ??= new Ballot(question);
    const ballot = await this.#ballot.fillIn();
    if (ballot) await this.#submit({ ballot });
    else rerender();
  }

  /**
   * @param {string} label
   * @param {number} option
   */
  async #choose(label, option) {
    const title = t("answer.your_answer", { option: label });
    if (await confirm({ title, message: t("answer.is_final"), confirmLabel: t("answer.send"), isDestructive: false }))
      await this.#submit({ option });
  }

  /**
   * The buttons that answer an open consultation, or else why there are none.
   * @param {Question} question
   * @param {{isMain?: boolean}} options Whether this is the screen's primary action.
   */
  form(question, { isMain = true } = {}) {
    const isUnsent = Boolean(this.#ballot?.answers.size) || this.#isOnItsWay();
    return html`<div class="stack" ?data-unsaved=${isUnsent}>${this.#renderWhyNoButtons(question) ?? this.#renderButtons(question, isMain)}</div>`;
  }

  /**
   * Says why the member cannot answer now. Returns null if they can.
   * @param {Question} question
   */
  #renderWhyNoButtons({ has_answered, has_imposed_address, closes_at }) {
    const progress = this.#progress;
    const id = this.#statusId;
    if (progress === "waiting") return renderStatusLine(t("answer.waiting"), "warning", id);
    if (progress === "sending") return renderStatusLine(t("answer.sending"), "info", id);
    if (progress === "late" || progress === "unsure") return renderStatusLine(t(`answer.${progress}`), "warning", id);
    if (progress || has_answered) {
      return html`${renderStatusLine(t(progress === "saved" ? "answer.saved" : "answer.answered"), "success", id)}
        <p>${t("answer.results_later", { end: formatMoment(closes_at) })}</p>`;
    }
    // Somebody else has changed the member's e-mail address since the opening, and could answer in their name.
    return has_imposed_address ? renderStatusLine(t("refusal.email_changed_after_opening"), "warning") : null;
  }

  /**
   * @param {Question} question
   * @param {boolean} isMain
   */
  #renderButtons(question, isMain) {
    const { kind, options, statements, answers, closes_at } = question;
    const deadline = html`<p class="heading">${answers ? html`<b>${t("answer.so_far", { count: answers })}</b>` : nothing}
      <span class="soft">${t("answer.by", { end: formatMoment(closes_at) })}</span></p>`;
    if (kind === "options") {
      const choices = options.map((label, option) => button(label, () => this.#choose(label, option)));
      return html`${deadline}<div class="options" role="group" aria-label=${question.question}>${choices}</div>`;
    }
    const unsentCount = this.#ballot?.answers.size;
    const minutes = Math.ceil(statements.length / STATEMENTS_PER_MINUTE);
    const label = unsentCount ? t("ballot.continue") : t("ballot.take_part", { count: minutes });
    const start = button(label, () => this.#fillInBallot(question), { variant: isMain ? "primary" : "secondary" });
    return html`${deadline}${unsentCount ? renderStatusLine(t("ballot.unsent"), "warning") : nothing}<div class="main-action">${start}</div>`;
  }

  /**
   * The consultation's whole page.
   * @param {Question} question
   * @param {(string | null)[]} ownIds The statements that the user proposed.
   */
  page(question, ownIds = []) {
    const unit = nameOfUnit(question.unit, question.unit_name);
    const hasResult = question.status === "closed" && question.answers;
    const above = hasResult ? t("answer.what_we_said", { count: question.answers ?? 0 }) : t("answer.from", { unit });
    const heading = { title: question.question, tabTitle: t("answer.title"), above, seed: question.question };
    const content =
      question.status === "closed" ? this.#renderResult(question, unit, ownIds) : this.#renderBeforeClose(question);
    return coverPage({ ...heading, icon: "megaphone" }, html`<div class="stack reading">${content}</div>`);
  }

  /** @param {Question} question */
  #renderBeforeClose(question) {
    const { status, kind, statements, min_answers } = question;
    if (status === "withdrawn")
      return renderStatusLine(t("answer.withdrawn", { reason: question.withdrawal_reason ?? "" }));
    if (status !== "open") return renderStatusLine(t("answer.planned", { start: formatMoment(question.opens_at) }));
    const canAnswer = this.#renderWhyNoButtons(question) === null;
    if (!canAnswer) return this.form(question);
    // `min_answers` is how many of the statements a ballot must answer.
    const early = min_answers < statements.length ? t("ballot.may_finish", { count: min_answers }) : "";
    const instructions =
      kind === "options" ? t("answer.is_final") : `${t("ballot.about", { count: statements.length })} ${early}`;
    const privacy = t(kind === "options" ? "answer.privacy.numbers_only" : "ballot.privacy");
    return html`${card({}, html`<p>${instructions}</p>${this.form(question)}`)}
      ${card({ title: t("answer.who_sees") }, html`<p class="soft">${privacy}</p><p class="soft">${t("answer.privacy.stored")}</p>`)}`;
  }

  /**
   * @param {Question} question
   * @param {string} unit
   * @param {(string | null)[]} ownIds
   */
  #renderResult(question, unit, ownIds) {
    const { kind, options, counts, answers, statement_result } = question;
    const lateNotice = this.isLate() ? this.#renderWhyNoButtons(question) : nothing;
    const reply = renderBoardAnswer(question, unit);
    if (statement_result) return [lateNotice, renderMemberResult({ ...question, statement_result }, reply, ownIds)];
    if (kind === "statements" || !counts)
      return [lateNotice, renderStatusLine(`${t("answer.closed")} ${t("answer.results_soon")}`)];
    const bars = html`<p>${t("answer.closed")} ${t("answer.total", { count: answers ?? 0 })}</p>
      ${renderResultBars(options, counts, answers)}<p class="soft">${t("result.self_selected")}</p>`;
    return [lateNotice, card({ title: t("answer.results") }, bars), reply];
  }
}
