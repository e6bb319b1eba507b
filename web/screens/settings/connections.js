/** The other systems that may call Samtal: what each may do, and when it last did. */

/** @import { Unit } from "../../types.js" */
/** @import { Names } from "./owners.js" */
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
import { renderWebhookPart } from "./webhooks.js";

/**
 * @param {Connection} connection
 * @param {Unit} party
 * @param {Access["WebhookResponse"] | undefined} webhook
 * @param {Names} ownerNames
 */
function renderConnectionCard(connection, party, webhook, ownerNames) {
  const { name, scopes, last_used_at, suspended_at } = connection;
  // Only the operator can grant other scopes, and a chair can then only revoke the connection.
  const isMadeByOperator = scopes.some((scope) => !GRANTABLE_SCOPES.includes(scope));
  const options = /** @type {const} */ ({ variant: "tertiary", ariaContext: name });
  // A suspended connection is taken over by giving it a new secret, which makes the user its owner.
  const renew = suspended_at
    ? button(t("connections.take_over"), () => replaceSecret(connection), { ariaContext: name })
    : button(t("connections.new_secret"), () => replaceSecret(connection), options);
  const actions = html`
    ${isMadeByOperator ? nothing : button(t("connections.change"), () => editConnection(connection, party), options)}
    ${isMadeByOperator ? nothing : renew}
    ${button(t("connections.revoke"), () => revoke(connection), { ...options, isDestructive: true })}`;
  const ordered = [...scopes].sort((a, b) => GRANTABLE_SCOPES.indexOf(a) - GRANTABLE_SCOPES.indexOf(b));
  const rights = html`<ul class="scopes">${ordered.map((scope) => html`<li>${describeScope(scope)}</li>`)}</ul>`;
  return card(
    { title: name, actions },
    html`${renderSuspensionNotice(connection, t("connections.suspended"))}
    ${descriptionList([
      [t("connections.owner"), ownerOf(connection, ownerNames)],
      [t("connections.may_short"), scopes.length ? rights : t("connections.no_scopes")],
      [t("connections.unit"), connectionUnitName({ code: connection.unit, name: connection.unit_name })],
      [t("connections.last_used"), last_used_at ? formatInstant(last_used_at) : t("connections.never_used")],
      [t("connections.created_at"), formatDay(connection.created_at)],
    ])}
    ${isMadeByOperator ? html`<p class="soft">${t("connections.operators")}</p>` : nothing}
    ${webhook || connection.unit === PARTY ? renderWebhookPart(name, webhook, ownerNames) : nothing}`,
  );
}

async function fetchConnections() {
  const [all, webhooks] = await Promise.all([getAll("/access/connections", {}), get("/access/webhooks", {})]);
  const ownerNames = await fetchOwnerNames([...all, ...webhooks.items]);
  return { all, webhooks: webhooks.items, ownerNames };
}

/**
 * Starts to load the connections, and returns the function that renders their cards.
 * @param {Unit} party
 */
export function createConnectionCards(party) {
  const connections = createResource(fetchConnections);
  const add = button(t("connections.connect"), () => connect(party), { variant: "primary", icon: "plus" });
  const about = html`<p class="soft">${t("connections.about")}
    <a href=${buildUrl("/roles/log")}>${t("connections.log")}</a></p>`;
  /** @param {Awaited<ReturnType<typeof fetchConnections>>} loaded */
  function view({ all, webhooks, ownerNames }) {
    const cards = all.map((connection) => {
      const webhook = webhooks.find(({ name }) => name === connection.name);
      return renderConnectionCard(connection, party, webhook, ownerNames);
    });
    return html`
    ${card({ title: t("connections.title"), actions: add }, html`${about}${all.length ? nothing : emptyState(t("connections.none"))}`)}
    ${cards}`;
  }
  return () => renderResource(connections, view);
}
