/** The table of who changed what, for a unit's log and for a member's own page. */

import { t } from "../../texts/app/index.js";
import { changeFor } from "../../texts/export/index.js";
import { capitalise, formatInstant } from "../../texts/formats.js";
import { language } from "../../texts/language.js";
import { roleInSentence } from "../../texts/roles.js";
import { html } from "../../ui/html.js";
import { emptyState } from "../../ui/layout.js";
/** @import { Content } from "../../types.js" */
import { rerender } from "../../ui/render.js";
import { createPagedResource, renderResource } from "../../ui/resource.js";
import { switches } from "../../ui/switches.js";
import { Table } from "../../ui/table.js";

/** @typedef {Membership["AuditResponse"]} Entry */

/** The operations whose name would only repeat their effect. */
const SELF_EVIDENT = ["leave", "end_memberships", "transfer_member", "set_fee", "set_fee_exemption", "reinstate"];

/** @param {Entry} entry */
export function renderChangeCell({ operation, effect, member_name, unit, unit_name }) {
  const cause = effect && operation && !SELF_EVIDENT.includes(operation) && changeFor(operation, language);
  const details = [member_name, unit_name ?? unit, cause].filter(Boolean).join(" · ");
  return html`<span class="prose">${changeFor(effect ?? operation ?? "", language)}</span>
    <small class="detail">${details}</small>`;
}

/** @param {Entry} entry */
function renderActorCell({ actor, who }) {
  if (!actor && who.startsWith("service:")) return "Samtal";
  if (!actor) return html`${t("log.system")}<small class="detail">${who}</small>`;
  const details = [...actor.roles.map(roleInSentence), actor.unit_name].filter(Boolean).join(", ");
  return html`${actor.name ?? capitalise(t("log.member"))}<small class="detail">${capitalise(details)}</small>`;
}

/**
 * Starts to load a log, and returns its view, with a switch for the everyday changes.
 * @param {{label: string, none: string, describe: (entry: Entry) => Content}} options
 * @param {(query: {limit: number, cursor: string | undefined, routine: boolean}) => Promise<{items: Entry[], next: string | null}>} fetchPage
 */
export function createChangeLogView({ label, none, describe }, fetchPage) {
  let wantsRoutine = false;
  let isOn = false;
  const entries = createPagedResource((cursor) => fetchPage({ limit: 50, cursor, routine: wantsRoutine }));
  /** @type {Table<Entry>} */
  const table = new Table({
    label,
    key: (entry) => entry.id,
    empty: emptyState(none),
    columns: [
      { label: t("log.what"), cell: describe },
      { label: t("log.who"), cell: renderActorCell },
      { label: t("log.when"), cell: ({ at }) => formatInstant(at) },
    ],
  });
  async function onChange() {
    wantsRoutine = !wantsRoutine;
    await entries.refetch();
    isOn = wantsRoutine;
    rerender();
  }
  return () => html`
    ${switches([{ id: "routine", label: t("log.routine"), description: t("log.routine_about"), isOn, onChange }])}
    ${renderResource(entries, ({ items, loadMore }) => table.render(items, { loadMore }))}`;
}
