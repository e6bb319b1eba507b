/** The way from the overview to a member's page. */

/** @import { Context } from "../../types.js" */
import { lookUp } from "../../api/client.js";
import { MEMBER_PURPOSES } from "../../features/members/purposes.js";
import { button } from "../../ui/layout.js";
import { openPicker, personQuery } from "../../ui/pickers.js";
import { buildUrl } from "../../ui/url.js";
import { t } from "./texts/index.js";

/** @param {Context} context */
async function findMember({ session, unit }) {
  const hasContacts = session.scopes.includes("membership:contacts");
  const member = await openPicker({
    title: t("overview.search"),
    label: t(hasContacts ? "picker.person" : "members.search_name"),
    search: async (text) => {
      const query = personQuery(text);
      if (!query || !("name" in query || hasContacts)) return null;
      const body = { ...query, unit: unit.code };
      const { items } = await lookUp("/membership/member-list/search", { body, purpose: MEMBER_PURPOSES.search });
      return items.filter((candidate) => !candidate.left_on);
    },
    name: (hit) => hit.name,
    description: (hit) => hit.unit_name,
  });
  if (member) location.assign(buildUrl(`/members/${member.id}`));
}

/** @param {Context} context */
export const renderSearchButton = (context) =>
  context.session.scopes.includes("membership:names") &&
  button(t("overview.search"), () => findMember(context), { icon: "search", isIconOnly: true });
