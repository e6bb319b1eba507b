/** The other systems that may call Samtal: what each may do, and when it last did. */

/** @import { Unit } from "../../types.js" */
/** @import { Names } from "./owners.js" */
/** @import { Fields } from "../../parts/fields.js" */
import { get, getAll, patch, post, remove } from "../../api/client.js";
import { PARTY } from "../../api/session.js";
import { addressOf } from "../../parts/address.js";
import { openDialog } from "../../parts/dialog.js";
import { redraw } from "../../parts/drawing.js";
import { openForm } from "../../parts/form.js";
import { html, keyed, nothing } from "../../parts/html.js";
import { button, card, empty, facts, rows } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { askAndAct } from "../../parts/notice.js";
import { pickUnit } from "../../parts/pickers.js";
import { copyable } from "../../parts/share.js";
import { formatDay, formatInstant } from "../../texts/formats.js";
import { ownerOf, readOwnerNames, suspensionNotice } from "./owners.js";
import { t } from "./texts/index.js";
import { webhookPart } from "./webhooks.js";

/** @typedef {Access["ConnectionResponse"]} Connection */
/** @typedef {Connection["scopes"][number]} Scope */
/** @typedef {{code: string, name: string}} Place */

/** The scopes that a chair can grant. @type {Scope[]} */
const SCOPES = [
  "membership:read",
  "membership:personal",
  "membership:write",
  "membership:export",
  "membership:fees",
  "membership:join",
  "membership:prospect",
  "campaign:read",
  "campaign:write",
  "training:read",
  "training:write",
  "metrics:read",
  "metrics:targets",
];

/** @type {Record<"fees" | "website" | "other", Scope[]>} */
const KINDS = {
  fees: ["membership:read", "membership:personal", "membership:write", "membership:export"],
  website: ["membership:prospect"],
  other: [],
};
const KIND_NAMES = /** @type {(keyof typeof KINDS)[]} */ (Object.keys(KINDS));

/** @param {Scope} scope */
const describeScope = (scope) => t(`connections.scope.${scope}`);

/** @param {Place} place */
const placeName = ({ code, name }) => (code === PARTY ? t("unit.party") : name);

/** Turns "Fee system" into "fee_system". @param {string} text */
const asClientId = (text) =>
  text
    .normalize("NFD")
    .replace(/\p{M}/gu, "")
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, "_")
    .replace(/^_|_$/g, "");

/**
 * @param {Fields} fields
 * @param {Scope[]} ticked
 */
function scopeField(fields, ticked) {
  const choices = SCOPES.map((scope) => ({ value: scope, label: describeScope(scope) }));
  return fields.choices("scopes", t("connections.may"), choices, { values: ticked });
}

/**
 * @param {Place} place Changed when the user picks another unit.
 * @param {Unit} party
 */
function unitField(place, party) {
  async function choose() {
    Object.assign(place, await pickUnit(t("connections.unit"), party));
    redraw();
  }
  const end = button(t("connections.choose_unit"), choose);
  return rows([{ title: t("connections.unit"), about: placeName(place), end }]);
}

/**
 * @param {string} name
 * @param {string} secret
 */
function showCredentials(name, secret) {
  const values = [
    [t("connections.token_url"), `${location.origin}/access/oauth/token`],
    [t("connections.client_id"), name],
    [t("connections.client_secret"), secret],
  ];
  return openDialog(
    t("connections.credentials", { name }),
    (close) => html`
      <p>${t("connections.credentials_about")}</p>
      ${values.map(([label = "", value = ""]) => html`<div><b>${label}</b>${copyable(value, label, t("connections.copy"))}</div>`)}
      <p class="soft">${t("connections.for_developer")} <a href="/membership/docs" target="_blank">${t("connections.reference")}</a></p>
      <div class="buttons">${button(t("connections.copied"), () => close(), { variant: "primary" })}</div>`,
  );
}

/** @param {Unit} party */
async function connect(party) {
  const place = { code: party.code, name: party.name };
  let secret = "";
  /** @type {keyof typeof KINDS} */
  let kind = "fees";
  let created = "";
  const kinds = KIND_NAMES.map((name) => ({ value: name, label: t(`connections.kind.${name}`) }));
  /** @param {string} name */
  function chooseKind(name) {
    kind = KIND_NAMES.find((kindName) => kindName === name) ?? kind;
    redraw();
  }
  await openForm({
    title: t("connections.connect"),
    submit: t("connections.create"),
    fields: (fields) => html`
      ${fields.input("name", t("connections.name"), { maxLength: 40, hint: t("connections.name_hint"), invalid: t("connections.name_invalid") })}
      ${fields.select("kind", t("connections.kind"), kinds, { value: kind, onChange: chooseKind })}
      ${keyed(kind, scopeField(fields, KINDS[kind]))} ${unitField(place, party)}`,
    save: async (values) => {
      const scopes = SCOPES.filter((scope) => values.all("scopes").includes(scope));
      const body = { name: asClientId(values.text("name")), scopes, unit: place.code };
      const connection = await post("/access/connections", { body });
      created = connection.name;
      secret = connection.secret ?? "";
      return { done: t("connections.created", { name: created }) };
    },
  });
  if (created) await showCredentials(created, secret);
}

