/** The dialog in which an officer reports conversations, or corrects a report. */

/** @import { Fields, Values } from "../../../ui/fields.js" */
/** @import { MutationResult } from "../../../ui/mutation.js" */
import { getAll, post } from "../../../api/client.js";
import { limits } from "../../../api/limits/campaign.js";
import { getUnit } from "../../../api/session.js";
import { fetchTopics, renderTopicChoices } from "../../../features/topics.js";
import { today } from "../../../texts/formats.js";
import { openFormDialog } from "../../../ui/form.js";
import { html, nothing } from "../../../ui/html.js";
import { button } from "../../../ui/layout.js";
import { runMutation } from "../../../ui/mutation.js";
import { t } from "../texts/index.js";

/** @typedef {Campaign["ConversationResponse"]} Report */
/**
 * A draft with an id corrects that report.
 * @typedef {Partial<Report> & {unit: string}} Draft
 */
/** @typedef {Awaited<ReturnType<typeof fetchChoices>>} Choices */

const ARENAS = /** @type {const} */ ([
  "workplace",
  "neighbourhood",
  "door",
  "phone",
  "online",
  "member_activity",
  "own_network",
]);

/** @param {string} unit */
async function fetchChoices(unit) {
  const query = { unit };
  const [topics, campaigns, workplaces, { ancestors }] = await Promise.all([
    fetchTopics(),
    getAll("/campaign/campaigns", { query }),
    getAll("/campaign/workplaces", { query }),
    getUnit(unit),
  ]);
  return {
    topics,
    workplaces,
    campaigns: campaigns.filter((campaign) => [unit, ...ancestors].includes(campaign.unit)),
  };
}

/** @param {Draft} preset */
export const renderAddReportButton = (preset) =>
  button(t("reports.add"), () => openReportForm(preset), { icon: "plus", variant: "primary" });

/** @param {Draft} preset */
export const openReportForm = (preset) =>
  runMutation(async () => {
    const choices = await fetchChoices(preset.unit);
    /** @type {Draft} */
    const draft = { arena: "neighbourhood", held_on: today(), ...preset };
    openFormDialog({
      title: t(draft.id ? "reports.correct_title" : "reports.add"),
      limits: limits.ConversationRequest,
      fields: (fields) => renderReportFields(fields, draft, choices),
      save: (values) => (draft.id ? correctReport(draft.id, draft, values) : addReport(draft, values)),
      change: (values, first) => replaceFirst(first?.stored, draft, values),
    });
  });

/**
 * @param {Fields} fields
 * @param {Draft} draft
 * @param {Choices} choices
 */
function renderReportFields(fields, draft, { topics, campaigns, workplaces }) {
  /** @type {(name: "workplace" | "campaign_id", label: string, all: {value: string, label: string}[]) => unknown} */
  const renderOptionalSelect = (name, label, all) => {
    const options = { value: draft[name], isOptional: true };
    return all.length ? fields.select(name, label, [{ value: "", label: "–" }, ...all], options) : nothing;
  };
  // The day, the arena and the campaign decide what other fields offer. They have no values before they are rendered.
  const { values } = fields;
  const chosen = (/** @type {"held_on" | "arena" | "campaign_id"} */ name) => values.get(name) ?? draft[name];
  const day = chosen("held_on");
  const running = campaigns.filter(({ starts_on, ends_on, ended_on }) => {
    const lastDay = ended_on ?? ends_on;
    return starts_on <= day && (!lastDay || day <= lastDay);
  });
  const arenas = ARENAS.map((value) => ({ value, label: t(`goals.name.${value}`) }));
  // A report can name a workplace of another unit, so the draft's workplace is added to the unit's own.
  const names = new Set([...workplaces.map(({ name }) => name), ...(draft.workplace ? [draft.workplace] : [])]);
  const places = chosen("arena") === "workplace" ? [...names].map((name) => ({ value: name, label: name })) : [];
  const campaignTopics = running.find((campaign) => campaign.id === chosen("campaign_id"))?.topics;
  const dayOptions = { type: "date", value: draft.held_on, min: "2015-01-01", max: today() };
  return html`
    <div class="columns">
      ${fields.input("count", t("reports.count"), { type: "number", value: draft.count })}
      ${fields.input("held_on", t("reports.day"), dayOptions)}
    </div>
    ${fields.select("arena", t("reports.arena"), arenas, { value: draft.arena })}
    ${renderOptionalSelect("workplace", t("workplaces.workplace"), places)}
    ${renderOptionalSelect(
      "campaign_id",
      t("campaigns.campaign"),
      running.map(({ id, name }) => ({ value: id, label: name })),
    )}
    ${renderTopicChoices(fields, {
      summary: t(draft.id ? "reports.topics_again" : "reports.choose_topics"),
      label: t("reports.topics"),
      hint: t("reports.topics_hint"),
      errorMessage: t("topics.too_many"),
      words: campaignTopics?.length ? campaignTopics : topics,
      values: [],
    })}`;
}

/** @type {(draft: Draft, values: Values) => Omit<Campaign["CorrectionRequest"], "id"> & {count: number}} */
const readReport = (draft, values) => ({
  unit: draft.unit,
  arena: ARENAS.find((arena) => arena === values.text("arena")) ?? "neighbourhood",
  held_on: values.text("held_on"),
  count: values.number("count"),
  workplace: values.optional("workplace"),
  campaign_id: values.optional("campaign_id"),
  logged_by: draft.logged_by ?? null,
  topics: values.all("topics"),
});

/** @type {(draft: Draft, values: Values) => Promise<MutationResult>} */
async function addReport(draft, values) {
  const body = { ...readReport(draft, values), id: values.id };
  await post("/campaign/conversations", { body });
  const stored = { id: body.id };
  return { successMessage: t("reports.added", { count: body.count }), undo: () => voidReport(stored.id), stored };
}

/**
 * A correction is a new report, which replaces the one with `conversation_id`.
 * @type {(conversation_id: string, draft: Draft, values: Values) => Promise<MutationResult>}
 */
async function correctReport(conversation_id, draft, values) {
  const body = { ...readReport(draft, values), id: values.idFor(`correction of ${conversation_id}`) };
  await post("/campaign/conversations/{conversation_id}/correct", { path: { conversation_id }, body });
  return { successMessage: t("reports.corrected"), stored: { id: body.id } };
}

/**
 * Corrects the report that this form has stored, and points `stored` at the correction, which the undo then voids.
 * @type {(stored: {id: string}, draft: Draft, values: Values) => Promise<MutationResult>}
 */
async function replaceFirst(stored, draft, values) {
  const result = await correctReport(stored.id, draft, values);
  stored.id = result.stored.id;
  const successMessage = draft.id ? result.successMessage : t("reports.added", { count: values.number("count") });
  return { successMessage, stored };
}

/** @param {string} conversation_id */
export const voidReport = (conversation_id) =>
  post("/campaign/conversations/{conversation_id}/void", { path: { conversation_id }, body: { reason: "mistake" } });
