/** The branches that the week's to-dos count as having nothing planned. */

/** @import { Screen } from "../../types.js" */
import { get } from "../../api/client.js";
import { addressOf } from "../../parts/address.js";
import { html, nothing } from "../../parts/html.js";
import { card, empty, page } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { Table } from "../../parts/table.js";
import { missingNotice } from "../../subjects/week/week.js";
import { formatNumber } from "../../texts/formats.js";
import { t } from "./texts/index.js";

/** The largest come first. @param {string} unit */
async function readUnplanned(unit) {
  const [{ to_dos: toDos, missing }, { children }] = await Promise.all([
    get("/mail/week", { query: { unit } }),
    get("/metrics/member-counts", { query: { unit, level: "branch" } }),
  ]);
  const codes = new Set(toDos.find(({ kind }) => kind === "support_branches")?.branches);
  return {
    missing,
    branches: children.filter((branch) => codes.has(branch.unit)).sort((a, b) => b.members - a.members),
  };
}

/** @type {Screen} */
export function unplannedBranches({ unit }) {
  const unplanned = load(() => readUnplanned(unit.code));
  /** @type {Table<Metrics["MemberCount"]>} */
  const table = new Table({
    label: t("week.unplanned"),
    key: (branch) => branch.unit,
    empty: empty(t("week.none_unplanned")),
    columns: [
      {
        label: t("goals.unit"),
        cell: (branch) => html`<a href=${addressOf(`/units/${branch.unit}`)}>${branch.name}</a>`,
        sortBy: (branch) => branch.name,
      },
      {
        label: t("units.members"),
        cell: (branch) => formatNumber(branch.members),
        sortBy: (branch) => branch.members,
        isNumber: true,
      },
    ],
  });
  /** @param {Awaited<ReturnType<typeof readUnplanned>>} value */
  const view = ({ missing, branches }) =>
    html`${missingNotice(missing)}${branches.length || !missing.length ? table.view(branches) : nothing}`;
  const back = { label: t("overview.title"), address: addressOf("/") };
  return () =>
    page(
      { title: t("week.unplanned"), subtitle: t("week.why.support_branches"), back },
      card({}, part(unplanned, view)),
    );
}
