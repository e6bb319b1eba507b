/** `/petitions`: the petitions of a unit and those below it. */

/** @import { Screen } from "../../../types.js" */
/** @import { Petition } from "./forms.js" */
import { get } from "../../../api/client.js";
import { formatDay, formatNumber } from "../../../texts/formats.js";
import { html, nothing } from "../../../ui/html.js";
import { button, card, emptyState } from "../../../ui/layout.js";
import { createPagedResource, renderResource } from "../../../ui/resource.js";
import { Table } from "../../../ui/table.js";
import { buildUrl } from "../../../ui/url.js";
import { renderSectionPage } from "../sections.js";
import { t } from "../texts/index.js";
import { openNewPetitionForm, renderPetitionStatusTag } from "./forms.js";

/** @type {Screen} */
export default function petitions({ unit }) {
  const list = createPagedResource((cursor) => get("/membership/petitions", { query: { unit: unit.code, cursor } }));
  /** @param {Petition} row */
  const renderTitleCell = (row) => html`<a href=${buildUrl(`/petitions/${row.id}`)}>${row.title}</a>
    ${row.unit === unit.code ? nothing : html`<small class="detail">${row.unit_name}</small>`}`;
  /** @type {Table<Petition>} */
  const table = new Table({
    label: t("petitions.title"),
    key: (row) => row.id,
    empty: emptyState(t("petitions.none")),
    columns: [
      { label: t("petitions.demand"), cell: renderTitleCell },
      { label: t("doors.status"), cell: renderPetitionStatusTag, onPhone: "unlabelled" },
      { label: t("petitions.last_day"), cell: (row) => formatDay(row.last_day) },
      { label: t("petitions.signatures"), cell: (row) => formatNumber(row.online + row.paper), isNumber: true },
    ],
  });
  const actions = button(t("petitions.new"), () => openNewPetitionForm(unit.code), {
    icon: "plus",
    variant: "primary",
  });
  const renderContent = () => renderResource(list, ({ items, loadMore }) => table.render(items, { loadMore }));
  return () => renderSectionPage({ actions, guide: "petition" }, card({}, renderContent()));
}