/**
 * @param {Connection} connection
 * @param {Unit} party
 */
function change({ name, scopes, unit, unit_name }, party) {
  const place = { code: unit, name: unit_name };
  /** @param {Access["ConnectionPatch"]} body */
  const store = (body) => patch("/access/connections/{name}", { path: { name }, body });
  return openForm({
    title: `${t("connections.change")}: ${name}`,
    fields: (fields) => html`${scopeField(fields, scopes)}${unitField(place, party)}`,
    save: async (values) => {
      await store({ scopes: SCOPES.filter((scope) => values.all("scopes").includes(scope)), unit: place.code });
      return { done: t("connections.changed"), undo: () => store({ scopes, unit }) };
    },
  });
}

/** @param {Connection} connection */
function replaceSecret({ name, suspended_at }) {
  const action = t(suspended_at ? "connections.take_over" : "connections.new_secret");
  const about = t(suspended_at ? "connections.take_over_about" : "connections.new_secret_about");
  const consequence = `${about} ${t("connections.you_own")}`;
  return askAndAct({ title: `${action}: ${name}`, consequence, action, isDestructive: !suspended_at }, async () => {
    const { secret } = await post("/access/connections/{name}/secret", { path: { name }, body: {} });
    showCredentials(name, secret);
  });
}

/** @param {Connection} connection */
function revoke({ name, scopes }) {
  const action = t("connections.revoke");
  // Every user of the broker has this scope, and only the operator can remove such a user.
  const broker = scopes.includes("events:read") ? ` ${t("connections.broker_user", { name })}` : "";
  const consequence = t("connections.revoke_about") + broker;
  return askAndAct({ title: `${action}: ${name}`, consequence, action }, async () => {
    await remove("/access/connections/{name}", { path: { name } });
    return { done: t("connections.revoked", { name }) + broker };
  });
}

/**
 * @param {Connection} connection
 * @param {Unit} party
 * @param {Access["WebhookResponse"] | undefined} webhook
 * @param {Names} names
 */
function connectionCard(connection, party, webhook, names) {
  const { name, scopes, last_used_at, suspended_at } = connection;
  const isMadeByOperator = scopes.some((scope) => !SCOPES.includes(scope));
  const look = /** @type {const} */ ({ variant: "tertiary", about: name });
  const renew = suspended_at
    ? button(t("connections.take_over"), () => replaceSecret(connection), { about: name })
    : button(t("connections.new_secret"), () => replaceSecret(connection), look);
  const actions = html`
    ${isMadeByOperator ? nothing : button(t("connections.change"), () => change(connection, party), look)}
    ${isMadeByOperator ? nothing : renew}
    ${button(t("connections.revoke"), () => revoke(connection), { ...look, isDestructive: true })}`;
  const ordered = [...scopes].sort((a, b) => SCOPES.indexOf(a) - SCOPES.indexOf(b));
  const rights = html`<ul class="scopes">${ordered.map((scope) => html`<li>${describeScope(scope)}</li>`)}</ul>`;
  return card(
    { title: name, actions },
    html`${suspensionNotice(connection, t("connections.suspended"))}
    ${facts([
      [t("connections.owner"), ownerOf(connection, names)],
      [t("connections.may_short"), scopes.length ? rights : t("connections.no_scopes")],
      [t("connections.unit"), placeName({ code: connection.unit, name: connection.unit_name })],
      [t("connections.last_used"), last_used_at ? formatInstant(last_used_at) : t("connections.never_used")],
      [t("connections.created_at"), formatDay(connection.created_at)],
    ])}
    ${isMadeByOperator ? html`<p class="soft">${t("connections.operators")}</p>` : nothing}
    ${webhook || connection.unit === PARTY ? webhookPart(name, webhook, names) : nothing}`,
  );
}

/** @returns {Promise<[Connection[], Access["WebhookList"], Names]>} */
async function readConnections() {
  const [all, webhooks] = await Promise.all([getAll("/access/connections", {}), get("/access/webhooks", {})]);
  return [all, webhooks, await readOwnerNames([...all, ...webhooks.items])];
}

/** Starts to load the connections, and returns the function that draws their cards. @param {Unit} party */
export function connectionCards(party) {
  const connections = load(readConnections);
  const add = button(t("connections.connect"), () => connect(party), { variant: "primary", icon: "plus" });
  const about = html`<p class="soft">${t("connections.about")}
    <a href=${addressOf("/roles/log")}>${t("connections.log")}</a></p>`;
  /** @param {[Connection[], Access["WebhookList"], Names]} loaded */
  const view = ([all, webhooks, names]) => html`
    ${card({ title: t("connections.title"), actions: add }, html`${about}${all.length ? nothing : empty(t("connections.none"))}`)}
    ${all.map((connection) =>
      connectionCard(
        connection,
        party,
        webhooks.items.find(({ name }) => name === connection.name),
        names,
      ),
    )}`;
  return () => part(connections, view);
}
