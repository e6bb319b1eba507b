/**
 * The draft of a consultation in which members agree or disagree with statements. The officer writes statements, or makes
 * them from the proposals that wait in the unit's inbox, and then opens the consultation for answers.
 */

/** @import { Statement } from "../../features/consultations/statements.js" */
import { get, patch, post, remove } from "../../api/client.js";
import { limits } from "../../api/limits/campaign.js";
import {
  finishOpening,
  readPeriod,
  renderOpeningFields,
  renderQuestionField,
  saveQuestion,
} from "../../features/consultations/asking.js";
import { renderOriginLine } from "../../features/consultations/statements.js";
import { capitalise } from "../../texts/formats.js";
import { topicName } from "../../texts/names.js";
import { openFormDialog } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, emptyState, itemList, page } from "../../ui/layout.js";
import { confirmAndMutate, runMutation } from "../../ui/mutation.js";
import { createPagedResource, renderResource } from "../../ui/resource.js";
import { buildUrl, currentUrlWith } from "../../ui/url.js";
import { t } from "./texts/index.js";

/** @typedef {Campaign["ConsultationResponse"] & {askerName: string}} Draft */

const MIN_STATEMENTS = 3;
const MAX_STATEMENTS = limits.ConsultationRequest.statements.maxItems;
const PROPOSALS_TO_OFFER = 20;

/** @type {(fields: import("../../ui/fields.js").Fields, value?: string) => unknown} */
const statementField = (fields, value) =>
  fields.textarea("text", t("draft.statement"), {
    ...limits.StatementRequest.text,
    value,
    hint: t("draft.statement_hint"),
    errorMessage: t("draft.statement_invalid"),
  });

/** @type {(draft: Draft, statement_id: string) => Promise<unknown>} */
const removeStatement = ({ id }, statement_id) =>
  remove("/campaign/consultations/{consultation_id}/statements/{statement_id}", {
    path: { consultation_id: id, statement_id },
  });

/** @type {(draft: Draft, statement_id: string, text: string) => Promise<unknown>} */
const saveWording = ({ id }, statement_id, text) =>
  patch("/campaign/consultations/{consultation_id}/statements/{statement_id}", {
    path: { consultation_id: id, statement_id },
    body: { text },
  });

/** @param {Draft} draft */
const openStatementForm = (draft) =>
  openFormDialog({
    title: t("draft.write"),
    submitLabel: t("draft.add"),
    fields: (fields) => statementField(fields),
    save: async ({ id, text }) => {
      const body = { id, text: text("text") };
      await post("/campaign/consultations/{consultation_id}/statements", { path: { consultation_id: draft.id }, body });
      return { successMessage: t("draft.added"), undo: () => removeStatement(draft, id) };
    },
    change: async ({ id, text }) => {
      await saveWording(draft, id, text("text"));
    },
  });

/** @type {(draft: Draft, statement: Statement) => unknown} */
const reword = (draft, { id, text, origin }) =>
  openFormDialog({
    title: t("draft.reword"),
    fields: (fields) => html`${statementField(fields, text)}
      ${origin === "member" ? html`<p class="soft">${t("draft.author_sees")}</p>` : nothing}`,
    change: async (values) => {
      const { changes } = values.diff((typed) => ({ text: typed.text("text") }));
      if (!changes.text) return;
      await saveWording(draft, id, changes.text);
      return { successMessage: t("draft.changed"), undo: () => saveWording(draft, id, text) };
    },
  });

/**
 * A statement that the board wrote is deleted, so that can be undone. One that came from a proposal waits again instead.
 * @type {(draft: Draft, statement: Statement) => unknown}
 */
function takeOut(draft, { id, text, origin }) {
  const path = { consultation_id: draft.id };
  const index = draft.statements.findIndex((statement) => statement.id === id);
  const undo = () => post("/campaign/consultations/{consultation_id}/statements", { path, body: { id, text, index } });
  return runMutation(async () => {
    await removeStatement(draft, id);
    return origin === "board"
      ? { successMessage: t("draft.removed"), undo }
      : { successMessage: t("draft.waits_again") };
  });
}

/** @param {Draft} draft */
const changeQuestion = ({ id, question }) =>
  openFormDialog({
    title: t("draft.change_question"),
    fields: (fields) => renderQuestionField(fields, question),
    change: async (values) => {
      const { changes } = values.diff((typed) => ({ question: typed.text("question") }));
      if (!changes.question) return;
      await saveQuestion(id, changes.question);
      return { successMessage: t("draft.changed"), undo: () => saveQuestion(id, question) };
    },
  });

