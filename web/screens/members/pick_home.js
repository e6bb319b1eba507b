/** Picks a unit that a member can belong to. */

/** @import { Unit } from "../../types.js" */
import { get } from "../../api/client.js";
import { pick } from "../../parts/pickers.js";
import { t } from "../../texts/app/index.js";

const HOME_KINDS = ["branch", "association", "club"];

/** @type {(title: string, within: {unit: Unit}, except?: string) => Promise<Access["PlacedUnit"] | undefined>} */
export const pickHome = (title, { unit }, except) =>
  pick({
    title,
    label: t("person.home"),
    none: t("person.home_none", { unit: unit.name }),
    search: async (search) => {
      const { items } = await get("/access/unit-tree", { query: { below: unit.code, search } });
      return items.filter(({ kind, code }) => HOME_KINDS.includes(kind) && code !== except);
    },
    name: ({ name }) => name,
    about: ({ kind, parent_name }) => `${t(`unit.${kind}`)}, ${parent_name}`,
  });
