/** One consultation: its draft, its turnout while it is open, and then its result and the board's answer. */

/** @import { Content, Screen, Unit } from "../../types.js" */
import { download, get, post } from "../../api/client.js";
import { ApiError } from "../../api/requests.js";
import { getUnit } from "../../api/session.js";
import { addressOf } from "../../parts/address.js";
import { coverPage } from "../../parts/cover.js";
import { openForm } from "../../parts/form.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, page, rows } from "../../parts/layout.js";
import { load, part, reloadAll } from "../../parts/loading.js";
import { moreMenu } from "../../parts/menus.js";
import { act, askAndAct } from "../../parts/notice.js";
import { invite } from "../../subjects/consultations/asking.js";
import { boardAnswer, fullResult } from "../../subjects/consultations/result.js";
import { originLine } from "../../subjects/consultations/statements.js";
import { formatMoment, nameOfUnit, people, resultBars } from "../../subjects/consultations/views.js";
import { takedownButton } from "../../subjects/takedown.js";
import { addDays, dayOf, formatDay, formatNumber, formatShare, instantOf, today } from "../../texts/formats.js";
import { draftPage } from "./draft.js";
import { dueTag } from "./status.js";
import { t } from "./texts/index.js";

/** @typedef {Awaited<ReturnType<typeof readConsultation>>} Consultation */

const REFRESH_MS = 20_000;
const MAX_EXTENSION_DAYS = 30;

/**
 * Returns the consultation, with its result.
 * @param {string} id
 * @param {Unit} top The highest unit that the session reaches.
 */
async function readConsultation(id, top) {
  const path = { consultation_id: id };
  const consultation = await get("/campaign/consultations/{consultation_id}", { path });
  const asker = await getUnit(consultation.unit);
  // Whether the unit that asks is within the officer's reach.
  const isOwn = [asker.code, ...asker.ancestors].includes(top.code);
  const [results, counts] = await Promise.all([
    get("/campaign/consultations/{consultation_id}/results", { path }),
    isOwn ? get("/membership/member-list/counts", { query: { unit: asker.code } }).catch(() => null) : null,
  ]);
  const askerName = nameOfUnit(asker.code, asker.name);
  return { ...consultation, askerName, results, members: counts?.all, isOwn };
}

/** Whether the invitation, which has the consultation's id, exists. Only "not found" proves that it does not. @param {string} id */
const wasMailed = (id) =>
  get("/mail/messages/{message_id}", { path: { message_id: id } }).then(
    () => true,
    (error) => (error instanceof ApiError ? error.code !== "not_found" : Promise.reject(error)),
  );

/** @param {Consultation} consultation */
function mail({ id, unit, askerName }) {
  const title = t("consultations.mail");
  const consequence = t("consultations.mail_about", { unit: askerName });
  return askAndAct({ title, consequence, action: title, isDestructive: false }, async () => {
    await invite(id, unit);
    return { done: t("invite.done") };
  });
}

/** @param {Consultation} consultation */
const withdraw = ({ id }) =>
  openForm({
    title: t("consultations.withdraw"),
    submit: t("consultations.withdraw"),
    fields: (fields) => html`<p>${t("consultations.withdraw_about")}</p>
      ${fields.input("reason", t("consultations.reason"), { maxLength: 200, invalid: t("consultations.impersonal") })}`,
    save: async (values) => {
      const body = { reason: values.text("reason") };
      await post("/campaign/consultations/{consultation_id}/withdraw", { path: { consultation_id: id }, body });
      return { done: t("consultations.withdrawn") };
    },
  });

