/** A member answers a consultation. The link says who it is, and the browser stores nothing. */

/** @import { Ending } from "./ending.js" */
import { get, post } from "../../../api/client.js";
import { ApiError, hasCode, Unreachable } from "../../../api/requests.js";
import { confirm } from "../../../parts/dialog.js";
import { redraw } from "../../../parts/drawing.js";
import { html } from "../../../parts/html.js";
import { button, card, page } from "../../../parts/layout.js";
import { load, part } from "../../../parts/loading.js";
import { act } from "../../../parts/notice.js";
import { formatMoment, nameOfUnit, resultBars } from "../../../subjects/consultations/views.js";
import { t } from "../../../texts/public/index.js";
import { ending } from "./ending.js";

/** @typedef {Campaign["QuestionResponse"]} Question */

const RETRY_SECONDS = 5;
const TOKEN_PATH = "/access/consultation-links/token";

/** What came of this page's answer. @type {"sending" | "waiting" | "saved" | "late" | "not_asked" | null} */
let progress = null;

/** Returns the consultation's path and a new access token for it. @param {string} linkToken */
async function authorise(linkToken) {
  const { consultation_id, token } = await post(TOKEN_PATH, { body: { token: linkToken }, token: null });
  return { path: { consultation_id }, token };
}

/**
 * @param {string} linkToken
 * @returns {Promise<Question | Ending>}
 */
async function readQuestion(linkToken) {
  try {
    return await get("/campaign/consultations/{consultation_id}/question", await authorise(linkToken));
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    if (hasCode(error, "membership_ended", "access_ended")) return "former";
    return error.path === TOKEN_PATH ? "incomplete" : "not_asked";
  }
}

/** @param {number} seconds */
const nextTry = (seconds) =>
  new Promise((resolve) => {
    addEventListener("online", resolve, { once: true });
    setTimeout(resolve, 1000 * Math.max(seconds, RETRY_SECONDS));
  });

/**
 * Sends the answer until it gets a response. The service counts only the first that arrives.
 * @param {string} linkToken
 * @param {{option: number}} body
 */
async function deliver(linkToken, body) {
  for (;;) {
    try {
      await post("/campaign/consultations/{consultation_id}/answers", { ...(await authorise(linkToken)), body });
      return "saved";
    } catch (error) {
      // The question is read again after this, and then shows the earlier answer or the close.
      if (hasCode(error, "already_answered", "consultation_not_open")) return "late";
      if (error instanceof ApiError) return "not_asked";
      if (!(error instanceof Unreachable)) throw error;
      progress = "waiting";
      redraw();
      await nextTry(error.seconds);
    }
  }
}

/**
 * @param {string} linkToken
 * @param {string} label
 * @param {number} option
 */
async function answer(linkToken, label, option) {
  const title = t("answer.your_answer", { option: label });
  if (!(await confirm({ title, consequence: t("answer.is_final"), action: t("answer.send"), isDestructive: false })))
    return;
  progress = "sending";
  redraw();
  await act(async () => {
    progress = await deliver(linkToken, { option });
  });
  /** @type {HTMLElement | null} */ (document.querySelector(".state"))?.focus();
}

/**
 * @param {string} text
 * @param {"info" | "success" | "warning"} colour
 */
const state = (text, colour = "info") =>
  html`<p class="ds-alert state" data-color=${colour} role="status" tabindex="-1">${text}</p>`;

/** @param {Question} question */
function results({ options, answers, counts }) {
  const closed = t(progress === "late" ? "answer.late" : "answer.closed");
  if (!counts) return state(`${closed} ${t("answer.results_soon")}`);
  return html`${state(`${closed} ${t("answer.total", { count: answers ?? 0 })}`)}
    ${card({ title: t("answer.results") }, resultBars(options, counts, answers))}`;
}

/**
 * @param {string} linkToken
 * @param {Question} question
 */
function content(linkToken, question) {
  const end = formatMoment(question.closes_at);
  if (question.status === "withdrawn")
    return state(t("answer.withdrawn", { reason: question.withdrawal_reason ?? "" }));
  if (question.status === "planned") return state(t("answer.planned", { start: formatMoment(question.opens_at) }));
  if (question.status === "closed") return results(question);
  if (progress === "saved" || question.has_answered) {
    return html`${state(t(progress === "saved" ? "answer.saved" : "answer.answered"), "success")}
      <p>${t("answer.results_later", { end })}</p>`;
  }
  if (question.has_imposed_address) return state(t("refusal.email_changed_after_opening"), "warning");
  if (progress === "waiting") return state(t("answer.waiting"), "warning");
  if (progress) return state(t("answer.sending"));
  const options = question.options.map((label, option) => button(label, () => answer(linkToken, label, option)));
  const privacy = /** @type {const} */ (["numbers_only", "stored"]).map(
    (name) => html`<p class="soft">${t(`answer.privacy.${name}`)}</p>`,
  );
  return html`${card({ title: t("answer.by", { end }) }, html`<p>${t("answer.is_final")}</p><div class="options">${options}</div>`)}
    ${card({ title: t("answer.who_sees") }, privacy)}`;
}

/** @param {string} linkToken */
export function consultation(linkToken) {
  const question = load(() => readQuestion(linkToken));
  return () =>
    part(question, (value) => {
      if (typeof value === "string") return ending(value);
      if (progress === "not_asked") return ending(progress);
      const subtitle = t("answer.from", { unit: nameOfUnit(value.unit, value.unit_name) });
      return page({ title: value.question, tabTitle: t("answer.title"), subtitle }, content(linkToken, value));
    });
}
