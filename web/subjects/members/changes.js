/** The table of who changed what, for a unit's log and for a member's own page. */

/** @import { Content } from "../../types.js" */
import { redraw } from "../../parts/drawing.js";
import { html } from "../../parts/html.js";
import { empty } from "../../parts/layout.js";
import { loadPages, part } from "../../parts/loading.js";
import { switches } from "../../parts/switches.js";
import { Table } from "../../parts/table.js";
import { t } from "../../texts/app/index.js";
import { changeFor } from "../../texts/export/index.js";
import { capitalise, formatInstant } from "../../texts/formats.js";
import { language } from "../../texts/language.js";
import { roleInSentence } from "../../texts/roles.js";

/** @typedef {Membership["AuditResponse"]} Entry */

/** The operations whose name would only repeat their effect. */
const SELF_EVIDENT = ["leave", "transfer_member", "set_fee", "set_fee_exemption", "reinstate"];

/** @param {Entry} entry */
export function changeCell({ operation, effect, member_name, unit, unit_name }) {
  const cause = effect && operation && !SELF_EVIDENT.includes(operation) && changeFor(operation, language);
  const details = [member_name, unit_name ?? unit, cause].filter(Boolean).join(" · ");
  return html`<span class="prose">${changeFor(effect ?? operation ?? "", language)}</span>
    <small class="detail">${details}</small>`;
}

/** @param {Entry} entry */
function actorCell({ actor, who }) {
  if (!actor && who.startsWith("service:")) return "Samtal";
  if (!actor) return html`${t("log.system")}<small class="detail">${who}</small>`;
  const details = [...actor.roles.map(roleInSentence), actor.unit_name].filter(Boolean).join(", ");
  return html`${actor.name ?? capitalise(t("log.member"))}<small class="detail">${capitalise(details)}</small>`;
}

/**
 * Starts to load a log, and returns its view, with a switch for the everyday changes.
 * @param {{label: string, none: string, describe: (entry: Entry) => Content}} words
 * @param {(query: {limit: number, cursor: string | undefined, routine: boolean}) => Promise<{items: Entry[], next: string | null}>} read
 */
export function changeLog({ label, none, describe }, read) {
  let wantsRoutine = false;
  let isOn = false;
  const entries = loadPages((cursor) => read({ limit: 50, cursor, routine: wantsRoutine }));
  /** @type {Table<Entry>} */
  const table = new Table({
    label,
    key: (entry) => entry.id,
    empty: empty(none),
    columns: [
      { label: t("log.what"), cell: describe },
      { label: t("log.who"), cell: actorCell },
      { label: t("log.when"), cell: ({ at }) => formatInstant(at) },
    ],
  });
  async function onChange() {
    wantsRoutine = !wantsRoutine;
    await entries.reload();
    isOn = wantsRoutine;
    redraw();
  }
  return () => html`
    ${switches([{ id: "routine", label: t("log.routine"), about: t("log.routine_about"), isOn, onChange }])}
    ${part(entries, ({ items, more }) => table.view(items, { more }))}`;
}
