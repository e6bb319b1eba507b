/**
 * A connected system's webhook: where its events go, and whether they arrive. `name` is always the connection's name.
 * A source is a service that publishes events, and the webhook has a Feed, the state of delivery, for each of its sources.
 */

/** @import { Fields, Values } from "../../ui/fields.js" */
/** @import { MutationResult } from "../../ui/mutation.js" */
/** @import { OwnerNames } from "./owners.js" */
import { lookUp, post, put, remove } from "../../api/client.js";
import { limits } from "../../api/limits/access.js";
import { randomId } from "../../api/requests.js";
import { formatInstant } from "../../texts/formats.js";
import { openDialog } from "../../ui/dialog.js";
import { ValidationError } from "../../ui/errors.js";
import { openFormDialog } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { button, descriptionList, itemList, tag } from "../../ui/layout.js";
import { confirmAndMutate, runMutation } from "../../ui/mutation.js";
import { copyable } from "../../ui/share.js";
import { ownerOf, renderSuspensionNotice } from "./owners.js";
import { t } from "./texts/index.js";

/** @typedef {Access["WebhookResponse"]} Webhook */
/** @typedef {Access["FeedDelivery"]} Feed */
/** @typedef {() => Webhook | undefined} FindWebhook Returns the latest data, so that an open form can show newer values. */

/** @type {Feed["source"][]} */
const SOURCES = ["membership", "campaign", "training", "metrics"];
/** For how long the old secret is still used beside a new one. */
const OVERLAP_SECONDS = 7 * 86400;
const CLOUD_EVENTS = "application/cloudevents+json";

/**
 * Returns what the webhook gets from a source: `["membership"]` for all of its events, or single types such as
 * `["membership.member_joined.v1"]`, which only the operator, who hosts the installation, can choose.
 * @param {Webhook | undefined} webhook
 * @param {string} source
 */
const eventsOf = (webhook, source) => webhook?.events.filter((event) => event.split(".")[0] === source) ?? [];

/**
 * @param {string} name
 * @param {string} secret
 */
function showSecret(name, secret) {
  return openDialog(
    t("webhook.secret_of", { name }),
    (close) => html`
      <p>${t("webhook.secret_about")}</p>
      ${copyable(secret, t("webhook.secret"), t("connections.copy"))}
      <p class="soft">${t("webhook.for_developer")}</p>
      <div class="buttons">${button(t("webhook.copied"), () => close(), { variant: "primary" })}</div>`,
  );
}

/**
 * Returns the part of the request about the extra HTTP header that each delivery has. The form never shows the stored
 * value, so the same name with an empty value keeps the header, and emptying both fields removes it.
 * @param {Values} values
 */
function headerChange(values) {
  const headerName = values.text("header_name");
  const value = values.text("header_value");
  const { changes } = values.diff((from) => ({ name: from.text("header_name") }));
  const isUnchanged = !value && changes.name === undefined;
  if (isUnchanged) return {};
  const isRemoved = !value && !headerName;
  return { header: isRemoved ? null : { name: headerName, value } };
}

/** @type {(values: Values) => Pick<Access["WebhookEdit"], "content_type">} */
const contentTypeOf = (values) => ({
  content_type: values.isChecked("is_cloud_events") ? CLOUD_EVENTS : "application/json",
});

/** @type {(fields: Fields, webhook: Webhook | undefined) => unknown} */
function renderFields(fields, webhook) {
  const choices = SOURCES.map((source) => ({ value: source, label: t(`webhook.source.${source}`) }));
  const checked = SOURCES.filter((source) => eventsOf(webhook, source).length);
  const header = limits.SecretHeader;
  return html`
    ${fields.input("url", t("webhook.url"), { type: "url", value: webhook?.url, hint: t("webhook.url_hint"), errorMessage: t("webhook.url_invalid") })}
    ${fields.choices("events", t("webhook.events"), choices, { values: checked, hint: t("webhook.events_hint") })}
    ${fields.input("header_name", t("webhook.header_name"), { ...header.name, value: webhook?.header_name, isOptional: true, hint: t("webhook.header_name_hint"), errorMessage: t("webhook.header_name_invalid"), apiNames: ["header.name"] })}
    ${fields.input("header_value", t("webhook.header_value"), { ...header.value, isOptional: true, hint: t(webhook?.header_name ? "webhook.header_kept" : "webhook.header_value_hint"), errorMessage: t("webhook.header_value_invalid"), apiNames: ["header", "header.value"] })}
    ${fields.checkbox("is_cloud_events", t("webhook.cloud_events"), { value: webhook?.content_type === CLOUD_EVENTS, hint: t("webhook.cloud_events_hint") })}`;
}

