/** The people whom members have nominated. */

/** @import { Context } from "../../types.js" */
import { get, post } from "../../api/client.js";
import { html, nothing } from "../../parts/html.js";
import { button, phoneLink } from "../../parts/layout.js";
import { moreMenu } from "../../parts/menus.js";
import { askAndAct } from "../../parts/notice.js";
import { pickByName } from "../../parts/pickers.js";
import { PURPOSES, personLink, shown } from "../../subjects/roles/cells.js";
import { formatDay } from "../../texts/formats.js";
import { pagedList } from "./sections.js";
import { t } from "./texts/index.js";

/** @typedef {Membership["ListedNomination"]} Nomination */

const purpose = PURPOSES.nominations;

/** @param {{contact?: Membership["ContactResponse"]}} person */
export function contactCell({ contact }) {
  if (!contact?.phone && !contact?.email) return null;
  const { phone, email } = contact;
  return html`${phone ? phoneLink(phone) : nothing}
    ${email ? html`<small class="detail anywhere"><a href="mailto:${email}">${email}</a></small>` : nothing}`;
}

/**
 * A nomination has only the name that the nominator wrote. This asks which member that is, and sets `nominee_id`.
 * @param {Nomination} nomination
 * @param {string} unit
 */
async function match({ id, name }, unit) {
  const member = await pickByName(t("nominees.match_title", { name }), { unit, purpose, name });
  if (!member) return;
  const consequence = t("nominees.match_about", { written: name, name: member.name });
  await askAndAct({ title: t("nominees.match_question"), consequence, action: t("nominees.match_yes") }, async () => {
    await post("/membership/nominees/{nomination_id}/match", {
      path: { nomination_id: id },
      body: { member_id: member.id },
    });
    return { done: t("nominees.matched", { name: member.name }), rowId: id };
  });
}

/** @param {Nomination} nomination */
function discard({ id, name }) {
  const question = {
    title: t("nominees.discard_title"),
    consequence: t("nominees.discard_about", { name }),
    action: t("nominees.discard"),
  };
  return askAndAct(question, async () => {
    await post("/membership/nominees/{nomination_id}/discard", { path: { nomination_id: id }, body: {} });
    return { done: t("nominees.discarded"), rowId: id };
  });
}

/** @param {Nomination} nomination */
const nameCell = ({ name, nominee_id, contact }) =>
  nominee_id && contact ? personLink(nominee_id, contact.name) : name;

/** @param {Nomination} nomination */
const roleCell = (nomination) => html`${nomination.role}
  ${nomination.reason ? html`<small class="detail anywhere">${nomination.reason}</small>` : nothing}`;

/** @param {Nomination} nomination */
const nominatorCell = (nomination) =>
  html`${shown(nomination.nominator_name)}<small class="detail">${formatDay(nomination.made_on)}</small>`;

/** @param {Context} context */
export function nominees({ session, unit }) {
  /** @param {Nomination} nomination */
  function contactOrMatch(nomination) {
    const isMatched = Boolean(nomination.nominee_id);
    if (isMatched)
      return nomination.contact ? contactCell(nomination) : html`<span class="soft">${t("nominees.gone")}</span>`;
    const isOwn = nomination.nominator_id === session.subject;
    const needsSomebodyElse = isOwn && !session.scopes.includes("membership:contacts");
    if (needsSomebodyElse) return html`<span class="soft">${t("nominees.own")}</span>`;
    return button(t("nominees.match"), () => match(nomination, unit.code), { about: nomination.name });
  }
  return pagedList(
    "nominees",
    (paging) => get("/membership/nominees", { query: { unit: unit.code, ...paging }, purpose }),
    [
      { label: t("roles.who"), cell: nameCell },
      { label: t("roles.role"), cell: roleCell },
      { label: t("nominees.by"), cell: nominatorCell },
      { label: t("nominees.contact"), cell: contactOrMatch },
      {
        cell: (nomination) =>
          moreMenu(
            [button(t("nominees.discard"), () => discard(nomination), { isDestructive: true })],
            nomination.name,
          ),
      },
    ],
  );
}
