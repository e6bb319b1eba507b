/** The dialogs in which an officer handles one proposal, or several at once. */

/** @import { Unit } from "../../../types.js" */
/** @import { Proposal } from "../../../subjects/proposals/views.js" */
import { getAll, post } from "../../../api/client.js";
import { newId } from "../../../api/requests.js";
import { getUnit } from "../../../api/session.js";
import { addressOf } from "../../../parts/address.js";
import { openDialog } from "../../../parts/dialog.js";
import { redraw } from "../../../parts/drawing.js";
import { Form, openForm } from "../../../parts/form.js";
import { html, nothing } from "../../../parts/html.js";
import { loadOnce, part } from "../../../parts/loading.js";
import { act, askAndAct } from "../../../parts/notice.js";
import { nameOfUnit } from "../../../subjects/consultations/views.js";
import { MAX_LENGTH } from "../../../subjects/proposals/form.js";
import { readTopics, topicOptions } from "../../../subjects/topics.js";
import { t } from "../texts/index.js";

/** @param {{id: string}[]} proposals */
const idsOf = (proposals) => proposals.map(({ id }) => id);

/** @param {Proposal[]} proposals */
const quote = (proposals) =>
  html`<ul class="quoted-proposals" tabindex="0">${proposals.map(({ text }) => html`<li>${text}</li>`)}</ul>`;

/** An author or another officer may have deleted a proposal meanwhile. @type {import("../../../parts/errors.js").Explain} */
const explain = ({ errors }) => ("ids" in errors ? t("proposals.gone") : undefined);

/** @type {(proposals: Proposal[], kind: "answer" | "decline") => unknown} */
export function answer(proposals, kind) {
  const text = { rows: 5, maxLength: 2000, hint: t("proposals.answer_hint"), invalid: t("consultations.impersonal") };
  return openForm({
    title: t(`proposals.${kind}`),
    submit: t(`proposals.${kind}.submit`),
    explain,
    fields: (fields) => html`${quote(proposals)}${fields.textarea("text", t(`proposals.${kind}.text`), text)}`,
    save: async (values) => {
      const body = { ids: idsOf(proposals), text: values.text("text"), is_declined: kind === "decline" };
      const { count } = await post("/campaign/proposals/answer", { body });
      return { done: t(`proposals.${kind}.done`, { count }) };
    },
  });
}

/** Hands the proposals to a higher unit, which is the nearest one at first. @type {(proposals: Proposal[], unit: Unit) => unknown} */
export function passUp(proposals, unit) {
  const above = loadOnce(async () => {
    const units = await Promise.all((await getUnit(unit.code)).ancestors.map(getUnit));
    return units.map(({ code, name }) => ({ value: code, label: nameOfUnit(code, name) }));
  });
  const form = new Form({
    submit: t("proposals.pass"),
    explain,
    fields: (fields) => {
      const options = { value: above.value?.[0]?.value, hint: t("proposals.pass.hint") };
      return html`${quote(proposals)}${fields.choices("to_unit", t("proposals.pass.to"), above.value ?? [], options)}`;
    },
    save: async (values) => {
      const body = { ids: idsOf(proposals), to_unit: values.text("to_unit") };
      const { count } = await post("/campaign/proposals/pass", { body });
      return { done: t("proposals.pass.done", { count }) };
    },
  });
  return openDialog(t("proposals.pass"), (close) => part(above, () => form.view(close)));
}

/**
 * Adds the proposals as statements to one of the unit's draft consultations, or to a new one. A single proposal can be reworded.
 * @type {(proposals: Proposal[], unit: Unit) => unknown}
 */
