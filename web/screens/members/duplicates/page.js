/** `/members/duplicates`: pairs of members who may be the same person. */

/** @import { Screen } from "../../../types.js" */
import { get } from "../../../api/client.js";
import { addressOf } from "../../../parts/address.js";
import { html } from "../../../parts/html.js";
import { button, card, empty, page, tag } from "../../../parts/layout.js";
import { loadPages, part } from "../../../parts/loading.js";
import { Table } from "../../../parts/table.js";
import { t } from "../../../texts/app/index.js";
import { compareAndMerge, dismiss, PURPOSE } from "./compare.js";

/** @typedef {Membership["PairResponse"]} Pair */

const PAGE_PAIRS = 25;

/**
 * @param {string} id
 * @param {string | undefined} name
 */
const person = (id, name) => html`<a href=${addressOf(`/members/${id}`)}>${name ?? "–"}</a>`;

/** @param {Pair} pair */
function actions(pair) {
  const about = pair.names?.join(", ") ?? "";
  return html`
    ${button(t("duplicates.compare"), () => compareAndMerge(pair.first, pair.second), { about })}
    ${button(t("duplicates.dismiss"), () => dismiss(pair), { variant: "tertiary", about })}`;
}

/** @type {Screen} */
export default function duplicates({ unit }) {
  /** @type {number | undefined} */
  let total;
  const pairs = loadPages(async (cursor) => {
    const query = { unit: unit.code, cursor, limit: PAGE_PAIRS };
    const response = await get("/membership/duplicates", { query, purpose: PURPOSE });
    total = response.total ?? total;
    return response;
  });
  /** @type {Table<Pair>} */
  const table = new Table({
    label: t("duplicates.title"),
    key: (pair) => `${pair.first} ${pair.second}`,
    empty: empty(t("duplicates.none")),
    columns: [
      {
        label: t("duplicates.people"),
        cell: (pair) => html`${person(pair.first, pair.names?.[0])}
          <span class="soft">${t("duplicates.and")}</span> ${person(pair.second, pair.names?.[1])}`,
      },
      {
        label: t("duplicates.shared"),
        cell: (pair) =>
          html`<div class="buttons">${pair.reasons.map((each) => tag(t(`duplicates.${each}`), "info"))}</div>`,
      },
      { cell: actions },
    ],
  });
  const list = () => part(pairs, ({ items, more }) => table.view(items, { total, more }));
  return () =>
    page({ title: t("members.title") }, card({}, html`<p class="soft">${t("duplicates.about")}</p>${list()}`));
}