/** @param {Draft} draft */
function discard({ id }) {
  const title = t("draft.discard");
  return confirmAndMutate({ title, message: t("draft.discard_about"), confirmLabel: title }, async () => {
    const body = { reason: t("draft.discarded") };
    await post("/campaign/consultations/{consultation_id}/withdraw", { path: { consultation_id: id }, body });
    return { successMessage: t("draft.discarded"), goTo: buildUrl("/consultations") };
  });
}

/** @param {Draft} draft */
const openForAnswers = ({ id, unit, askerName, statements }) =>
  openFormDialog({
    title: t("draft.open"),
    submitLabel: t("draft.open"),
    fields: (fields) =>
      html`<p>${t("draft.open_about", { count: statements.length })}</p>${renderOpeningFields(fields, askerName)}`,
    save: async (values) => {
      await post("/campaign/consultations/{consultation_id}/open", {
        path: { consultation_id: id },
        body: readPeriod(values),
      });
      return finishOpening(id, unit, values);
    },
  });

/** @param {Draft} draft */
function renderStatementsCard(draft) {
  const { length: count } = draft.statements;
  const entries = draft.statements.map((statement) => {
    const options = /** @type {const} */ ({ variant: "tertiary", isIconOnly: true, ariaContext: statement.text });
    const trailing = [
      button(t("draft.reword"), () => reword(draft, statement), { ...options, icon: "pencil" }),
      button(t("draft.remove"), () => takeOut(draft, statement), { ...options, icon: "trash" }),
    ];
    return { title: statement.text, description: renderOriginLine(statement), trailing };
  });
  const variant = count < MIN_STATEMENTS ? "primary" : "secondary";
  const actions =
    count < MAX_STATEMENTS && button(t("draft.write"), () => openStatementForm(draft), { variant, icon: "plus" });
  return card(
    { title: t("result.statements", { count }), actions },
    html`<p class="soft">${t("draft.limits", { low: MIN_STATEMENTS, high: MAX_STATEMENTS })}</p>${count ? itemList(entries) : nothing}`,
  );
}

/** @type {(draft: Draft, proposal: Campaign["ProposalResponse"]) => Parameters<typeof itemList>[0][number]} */
function proposalRow(draft, { id, text, topic, unit_name }) {
  const include = () =>
    runMutation(async () => {
      await post("/campaign/proposals/include", { body: { ids: [id], consultation_id: draft.id } });
      return { successMessage: t("draft.added") };
    });
  return {
    title: text,
    description: `${capitalise(topicName(topic))} · ${unit_name}`,
    trailing: draft.statements.length < MAX_STATEMENTS && button(t("draft.include"), include, { ariaContext: text }),
  };
}

/**
 * Starts to load the proposals that wait for the unit, and returns the function that renders its draft.
 * @param {string} unit
 * @param {string | undefined} topic Limits the proposals to one topic.
 */
export function createDraftPage(unit, topic) {
  // The view "waiting" is the unit's inbox. A proposal that is included in a draft stays there until the consultation opens,
  // but with the status "included". Such proposals are hidden below, so a page has room for a full draft's worth of them.
  const limit = PROPOSALS_TO_OFFER + MAX_STATEMENTS;
  const inbox = createPagedResource((cursor) =>
    get("/campaign/proposals", { query: { unit, view: "waiting", topic, limit, cursor } }),
  );
  /** @param {Draft} draft */
  const renderWaiting = (draft) =>
    renderResource(inbox, ({ items, loadMore }) => {
      const includable = items.filter(({ status }) => status === "waiting");
      return includable.length || loadMore
        ? html`${itemList(includable.map((proposal) => proposalRow(draft, proposal)))}${loadMore ? button(t("table.more"), loadMore) : nothing}`
        : emptyState(t("draft.no_proposals"));
    });
  const title = topic ? t("draft.proposals_on", { topic: topicName(topic) }) : t("draft.proposals");
  const allTopics = topic && html`<a href=${currentUrlWith({ topic: null })}>${t("draft.all_topics")}</a>`;
  return (/** @type {Draft} */ draft) =>
    page(
      {
        title: draft.question,
        tabTitle: t("consultations.title"),
        subtitle: t("draft.about"),
        back: { label: t("consultations.title"), href: buildUrl("/consultations") },
        actions:
          draft.statements.length >= MIN_STATEMENTS &&
          button(t("draft.open"), () => openForAnswers(draft), { variant: "primary" }),
        menuItems: [
          button(t("draft.change_question"), () => changeQuestion(draft)),
          button(t("draft.discard"), () => discard(draft), { isDestructive: true }),
        ],
      },
      html`<div class="split">${renderStatementsCard(draft)}${card({ title, actions: allTopics }, renderWaiting(draft))}</div>`,
    );
}
