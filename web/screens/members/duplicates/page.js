/** `/members/duplicates`: pairs of members who may be the same person. */

/** @import { Screen } from "../../../types.js" */
import { get } from "../../../api/client.js";
import { html, nothing } from "../../../ui/html.js";
import { button, card, emptyState, page, tag } from "../../../ui/layout.js";
import { createPagedResource, renderResource } from "../../../ui/resource.js";
import { Table } from "../../../ui/table.js";
import { buildUrl } from "../../../ui/url.js";
import { t } from "../texts/index.js";
import { compareAndMerge, DUPLICATES_PURPOSE, dismiss } from "./compare.js";

/** @typedef {Membership["PairResponse"]} Pair */

const PAGE_PAIRS = 25;

/**
 * @param {Pair} pair
 * @param {string} id
 * @param {string | undefined} name Empty if the member has been erased.
 */
function renderPerson(pair, id, name) {
  const link = html`<a href=${buildUrl(`/members/${id}`)}>${name || t("duplicates.erased")}</a>`;
  return id === pair.expelled ? html`${link} ${tag(t("duplicates.expelled"), "warning")}` : link;
}

/**
 * @param {Pair} pair
 * @param {string} unit
 */
function renderActions(pair, unit) {
  const ariaContext = pair.names?.join(", ") ?? "";
  const compare = () => compareAndMerge(pair.first, pair.second, unit);
  return html`
    ${pair.names?.includes("") ? nothing : button(t("duplicates.compare"), compare, { ariaContext })}
    ${button(t("duplicates.dismiss"), () => dismiss(pair), { variant: "tertiary", ariaContext })}`;
}

/** @type {Screen} */
export default function duplicates({ unit, query: search }) {
  const expelled = search.get("list") === "expelled";
  /** @type {number | undefined} */
  let total;
  const pairs = createPagedResource(async (cursor) => {
    const query = { unit: unit.code, expelled, cursor, limit: PAGE_PAIRS };
    const response = await get("/membership/duplicates", { query, purpose: DUPLICATES_PURPOSE });
    total = response.total ?? total;
    return response;
  });
  /** @type {Table<Pair>} */
  const table = new Table({
    label: t("duplicates.title"),
    key: (pair) => `${pair.first} ${pair.second}`,
    empty: emptyState(t(expelled ? "duplicates.none_expelled" : "duplicates.none")),
    columns: [
      {
        label: t("duplicates.people"),
        cell: (pair) => html`${renderPerson(pair, pair.first, pair.names?.[0])}
          <span class="soft">${t("duplicates.and")}</span> ${renderPerson(pair, pair.second, pair.names?.[1])}`,
      },
      {
        label: t("duplicates.shared"),
        cell: (pair) =>
          html`<div class="buttons">${pair.reasons.map((reason) => tag(t(`duplicates.${reason}`), "info"))}</div>`,
      },
      { cell: (pair) => renderActions(pair, unit.code) },
    ],
  });
  const renderList = () => renderResource(pairs, ({ items, loadMore }) => table.render(items, { total, loadMore }));
  const all = html`<a href=${buildUrl("/members/duplicates")}>${t("duplicates.all")}</a>`;
  const about = expelled ? html`${t("duplicates.about_expelled")} ${all}` : t("duplicates.about");
  return () => page({ title: t("members.title") }, card({}, html`<p class="soft">${about}</p>${renderList()}`));
}
