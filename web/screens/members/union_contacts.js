/** `/doors/union`: the members who agreed to be contacted about union work. */

/** @import { Screen } from "../../types.js" */
import { get, put } from "../../api/client.js";
import { hasScope } from "../../api/session.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, empty, mailLink, page, phoneLink } from "../../parts/layout.js";
import { loadPages, part } from "../../parts/loading.js";
import { askAndAct } from "../../parts/notice.js";
import { pickMember } from "../../parts/pickers.js";
import { Table } from "../../parts/table.js";
import { unitName } from "../../parts/unit_name.js";
import { formatDay } from "../../texts/formats.js";
import { storedText } from "../../texts/stored/index.js";
import { t } from "./texts/index.js";

/** @typedef {Membership["UnionContact"]} Contact */

/** Members read this in their access log. */
const PURPOSE = storedText("purpose.union");

/**
 * @param {string} member_id
 * @param {string | null} name
 * @param {"add" | "remove"} verb
 */
function record(member_id, name, verb) {
  const question = {
    title: t(`union.${verb}_title`, { name: name ?? "" }),
    consequence: t(`union.${verb}_about`),
    action: t(`union.${verb}`),
    isDestructive: verb === "remove",
  };
  return askAndAct(question, async () => {
    const body = { agreed: verb === "add" };
    await put("/membership/members/{member_id}/union-contact", { path: { member_id }, body });
    return { done: t(`union.${verb}_done`) };
  });
}

/** @param {string} unit */
async function add(unit) {
  const member = await pickMember(t("union.add"), { unit, purpose: PURPOSE });
  if (member) await record(member.id, member.contact.name, "add");
}

/**
 * @param {string} unit
 * @returns {Table<Contact>}
 */
function contactTable(unit) {
  /** @param {Contact} row */
  const nameCell = (row) =>
    html`${row.name}${row.unit === unit ? nothing : html`<small class="detail">${unitName(row.unit)}</small>`}`;
  /** @param {Contact} row */
  const removeButton = ({ member_id, name }) =>
    button(t("union.remove"), () => record(member_id, name, "remove"), { variant: "tertiary", about: name ?? "" });
  return new Table({
    label: t("doors.section.union"),
    key: (row) => row.member_id,
    empty: empty(t("union.none")),
    columns: [
      { label: t("campaigns.name"), cell: nameCell, sortBy: (row) => row.name },
      { label: t("doors.phone"), cell: ({ phone }) => phone && phoneLink(phone) },
      { label: t("union.email"), cell: ({ email }) => email && html`<span class="anywhere">${mailLink(email)}</span>` },
      { label: t("union.since"), cell: (row) => formatDay(row.consent_at), sortBy: (row) => row.consent_at },
      { cell: removeButton },
    ],
  });
}

/** @type {Screen} */
export default function contacts(context) {
  const unit = context.unit.code;
  let total = 0;
  const list = loadPages(async (cursor) => {
    const response = await get("/membership/union-contacts", { query: { unit, limit: 50, cursor }, purpose: PURPOSE });
    total = response.total;
    return response;
  });
  const table = contactTable(unit);
  const mayAdd = hasScope(context.session.scopes, "membership:contacts");
  return () => {
    const rows = part(list, ({ items, more }) => table.view(items, { more, total }));
    const actions = mayAdd ? button(t("union.add"), () => add(unit), { icon: "plus" }) : null;
    return page({ title: t("members.title"), actions }, card({}, html`<p class="soft">${t("union.about")}</p>${rows}`));
  };
}
