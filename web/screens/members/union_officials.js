/** `/members/union-officials`: the members who hold an office in their union. */

/** @import { Screen } from "../../types.js" */
import { get } from "../../api/client.js";
import { renderPersonLink, withUnit } from "../../features/roles/cells.js";
import { storedText } from "../../texts/stored/index.js";
import { html } from "../../ui/html.js";
import { card, emptyState, page } from "../../ui/layout.js";
import { joinShortPages } from "../../ui/pages.js";
import { createPagedResource, renderResource } from "../../ui/resource.js";
import { Table } from "../../ui/table.js";
import { buildUrl } from "../../ui/url.js";
import { t } from "./texts/index.js";

const PAGE_ROWS = 50;
/** Members read this in their access log. */
const purpose = storedText("purpose.union_officials");

/** @type {Screen} */
export default function unionOfficials({ unit }) {
  const list = createPagedResource(
    joinShortPages(PAGE_ROWS, (cursor) =>
      get("/membership/members", {
        query: { unit: unit.code, status: "member", union_official: true, limit: PAGE_ROWS, cursor },
        purpose,
      }),
    ),
  );
  /** @type {Table<Membership["ShownMemberResponse"]>} */
  const table = new Table({
    label: t("members.officials"),
    key: (member) => member.id,
    empty: emptyState(t("members.officials_none")),
    columns: [
      {
        label: t("members.column.name"),
        cell: (member) => withUnit(renderPersonLink(member.id, member.personal?.name), member.unit, unit),
      },
      { label: t("background.union"), cell: (member) => member.personal?.union?.organisation },
    ],
  });
  const heading = {
    title: t("members.officials"),
    back: { label: t("members.title"), href: buildUrl("/members") },
  };
  const renderRows = () => renderResource(list, ({ items, loadMore }) => table.render(items, { loadMore }));
  return () => page(heading, html`${card({}, renderRows())}<p class="soft">${t("members.officials_about")}</p>`);
}
