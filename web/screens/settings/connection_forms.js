/** The dialogs that create, change and revoke a connection. Its `name` is also its client id. */

/** @import { Unit } from "../../types.js" */
/** @import { Fields, Values } from "../../ui/fields.js" */
import { patch, post, remove } from "../../api/client.js";
import { limits } from "../../api/limits/access.js";
import { randomId } from "../../api/requests.js";
import { PARTY } from "../../api/session.js";
import { openDialog } from "../../ui/dialog.js";
import { openFormDialog } from "../../ui/form.js";
import { html } from "../../ui/html.js";
import { button, itemList } from "../../ui/layout.js";
import { confirmAndMutate } from "../../ui/mutation.js";
import { pickUnit } from "../../ui/pickers.js";
import { copyable } from "../../ui/share.js";
import { withFinalNotice } from "../../ui/submission.js";
import { t } from "./texts/index.js";

/** @typedef {Access["ConnectionResponse"]} Connection */
/** @typedef {Connection["scopes"][number]} Scope */
/**
 * The unit to which a connection's scopes apply.
 * @typedef {{code: string, name: string}} ScopedUnit
 */

/**
 * The scopes that a chair can grant.
 * @type {Scope[]}
 */
export const GRANTABLE_SCOPES = [
  "membership:read",
  "membership:personal",
  "membership:write",
  "membership:export",
  "membership:fees",
  "membership:join",
  "membership:register",
  "membership:prospect",
  "campaign:read",
  "campaign:write",
  "campaign:counters",
  "training:read",
  "training:write",
  "metrics:read",
  "metrics:targets",
];

/**
 * The scopes that are checked at first for each kind of system. The kind itself is not saved.
 * @type {Record<"fees" | "website" | "other", Scope[]>}
 */
const SCOPES_BY_KIND = {
  fees: ["membership:read", "membership:personal", "membership:write", "membership:export"],
  website: ["membership:prospect"],
  other: [],
};
const KIND_NAMES = /** @type {(keyof typeof SCOPES_BY_KIND)[]} */ (Object.keys(SCOPES_BY_KIND));

/** @param {Scope} scope */
export const describeScope = (scope) => t(`connections.scope.${scope}`);

/** @param {ScopedUnit} unit */
export const connectionUnitName = ({ code, name }) => (code === PARTY ? t("unit.party") : name);

/**
 * Turns "Fee system" into "fee_system".
 * @param {string} text
 */
const asClientId = (text) =>
  text
    .normalize("NFD")
    .replace(/\p{M}/gu, "")
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, "_")
    .replace(/^_|_$/g, "");

/**
 * @param {Fields} fields
 * @param {Scope[]} checked
 */
function scopeField(fields, checked) {
  const choices = GRANTABLE_SCOPES.map((scope) => ({ value: scope, label: describeScope(scope) }));
  return fields.choices("scopes", t("connections.may"), choices, { values: checked });
}

/**
 * @param {Fields} fields
 * @param {ScopedUnit} storedUnit
 * @param {Unit} party
 */
function unitField(fields, storedUnit, party) {
  const unit = fields.state("unit", storedUnit);
  async function choose() {
    const picked = await pickUnit(t("connections.unit"), party);
    if (picked) unit.set({ code: picked.code, name: picked.name });
  }
  const trailing = button(t("connections.choose_unit"), choose);
  return itemList([{ title: t("connections.unit"), description: connectionUnitName(unit.value), trailing }]);
}

/**
 * @param {Values} values
 * @returns {{scopes: Scope[], unit: string}}
 */
const rightsOf = (values) => ({ scopes: values.get("scopes"), unit: values.get("unit").code });

/**
 * Stores the rights that the user has changed, and returns the function that undoes it. The server adds and removes
 * only the scopes in which `scopes` differs from `earlier_scopes`, so an old page cannot grant a withdrawn scope again.
 * @param {string} name
 * @param {Values} values
 * @param {Connection["events"]} [events] The events that it gets. They are dropped with the right to read events.
 */
