/**
 * The officers' page for one consultation, which is a secret ballot on a question that a unit puts to its members.
 *
 * Its `kind` is either "options", of which each member picks one, or "statements", such as "Buses should run until
 * midnight", with each of which a member agrees or disagrees. What the page shows depends on its `status`:
 *
 *     draft            an editor for the statements
 *     planned, open    how many have answered, and what is asked
 *     closed           the result, once the server has counted it (`is_final`), and the board's answer
 *     withdrawn        only the reason why it was called off, since its answers are deleted
 *
 * The asker is the unit that puts the question, such as a branch. Its board owes the members a written answer to the
 * result (`board_answer`), by the day `answer_due_on`.
 */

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
import { renderActionButtons, renderConsultationTakedownButton } from "./consultation_actions.js";
import { createDraftPage } from "./draft.js";
import { renderDueTag } from "./status.js";
import { t } from "./texts/index.js";

/** @typedef {Awaited<ReturnType<typeof fetchConsultation>>} Consultation */

const REFRESH_MS = 20_000;

/**
 * Returns the consultation, with its `results` so far. An officer `canManage` it if their role is in the asker or in a
 * unit above it. Only such an officer gets the asker's `memberCount`, with which the turnout is compared.
 *
 * @param {string} id
 * @param {Unit} roleUnit The unit in which the officer holds a role.
 */
async function fetchConsultation(id, roleUnit) {
  const path = { consultation_id: id };
  const consultation = await get("/campaign/consultations/{consultation_id}", { path });
  const asker = await getUnit(consultation.unit);
  const canManage = [asker.code, ...asker.ancestors].includes(roleUnit.code);
  const [results, memberCount] = await Promise.all([
    get("/campaign/consultations/{consultation_id}/results", { path }),
    canManage ? fetchMemberCount(asker.code) : undefined,
  ]);
  const askerName = nameOfUnit(asker.code, asker.name);
  return { ...consultation, askerName, results, memberCount, canManage };
}

/**
 * Returns undefined if the request fails, since the page works without the number.
 *
 * @param {string} unit
 */
async function fetchMemberCount(unit) {
  const counts = await get("/membership/member-list/counts", { query: { unit } }).catch(() => null);
  return counts?.all;
}

/**
 * Returns whether the members have been invited by mail. The invitation is a message with the consultation's id. Any
 * other refusal than "not found" counts as mailed, since it does not prove that there is no such message.
 *
 * @param {string} id
 */
async function fetchIsMailed(id) {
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
  const unitName = nameOfUnit(results.unit, results.name);
  let caption = unitName;
  if (memberCount) {
    // Members may have left since they answered, so the share is capped at 100 %.
    const share = formatPercent(Math.min(answerCount / memberCount, 1));
    caption = t("consultations.share", { share, count: memberCount, unit: unitName });
  }
  const chart = memberCount ? renderPeople(answerCount, memberCount, { showsRest: true }) : nothing;
  return html`<div class="turnout-summary">
    <h2 class="turnout"><b>${formatNumber(answerCount)}</b> ${t("consultations.have_answered")}</h2>
    <p class="soft">${caption}</p>${chart}</div>`;
}

/** @param {Consultation} consultation */
function describeStatus({ status, opens_at, closes_at }) {
  if (status === "planned") return t("consultations.opens", { day: formatMoment(opens_at) });
  if (status === "open") return t("consultations.open_until", { day: formatMoment(closes_at) });
  if (status === "closed") return t("consultations.closed_on", { day: formatDay(closes_at) });
  return t(`consultations.status.${status}`);
}

/**
 * Lists the options or statements, while there is no result to show.
 *
 * @param {Consultation} consultation
 */
function renderWhatIsAsked({ kind, status, options, statements }) {
  const whyNoResult = t(status === "closed" ? "answer.results_soon" : "consultations.secret");
  const note = html`<p class="soft">${whyNoResult}</p>`;
  if (kind === "options") {
    const optionsWithoutCounts = renderResultBars(options, [], null);
    return card({ title: t("answer.results") }, [note, optionsWithoutCounts]);
  }
  // A statement's origin is who proposed it: the board, a member, a meeting, or voters at the doors.
  const rows = statements.map((statement) => ({ title: statement.text, description: renderOriginLine(statement) }));
  return card({ title: t("result.statements", { count: statements.length }) }, [note, itemList(rows)]);
}

