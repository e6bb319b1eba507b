/** The dialogs that create or change a campaign, write its texts for use online, and set a unit's goal in it. */

/** @import { Fields, Values } from "../../../ui/fields.js" */
import { patch, post, put, remove } from "../../../api/client.js";
import { newId } from "../../../api/requests.js";
import { fetchTopics, renderTopicChoices } from "../../../features/topics.js";
import { today } from "../../../texts/formats.js";
import { diffValues, openFormDialog } from "../../../ui/form.js";
import { html, nothing } from "../../../ui/html.js";
import { runMutation } from "../../../ui/mutation.js";
import { t } from "../texts/index.js";

/** @typedef {Campaign["CampaignResponse"]} Stored */

const METHODS = /** @type {const} */ (["door_knocking", "listen", "mobilise", "petition", "social_media"]);
const TARGET = { type: "number", min: 1, max: 1_000_000_000, isOptional: true };
const DAY = { type: "date", min: "2015-01-01", max: "2099-12-31" };

/**
 * The method, start and target are asked only for a new campaign. Once it has ended, only its name and text can change.
 * @param {Fields} fields
 * @param {string[]} topicChoices The topics to choose from.
 * @param {Stored} [stored]
 */
function renderCampaignFields(fields, topicChoices, stored) {
  const errorMessage = t("campaigns.impersonal");
  const methods = METHODS.map((value) => ({ value, label: t(`campaigns.method.${value}`) }));
  const end = { ...DAY, value: stored?.ends_on, isOptional: true, errorMessage: t("campaigns.invalid_end") };
  const text = { value: stored?.text, maxLength: 2000, isOptional: true, errorMessage, hint: t("campaigns.text_hint") };
  const name = fields.input("name", t("campaigns.name"), { value: stored?.name, maxLength: 200, errorMessage });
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
const changeOf = (values) => ({
  name: values.text("name"),
  ends_on: values.optional("ends_on"),
  text: values.optional("text"),
  topics: values.all("topics"),
});

/**
 * @param {string} campaign_id
 * @param {string} unit
 * @param {number | null} target
 */
const putGoal = (campaign_id, unit, target) =>
  put("/campaign/campaigns/{campaign_id}/goals/{unit}", { path: { campaign_id, unit }, body: { target } });

/** @param {string} campaign_id */
export const deleteCampaign = (campaign_id) => remove("/campaign/campaigns/{campaign_id}", { path: { campaign_id } });

/** @param {string} unit */
export const createCampaign = (unit) =>
  runMutation(async () => {
    const id = newId();
    const topicChoices = await fetchTopics();
    openFormDialog({
      title: t("campaigns.new"),
      fields: (fields) => renderCampaignFields(fields, topicChoices),
      save: async (values) => {
        const method = METHODS.find((knownMethod) => knownMethod === values.text("method")) ?? "door_knocking";
        const body = { id, unit, method, starts_on: values.text("starts_on"), ...changeOf(values) };
        await post("/campaign/campaigns", { body });
        if (values.number("target")) await putGoal(id, unit, values.number("target"));
        return { successMessage: t("campaigns.saved"), undo: () => deleteCampaign(id) };
      },
    });
  });

/** @param {Stored} stored */
export const changeCampaign = (stored) =>
  runMutation(async () => {
    const topicChoices = await fetchTopics();
    const path = { campaign_id: stored.id };
    const before = { name: stored.name, ends_on: stored.ends_on, text: stored.text, topics: stored.topics };
    openFormDialog({
      title: t("campaigns.change_title"),
      fields: (fields) => renderCampaignFields(fields, topicChoices, stored),
      save: async (values) => {
        // The form of an ended campaign lacks these two fields, which must not count as emptied.
        const fixed = stored.ended_on ? { ends_on: stored.ends_on, topics: stored.topics } : {};
        const { changes, earlier } = diffValues(before, { ...changeOf(values), ...fixed });
        await patch("/campaign/campaigns/{campaign_id}", { path, body: changes });
        return {
          successMessage: t("campaigns.saved"),
          undo: () => patch("/campaign/campaigns/{campaign_id}", { path, body: earlier }),
        };
      },
    });
  });

/** @param {Stored} stored */
export function changeOnlineTexts({ id, share_texts, arguments: points }) {
  /** @param {Campaign["CampaignChange"]} body */
  const save = (body) => patch("/campaign/campaigns/{campaign_id}", { path: { campaign_id: id }, body });
  const options = { rows: 6, isOptional: true, hint: t("online.hint"), errorMessage: t("online.invalid") };
  return openFormDialog({
    title: t("online.title"),
    fields: (fields) => html`
      ${fields.textarea("share_texts", t("online.texts"), { ...options, value: share_texts.join("\n\n") })}
      ${fields.textarea("arguments", t("online.arguments"), { ...options, value: points.join("\n\n") })}`,
    save: async (values) => {
      const paragraphs = (/** @type {string} */ name) =>
        values
          .text(name)
          .split(/\s*\n\s*\n\s*/)
          .filter(Boolean);
      await save({ share_texts: paragraphs("share_texts"), arguments: paragraphs("arguments") });
      return { successMessage: t("campaigns.saved"), undo: () => save({ share_texts, arguments: points }) };
    },
  });
}

/**
 * @param {string} campaignId
 * @param {Campaign["CampaignChildResponse"]} progress
 */
export const setGoal = (campaignId, { unit, name, target }) =>
  openFormDialog({
    title: t("campaigns.goal_of", { name }),
    fields: (fields) => fields.input("target", t("campaigns.target_field"), { ...TARGET, value: target }),
    save: async (values) => {
      await putGoal(campaignId, unit, values.number("target") || null);
      return { successMessage: t("campaigns.goal_saved"), undo: () => putGoal(campaignId, unit, target) };
    },
  });
