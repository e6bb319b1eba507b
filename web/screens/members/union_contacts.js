/** `/doors/union`: the members who agreed to be contacted about union work. */

/** @import { Screen } from "../../types.js" */
import { get, put } from "../../api/client.js";
import { hasScope } from "../../api/session.js";
import { formatDay } from "../../texts/formats.js";
import { storedText } from "../../texts/stored/index.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, emptyState, mailLink, page, phoneLink } from "../../ui/layout.js";
import { confirmAndMutate } from "../../ui/mutation.js";
import { pickMember } from "../../ui/pickers.js";
import { createPagedResource, renderResource } from "../../ui/resource.js";
import { Table } from "../../ui/table.js";
import { unitName } from "../../ui/unit_name.js";
import { t } from "./texts/index.js";

/** @typedef {Membership["UnionContact"]} Contact */

/** Members read this in their access log. */
const PURPOSE = storedText("purpose.union");

/**
 * @param {string} member_id
 * @param {string | null} name
 * @param {"add" | "remove"} verb
 */
function confirmAndSetConsent(member_id, name, verb) {
  const question = {
    title: t(`union.${verb}_title`, { name: name ?? "" }),
    message: t(`union.${verb}_about`),
    confirmLabel: t(`union.${verb}`),
    isDestructive: verb === "remove",
  };
  return confirmAndMutate(question, async () => {
    const body = { agreed: verb === "add" };
    await put("/membership/members/{member_id}/union-contact", { path: { member_id }, body });
    return { successMessage: t(`union.${verb}_done`) };
  });
}

/** @param {string} unit */
async function add(unit) {
  const member = await pickMember(t("union.add"), { unit, purpose: PURPOSE });
  if (member) await confirmAndSetConsent(member.id, member.contact.name, "add");
}

/**
 * @param {string} unit
 * @returns {Table<Contact>}
 */
function contactTable(unit) {
  /** @param {Contact} row */
  const renderNameCell = (row) =>
    html`${row.name}${row.unit === unit ? nothing : html`<small class="detail">${unitName(row.unit)}</small>`}`;
  /** @param {Contact} row */
  const renderRemoveButton = ({ member_id, name }) =>
    button(t("union.remove"), () => confirmAndSetConsent(member_id, name, "remove"), {
      variant: "tertiary",
      ariaContext: name ?? "",
    });
  return new Table({
    label: t("doors.section.union"),
    key: (row) => row.member_id,
    empty: emptyState(t("union.none")),
    columns: [
      { label: t("campaigns.name"), cell: renderNameCell, sortBy: (row) => row.name },
      { label: t("doors.phone"), cell: ({ phone }) => phone && phoneLink(phone) },
      { label: t("union.email"), cell: ({ email }) => email && html`<span class="anywhere">${mailLink(email)}</span>` },
      { label: t("union.since"), cell: (row) => formatDay(row.consent_at), sortBy: (row) => row.consent_at },
      { cell: renderRemoveButton },
    ],
  });
}

/** @type {Screen} */
export default function contacts(context) {
  const unit = context.unit.code;
  let total = 0;
  const list = createPagedResource(async (cursor) => {
    const response = await get("/membership/union-contacts", { query: { unit, limit: 50, cursor }, purpose: PURPOSE });
    total = response.total;
    return response;
  });
  const table = contactTable(unit);
  const mayAdd = hasScope(context.session.scopes, "membership:contacts");
  return () => {
    const rows = renderResource(list, ({ items, loadMore }) => table.render(items, { loadMore, total }));
    const actions = mayAdd ? button(t("union.add"), () => add(unit), { icon: "plus" }) : null;
    return page({ title: t("members.title"), actions }, card({}, html`<p class="soft">${t("union.about")}</p>${rows}`));
  };
}
