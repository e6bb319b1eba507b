/** The dialog in which an officer reports conversations, or corrects a report. */

/** @import { Fields, Values } from "../../../ui/fields.js" */
import { getAll, post } from "../../../api/client.js";
import { newId } from "../../../api/requests.js";
import { getUnit } from "../../../api/session.js";
import { fetchTopics, renderTopicChoices } from "../../../features/topics.js";
import { today } from "../../../texts/formats.js";
import { openFormDialog } from "../../../ui/form.js";
import { html, nothing } from "../../../ui/html.js";
import { button } from "../../../ui/layout.js";
import { runMutation } from "../../../ui/mutation.js";
import { rerender } from "../../../ui/render.js";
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
    const id = newId();
    openFormDialog({
      title: t(draft.id ? "reports.correct_title" : "reports.add"),
      fields: (fields) => renderReportFields(fields, draft, choices),
      save: (values) => save(id, draft, values),
    });
  });

/**
 * @param {Fields} fields
 * @param {Draft} draft
 * @param {Choices} choices
 */
function renderReportFields(fields, draft, { topics, campaigns, workplaces }) {
  // The day, the arena and the campaign decide what other fields offer, so a change is stored in the draft at once.
  const storeInDraft = (/** @type {keyof Draft} */ name) => (/** @type {string} */ value) => {
    Object.assign(draft, { [name]: value });
    rerender();
  };
  /** @type {(name: "workplace" | "campaign_id", label: string, all: {value: string, label: string}[]) => unknown} */
  const renderOptionalSelect = (name, label, all) => {
    const options = { value: draft[name], isOptional: true, onChange: storeInDraft(name) };
    return all.length ? fields.select(name, label, [{ value: "", label: "–" }, ...all], options) : nothing;
  };
  const day = draft.held_on ?? "";
  const running = campaigns.filter(({ starts_on, ends_on, ended_on }) => {
    const lastDay = ended_on ?? ends_on;
    return starts_on <= day && (!lastDay || day <= lastDay);
  });
  const arenas = ARENAS.map((value) => ({ value, label: t(`goals.name.${value}`) }));
  // A report can name a workplace of another unit, so the draft's workplace is added to the unit's own.
  const names = new Set([...workplaces.map(({ name }) => name), ...(draft.workplace ? [draft.workplace] : [])]);
  const places = draft.arena === "workplace" ? [...names].map((name) => ({ value: name, label: name })) : [];
  const campaignTopics = running.find((campaign) => campaign.id === draft.campaign_id)?.topics;
  const dayOptions = { type: "date", value: day, min: "2015-01-01", max: today(), onChange: storeInDraft("held_on") };
  return html`
    <div class="columns">
      ${fields.input("count", t("reports.count"), { type: "number", min: 1, max: 500, value: draft.count })}
      ${fields.input("held_on", t("reports.day"), dayOptions)}
    </div>
    ${fields.select("arena", t("reports.arena"), arenas, { value: draft.arena, onChange: storeInDraft("arena") })}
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

/**
 * @param {string} id The id of the new report. A correction is a new report too, which replaces `draft.id`.
 * @param {Draft} draft
 * @param {Values} values
 */
async function save(id, draft, values) {
  const body = {
    id,
    unit: draft.unit,
    arena: draft.arena ?? "neighbourhood",
    held_on: values.text("held_on"),
    count: values.number("count"),
    workplace: values.optional("workplace"),
    campaign_id: values.optional("campaign_id"),
    logged_by: draft.logged_by ?? null,
    topics: values.all("topics"),
  };
  if (draft.id) {
    await post("/campaign/conversations/{conversation_id}/correct", { path: { conversation_id: draft.id }, body });
    return { successMessage: t("reports.corrected") };
  }
  await post("/campaign/conversations", { body });
  return { successMessage: t("reports.added", { count: body.count }), undo: () => voidReport(id) };
}

/** @param {string} conversation_id */
export const voidReport = (conversation_id) =>
  post("/campaign/conversations/{conversation_id}/void", { path: { conversation_id }, body: { reason: "mistake" } });
