/** `/roles/log`: who changed or exported what in a unit and below. */

/** @import { Screen } from "../../types.js" */
import { get } from "../../api/client.js";
import { createChangeLogView, renderChangeCell } from "../../features/members/changes.js";
import { placeName } from "../../features/roles/holders.js";
import { capitalise } from "../../texts/formats.js";
import { roleInSentence } from "../../texts/roles.js";
import { storedText } from "../../texts/stored/index.js";
import { html, nothing } from "../../ui/html.js";
import { card, page, tag } from "../../ui/layout.js";
import { buildUrl } from "../../ui/url.js";
import { t } from "./texts/index.js";

/** @typedef {Membership["AuditResponse"]} Entry */

/** @param {Entry} entry */
function renderSentence(entry) {
  const { kind, unit, unit_name, role, connection, member_name, actor } = entry;
  if (kind === "change") return renderChangeCell(entry);
  const isLargeRead = kind === "reading_limit_passed";
  const text = t(`log.kind.${kind}`, {
    name: (isLargeRead ? actor?.name : member_name) ?? t(isLargeRead ? "log.somebody" : "log.member"),
    role: roleInSentence(role ?? ""),
    connection: connection ?? "",
    unit: placeName({ code: unit, name: unit_name ?? unit }),
  });
  return html`<span class="prose">${capitalise(text)}</span>${isLargeRead ? tag(t("log.look_into"), "warning") : nothing}`;
}

/**
 * A merge has an entry for each of its two records. They read the same while the records are merged.
 * @type {(entry: Entry, other: Entry | undefined) => boolean}
 */
const isSameMerge = (entry, other) =>
  entry.kind === "member_merged" &&
  other?.kind === entry.kind &&
  other.who === entry.who &&
  other.unit === entry.unit &&
  other.member_name === entry.member_name &&
  Math.abs(Date.parse(other.at) - Date.parse(entry.at)) < 1000;

/** @type {Screen} */
export default function log({ unit }) {
  let isIncomplete = false;
  const renderEntries = createChangeLogView(
    { label: t("log.title"), none: t("log.none"), describe: renderSentence },
    async (query) => {
      const purpose = storedText("purpose.change_log");
      const response = await get("/membership/audit", { query: { ...query, unit: unit.code }, purpose });
      isIncomplete = response.missing.length > 0 || (isIncomplete && Boolean(query.cursor));
      // The audit log's entries tell of a merge and its undo, so their changes are left out.
      const told = response.items.filter(({ operation }) => operation !== "merge_member" && operation !== "void_merge");
      const items = told.filter((entry, index) => !isSameMerge(entry, told[index - 1]));
      return { ...response, items };
    },
  );
  const back = { label: t("place.board"), href: buildUrl("/roles") };
  const warning = html`<p class="ds-alert failure" data-color="warning" role="alert">${t("log.missing")}</p>`;
  return () =>
    page(
      { title: t("log.title"), subtitle: t("log.about", { unit: placeName(unit) }), back },
      card({}, html`${isIncomplete ? warning : nothing}${renderEntries()}`),
    );
}
