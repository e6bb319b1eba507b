/** Who has read or changed the member's details, the latest first. */

import { get } from "../../api/client.js";
import { createChangeLogView, renderChangeCell } from "../../features/members/changes.js";
import { roleName } from "../../features/roles/own_roles.js";
import { formatInstant } from "../../texts/formats.js";
import { loadTranslation } from "../../texts/stored/index.js";
import { html } from "../../ui/html.js";
import { emptyState } from "../../ui/layout.js";
import { createPagedResource, renderResource } from "../../ui/resource.js";
import { Table } from "../../ui/table.js";
import { renderFoldedCard } from "./cards.js";
import { t } from "./texts/index.js";

const translatePurpose = await loadTranslation();

/** @typedef {Membership["AccessResponse"] & {index: number}} Reading */

/** @param {Reading} reading */
function renderReader({ reader, who }) {
  if (!reader)
    return who.startsWith("service:") ? "Samtal" : html`${t("me.system")}<small class="detail">${who}</small>`;
  const rolesAndUnit = [...reader.roles.map(roleName), reader.unit_name].filter(Boolean).join(", ");
  return html`${reader.name ?? t("me.unnamed")}<small class="detail">${rolesAndUnit}</small>`;
}

export function createReadersCard() {
  const log = createPagedResource((cursor) => get("/membership/me/access-log", { query: { cursor, limit: 50 } }));
  /** @type {Table<Reading>} */
  const table = new Table({
    label: t("me.readers"),
    key: ({ index }) => String(index),
    empty: emptyState(t("me.no_readers")),
    columns: [
      { label: t("me.who"), cell: renderReader },
      { label: t("me.when"), cell: ({ at }) => formatInstant(at) },
      { label: t("me.what"), cell: ({ what }) => t(`me.access.${what}`) },
      // Mail states its purpose for operators, in English.
      { label: t("me.why"), cell: ({ what, purpose }) => (what === "mail" ? "" : translatePurpose(purpose)) },
    ],
  });
  return () =>
    renderFoldedCard(
      t("me.readers"),
      renderResource(log, ({ items, loadMore }) =>
        table.render(
          items.map((entry, index) => ({ ...entry, index })),
          { loadMore },
        ),
      ),
    );
}

export function createChangesCard() {
  const renderLog = createChangeLogView(
    {
      label: t("me.changes"),
      none: t("me.no_changes"),
      describe: (row) => renderChangeCell({ ...row, member_name: null }),
    },
    (query) => get("/membership/me/changes", { query }),
  );
  return () => renderFoldedCard(t("me.changes"), renderLog());
}
