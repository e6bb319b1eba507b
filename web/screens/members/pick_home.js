/** Picks a unit that a member can belong to. */

/** @import { Unit } from "../../types.js" */
import { get } from "../../api/client.js";
import { openPicker } from "../../ui/pickers.js";
import { t } from "./texts/index.js";

const HOME_KINDS = ["branch", "association", "club"];

/**
 * The list starts with the user's own units. A search covers `top`.
 * @param {string} title
 * @param {{unit: Unit}} within
 * @param {string} [except]
 * @param {Pick<Unit, "code" | "name">} [top]
 * @returns {Promise<Access["PlacedUnit"] | undefined>}
 */
export const pickHome = (title, { unit }, except, top = unit) =>
  openPicker({
    title,
    label: t("person.home"),
    none: top === unit ? t("person.home_none", { unit: unit.name }) : t("person.home_search"),
    search: async (search) => {
      const { items } = await get("/access/unit-tree", { query: { below: (search ? top : unit).code, search } });
      return items.filter(({ kind, code }) => HOME_KINDS.includes(kind) && code !== except);
    },
    name: ({ name }) => name,
    description: ({ kind, parent_name }) => `${t(`unit.${kind}`)}, ${parent_name}`,
  });
