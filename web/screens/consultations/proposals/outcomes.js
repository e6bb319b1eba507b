/**
 * The dialogs in which an officer handles one proposal, or several at once.
 *
 * Proposals that say the same can be joined. One is then the original, and the others are its duplicates, which the inbox
 * lists under it. The server applies a request to the proposals in `ids` and also to their duplicates, so answering an
 * original answers them all. Only deletion is limited to the proposals in `ids`.
 */

/** @import { Unit } from "../../../types.js" */
/** @import { Proposal } from "../../../features/proposals/views.js" */
/** @import { ErrorFormatter } from "../../../ui/errors.js" */
/** @import { Values } from "../../../ui/fields.js" */
import { getAll, post } from "../../../api/client.js";
import { limits } from "../../../api/limits/campaign.js";
import { getUnit } from "../../../api/session.js";
import { nameOfUnit } from "../../../features/consultations/views.js";
import { fetchTopics, topicOptions } from "../../../features/topics.js";
import { openDialog } from "../../../ui/dialog.js";
import { Form, openFormDialog } from "../../../ui/form.js";
import { html, nothing } from "../../../ui/html.js";
import { confirmAndMutate, runMutation } from "../../../ui/mutation.js";
import { createStaticResource, renderResource } from "../../../ui/resource.js";
import { buildUrl } from "../../../ui/url.js";
import { t } from "../texts/index.js";

/** The choice of a new draft, among the ids of the existing drafts. */
const NEW_DRAFT = "new";

/** @param {{id: string}[]} proposals */
const idsOf = (proposals) => proposals.map(({ id }) => id);

/** @param {Proposal[]} proposals */
const renderQuote = (proposals) =>
  html`<ul class="quoted-proposals" tabindex="0">${proposals.map(({ text }) => html`<li>${text}</li>`)}</ul>`;

/**
 * An author or another officer may have deleted a proposal meanwhile.
 * @type {ErrorFormatter}
 */
const formatGoneError = ({ errors }) => ("ids" in errors ? t("proposals.gone") : undefined);

/** @type {(proposals: Proposal[], kind: "answer" | "decline") => unknown} */
export function replyToProposals(proposals, kind) {
  const textOptions = {
    ...limits.ProposalAnswerRequest.text,
    rows: 5,
    hint: t("proposals.answer_hint"),
  };
  return openFormDialog({
    title: t(`proposals.${kind}`),
    submitLabel: t(`proposals.${kind}.submit`),
    formatError: formatGoneError,
    fields: (fields) =>
      html`${renderQuote(proposals)}${fields.textarea("text", t(`proposals.${kind}.text`), textOptions)}`,
    save: async (values) => {
      const body = { ids: idsOf(proposals), text: values.text("text"), is_declined: kind === "decline" };
      const { count } = await post("/campaign/proposals/answer", { body });
      return { successMessage: t(`proposals.${kind}.done`, { count }) };
    },
  });
}

/**
 * Hands the proposals to a higher unit, which is the nearest one at first.
 * @type {(proposals: Proposal[], unit: Unit) => unknown}
 */
export function passUp(proposals, unit) {
  const above = createStaticResource(async () => {
    const units = await Promise.all((await getUnit(unit.code)).ancestors.map(getUnit));
    return units.map(({ code, name }) => ({ value: code, label: nameOfUnit(code, name) }));
  });
  const form = new Form({
    submitLabel: t("proposals.pass"),
    formatError: formatGoneError,
    fields: (fields) => {
      const options = { value: above.value?.[0]?.value, hint: t("proposals.pass.hint") };
      return html`${renderQuote(proposals)}${fields.choices("to_unit", t("proposals.pass.to"), above.value ?? [], options)}`;
    },
    save: async (values) => {
      const body = { ids: idsOf(proposals), to_unit: values.text("to_unit") };
      const { count } = await post("/campaign/proposals/pass", { body });
      return { successMessage: t("proposals.pass.done", { count }) };
    },
  });
  return openDialog(t("proposals.pass"), (close) => renderResource(above, () => form.render(close)));
}

/**
 * Adds the proposals as statements to one of the unit's draft consultations, or to a new one. A single proposal can be reworded.
 * @type {(proposals: Proposal[], unit: Unit) => unknown}
 */
