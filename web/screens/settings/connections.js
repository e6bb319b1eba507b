/** The other systems that may call Samtal: what each may do, and when it last did. */

/** @import { Unit } from "../../types.js" */
/** @import { Names } from "./owners.js" */
/** @import { Connection } from "./connection_forms.js" */
import { get, getAll } from "../../api/client.js";
import { PARTY } from "../../api/session.js";
import { addressOf } from "../../parts/address.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, empty, facts } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { formatDay, formatInstant } from "../../texts/formats.js";
import {
  change,
  connect,
  describeScope,
  GRANTABLE_SCOPES,
  replaceSecret,
  revoke,
  unitLabel,
} from "./connection_forms.js";
import { ownerOf, readOwnerNames, suspensionNotice } from "./owners.js";
import { t } from "./texts/index.js";
import { webhookPart } from "./webhooks.js";

/**
 * @param {Connection} connection
 * @param {Unit} party
 * @param {Access["WebhookResponse"] | undefined} webhook
 * @param {Names} ownerNames
 */
function connectionCard(connection, party, webhook, ownerNames) {
  const { name, scopes, last_used_at, suspended_at } = connection;
  // Only the operator can grant other scopes, and a chair can then only revoke the connection.
  const isMadeByOperator = scopes.some((scope) => !GRANTABLE_SCOPES.includes(scope));
  const look = /** @type {const} */ ({ variant: "tertiary", about: name });
  // A suspended connection is taken over by giving it a new secret, which makes the reader its owner.
  const renew = suspended_at
    ? button(t("connections.take_over"), () => replaceSecret(connection), { about: name })
    : button(t("connections.new_secret"), () => replaceSecret(connection), look);
  const actions = html`
    ${isMadeByOperator ? nothing : button(t("connections.change"), () => change(connection, party), look)}
    ${isMadeByOperator ? nothing : renew}
    ${button(t("connections.revoke"), () => revoke(connection), { ...look, isDestructive: true })}`;
  const ordered = [...scopes].sort((a, b) => GRANTABLE_SCOPES.indexOf(a) - GRANTABLE_SCOPES.indexOf(b));
  const rights = html`<ul class="scopes">${ordered.map((scope) => html`<li>${describeScope(scope)}</li>`)}</ul>`;
  return card(
    { title: name, actions },
    html`${suspensionNotice(connection, t("connections.suspended"))}
    ${facts([
      [t("connections.owner"), ownerOf(connection, ownerNames)],
      [t("connections.may_short"), scopes.length ? rights : t("connections.no_scopes")],
      [t("connections.unit"), unitLabel({ code: connection.unit, name: connection.unit_name })],
      [t("connections.last_used"), last_used_at ? formatInstant(last_used_at) : t("connections.never_used")],
      [t("connections.created_at"), formatDay(connection.created_at)],
    ])}
    ${isMadeByOperator ? html`<p class="soft">${t("connections.operators")}</p>` : nothing}
    ${webhook || connection.unit === PARTY ? webhookPart(name, webhook, ownerNames) : nothing}`,
  );
}

async function readConnections() {
  const [all, webhooks] = await Promise.all([getAll("/access/connections", {}), get("/access/webhooks", {})]);
  const ownerNames = await readOwnerNames([...all, ...webhooks.items]);
  return { all, webhooks: webhooks.items, ownerNames };
}

/** Starts to load the connections, and returns the function that draws their cards. @param {Unit} party */
export function connectionCards(party) {
  const connections = load(readConnections);
  const add = button(t("connections.connect"), () => connect(party), { variant: "primary", icon: "plus" });
  const about = html`<p class="soft">${t("connections.about")}
    <a href=${addressOf("/roles/log")}>${t("connections.log")}</a></p>`;
  /** @param {Awaited<ReturnType<typeof readConnections>>} loaded */
  function view({ all, webhooks, ownerNames }) {
    const cards = all.map((connection) => {
      const webhook = webhooks.find(({ name }) => name === connection.name);
      return connectionCard(connection, party, webhook, ownerNames);
    });
    return html`
    ${card({ title: t("connections.title"), actions: add }, html`${about}${all.length ? nothing : empty(t("connections.none"))}`)}
    ${cards}`;
  }
  return () => part(connections, view);
}