export function include(proposals, unit) {
  const newDraftId = newId();
  const single = proposals.length === 1 ? proposals[0] : undefined;
  const drafts = loadOnce(async () => {
    const all = await getAll("/campaign/consultations", { query: { unit: unit.code, status: "draft" } });
    return all.filter((draft) => draft.unit === unit.code).map((draft) => ({ value: draft.id, label: draft.question }));
  });
  /** Until the officer chooses, the first draft is used, or a new one if there is none. @type {string | undefined} */
  let chosenId;
  const draftId = () => chosenId || drafts.value?.[0]?.value || newDraftId;
  const isNewDraft = () => draftId() === newDraftId;
  const onChange = (/** @type {string} */ value) => {
    chosenId = value;
    redraw();
  };
  const question = {
    maxLength: 500,
    hint: t("proposals.include.question_hint"),
    invalid: t("consultations.impersonal"),
  };
  const wording = { value: single?.text, maxLength: MAX_LENGTH, hint: t("proposals.include.wording_hint") };
  const refused = t("proposals.include.refused");
  const form = new Form({
    submit: t("proposals.include.submit"),
    explain: (error) => ("text" in error.errors ? refused : explain(error)),
    fields: (fields) => {
      const choices = [...(drafts.value ?? []), { value: newDraftId, label: t("proposals.include.new") }];
      return html`${single ? fields.textarea("text", t("proposals.include.wording"), wording) : quote(proposals)}
        ${choices.length > 1 ? fields.choices("consultation_id", t("proposals.include.draft"), choices, { value: draftId(), onChange }) : nothing}
        ${isNewDraft() ? fields.input("question", t("proposals.include.question"), question) : nothing}
        <p class="soft">${t("proposals.include.about")}</p>`;
    },
    save: async (values) => {
      const consultation_id = draftId();
      if (isNewDraft())
        await post("/campaign/consultations", {
          body: { id: newDraftId, unit: unit.code, question: values.text("question") },
        });
      const body = { ids: idsOf(proposals), consultation_id, text: values.optional("text") };
      const { count } = await post("/campaign/proposals/include", { body });
      return { done: t("proposals.include.done", { count }), address: addressOf(`/consultations/${consultation_id}`) };
    },
  });
  return openDialog(t("proposals.include"), (close) => part(drafts, () => form.view(close)));
}

/** Marks proposals as duplicates of an original. Null makes them separate again. @type {(ids: string[], original_id: string | null) => Promise<unknown>} */
const setOriginal = (ids, original_id) => post("/campaign/proposals/join", { body: { ids, original_id } });

/** Makes one of the proposals the original, and the others its duplicates. @param {Proposal[]} proposals */
export function join(proposals) {
  const choices = proposals.map(({ id, text }) => ({ value: id, label: text }));
  const options = { value: choices[0]?.value, hint: t("proposals.join.hint") };
  return openForm({
    title: t("proposals.join"),
    submit: t("proposals.join.submit"),
    explain,
    fields: (fields) => fields.choices("original_id", t("proposals.join.original"), choices, options),
    save: async (values) => {
      await setOriginal(idsOf(proposals), values.text("original_id"));
      return { done: t("proposals.join.done") };
    },
  });
}

/** Releases all duplicates of an original. @param {Proposal} proposal */
export const separate = ({ id, duplicates }) =>
  act(async () => {
    await setOriginal([id], null);
    return { done: t("proposals.separate.done"), undo: () => setOriginal(idsOf(duplicates), id) };
  }, explain);

/** @param {Proposal[]} proposals */
export function deleteAll(proposals) {
  const title = t("proposals.delete_title", { count: proposals.length });
  const change = async () => {
    const { count } = await post("/campaign/proposals/delete", { body: { ids: idsOf(proposals) } });
    return { done: t("proposals.deleted", { count }) };
  };
  return askAndAct({ title, consequence: t("proposals.delete_about"), action: t("proposals.delete") }, change, explain);
}

/** @param {Proposal} proposal */
export function chooseTopic(proposal) {
  const topics = loadOnce(async () => [{ value: "", label: "–" }, ...topicOptions(await readTopics())]);
  const form = new Form({
    explain,
    fields: (fields) =>
      html`${quote([proposal])}${fields.select("topic", t("proposals.topic"), topics.value ?? [], { value: proposal.topic })}`,
    save: async (values) => {
      await post("/campaign/proposals/classify", { body: { ids: [proposal.id], topic: values.text("topic") } });
      return { done: t("proposals.topic_saved"), rowId: proposal.id };
    },
  });
  return openDialog(t("proposals.choose_topic"), (close) => part(topics, () => form.view(close)));
}
