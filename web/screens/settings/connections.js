/**
 * The settings tab on which a chair of the party manages "connections": external systems that may call this
 * application's API, such as the party's billing system. Each connection has a card.
 *
 * A connection signs in with its `name` and a secret. Its `scopes` are its permissions, and apply to one `unit`, which is
 * the whole party or a part of it. It can also have a webhook, a URL to which events are sent.
 *
 * A connection's owner is the chair who last saw its secret. If the owner stops being a chair, the connection is
 * suspended, because they may still know the secret. Another chair takes it over by generating a new secret.
 *
 * The operator, who hosts the installation, can also create connections, and can give them scopes that a chair cannot.
 */

/** @import { Unit } from "../../types.js" */
/** @import { OwnerNames } from "./owners.js" */
/** @import { FindWebhook } from "./webhooks.js" */
/** @import { Connection } from "./connection_forms.js" */
import { get, getAll } from "../../api/client.js";
import { PARTY } from "../../api/session.js";
import { formatDay, formatInstant } from "../../texts/formats.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, descriptionList, emptyState } from "../../ui/layout.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { buildUrl } from "../../ui/url.js";
import {
  connect,
  connectionUnitName,
  describeScope,
  editConnection,
  GRANTABLE_SCOPES,
  replaceSecret,
  revoke,
} from "./connection_forms.js";
import { fetchOwnerNames, ownerOf, renderSuspensionNotice } from "./owners.js";
import { t } from "./texts/index.js";
import { renderWebhookSection } from "./webhooks.js";

/**
 * A chair can revoke such a connection, but cannot change it or get its secret.
 *
 * @param {Connection} connection
 */
const hasOperatorOnlyScope = ({ scopes }) => scopes.some((scope) => !GRANTABLE_SCOPES.includes(scope));

/**
 * @param {Connection} connection
 * @param {Unit} party
 */
function renderButtons(connection, party) {
  const ariaContext = connection.name; // Tells screen readers which connection a button is for.
  const quiet = /** @type {const} */ ({ variant: "tertiary", ariaContext });
  const revokeButton = button(t("connections.revoke"), () => revoke(connection), { ...quiet, isDestructive: true });
  if (hasOperatorOnlyScope(connection)) return revokeButton;
  const editButton = button(t("connections.change"), () => editConnection(connection, party), quiet);
  const newSecretButton = connection.suspended_at
    ? button(t("connections.take_over"), () => replaceSecret(connection), { ariaContext })
    : button(t("connections.new_secret"), () => replaceSecret(connection), quiet);
  return html`
    ${editButton}
    ${newSecretButton}
    ${revokeButton}`;
}

/**
 * Lists the scopes in the same order as the form in which they are chosen.
 *
 * @param {Connection} connection
 */
function renderScopes({ scopes }) {
  if (!scopes.length) return t("connections.no_scopes");
  const sortedScopes = [...scopes].sort((a, b) => GRANTABLE_SCOPES.indexOf(a) - GRANTABLE_SCOPES.indexOf(b));
  return html`<ul class="scopes">${sortedScopes.map((scope) => html`<li>${describeScope(scope)}</li>`)}</ul>`;
}

/**
 * @param {Connection} connection
 * @param {Unit} party
 * @param {FindWebhook} findWebhook
 * @param {OwnerNames} ownerNames
 */
function renderConnectionCard(connection, party, findWebhook, ownerNames) {
  const { name, last_used_at } = connection;
  const facts = descriptionList([
    [t("connections.owner"), ownerOf(connection, ownerNames)],
    [t("connections.may_short"), renderScopes(connection)],
    [t("connections.unit"), connectionUnitName({ code: connection.unit, name: connection.unit_name })],
    [t("connections.last_used"), last_used_at ? formatInstant(last_used_at) : t("connections.never_used")],
    [t("connections.created_at"), formatDay(connection.created_at)],
  ]);
  const operatorNote = hasOperatorOnlyScope(connection)
    ? html`<p class="soft">${t("connections.operators")}</p>`
    : nothing;
  // A webhook gets the events of all units, so it can be added only to a connection whose unit code is the whole party's.
  const canAddWebhook = connection.unit === PARTY;
  const webhookSection = findWebhook() || canAddWebhook ? renderWebhookSection(name, findWebhook, ownerNames) : nothing;
  return card(
    { title: name, actions: renderButtons(connection, party) },
    html`${renderSuspensionNotice(connection, t("connections.suspended"))}
    ${facts}
    ${operatorNote}
    ${webhookSection}`,
  );
}

async function fetchConnectionsAndWebhooks() {
  const [connections, { items: webhooks }] = await Promise.all([
    getAll("/access/connections", {}),
    get("/access/webhooks", {}),
  ]);
  const ownerNames = await fetchOwnerNames([...connections, ...webhooks]);
  return { connections, webhooks, ownerNames };
}

/**
 * Renders the first card, which explains connections and has the button that adds one.
 *
 * @param {Unit} party
 * @param {boolean} hasConnections
 */
function renderIntroductionCard(party, hasConnections) {
  const addButton = button(t("connections.connect"), () => connect(party), { variant: "primary", icon: "plus" });
  const explanation = html`<p class="soft">${t("connections.about")}
    <a href=${buildUrl("/roles/log")}>${t("connections.log")}</a></p>`;
  const emptyNote = hasConnections ? nothing : emptyState(t("connections.none"));
  return card({ title: t("connections.title"), actions: addButton }, html`${explanation}${emptyNote}`);
}

/**
 * Starts to load the connections, and returns the function that renders the cards.
 *
 * @param {Unit} party The top unit, below which the forms let the chair pick a connection's unit.
 */
export function createConnectionCards(party) {
  const resource = createResource(fetchConnectionsAndWebhooks);
  return () =>
    renderResource(resource, ({ connections, ownerNames }) => {
      const connectionCards = connections.map((connection) => {
        // A webhook has its connection's name.
        const findWebhook = () => resource.value?.webhooks.find(({ name }) => name === connection.name);
        return renderConnectionCard(connection, party, findWebhook, ownerNames);
      });
      return html`
    ${renderIntroductionCard(party, connections.length > 0)}
    ${connectionCards}`;
    });
}