/**
 * Returns the URL and the events. A source that stays checked keeps its event types, and a newly checked one gets all.
 * @type {(values: Values, webhook: Webhook | undefined) => Pick<Access["WebhookEdit"], "url" | "events">}
 */
function deliveryOf(values, webhook) {
  const events = values.all("events").flatMap((source) => {
    const chosen = eventsOf(webhook, source);
    return chosen.length ? chosen : [source];
  });
  return { url: values.text("url"), events: /** @type {Access["WebhookEdit"]["events"]} */ (events) };
}

/** @type {(values: Values, webhook: Webhook | undefined) => Access["WebhookEdit"]} */
function bodyOf(values, webhook) {
  if (!values.all("events").length) throw new ValidationError({ events: t("webhook.events_missing") });
  return { ...deliveryOf(values, webhook), ...headerChange(values), ...values.diff(contentTypeOf).changes };
}

/** @type {(name: string, values: Values, webhook: Webhook | undefined) => Promise<MutationResult>} */
async function storeChange(name, values, webhook) {
  const { replaced } = values.diff((from) => deliveryOf(from, webhook));
  // The server refuses the change if somebody else has made one, or the secret header could go to their URL.
  const earlier = { ...deliveryOf(values, webhook), ...replaced };
  const body = { ...bodyOf(values, webhook), earlier };
  const { suspended_at } = await put("/access/connections/{name}/webhook", { path: { name }, body });
  return { successMessage: t(suspended_at ? "webhook.saved_suspended" : "webhook.saved") };
}

/** @type {(name: string, findWebhook: FindWebhook) => void} */
function addWebhook(name, findWebhook) {
  /** @type {Promise<unknown>} */
  const closed = openFormDialog({
    title: t("webhook.of", { name }),
    limits: limits.WebhookRequest,
    fields: (fields) => renderFields(fields, findWebhook()),
    save: async (values) => {
      const body = { ...bodyOf(values, undefined), secret_id: values.randomId };
      const { secret } = await post("/access/connections/{name}/webhook", { path: { name }, body });
      closed.then(() => showSecret(name, secret));
      return { successMessage: t("webhook.saved") };
    },
    change: (values) => storeChange(name, values, findWebhook()),
  });
}

/** @type {(name: string, findWebhook: FindWebhook) => unknown} */
const changeWebhook = (name, findWebhook) =>
  openFormDialog({
    title: t("webhook.of", { name }),
    limits: limits.WebhookEdit,
    fields: (fields) => renderFields(fields, findWebhook()),
    change: (values) => storeChange(name, values, findWebhook()),
  });

/**
 * This makes the user the webhook's owner, so it is also how a suspended one is taken over.
 * @param {Webhook} webhook
 */
function rotateSecret({ name, url, suspended_at }) {
  const confirmLabel = t(suspended_at ? "webhook.take_over" : "webhook.new_secret");
  const about = suspended_at ? t("webhook.take_over_about", { url }) : t("webhook.new_secret_about");
  const question = { title: `${confirmLabel}: ${name}`, message: `${about} ${t("connections.you_own")}`, confirmLabel };
  return confirmAndMutate({ ...question, isDestructive: false }, async () => {
    const body = { id: randomId(), overlap_seconds: OVERLAP_SECONDS };
    const { secret } = await post("/access/connections/{name}/webhook/secret", { path: { name }, body });
    showSecret(name, secret);
  });
}

/** @param {string} name */
function removeWebhook(name) {
  const confirmLabel = t("webhook.remove");
  return confirmAndMutate(
    { title: `${confirmLabel}: ${name}`, message: t("webhook.remove_about"), confirmLabel },
    async () => {
      await remove("/access/connections/{name}/webhook", { path: { name } });
      return { successMessage: t("webhook.removed") };
    },
  );
}

