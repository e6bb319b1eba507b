/** The way from the overview to a member's page. */

/** @import { Context } from "../../types.js" */
import { post } from "../../api/client.js";
import { addressOf } from "../../parts/address.js";
import { button } from "../../parts/layout.js";
import { personQuery, pick } from "../../parts/pickers.js";
import { PURPOSES } from "../../subjects/members/purposes.js";
import { t } from "./texts/index.js";

/** @param {Context} context */
async function findMember({ session, unit }) {
  const hasContacts = session.scopes.includes("membership:contacts");
  const member = await pick({
    title: t("overview.search"),
    label: t(hasContacts ? "picker.person" : "members.search_name"),
    search: async (text) => {
      const query = personQuery(text);
      if (!query || !("name" in query || hasContacts)) return null;
      const body = { ...query, unit: unit.code };
      const { items } = await post("/membership/member-list/search", { body, purpose: PURPOSES.search });
      return items.filter((candidate) => !candidate.left_on);
    },
    name: (hit) => hit.name,
    about: (hit) => hit.unit_name,
  });
  if (member) location.assign(addressOf(`/members/${member.id}`));
}

/** @param {Context} context */
export const searchButton = (context) =>
  context.session.scopes.includes("membership:names") &&
  button(t("overview.search"), () => findMember(context), { icon: "search", isIconOnly: true });
