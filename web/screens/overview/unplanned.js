/** The branches that the week's to-dos count as having nothing planned. */

/** @import { Screen } from "../../types.js" */
import { get } from "../../api/client.js";
import { renderMissingNotice } from "../../features/week/week.js";
import { formatNumber } from "../../texts/formats.js";
import { html, nothing } from "../../ui/html.js";
import { card, emptyState, page } from "../../ui/layout.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { Table } from "../../ui/table.js";
import { buildUrl } from "../../ui/url.js";
import { t } from "./texts/index.js";

/**
 * The largest come first.
 * @param {string} unit
 */
async function fetchUnplanned(unit) {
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
export function createUnplannedBranchesView({ unit }) {
  const unplanned = createResource(() => fetchUnplanned(unit.code));
  /** @type {Table<Metrics["MemberCount"]>} */
  const table = new Table({
    label: t("week.unplanned"),
    key: (branch) => branch.unit,
    empty: emptyState(t("week.none_unplanned")),
    columns: [
      {
        label: t("goals.unit"),
        cell: (branch) => html`<a href=${buildUrl(`/units/${branch.unit}`)}>${branch.name}</a>`,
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
  /** @param {Awaited<ReturnType<typeof fetchUnplanned>>} value */
  const renderBranches = ({ missing, branches }) =>
    html`${renderMissingNotice(missing)}${branches.length || !missing.length ? table.render(branches) : nothing}`;
  const back = { label: t("overview.title"), href: buildUrl("/") };
  return () =>
    page(
      { title: t("week.unplanned"), subtitle: t("week.why.support_branches"), back },
      card({}, renderResource(unplanned, renderBranches)),
    );
}
