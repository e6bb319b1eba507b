/** A ballot of statements, answered one at a time. The answers exist only in this page's memory until they are sent. */

import { t } from "../../texts/common/index.js";
import { cover } from "../../ui/cover.js";
import { openDialog } from "../../ui/dialog.js";
import { html, keyed, nothing } from "../../ui/html.js";
import { icon } from "../../ui/icon.js";
import { button, tag } from "../../ui/layout.js";
import { rerender } from "../../ui/render.js";
import { originOf } from "./statements.js";

/** @import { Statement } from "./statements.js" */
/** @typedef {keyof typeof ICONS} Answer */

const ICONS = /** @type {const} */ ({ agree: "thumbs-up", pass: "circle-minus", disagree: "thumbs-down" });
const ANSWERS = /** @type {const} */ (["agree", "pass", "disagree"]);

/**
 * Returns the statements in a random order.
 * @param {Statement[]} statements
 */
const shuffle = (statements) =>
  statements
    .map((statement) => ({ statement, key: Math.random() }))
    .sort((a, b) => a.key - b.key)
    .map(({ statement }) => statement);

/** Moves the focus, so that a screen reader starts at the heading, and a held key cannot answer the next statement. */
const focusHeading = () => /** @type {HTMLElement | null} */ (document.querySelector(".ballot h2"))?.focus();

export class Ballot {
  /** @type {Map<string, Answer>} */
  answers = new Map();
  #position = 0;
  /** True if the member chose to finish early. `#position` is kept, so that "Back" returns to the same statement. */
  #isFinishing = false;

  /** @param {Campaign["QuestionResponse"]} consultation */
  constructor(consultation) {
    this.consultation = consultation;
    this.shuffledStatements = shuffle(consultation.statements);
  }

  /** Opens the ballot where the member left it. Returns the answers if the member chose to send them, or else null. */
  async fillIn() {
    const closed = openDialog(this.consultation.question, (close) => this.#render(() => close(true)));
    focusHeading();
    if ((await closed) !== true) return null;
    // Send the answers in the consultation's own order, so that they do not reveal this member's shuffled order.
    return this.consultation.statements.flatMap(({ id }) => {
      const answer = this.answers.get(id);
      return answer ? [{ statement_id: id, answer }] : [];
    });
  }

  /** @type {(position: number, isFinishing?: boolean) => void} */
  #goTo = (position, isFinishing = false) => {
    this.#position = position;
    this.#isFinishing = isFinishing;
    rerender();
    focusHeading();
  };

  /** @param {() => unknown} send */
  #render(send) {
    const position = this.#position;
    const statement = this.#isFinishing ? undefined : this.shuffledStatements[position];
    const back = () => this.#goTo(this.#isFinishing ? position : position - 1);
    const canGoBack = position > 0 || this.#isFinishing;
    const positionLabel = t("ballot.position", {
      number: statement ? position + 1 : this.answers.size,
      count: this.shuffledStatements.length,
    });
    return html`<div class="ballot">
      <div class="ballot-top">
        <span>${canGoBack ? button(t("ballot.back"), back, { variant: "tertiary", icon: "chevron-left", isRepeatable: true }) : nothing}</span>
        <b>${positionLabel}</b>
      </div>
      <div class="ballot-steps" aria-hidden="true">${this.shuffledStatements.map(({ id }) => html`<i ?data-done=${this.answers.has(id)}></i>`)}</div>
      ${statement ? this.#renderStatement(statement, positionLabel) : this.#renderEnding(send)}
    </div>`;
  }

  /** @param {unknown} content */
  #renderOnBackdrop = (content) =>
    cover({ seed: this.consultation.question, icon: "megaphone", shape: "stage" }, content);

  /**
   * @param {Statement} statement
   * @param {string} positionLabel
   */
  #renderStatement(statement, positionLabel) {
    const { id, text } = statement;
    const origin = originOf(statement);
    /** @param {Answer} answer */
    const choose = (answer) => {
      this.answers.set(id, answer);
      this.#goTo(this.#position + 1);
    };
    const choices = ANSWERS.map(
      (answer) => html`<button class="ds-button" type="button" data-variant="secondary" data-answer=${answer}
        aria-pressed=${this.answers.get(id) === answer} @click=${() => choose(answer)}>
        ${icon(ICONS[answer])}${t(`ballot.answer.${answer}`)}</button>`,
    );
    const foot =
      this.answers.size >= this.consultation.min_answers
        ? button(t("ballot.finish"), () => this.#goTo(this.#position, true), { variant: "tertiary", icon: "check" })
        : html`<p><b>${icon("lock")} ${t("ballot.secret")}</b><span class="detail">${t("ballot.secret_about")}</span></p>`;
    // New elements for each statement, so that a screen reader reads the heading, and no button looks chosen.
    return html`${this.#renderOnBackdrop(html`<p class="soft">${t("ballot.do_you_agree")}</p>
        ${keyed(id, html`<h2 tabindex="-1" ?data-long=${text.length > 90}><span class="ds-sr-only">${positionLabel}:</span> ${text}</h2>`)}
        ${tag(origin.text, "neutral", origin.icon)}`)}
      ${keyed(id, html`<div class="ballot-choices" role="group" aria-label=${text}>${choices}</div>`)}
      <div class="ballot-foot">${foot}</div>`;
  }

  /** @param {() => unknown} send */
  #renderEnding(send) {
    return html`${this.#renderOnBackdrop(html`<h2 tabindex="-1">${t("ballot.ready")}</h2>
        <p>${t("ballot.ready_about", { count: this.answers.size })}</p>`)}
      <div class="ballot-foot"><p class="soft">${t("answer.privacy.stored")}</p></div>
      <div class="main-action">${button(t("ballot.send"), send, { variant: "primary" })}</div>`;
  }
}
