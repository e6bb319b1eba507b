/** The requests from the public page, for discarding those that are spam. */

import { get } from "../../api/client.js";
import { limits } from "../../api/limits/membership.js";
import { CALL_PURPOSES, COLUMNS, contactName } from "../../features/calls/cells.js";
/** @import { Unit } from "../../types.js" */
/** @import { Person } from "../../features/calls/cells.js" */
import { discardAsSpam } from "../../features/calls/person.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, emptyState, page } from "../../ui/layout.js";
import { createPagedResource, createResource, renderResource } from "../../ui/resource.js";
import { Table } from "../../ui/table.js";
import { currentUrlWith } from "../../ui/url.js";
import { fetchCallCounts } from "./counts.js";
import { t } from "./texts/index.js";

/** Any further rows stay selected, for the next press. */
const MAX_DISCARDED = limits.DiscardRequest.prospect_ids.maxItems;

/**
 * @param {Table<Person>} table
 * @param {Person[]} people
 */
function renderToolbar(table, people) {
  const spam = people.filter(({ id }) => table.selected.has(id)).slice(0, MAX_DISCARDED);
  const label = t("calls.spam_selected", { count: spam.length });
  return html`<div class="toolbar">
    ${button(t("calls.spam_select_all"), () => table.select(people))}
    ${spam.length ? button(label, () => discardAsSpam(spam), { variant: "primary", isDestructive: true, icon: "trash" }) : nothing}
  </div>`;
}

/**
 * @param {Unit} unit
 * @param {import("../../ui/table.js").Column<Person>[]} identityColumns The columns that say who a person is.
 */
export function createSpamScreen(unit, identityColumns) {
  const counts = createResource(() => fetchCallCounts(unit));
  const requests = createPagedResource((cursor) =>
    get("/membership/call-list", {
      query: { unit: unit.code, list: "requests", cursor },
      purpose: CALL_PURPOSES.requests,
    }),
  );
  const table = new Table({
    label: t("calls.spam"),
    key: (/** @type {Person} */ person) => person.id,
    columns: [...identityColumns, COLUMNS.contact, COLUMNS.wishes, COLUMNS.since],
    empty: emptyState(t("calls.spam_empty")),
    checkboxLabel: contactName,
  });
  const back = { label: t("calls.title"), href: currentUrlWith({ list: null }) };
  const renderList = () =>
    renderResource(
      requests,
      ({ items, loadMore }) => html`${items.length ? renderToolbar(table, items) : nothing}
      ${table.render(items, { loadMore, total: counts.value?.requests })}`,
    );
  return () => page({ title: t("calls.spam"), subtitle: t("calls.spam_about"), back }, card({}, renderList()));
}