/** @param {string} name */
const retry = (name) =>
  runMutation(async () => {
    await post("/access/connections/{name}/webhook/replay", { path: { name }, body: {} });
    return { successMessage: t("webhook.retrying") };
  });

/** @param {string} name */
const sendTest = (name) =>
  runMutation(async () => {
    const { status, error } = await lookUp("/access/connections/{name}/webhook/test", { path: { name }, body: {} });
    const answer = status && t(error ? "webhook.answered" : "webhook.test_accepted", { status: String(status) });
    openDialog(
      t("webhook.test_of", { name }),
      () =>
        html`<p>${answer || html`${t("webhook.unreachable")} <small class="detail" lang="en">${error}</small>`}</p>`,
    );
  });

/** @param {Feed} feed */
function describeDelivery({ failures, error, retry_at, delivered_at }) {
  if (!failures)
    return delivered_at ? t("webhook.delivered", { time: formatInstant(delivered_at) }) : t("webhook.none_sent");
  // The server reports an HTTP error as "answered 500". Any other error means that the system could not be reached.
  const status = error?.match(/^answered (\d+)$/)?.[1];
  const cause = status ? t("webhook.answered", { status }) : t("webhook.unreachable");
  const next = retry_at ? t("webhook.next_try", { time: formatInstant(retry_at) }) : t("webhook.stopped_about");
  return html`${cause} ${t("webhook.failures", { failures })} ${next}
    ${status ? nothing : html`<small class="detail" lang="en">${error}</small>`}`;
}

/**
 * @param {Webhook} webhook
 * @param {Feed} feed
 */
function feedRow(webhook, feed) {
  const events = eventsOf(webhook, feed.source);
  const label = t(`webhook.source.${feed.source}`);
  const failing = feed.is_stopped ? tag(t("webhook.stopped"), "danger") : tag(t("webhook.failing"), "warning");
  return {
    title: html`${events.includes(feed.source) ? label : t("webhook.selected", { label })} ${feed.failures ? failing : nothing}`,
    description: describeDelivery(feed),
  };
}

/**
 * The part of a connection's card that shows its webhook, or offers one.
 * @param {string} name
 * @param {FindWebhook} findWebhook
 * @param {OwnerNames} ownerNames
 */
export function renderWebhookSection(name, findWebhook, ownerNames) {
  const webhook = findWebhook();
  const options = /** @type {const} */ ({ variant: "tertiary", ariaContext: name });
  if (!webhook)
    return html`<div class="buttons">${button(t("webhook.add"), () => addWebhook(name, findWebhook), { ...options, icon: "plus" })}</div>`;
  const isFailing = !webhook.suspended_at && webhook.feeds.some((feed) => feed.failures);
  const newSecretButton = webhook.suspended_at
    ? button(t("webhook.take_over"), () => rotateSecret(webhook), { ariaContext: name })
    : button(t("webhook.new_secret"), () => rotateSecret(webhook), options);
  const editButtons = html`${button(t("webhook.change"), () => changeWebhook(name, findWebhook), options)} ${newSecretButton}`;
  return html`<div class="webhook">
    <h3>${t("webhook.title")}</h3>
    ${renderSuspensionNotice(webhook, t("webhook.suspended"))}
    ${descriptionList([
      [t("connections.owner"), ownerOf(webhook, ownerNames)],
      [t("webhook.url"), webhook.url],
      [t("webhook.header_name"), webhook.header_name],
    ])}
    ${itemList(SOURCES.flatMap((source) => webhook.feeds.filter((feed) => feed.source === source).map((feed) => feedRow(webhook, feed))))}
    ${webhook.has_operator_events ? html`<p class="soft">${t("webhook.operators")}</p>` : nothing}
    <div class="buttons">
      ${isFailing ? button(t("webhook.retry"), () => retry(name), { ariaContext: name }) : nothing}
      ${webhook.suspended_at ? nothing : button(t("webhook.test"), () => sendTest(name), options)}
      ${webhook.has_operator_events ? nothing : editButtons}
      ${button(t("webhook.remove"), () => removeWebhook(name), { ...options, isDestructive: true })}
    </div>
  </div>`;
}