export function includeInConsultation(proposals, unit) {
  const single = proposals.length === 1 ? proposals[0] : undefined;
  const drafts = createStaticResource(async () => {
    const all = await getAll("/campaign/consultations", { query: { unit: unit.code, status: "draft" } });
    return all.filter((draft) => draft.unit === unit.code).map((draft) => ({ value: draft.id, label: draft.question }));
  });
  /** @type {(values: Values) => string} */
  const chosenDraft = (values) => values.optional("consultation_id") ?? NEW_DRAFT;
  const questionOptions = { hint: t("proposals.include.question_hint") };
  const wordingOptions = { value: single?.text, hint: t("proposals.include.wording_hint") };
  const refused = t("proposals.include.refused");
  const form = new Form({
    submitLabel: t("proposals.include.submit"),
    limits: limits.ProposalDraftRequest,
    formatError: (error) => ("text" in error.errors ? refused : formatGoneError(error)),
    fields: (fields) => {
      const choices = [...(drafts.value ?? []), { value: NEW_DRAFT, label: t("proposals.include.new") }];
      return html`${single ? fields.textarea("text", t("proposals.include.wording"), wordingOptions) : renderQuote(proposals)}
        ${choices.length > 1 ? fields.choices("consultation_id", t("proposals.include.draft"), choices, { value: choices[0]?.value }) : nothing}
        ${chosenDraft(fields.values) === NEW_DRAFT ? fields.input("question", t("proposals.include.question"), questionOptions) : nothing}
        <p class="soft">${t("proposals.include.about")}</p>`;
    },
    save: async (values) => {
      const isNew = chosenDraft(values) === NEW_DRAFT;
      const id = isNew ? values.id : chosenDraft(values);
      const included = { ids: idsOf(proposals), text: values.optional("text") };
      const newDraft = { id, unit: unit.code, question: values.text("question") };
      const { count } = isNew
        ? await post("/campaign/proposals/draft", { body: { ...included, ...newDraft } })
        : await post("/campaign/proposals/include", { body: { ...included, consultation_id: id } });
      return { successMessage: t("proposals.include.done", { count }), href: buildUrl(`/consultations/${id}`) };
    },
  });
  return openDialog(t("proposals.include"), (close) => renderResource(drafts, () => form.render(close)));
}

/**
 * Makes the proposals duplicates of an original. If the original is among them, it stays an original.
 * @param {Pick<Proposal, "id">[]} proposals
 * @param {string} original_id
 */
const joinTo = (proposals, original_id) =>
  post("/campaign/proposals/join", { body: { ids: idsOf(proposals), original_id } });

/**
 * Makes an original's duplicates separate proposals again. The request names only the original, since that includes them.
 * @param {string} originalId
 */
const separateFrom = (originalId) =>
  post("/campaign/proposals/join", { body: { ids: [originalId], original_id: null } });

/**
 * Makes one of the proposals the original, and the others its duplicates.
 * @param {Proposal[]} proposals
 */
export function joinDuplicates(proposals) {
  const choices = proposals.map(({ id, text }) => ({ value: id, label: text }));
  const options = { value: choices[0]?.value, hint: t("proposals.join.hint") };
  return openFormDialog({
    title: t("proposals.join"),
    submitLabel: t("proposals.join.submit"),
    formatError: formatGoneError,
    fields: (fields) => fields.choices("original_id", t("proposals.join.original"), choices, options),
    change: async (values) => {
      await joinTo(proposals, values.text("original_id"));
      return { successMessage: t("proposals.join.done") };
    },
  });
}

/** @param {Proposal} original */
export const separateDuplicates = ({ id, duplicates }) =>
  runMutation(async () => {
    await separateFrom(id);
    return { successMessage: t("proposals.separate.done"), undo: () => joinTo(duplicates, id) };
  }, formatGoneError);

/** @param {Proposal[]} proposals */
export function deleteProposals(proposals) {
  const title = t("proposals.delete_title", { count: proposals.length });
  const change = async () => {
    const { count } = await post("/campaign/proposals/delete", { body: { ids: idsOf(proposals) } });
    return { successMessage: t("proposals.deleted", { count }) };
  };
  return confirmAndMutate(
    { title, message: t("proposals.delete_about"), confirmLabel: t("proposals.delete") },
    change,
    formatGoneError,
  );
}

/** @param {Proposal} proposal */
export function chooseProposalTopic(proposal) {
  const topics = createStaticResource(async () => [{ value: "", label: "–" }, ...topicOptions(await fetchTopics())]);
  const form = new Form({
    formatError: formatGoneError,
    fields: (fields) =>
      html`${renderQuote([proposal])}${fields.select("topic", t("proposals.topic"), topics.value ?? [], { value: proposal.topic })}`,
    change: async (values) => {
      const { changes } = values.diff(({ text }) => ({ topic: text("topic") }));
      if (!changes.topic) return;
      await post("/campaign/proposals/classify", { body: { ids: [proposal.id], topic: changes.topic } });
      return { successMessage: t("proposals.topic_saved"), rowId: proposal.id };
    },
  });
  return openDialog(t("proposals.choose_topic"), (close) => renderResource(topics, () => form.render(close)));
}
