/** `/members/duplicates`: pairs of members who may be the same person. */

/** @import { Screen } from "../../../types.js" */
import { get } from "../../../api/client.js";
import { addressOf } from "../../../parts/address.js";
import { html, nothing } from "../../../parts/html.js";
import { button, card, empty, page, tag } from "../../../parts/layout.js";
import { loadPages, part } from "../../../parts/loading.js";
import { Table } from "../../../parts/table.js";
import { t } from "../texts/index.js";
import { compareAndMerge, dismiss, PURPOSE } from "./compare.js";

/** @typedef {Membership["PairResponse"]} Pair */

const PAGE_PAIRS = 25;

/**
 * @param {Pair} pair
 * @param {string} id
 * @param {string | undefined} name Empty if the member has been erased.
 */
function person(pair, id, name) {
  const link = html`<a href=${addressOf(`/members/${id}`)}>${name || t("duplicates.erased")}</a>`;
  return id === pair.expelled ? html`${link} ${tag(t("duplicates.expelled"), "warning")}` : link;
}

/**
 * @param {Pair} pair
 * @param {string} unit
 */
function actions(pair, unit) {
  const about = pair.names?.join(", ") ?? "";
  const compare = () => compareAndMerge(pair.first, pair.second, unit);
  return html`
    ${pair.names?.includes("") ? nothing : button(t("duplicates.compare"), compare, { about })}
    ${button(t("duplicates.dismiss"), () => dismiss(pair), { variant: "tertiary", about })}`;
}

/** @type {Screen} */
export default function duplicates({ unit, query: search }) {
  const expelled = search.get("list") === "expelled";
  /** @type {number | undefined} */
  let total;
  const pairs = loadPages(async (cursor) => {
    const query = { unit: unit.code, expelled, cursor, limit: PAGE_PAIRS };
    const response = await get("/membership/duplicates", { query, purpose: PURPOSE });
    total = response.total ?? total;
    return response;
  });
  /** @type {Table<Pair>} */
  const table = new Table({
    label: t("duplicates.title"),
    key: (pair) => `${pair.first} ${pair.second}`,
    empty: empty(t(expelled ? "duplicates.none_expelled" : "duplicates.none")),
    columns: [
      {
        label: t("duplicates.people"),
        cell: (pair) => html`${person(pair, pair.first, pair.names?.[0])}
          <span class="soft">${t("duplicates.and")}</span> ${person(pair, pair.second, pair.names?.[1])}`,
      },
      {
        label: t("duplicates.shared"),
        cell: (pair) =>
          html`<div class="buttons">${pair.reasons.map((reason) => tag(t(`duplicates.${reason}`), "info"))}</div>`,
      },
      { cell: (pair) => actions(pair, unit.code) },
    ],
  });
  const list = () => part(pairs, ({ items, more }) => table.view(items, { total, more }));
  const all = html`<a href=${addressOf("/members/duplicates")}>${t("duplicates.all")}</a>`;
  const about = expelled ? html`${t("duplicates.about_expelled")} ${all}` : t("duplicates.about");
  return () => page({ title: t("members.title") }, card({}, html`<p class="soft">${about}</p>${list()}`));
}