/** @param {Consultation} consultation */
function extend({ id, closes_at }) {
  const later = (/** @type {number} */ days) => addDays(dayOf(closes_at), days);
  const lastDay = { type: "date", value: later(7), min: later(1), max: later(MAX_EXTENSION_DAYS) };
  return openForm({
    title: t("consultations.extend"),
    submit: t("consultations.extend"),
    fields: (fields) => html`<p>${t("consultations.extend_about", { days: MAX_EXTENSION_DAYS })}</p>
      ${fields.input("closes_at", t("consultations.last_day"), lastDay)}`,
    save: async (values) => {
      const body = { closes_at: instantOf(values.text("closes_at"), "23:59") };
      await post("/campaign/consultations/{consultation_id}/extend", { path: { consultation_id: id }, body });
      return { done: t("consultations.extended") };
    },
  });
}

/** @param {Consultation} consultation */
function closeEarly({ id, closes_at }) {
  const title = t("consultations.close");
  const consequence = t("consultations.close_about", { day: formatMoment(closes_at) });
  return askAndAct({ title, consequence, action: title }, async () => {
    await post("/campaign/consultations/{consultation_id}/close", { path: { consultation_id: id }, body: {} });
    return { done: t("consultations.closed") };
  });
}

/** @param {Consultation} consultation */
const answer = ({ id, question }) =>
  openForm({
    title: t("result.board_answer"),
    submit: t("consultations.send_answer"),
    fields: (fields) => html`<p><b>${question}</b></p>
      ${fields.textarea("text", t("consultations.your_answer"), { rows: 7, maxLength: 2000, hint: t("consultations.answer_hint"), invalid: t("consultations.impersonal") })}
      <p class="soft">${t("consultations.answer_about")}</p>`,
    save: async (values) => {
      const body = { text: values.text("text") };
      await post("/campaign/consultations/{consultation_id}/board-answer", { path: { consultation_id: id }, body });
      return { done: t("consultations.answer_sent") };
    },
  });

/** @param {Consultation} consultation */
function takedown({ id, isOwn, statements, board_answer }) {
  if (!isOwn) return false;
  /** @type {[string, string][]} */
  const parts = [["question", t("takedown.question")]];
  for (const statement of statements) parts.push([statement.id, statement.text]);
  if (board_answer) parts.push(["board_answer", t("result.board_answer")]);
  return takedownButton(t("takedown.consultation"), parts, (body) =>
    post("/campaign/consultations/{consultation_id}/take-down", { path: { consultation_id: id }, body }),
  );
}

/** @param {Consultation} consultation */
function resultActions(consultation) {
  const { id, isOwn, answer_due_on, board_answer } = consultation;
  const options = { path: { consultation_id: id } };
  const save = () =>
    download("/campaign/consultations/{consultation_id}/results.xlsx", options, t("consultations.file"));
  const isInTime = answer_due_on && answer_due_on >= today();
  const label = isInTime
    ? t("consultations.answer_by", { day: formatDay(answer_due_on) })
    : t("consultations.answer_now");
  return [
    button(t("presentation.title"), addressOf(`/consultations/${id}/presentation`), { icon: "presentation" }),
    isOwn && !board_answer ? button(label, () => answer(consultation), { variant: "primary", icon: "reply" }) : nothing,
    moreMenu([button(t("consultations.download"), () => act(save), { icon: "download" }), takedown(consultation)]),
  ];
}

/** @type {(consultation: Consultation, isMailed: boolean | undefined) => Content} */
function actionsOf(consultation, isMailed) {
  const { id, status, isOwn, results, extended_from } = consultation;
  if (status === "closed" && results.is_final) return resultActions(consultation);
  if (!isOwn) return nothing;
  const send = button(t("consultations.mail"), () => mail(consultation), { variant: "primary", icon: "mail" });
  return [
    isMailed ? button(t("consultations.see_mail"), addressOf(`/mailings/${id}`)) : nothing,
    isMailed === false && status !== "closed" ? send : nothing,
    moreMenu([
      status === "open" && !extended_from && button(t("consultations.extend"), () => extend(consultation)),
      status === "open" && button(t("consultations.close"), () => closeEarly(consultation)),
      button(t("consultations.withdraw"), () => withdraw(consultation), { isDestructive: true }),
      takedown(consultation),
    ]),
  ];
}