/**
 * Counted statements have a `statement_result`. Counted options have `counts`, out of a total of `answers`.
 *
 * @param {Consultation} consultation
 */
function renderResultCards(consultation) {
  const { options, statements, results } = consultation;
  const { statement_result, counts, answers, is_final } = results;
  if (statement_result) return renderFullResult({ statements, statement_result });
  if (!is_final) return renderWhatIsAsked(consultation);
  const caveat = html`<p class="soft">${t("result.self_selected")}</p>`;
  return card({ title: t("answer.results") }, [renderResultBars(options, counts, answers), caveat]);
}

/** @param {Consultation} consultation */
function renderBoardAnswerOrDeadline(consultation) {
  const { canManage, board_answer, answer_due_on, askerName } = consultation;
  const canWriteAnswer = canManage && !board_answer;
  // This shows the answer or, if there is none yet, the day on which it is due.
  if (!canWriteAnswer) return renderBoardAnswer(consultation, askerName);
  // An officer who can write the answer has an action button that says "Answer by 3 May", so only a delay needs a note.
  const isOverdue = answer_due_on && answer_due_on < today();
  return isOverdue ? html`<p>${renderDueTag(consultation)}</p>` : nothing;
}

/**
 * Members can still read a withdrawn consultation's question. The takedown button replaces such texts with "Removed".
 *
 * @param {Consultation} consultation
 */
const renderWithdrawnCard = (consultation) =>
  card(
    { title: t("consultations.status.withdrawn"), actions: renderConsultationTakedownButton(consultation) },
    html`<p>${t("answer.withdrawn", { reason: consultation.withdrawal_reason ?? "" })}</p>`,
  );

/**
 * @param {Consultation} consultation
 * @param {boolean | undefined} isMailed Undefined until it is known.
 */
function renderContent(consultation, isMailed) {
  if (consultation.status === "withdrawn") return renderWithdrawnCard(consultation);
  const buttons = renderActionButtons(consultation, isMailed);
  const summary = html`<div class="heading">${renderTurnout(consultation)}<div class="buttons">${buttons}</div></div>`;
  return [summary, renderBoardAnswerOrDeadline(consultation), renderResultCards(consultation)];
}

/** @type {Screen} */
export default function consultationScreen({ path: { id = "" }, query, session }) {
  const resource = createResource(() => fetchConsultation(id, session.unit));
  const isMailed = createResource(() => fetchIsMailed(id));
  const back = { label: t("consultations.title"), href: buildUrl("/consultations") };
  // Follow the turnout until the result is final.
  setInterval(() => {
    const consultation = resource.value;
    const awaitsResult = consultation?.status !== "draft" && !consultation?.results.is_final;
    if (awaitsResult && !document.hidden) refetchAll();
  }, REFRESH_MS);
  /**
   * Created only once, because `createDraftPage` starts to load the proposals that can become statements.
   *
   * @type {ReturnType<typeof createDraftPage> | undefined}
   */
  let renderDraftPage;

  /** @param {Consultation} consultation */
  function renderPage(consultation) {
    const { status, question, askerName } = consultation;
    if (status === "draft") {
      renderDraftPage ??= createDraftPage(consultation.unit, query.get("topic") ?? undefined);
      return renderDraftPage(consultation);
    }
    const lineAboveTitle = html`<a href=${back.href}>${back.label}</a> · ${askerName} · ${describeStatus(consultation)}`;
    // The title lies on a banner, whose pattern is generated from the seed.
    return coverPage(
      { title: question, tabTitle: t("consultations.title"), above: lineAboveTitle, seed: question, icon: "megaphone" },
      renderContent(consultation, isMailed.value),
    );
  }

  return () => {
    const content = renderResource(resource, renderPage);
    // Without a consultation, the content is only "Loading" or an error, which needs a page around it.
    return resource.value ? content : page({ title: back.label, back }, content);
  };
}
