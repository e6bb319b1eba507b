/** Who has read or changed the member's details, the latest first. */

import { get } from "../../api/client.js";
import { html } from "../../parts/html.js";
import { empty } from "../../parts/layout.js";
import { loadPages, part } from "../../parts/loading.js";
import { Table } from "../../parts/table.js";
import { changeCell, changeLog } from "../../subjects/members/changes.js";
import { roleName } from "../../subjects/roles/own_roles.js";
import { formatInstant } from "../../texts/formats.js";
import { loadTranslation } from "../../texts/stored/index.js";
import { foldedCard } from "./cards.js";
import { t } from "./texts/index.js";

const translatePurpose = await loadTranslation();

/** @typedef {Membership["AccessResponse"] & {index: number}} Reading */

/** @param {Reading} reading */
function readerOf({ reader, who }) {
  if (!reader)
    return who.startsWith("service:") ? "Samtal" : html`${t("me.system")}<small class="detail">${who}</small>`;
  const about = [...reader.roles.map(roleName), reader.unit_name].filter(Boolean).join(", ");
  return html`${reader.name ?? t("me.unnamed")}<small class="detail">${about}</small>`;
}

export function readersCard() {
  const log = loadPages((cursor) => get("/membership/me/access-log", { query: { cursor, limit: 50 } }));
  /** @type {Table<Reading>} */
  const table = new Table({
    label: t("me.readers"),
    key: ({ index }) => String(index),
    empty: empty(t("me.no_readers")),
    columns: [
      { label: t("me.who"), cell: readerOf },
      { label: t("me.when"), cell: ({ at }) => formatInstant(at) },
      { label: t("me.what"), cell: ({ what }) => t(`me.access.${what}`) },
      // Mail states its purpose for operators, in English.
      { label: t("me.why"), cell: ({ what, purpose }) => (what === "mail" ? "" : translatePurpose(purpose)) },
    ],
  });
  return () =>
    foldedCard(
      t("me.readers"),
      part(log, ({ items, more }) =>
        table.view(
          items.map((entry, index) => ({ ...entry, index })),
          { more },
        ),
      ),
    );
}

export function changesCard() {
  const log = changeLog(
    { label: t("me.changes"), none: t("me.no_changes"), describe: (row) => changeCell({ ...row, member_name: null }) },
    (query) => get("/membership/me/changes", { query }),
  );
  return () => foldedCard(t("me.changes"), log());
}
