/** `/units`: the units below, which of them need support, and what was agreed with them. */

import { renderBreakDownButton } from "../../../features/goals/target_links.js";
import { html, nothing } from "../../../ui/html.js";
import { card, page } from "../../../ui/layout.js";
import { listMenu } from "../../../ui/menus.js";
import { renderResource } from "../../../ui/resource.js";
/** @import { Screen } from "../../../types.js" */
import { currentUrlWith } from "../../../ui/url.js";
import { t } from "../texts/index.js";
import { createAgreementList } from "./agreements.js";
import { hasAssociations } from "./associations.js";
import { createUnitTable, loadNeeds } from "./needs.js";
import { renderAddButton } from "./reorganise.js";
import { loadOverdueToDos, renderOverdueNotice } from "./undone.js";

const LISTS = /** @type {const} */ (["all", "support", "undone", "agreements"]);

/** @type {Screen} */
export default function units({ session, unit, query }) {
  const list = LISTS.find((listName) => listName === query.get("list")) ?? "all";
  const needs = loadNeeds(unit.code);
  const overdueToDos = loadOverdueToDos(unit.code);
  const listed = () => ({
    all: needs.value,
    support: needs.value?.filter((childUnit) => childUnit.need > 0),
    undone:
      overdueToDos.value &&
      needs.value?.filter((childUnit) => overdueToDos.value?.toDosByUnit.get(childUnit.unit)?.length),
    agreements: undefined,
  });
  const isBranch = unit.kind === "branch";
  const none = isBranch && hasAssociations ? "associations.none" : "units.none";
  const table = createUnitTable(
    t(list === "all" ? none : list === "undone" ? "units.nothing_undone" : "units.all_well"),
    unit,
    overdueToDos,
  );
  function renderUnitTable() {
    const shown = listed()[list];
    // Without all facts, an empty list must not say that nothing is undone.
    const isUnknown = list === "undone" && !shown?.length && overdueToDos.value?.missing.length;
    return html`${renderOverdueNotice(overdueToDos)}${shown && !isUnknown ? table.render(shown) : nothing}`;
  }
  const renderBreakDown = () =>
    needs.value?.length ? renderBreakDownButton(unit.code, isBranch ? "secondary" : "primary") : null;
  const add = renderAddButton(unit, "primary");
  const renderContent =
    list === "agreements" ? createAgreementList(unit.code, session) : () => renderResource(needs, renderUnitTable);

  const entries = () =>
    LISTS.map((listName) => ({
      label: t(`units.list.${listName}`),
      href: currentUrlWith({ list: listName === "all" ? null : listName }),
      isCurrent: listName === list,
      count: listed()[listName]?.length,
    }));

  return () =>
    page(
      {
        title: t("place.board"),
        tabTitle: t("units.title"),
        actions: isBranch ? add : renderBreakDown(),
        menuItems: [isBranch ? renderBreakDown() : add],
      },
      html`<div class="toolbar">${listMenu(t("shell.list"), entries())}
          ${list === "agreements" ? nothing : html`<span class="soft">${t("units.about")}</span>`}</div>
        ${card({}, renderContent())}`,
    );
}
