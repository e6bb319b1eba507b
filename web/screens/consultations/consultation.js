/** One consultation: its draft, its turnout while it is open, and then its result and the board's answer. */

/** @import { Screen, Unit } from "../../types.js" */
import { get } from "../../api/client.js";
import { ApiError } from "../../api/requests.js";
import { getUnit } from "../../api/session.js";
import { renderBoardAnswer, renderFullResult } from "../../features/consultations/result.js";
import { renderOriginLine } from "../../features/consultations/statements.js";
import { formatMoment, nameOfUnit, renderPeople, renderResultBars } from "../../features/consultations/views.js";
import { formatDay, formatNumber, formatPercent, today } from "../../texts/formats.js";
import { coverPage } from "../../ui/cover.js";
import { html, nothing } from "../../ui/html.js";
import { card, itemList, page } from "../../ui/layout.js";
import { createResource, refetchAll, renderResource } from "../../ui/resource.js";
import { buildUrl } from "../../ui/url.js";
import { renderActionButtons, renderTakedownButtonFor } from "./consultation_actions.js";
import { createDraftPage } from "./draft.js";
import { renderDueTag } from "./status.js";
import { t } from "./texts/index.js";

/** @typedef {Awaited<ReturnType<typeof fetchConsultation>>} Consultation */

const REFRESH_MS = 20_000;

/**
 * Returns the consultation, with its `results` so far. The asker is the unit that puts the question. Only officers who
 * have it within reach can act on the consultation, and get its `memberCount`, with which the turnout is compared.
 * @param {string} id
 * @param {Unit} top The highest unit that the session reaches.
 */
async function fetchConsultation(id, top) {
  const path = { consultation_id: id };
  const consultation = await get("/campaign/consultations/{consultation_id}", { path });
  const asker = await getUnit(consultation.unit);
  const isWithinReach = [asker.code, ...asker.ancestors].includes(top.code);
  const [results, counts] = await Promise.all([
    get("/campaign/consultations/{consultation_id}/results", { path }),
    isWithinReach ? get("/membership/member-list/counts", { query: { unit: asker.code } }).catch(() => null) : null,
  ]);
  const askerName = nameOfUnit(asker.code, asker.name);
  return { ...consultation, askerName, results, memberCount: counts?.all, isWithinReach };
}

/**
 * Whether the members have been invited by mail. The invitation is a message with the consultation's id. Any other
 * refusal than "not found" counts as mailed, since it does not prove that there is no such message.
 * @param {string} id
 */
async function wasMailed(id) {
  try {
    await get("/mail/messages/{message_id}", { path: { message_id: id } });
    return true;
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    return error.code !== "not_found";
  }
}

/** @param {Consultation} consultation */
function renderTurnout({ memberCount, results }) {
  const answerCount = results.answers ?? 0;
  const unit = nameOfUnit(results.unit, results.name);
  const share = memberCount && formatPercent(Math.min(answerCount / memberCount, 1));
  const about = memberCount && share ? t("consultations.share", { share, count: memberCount, unit }) : unit;
  return html`<div class="turnout-summary">
    <h2 class="turnout"><b>${formatNumber(answerCount)}</b> ${t("consultations.have_answered")}</h2>
    <p class="soft">${about}</p>${memberCount ? renderPeople(answerCount, memberCount, { showsRest: true }) : nothing}</div>`;
}

/**
 * The unit that asks, and where the consultation stands.
 * @param {Consultation} consultation
 */
function standing({ status, askerName, opens_at, closes_at }) {
  if (status === "planned") return `${askerName} · ${t("consultations.opens", { day: formatMoment(opens_at) })}`;
  if (status === "open") return `${askerName} · ${t("consultations.open_until", { day: formatMoment(closes_at) })}`;
  if (status === "closed") return `${askerName} · ${t("consultations.closed_on", { day: formatDay(closes_at) })}`;
  return `${askerName} · ${t(`consultations.status.${status}`)}`;
}

/**
 * The result once it is final, which is shortly after the close. Until then, only what was asked.
 * @param {Consultation} consultation
 */
function renderResultCards({ kind, status, options, statements, results }) {
  const { statement_result, counts, answers, is_final } = results;
  if (statement_result) return renderFullResult({ statements, statement_result });
  const title = t("answer.results");
  if (is_final)
    return card({ title }, [
      renderResultBars(options, counts, answers),
      html`<p class="soft">${t("result.self_selected")}</p>`,
    ]);
  const note = html`<p class="soft">${t(status === "closed" ? "answer.results_soon" : "consultations.secret")}</p>`;
  if (kind === "options") return card({ title }, [note, renderResultBars(options, [], null)]);
  const entries = statements.map((statement) => ({ title: statement.text, description: renderOriginLine(statement) }));
  return card({ title: t("result.statements", { count: statements.length }) }, [note, itemList(entries)]);
}

/**
 * The board's answer to the result, or when it is due. The officers who owe the answer already see that day on the
 * page's button, so they get nothing here until the answer is late.
 * @param {Consultation} consultation
 */
function renderBoardAnswerOrDeadline(consultation) {
  const { isWithinReach, board_answer, answer_due_on, askerName } = consultation;
  if (board_answer || !isWithinReach) return renderBoardAnswer(consultation, askerName);
  return answer_due_on && answer_due_on < today() ? html`<p>${renderDueTag(consultation)}</p>` : nothing;
}

/** @type {Screen} */
export default function consultationScreen({ path: { id = "" }, query, session }) {
  const consultation = createResource(() => fetchConsultation(id, session.unit));
  const mailed = createResource(() => wasMailed(id));
  const awaitsResult = () => consultation.value?.status !== "draft" && !consultation.value?.results.is_final;
  setInterval(() => {
    if (!document.hidden && awaitsResult()) refetchAll();
  }, REFRESH_MS);
  /**
   * Created once, because `createDraftPage` starts to load proposals.
   * @type {ReturnType<typeof createDraftPage> | undefined}
   */
  let drawDraft;
  const back = { label: t("consultations.title"), href: buildUrl("/consultations") };

  /** @param {Consultation} value */
  function view(value) {
    const { status, question, withdrawal_reason } = value;
    if (status === "draft") {
      drawDraft ??= createDraftPage(value.unit, query.get("topic") ?? undefined);
      return drawDraft(value);
    }
    const above = html`<a href=${back.href}>${back.label}</a> · ${standing(value)}`;
    const heading = { title: question, tabTitle: t("consultations.title"), above, seed: question };
    const summary = html`<div class="heading">${renderTurnout(value)}<div class="buttons">${renderActionButtons(value, mailed.value)}</div></div>`;
    const withdrawn = card(
      { title: t("consultations.status.withdrawn"), actions: renderTakedownButtonFor(value) },
      html`<p>${t("answer.withdrawn", { reason: withdrawal_reason ?? "" })}</p>`,
    );
    const content =
      status === "withdrawn" ? withdrawn : [summary, renderBoardAnswerOrDeadline(value), renderResultCards(value)];
    return coverPage({ ...heading, icon: "megaphone" }, content);
  }
  // `view` renders a whole page. Without a consultation, `renderResource` gives only "Loading" or an error, which need a page around them.
  return () =>
    consultation.value
      ? renderResource(consultation, view)
      : page({ title: back.label, back }, renderResource(consultation, view));
}
