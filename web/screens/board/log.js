/** `/roles/log`: what was done with roles, passkeys and personal data in a unit and below. */

/** @import { Screen } from "../../types.js" */
import { get } from "../../api/client.js";
import { addressOf } from "../../parts/address.js";
import { html, nothing } from "../../parts/html.js";
import { card, empty, page, tag } from "../../parts/layout.js";
import { loadPages, part } from "../../parts/loading.js";
import { Table } from "../../parts/table.js";
import { placeName } from "../../subjects/roles/holders.js";
import { t } from "../../texts/app/index.js";
import { capitalise, formatInstant } from "../../texts/formats.js";
import { roleInSentence } from "../../texts/roles.js";

/** @typedef {Membership["AuditResponse"]} Entry */

/** @param {Entry} entry */
function sentence({ kind, unit, unit_name, role, connection, member_name, actor }) {
  const isLargeRead = kind === "reading_limit_passed";
  const text = t(`log.kind.${kind}`, {
    name: (isLargeRead ? actor?.name : member_name) ?? t(isLargeRead ? "log.somebody" : "log.member"),
    role: roleInSentence(role ?? ""),
    connection: connection ?? "",
    unit: placeName({ code: unit, name: unit_name ?? unit }),
  });
  return html`<span class="prose">${capitalise(text)}</span>${isLargeRead ? tag(t("log.look_into"), "warning") : nothing}`;
}

/** @param {Entry} entry */
function actorCell({ actor, who }) {
  if (!actor && who.startsWith("service:")) return "Samtal";
  if (!actor) return html`${t("log.system")}<small class="detail">${who}</small>`;
  const details = [...actor.roles.map(roleInSentence), actor.unit_name].filter(Boolean).join(", ");
  return html`${actor.name ?? capitalise(t("log.member"))}<small class="detail">${capitalise(details)}</small>`;
}

/** @type {Screen} */
export default function log({ unit }) {
  const entries = loadPages((cursor) => get("/membership/audit", { query: { unit: unit.code, limit: 50, cursor } }));
  /** @type {Table<Entry>} */
  const table = new Table({
    label: t("log.title"),
    key: (entry) => entry.id,
    empty: empty(t("log.none")),
    columns: [
      { label: t("log.what"), cell: sentence },
      { label: t("log.who"), cell: actorCell },
      { label: t("log.when"), cell: ({ at }) => formatInstant(at) },
    ],
  });
  const back = { label: t("place.board"), address: addressOf("/roles") };
  return () =>
    page(
      { title: t("log.title"), subtitle: t("log.about", { unit: placeName(unit) }), back },
      card(
        {},
        part(entries, ({ items, more }) => table.view(items, { more })),
      ),
    );
}
