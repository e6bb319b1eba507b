/** The dialogs that create, change and revoke a connection. Its `name` is also its client id. */

/** @import { Unit } from "../../types.js" */
/** @import { Fields } from "../../ui/fields.js" */
import { patch, post, remove } from "../../api/client.js";
import { PARTY } from "../../api/session.js";
import { openDialog } from "../../ui/dialog.js";
import { markFormDirty, openFormDialog } from "../../ui/form.js";
import { html, keyed } from "../../ui/html.js";
import { button, itemList } from "../../ui/layout.js";
import { confirmAndMutate } from "../../ui/mutation.js";
import { pickUnit } from "../../ui/pickers.js";
import { rerender } from "../../ui/render.js";
import { copyable } from "../../ui/share.js";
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
  "membership:prospect",
  "campaign:read",
  "campaign:write",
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
 * @param {ScopedUnit} chosenUnit Overwritten when the user picks another unit, so the form reads it on saving.
 * @param {Unit} party
 */
function renderUnitField(chosenUnit, party) {
  async function choose() {
    const picked = await pickUnit(t("connections.unit"), party);
    if (!picked) return;
    Object.assign(chosenUnit, picked);
    markFormDirty();
    rerender();
  }
  const trailing = button(t("connections.choose_unit"), choose);
  return itemList([{ title: t("connections.unit"), description: connectionUnitName(chosenUnit), trailing }]);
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
export async function connect(party) {
  const chosenUnit = { code: party.code, name: party.name };
  /** @type {keyof typeof SCOPES_BY_KIND} */
  let kind = "fees";
  /** Set on saving. The secret is shown once, after the form has closed. */
  const created = { name: "", secret: "" };
  const kinds = KIND_NAMES.map((name) => ({ value: name, label: t(`connections.kind.${name}`) }));
  /** @param {string} name */
  function chooseKind(name) {
    kind = KIND_NAMES.find((kindName) => kindName === name) ?? kind;
    rerender();
  }
  await openFormDialog({
    title: t("connections.connect"),
    submitLabel: t("connections.create"),
    fields: (fields) => html`
      ${fields.input("name", t("connections.name"), { maxLength: 40, hint: t("connections.name_hint"), errorMessage: t("connections.name_invalid") })}
      ${fields.select("kind", t("connections.kind"), kinds, { value: kind, onChange: chooseKind })}
      ${keyed(kind, scopeField(fields, SCOPES_BY_KIND[kind]))} ${renderUnitField(chosenUnit, party)}`,
    save: async (values) => {
      const scopes = GRANTABLE_SCOPES.filter((scope) => values.all("scopes").includes(scope));
      const body = { name: asClientId(values.text("name")), scopes, unit: chosenUnit.code };
      const connection = await post("/access/connections", { body });
      created.name = connection.name;
      created.secret = connection.secret ?? "";
      return { successMessage: t("connections.created", { name: created.name }) };
    },
  });
  if (created.name) await showCredentials(created.name, created.secret);
}

/**
 * @param {Connection} connection
 * @param {Unit} party
 */
export function editConnection({ name, scopes, unit, unit_name }, party) {
  const chosenUnit = { code: unit, name: unit_name };
  /** @param {Access["ConnectionPatch"]} body */
  const store = (body) => patch("/access/connections/{name}", { path: { name }, body });
  return openFormDialog({
    title: `${t("connections.change")}: ${name}`,
    fields: (fields) => html`${scopeField(fields, scopes)}${renderUnitField(chosenUnit, party)}`,
    save: async (values) => {
      await store({
        scopes: GRANTABLE_SCOPES.filter((scope) => values.all("scopes").includes(scope)),
        unit: chosenUnit.code,
      });
      return { successMessage: t("connections.changed"), undo: () => store({ scopes, unit }) };
    },
  });
}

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
      const { secret } = await post("/access/connections/{name}/secret", { path: { name }, body: {} });
      showCredentials(name, secret);
    },
  );
}

/** @param {Connection} connection */
export function revoke({ name, scopes }) {
  const confirmLabel = t("connections.revoke");
  // A connection with this scope may also have a RabbitMQ user, which only the operator can remove, so the texts say so.
  const brokerNote = scopes.includes("events:read") ? ` ${t("connections.broker_user", { name })}` : "";
  const message = t("connections.revoke_about") + brokerNote;
  return confirmAndMutate({ title: `${confirmLabel}: ${name}`, message, confirmLabel }, async () => {
    await remove("/access/connections/{name}", { path: { name } });
    return { successMessage: t("connections.revoked", { name }) + brokerNote };
  });
}