/** @param {Consultation} consultation */
function turnout({ members, results }) {
  const count = results.answers ?? 0;
  const unit = nameOfUnit(results.unit, results.name);
  const share =
    members && t("consultations.share", { share: formatShare(Math.min(count / members, 1)), count: members, unit });
  return html`<div class="turnout-summary">
    <h2 class="turnout"><b>${formatNumber(count)}</b> ${t("consultations.have_answered")}</h2>
    <p class="soft">${share || unit}</p>${members ? people(count, members, { showsRest: true }) : nothing}</div>`;
}

/** The unit that asks, and where the consultation stands. @param {Consultation} consultation */
function standing({ status, askerName, opens_at, closes_at }) {
  if (status === "planned") return `${askerName} · ${t("consultations.opens", { day: formatMoment(opens_at) })}`;
  if (status === "open") return `${askerName} · ${t("consultations.open_until", { day: formatMoment(closes_at) })}`;
  if (status === "closed") return `${askerName} · ${t("consultations.closed_on", { day: formatDay(closes_at) })}`;
  return `${askerName} · ${t(`consultations.status.${status}`)}`;
}

/** @param {Consultation} consultation */
function result({ kind, status, options, statements, results }) {
  const { statement_result, counts, answers, is_final } = results;
  if (statement_result) return fullResult({ statements, statement_result });
  const title = t("answer.results");
  if (is_final)
    return card({ title }, [
      resultBars(options, counts, answers),
      html`<p class="soft">${t("result.self_selected")}</p>`,
    ]);
  const note = html`<p class="soft">${t(status === "closed" ? "answer.results_soon" : "consultations.secret")}</p>`;
  if (kind === "options") return card({ title }, [note, resultBars(options, [], null)]);
  const entries = statements.map((statement) => ({ title: statement.text, about: originLine(statement) }));
  return card({ title: t("result.statements", { count: statements.length }) }, [note, rows(entries)]);
}

/**
 * The board's answer to the result, or when it is due. The officers who owe the answer already see that day on the
 * page's button, so they get nothing here until the answer is late.
 * @param {Consultation} consultation
 */
function reply(consultation) {
  const { isOwn, board_answer, answer_due_on, askerName } = consultation;
  if (board_answer || !isOwn) return boardAnswer(consultation, askerName);
  return answer_due_on && answer_due_on < today() ? html`<p>${dueTag(consultation)}</p>` : nothing;
}

/** @type {Screen} */
export default function consultationScreen({ path: { id = "" }, query, session }) {
  const consultation = load(() => readConsultation(id, session.unit));
  const mailed = load(() => wasMailed(id));
  const isCounting = () => consultation.value?.status !== "draft" && !consultation.value?.results.is_final;
  setInterval(() => !document.hidden && isCounting() && reloadAll(), REFRESH_MS);
  /** @type {ReturnType<typeof draftPage> | undefined} */
  let draft;
  const back = { label: t("consultations.title"), address: addressOf("/consultations") };

  /** @param {Consultation} value */
  function view(value) {
    const { status, question, withdrawal_reason } = value;
    if (status === "draft") {
      draft ??= draftPage(value.unit, query.get("topic") ?? undefined);
      return draft(value);
    }
    const above = html`<a href=${back.address}>${back.label}</a> · ${standing(value)}`;
    const heading = { title: question, tabTitle: t("consultations.title"), above, seed: question };
    const summary = html`<div class="heading">${turnout(value)}<div class="buttons">${actionsOf(value, mailed.value)}</div></div>`;
    const withdrawn = card(
      { title: t("consultations.status.withdrawn"), actions: takedown(value) },
      html`<p>${t("answer.withdrawn", { reason: withdrawal_reason ?? "" })}</p>`,
    );
    const content = status === "withdrawn" ? withdrawn : [summary, reply(value), result(value)];
    return coverPage({ ...heading, icon: "megaphone" }, content);
  }
  return () =>
    consultation.value ? part(consultation, view) : page({ title: back.label, back }, part(consultation, view));
}
