/** The dialogs that create or change a campaign, write its texts for use online, and set a unit's goal in it. */

/** @import { Fields, Values } from "../../../ui/fields.js" */
/** @import { MutationResult } from "../../../ui/mutation.js" */
import { patch, post, put, remove } from "../../../api/client.js";
import { limits } from "../../../api/limits/campaign.js";
import { fetchTopics, renderTopicChoices } from "../../../features/topics.js";
import { today } from "../../../texts/formats.js";
import { openFormDialog } from "../../../ui/form.js";
import { html, nothing } from "../../../ui/html.js";
import { runMutation } from "../../../ui/mutation.js";
import { withFinalNotice } from "../../../ui/submission.js";
import { buildUrl } from "../../../ui/url.js";
import { t } from "../texts/index.js";

/** @typedef {Campaign["CampaignResponse"]} Stored */

const METHODS = /** @type {const} */ (["door_knocking", "listen", "mobilise", "petition", "social_media"]);
const TARGET = { type: "number", ...limits.CampaignGoalRequest.target, isOptional: true };
const DAY = { type: "date", min: "2015-01-01", max: "2099-12-31" };

/**
 * The method, start and target are asked only for a new campaign. Once it has ended, only its name and text can change.
 * @param {Fields} fields
 * @param {string[]} topicChoices The topics to choose from.
 * @param {Stored} [stored]
 */
function renderCampaignFields(fields, topicChoices, stored) {
  const methods = METHODS.map((value) => ({ value, label: t(`campaigns.method.${value}`) }));
  const end = { ...DAY, value: stored?.ends_on, isOptional: true, errorMessage: t("campaigns.invalid_end") };
  const text = { value: stored?.text, isOptional: true, hint: t("campaigns.text_hint") };
  const name = fields.input("name", t("campaigns.name"), { value: stored?.name });
  if (stored?.ended_on) return html`${name}${fields.textarea("text", t("campaigns.text"), text)}`;
  return html`
    ${name}
    ${stored ? nothing : fields.select("method", t("campaigns.method"), methods)}
    <div class="columns">
      ${stored ? nothing : fields.input("starts_on", t("campaigns.starts_on"), { ...DAY, value: today() })}
      ${fields.input("ends_on", t("campaigns.ends_on"), end)}
    </div>
    ${stored ? nothing : fields.input("target", t("campaigns.target_field"), TARGET)}
    ${fields.textarea("text", t("campaigns.text"), text)}
    ${renderTopicChoices(fields, {
      summary: t("campaigns.limit_topics"),
      label: t("doors.section.topics"),
      hint: t("campaigns.topics_hint"),
      errorMessage: t("topics.too_many"),
      words: topicChoices,
      values: stored?.topics ?? [],
    })}`;
}

/** @param {Values} values */
const readChangeable = (values) => ({
  name: values.text("name"),
  ends_on: values.optional("ends_on"),
  text: values.optional("text"),
  topics: values.all("topics"),
  target: values.number("target") || null,
});

/**
 * What is asked only for a new campaign, and can never be changed.
 * @param {Values} values
 */
const readFixed = (values) => ({
  method: METHODS.find((method) => method === values.text("method")) ?? "door_knocking",
  starts_on: values.text("starts_on"),
});

/** @param {Values} values */
function readOnlineTexts(values) {
  const paragraphs = (/** @type {string} */ name) =>
    values
      .text(name)
      .split(/\s*\n\s*\n\s*/)
      .filter(Boolean);
  return { share_texts: paragraphs("share_texts"), arguments: paragraphs("arguments") };
}

/**
 * @param {string} campaign_id
 * @param {Campaign["CampaignChange"]} changes
 * @param {Campaign["CampaignChange"]} before The server keeps what others have added to these lists, or removed.
 */
function patchCampaign(campaign_id, changes, before) {
  const earlier = { topics: before.topics, share_texts: before.share_texts, arguments: before.arguments };
  return patch("/campaign/campaigns/{campaign_id}", { path: { campaign_id }, body: { ...changes, earlier } });
}

/**
 * @param {string} id
 * @param {(values: Values) => Campaign["CampaignChange"]} toBody
 * @param {Values} values
 * @returns {Promise<MutationResult>}
 */
async function saveChanges(id, toBody, values) {
  const { changes, earlier, replaced } = values.diff(toBody);
  await patchCampaign(id, changes, replaced);
  return { successMessage: t("campaigns.saved"), undo: () => patchCampaign(id, earlier, toBody(values)) };
}

/** @param {string} campaign_id */
export const deleteCampaign = (campaign_id) => remove("/campaign/campaigns/{campaign_id}", { path: { campaign_id } });

/** @param {string} unit */
export const createCampaign = (unit) =>
  runMutation(async () => {
    const topicChoices = await fetchTopics();
    openFormDialog({
      title: t("campaigns.new"),
      limits: limits.NewCampaignRequest,
      fields: (fields) => renderCampaignFields(fields, topicChoices),
      save: async (values) => {
        const { id } = values;
        const body = { id, unit, ...readFixed(values), ...readChangeable(values) };
        await post("/campaign/campaigns", { body });
        const href = buildUrl(`/doors/campaigns/${id}`);
        return { successMessage: t("campaigns.saved"), href, undo: () => deleteCampaign(id) };
      },
      change: async (values, first) => {
        const hasChangedFixed = Object.keys(values.diff(readFixed).changes).length > 0;
        return hasChangedFixed ? withFinalNotice(first) : saveChanges(values.id, readChangeable, values);
      },
    });
  });

/** @param {Stored} stored */
export const changeCampaign = (stored) =>
  runMutation(async () => {
    const topicChoices = await fetchTopics();
    openFormDialog({
      title: t("campaigns.change_title"),
      limits: limits.CampaignChange,
      fields: (fields) => renderCampaignFields(fields, topicChoices, stored),
      change: (values) => saveChanges(stored.id, readChangeable, values),
    });
  });

/** @param {Stored} stored */
export function changeOnlineTexts({ id, share_texts, arguments: points }) {
  const options = { rows: 6, isOptional: true, hint: t("online.hint"), errorMessage: t("online.invalid") };
  return openFormDialog({
    title: t("online.title"),
    fields: (fields) => html`
      ${fields.textarea("share_texts", t("online.texts"), { ...options, value: share_texts.join("\n\n") })}
      ${fields.textarea("arguments", t("online.arguments"), { ...options, value: points.join("\n\n") })}`,
    change: (values) => saveChanges(id, readOnlineTexts, values),
  });
}

/**
 * @param {string} campaign_id
 * @param {Campaign["CampaignChildResponse"]} progress
 */
export function setGoal(campaign_id, { unit, name, target: storedTarget }) {
  /** @param {{target?: number | null}} body */
  async function send({ target }) {
    if (target === undefined) return;
    await put("/campaign/campaigns/{campaign_id}/goals/{unit}", { path: { campaign_id, unit }, body: { target } });
  }
  return openFormDialog({
    title: t("campaigns.goal_of", { name }),
    fields: (fields) => fields.input("target", t("campaigns.target_field"), { ...TARGET, value: storedTarget }),
    change: async (values) => {
      const { changes, earlier } = values.diff((version) => ({ target: version.number("target") || null }));
      await send(changes);
      return { successMessage: t("campaigns.goal_saved"), undo: () => send(earlier) };
    },
  });
}
