/** The form in which a member reports a conversation. Every field has a default, so one tap sends it. */

/** @import { IconName } from "../../types.js" */
/** @import { Fields, Values } from "../../ui/fields.js" */
import { get, getAll, post } from "../../api/client.js";
import { limits } from "../../api/limits/campaign.js";
import { topicOptions } from "../../features/topics.js";
import { addDays, today } from "../../texts/formats.js";
import { openFormDialog } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { icon } from "../../ui/icon.js";
import { button } from "../../ui/layout.js";
import { loadStyles, rerender } from "../../ui/render.js";
import { createStaticResource } from "../../ui/resource.js";
import { t } from "./texts/index.js";

await loadStyles(new URL("forms.css", import.meta.url));

/** @typedef {Campaign["OwnConversation"]["arena"]} Arena */

/** @type {[Arena, IconName][]} */
const ARENAS = [
  ["own_network", "users"],
  ["workplace", "briefcase"],
  ["online", "smartphone"],
  ["neighbourhood", "house"],
  ["door", "door-open"],
  ["phone", "phone"],
  ["member_activity", "calendar-days"],
];
const INITIAL_ARENA_COUNT = 4;
const MAX_DAYS_BACK = 14;
const MAX_PER_DAY = limits.OwnConversationRequest.count.max;
const NO_CHOICE = { value: "", label: "–" };

/** @param {string} id */
export const voidOwnReport = (id) =>
  post("/campaign/me/conversations/{conversation_id}/void", { path: { conversation_id: id }, body: {} });

/** @type {(values: Values, day: string) => Campaign["OwnConversationRequest"]} */
const readReport = (values, day) => ({
  id: values.id,
  arena: /** @type {Arena} */ (values.text("arena")),
  held_on: values.optional("held_on") ?? day,
  count: values.number("count"),
  topics: values.all("topics").filter(Boolean),
  campaign_id: values.optional("campaign_id"),
});

/** @param {Fields} fields */
function renderCountField(fields) {
  const errorMessage = t("own_conversations.too_many", { limit: MAX_PER_DAY });
  const addToCount = (/** @type {number} */ step) =>
    fields.set("count", Math.min(Math.max(Math.round(fields.values.number("count")) + step, 1), MAX_PER_DAY));
  const options = { isIconOnly: true, isRepeatable: true };
  return html`<div class="how-many">
    ${button(t("own_conversations.fewer"), () => addToCount(-1), { ...options, icon: "minus" })}
    ${fields.input("count", t("own_conversations.how_many"), { type: "number", value: 1, errorMessage })}
    ${button(t("own_conversations.more"), () => addToCount(1), { ...options, icon: "plus" })}
  </div>`;
}

/** @type {(fields: Fields, campaigns: Campaign["OwnCampaign"][]) => unknown} */
function renderOnlineFields(fields, campaigns) {
  const choices = [NO_CHOICE, ...campaigns.map(({ id, name }) => ({ value: id, label: name }))];
  const options = { isOptional: true, errorMessage: t("own_conversations.other_campaign") };
  return html`<p class="soft">${t("online.what_counts")}</p>
    ${campaigns.length ? fields.select("campaign_id", t("own_conversations.campaign"), choices, options) : nothing}`;
}

function openReport() {
  const day = today();
  const topics = createStaticResource(async () => {
    const all = await getAll("/campaign/me/conversation-topics", {});
    return topicOptions(
      all.filter((listedTopic) => !listedTopic.alias_of && !listedTopic.retired).map((listedTopic) => listedTopic.word),
    );
  });
  const campaigns = createStaticResource(() => get("/campaign/me/campaigns", {}));
  /** Whether the member has asked for all the arenas, and for the choice of a day. */
  let showsAll = false;

  /** @param {Fields} fields */
  function renderArenaField(fields) {
    const choices = (showsAll ? ARENAS : ARENAS.slice(0, INITIAL_ARENA_COUNT)).map(([value, name]) => ({
      value,
      label: html`${icon(name)}${t(`own_conversations.arena.${value}`)}`,
    }));
    return html`<div class="tiles">
      ${fields.choices("arena", t("own_conversations.where"), choices, { value: "own_network" })}</div>`;
  }

  /** @param {Fields} fields */
  function renderDayField(fields) {
    const options = { type: "date", value: day, min: addDays(day, -MAX_DAYS_BACK), max: day };
    if (showsAll) return fields.input("held_on", t("own_conversations.day"), options);
    const showAll = () => {
      showsAll = true;
      rerender();
      document.getElementById(fields.idOf("arena"))?.focus();
    };
    return button(t("own_conversations.elsewhere"), showAll, { variant: "tertiary" });
  }

  const topicFieldOptions = { isOptional: true, hint: t("own_conversations.topic_hint") };
  return openFormDialog({
    title: t("own_conversations.report"),
    submitLabel: t("own_conversations.send"),
    limits: limits.OwnConversationRequest,
    // The topics' field does not wait for its choices, since the button below it must not move under a finger.
    fields: (fields) => html`${renderArenaField(fields)}
      ${fields.values.text("arena") === "online" ? renderOnlineFields(fields, campaigns.value?.items ?? []) : nothing}
      ${renderCountField(fields)}
      ${fields.select("topics", t("own_conversations.topic"), [NO_CHOICE, ...(topics.value ?? [])], topicFieldOptions)}
      ${renderDayField(fields)}`,
    async save(values) {
      const { count, unit_name: unit } = await post("/campaign/me/conversations", { body: readReport(values, day) });
      return { successMessage: t("own_conversations.reported", { count, unit }), undo: () => voidOwnReport(values.id) };
    },
  });
}

/**
 * The button that opens the form. Only confirmed members can report, but the button also shows if the member's
 * details failed to load, because reporting works while the register is down.
 * @param {{value: Membership["MeResponse"] | undefined, error: unknown}} meResource
 */
export function renderOwnReportButton({ value: me, error }, isMain = true) {
  const mayReport = me ? Boolean(me.confirmed_at) : Boolean(error);
  if (!mayReport) return nothing;
  const variant = isMain ? "primary" : "secondary";
  return html`<div class="main-action">${button(t("own_conversations.report"), openReport, { variant, icon: "messages-square" })}</div>`;
}
