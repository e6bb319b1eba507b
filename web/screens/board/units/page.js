/** `/units`: the units below, which of them need support, and what was agreed with them. */

/** @import { Screen } from "../../../types.js" */
import { addressWith } from "../../../parts/address.js";
import { html, nothing } from "../../../parts/html.js";
import { card, page } from "../../../parts/layout.js";
import { part } from "../../../parts/loading.js";
import { listMenu } from "../../../parts/menus.js";
import { breakDownButton } from "../../../subjects/goals/target_links.js";
import { t } from "../texts/index.js";
import { agreementList } from "./agreements.js";
import { hasAssociations } from "./associations.js";
import { loadNeeds, needTable } from "./needs.js";
import { addButton } from "./reorganise.js";
import { loadUndone, undoneNotice } from "./undone.js";

const LISTS = /** @type {const} */ (["all", "support", "undone", "agreements"]);

/** @type {Screen} */
export default function units({ session, unit, query }) {
  const list = LISTS.find((listName) => listName === query.get("list")) ?? "all";
  const needs = loadNeeds(unit.code);
  const undone = loadUndone(unit.code);
  const listed = () => ({
    all: needs.value,
    support: needs.value?.filter((childUnit) => childUnit.need > 0),
    undone: undone.value && needs.value?.filter((childUnit) => undone.value?.toDosByUnit.get(childUnit.unit)?.length),
    agreements: undefined,
  });
  const isBranch = unit.kind === "branch";
  const none = isBranch && hasAssociations ? "associations.none" : "units.none";
  const table = needTable(
    t(list === "all" ? none : list === "undone" ? "units.nothing_undone" : "units.all_well"),
    unit,
    undone,
  );
  function unitTable() {
    const shown = listed()[list];
    // Without all facts, an empty list must not say that nothing is undone.
    const isUnknown = list === "undone" && !shown?.length && undone.value?.missing.length;
    return html`${undoneNotice(undone)}${shown && !isUnknown ? table.view(shown) : nothing}`;
  }
  const breakDown = () => (needs.value?.length ? breakDownButton(unit.code, isBranch ? "secondary" : "primary") : null);
  const add = addButton(unit, "primary");
  const content = list === "agreements" ? agreementList(unit.code, session) : () => part(needs, unitTable);

  const entries = () =>
    LISTS.map((listName) => ({
      label: t(`units.list.${listName}`),
      address: addressWith({ list: listName === "all" ? null : listName }),
      isCurrent: listName === list,
      count: listed()[listName]?.length,
    }));

  return () =>
    page(
      {
        title: t("place.board"),
        tabTitle: t("units.title"),
        actions: isBranch ? add : breakDown(),
        more: [isBranch ? breakDown() : add],
      },
      html`<div class="toolbar">${listMenu(t("frame.list"), entries())}
          ${list === "agreements" ? nothing : html`<span class="soft">${t("units.about")}</span>`}</div>
        ${card({}, content())}`,
    );
}