async function changeRights(name, values, events) {
  /** @param {Access["ConnectionPatch"]} body */
  const store = (body) => patch("/access/connections/{name}", { path: { name }, body });
  const { changes, replaced, earlier } = values.diff(rightsOf);
  await store({ ...changes, earlier_scopes: replaced.scopes });
  const { scopes } = rightsOf(values);
  const dropped = scopes.includes("events:read") ? {} : /** @type {Access["ConnectionPatch"]} */ ({ events });
  return () => store({ ...earlier, ...dropped, earlier_scopes: scopes });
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

/** @type {(fields: Fields, party: Unit) => unknown} */
function renderNewConnectionFields(fields, party) {
  const kinds = KIND_NAMES.map((name) => ({ value: name, label: t(`connections.kind.${name}`) }));
  /** @param {string} kind */
  const onChange = (kind) => fields.set("scopes", SCOPES_BY_KIND[/** @type {keyof typeof SCOPES_BY_KIND} */ (kind)]);
  return html`
    ${fields.input("name", t("connections.name"), { hint: t("connections.name_hint"), errorMessage: t("connections.name_invalid") })}
    ${fields.select("kind", t("connections.kind"), kinds, { value: "fees", onChange })}
    ${scopeField(fields, SCOPES_BY_KIND.fees)} ${unitField(fields, { code: party.code, name: party.name }, party)}`;
}

/** @param {Unit} party */
export function connect(party) {
  /** @type {Promise<unknown>} */
  const closed = openFormDialog({
    title: t("connections.connect"),
    submitLabel: t("connections.create"),
    limits: limits.ConnectionRequest,
    fields: (fields) => renderNewConnectionFields(fields, party),
    save: async (values) => {
      const body = { name: asClientId(values.text("name")), ...rightsOf(values), secret_id: values.randomId };
      const { name, secret } = await post("/access/connections", { body });
      closed.then(() => showCredentials(name, secret ?? ""));
      return { successMessage: t("connections.created", { name }), stored: name };
    },
    change: async (values, first) => {
      const name = asClientId(values.text("name"));
      // A connection cannot be renamed.
      if (name !== first?.stored) return withFinalNotice(first);
      await changeRights(name, values);
      return first;
    },
  });
}

/**
 * @param {Connection} connection
 * @param {Unit} party
 */
export const editConnection = ({ name, scopes, events, unit, unit_name }, party) =>
  openFormDialog({
    title: `${t("connections.change")}: ${name}`,
    fields: (fields) => html`${scopeField(fields, scopes)}${unitField(fields, { code: unit, name: unit_name }, party)}`,
    change: async (values) => ({
      successMessage: t("connections.changed"),
      undo: await changeRights(name, values, events),
    }),
  });

/**
 * This makes the user the connection's owner, so it is also how a suspended one is taken over.
 * @param {Connection} connection
 */
export function replaceSecret({ name, suspended_at }) {
  const confirmLabel = t(suspended_at ? "connections.take_over" : "connections.new_secret");
  const about = t(suspended_at ? "connections.take_over_about" : "connections.new_secret_about");
  const message = `${about} ${t("connections.you_own")}`;
  return confirmAndMutate(
    { title: `${confirmLabel}: ${name}`, message, confirmLabel, isDestructive: !suspended_at },
    async () => {
      const { secret } = await post("/access/connections/{name}/secret", { path: { name }, body: { id: randomId() } });
      showCredentials(name, secret);
    },
  );
}

/** @param {Connection} connection */
export function revoke({ name }) {
  const confirmLabel = t("connections.revoke");
  const message = t("connections.revoke_about");
  return confirmAndMutate({ title: `${confirmLabel}: ${name}`, message, confirmLabel }, async () => {
    await remove("/access/connections/{name}", { path: { name } });
    return { successMessage: t("connections.revoked", { name }) };
  });
}
