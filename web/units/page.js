/** `/units`: the units below, which of them need support, and what was agreed with them. */

/** @import { Screen } from "../frame/types.js" */
import { addressWith } from "../frame/address.js";
import { html, nothing } from "../parts/html.js";
import { card, page, tabs } from "../parts/layout.js";
import { part } from "../parts/loading.js";
import { t } from "../texts/text.js";
import { agreementList } from "./agreements.js";
import { createButton } from "./associations.js";
import { breakDownButton } from "./break_down.js";
import { loadNeeds, needTable } from "./needs.js";

const LISTS = /** @type {const} */ (["all", "support", "agreements"]);

/** @type {Screen} */
export default function units({ session, unit, query }) {
  const list = LISTS.find((each) => each === query.get("list")) ?? "all";
  const needs = loadNeeds(unit.code);
  const inNeed = () => needs.value?.filter((each) => each.need > 0);
  const isBranch = unit.kind === "branch";
  const none = isBranch ? "associations.none" : "units.none";
  const table = needTable(t(list === "all" ? none : "units.all_well"), unit);
  const breakDown = breakDownButton(unit.code, isBranch ? "secondary" : "primary");
  const content =
    list === "agreements"
      ? agreementList(unit.code, session)
      : () => part(needs, (all) => table.view(list === "all" ? all : (inNeed() ?? [])));

  const entries = () =>
    LISTS.map((each) => ({
      label: t(`units.list.${each}`),
      address: addressWith({ list: each === "all" ? null : each }),
      isCurrent: each === list,
      count: { all: needs.value, support: inNeed(), agreements: undefined }[each]?.length,
    }));

  return () =>
    page(
      {
        title: t("units.title"),
        subtitle: list === "agreements" ? unit.name : t("units.about", { unit: unit.name }),
        actions: html`${needs.value?.length ? breakDown() : nothing}${isBranch ? createButton(unit.code, "primary") : nothing}`,
      },
      card({}, html`${tabs(t("units.title"), entries())}${content()}`),
    );
}
