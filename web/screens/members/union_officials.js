/** `/members/union-officials`: the members who hold an office in their union. */

/** @import { Screen } from "../../types.js" */
import { get } from "../../api/client.js";
import { addressOf } from "../../parts/address.js";
import { html } from "../../parts/html.js";
import { card, empty, page } from "../../parts/layout.js";
import { loadPages, part } from "../../parts/loading.js";
import { joinShortPages } from "../../parts/pages.js";
import { Table } from "../../parts/table.js";
import { personLink, withUnit } from "../../subjects/roles/cells.js";
import { storedText } from "../../texts/stored/index.js";
import { t } from "./texts/index.js";

const PAGE_ROWS = 50;
/** Members read this in their access log. */
const purpose = storedText("purpose.union_officials");

/** @type {Screen} */
export default function unionOfficials({ unit }) {
  const list = loadPages(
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
    empty: empty(t("members.officials_none")),
    columns: [
      {
        label: t("members.column.name"),
        cell: (member) => withUnit(personLink(member.id, member.personal?.name), member.unit, unit),
      },
      { label: t("background.union"), cell: (member) => member.personal?.union?.organisation },
    ],
  });
  const heading = {
    title: t("members.officials"),
    back: { label: t("members.title"), address: addressOf("/members") },
  };
  const rows = () => part(list, ({ items, more }) => table.view(items, { more }));
  return () => page(heading, html`${card({}, rows())}<p class="soft">${t("members.officials_about")}</p>`);
}
