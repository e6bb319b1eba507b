/** The people whom members have nominated. */

/** @import { Context } from "../../types.js" */
import { get, post, remove } from "../../api/client.js";
import { displayName, ROLE_PURPOSES, renderPersonLink } from "../../features/roles/cells.js";
import { formatDay } from "../../texts/formats.js";
import { html, nothing } from "../../ui/html.js";
import { button, phoneLink } from "../../ui/layout.js";
import { moreMenu } from "../../ui/menus.js";
import { confirmAndMutate } from "../../ui/mutation.js";
import { pickByName } from "../../ui/pickers.js";
import { createPagedList } from "./sections.js";
import { t } from "./texts/index.js";

/** @typedef {Membership["ListedNomination"]} Nomination */

const purpose = ROLE_PURPOSES.nominations;

/** @param {{contact?: Membership["ContactResponse"]}} person */
export function renderNomineeContactCell({ contact }) {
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
async function askWhichMember({ id, name, nominee_id }, unit) {
  const member = await pickByName(t("nominees.match_title", { name }), { unit, purpose, name });
  if (!member) return;
  const names = { written: name, name: member.name };
  const message = nominee_id ? t("nominees.rematch_about", names) : t("nominees.match_about", names);
  await confirmAndMutate(
    { title: t("nominees.match_question"), message, confirmLabel: t("nominees.match_yes") },
    async () => {
      await post("/membership/nominees/{nomination_id}/match", {
        path: { nomination_id: id },
        body: { member_id: member.id },
      });
      return { successMessage: t("nominees.matched", { name: member.name }), rowId: id };
    },
  );
}

/** @param {Nomination} nomination */
function askToDiscard({ id, name }) {
  const question = {
    title: t("nominees.discard_title"),
    message: t("nominees.discard_about", { name }),
    confirmLabel: t("nominees.discard"),
  };
  return confirmAndMutate(question, async () => {
    await remove("/membership/nominees/{nomination_id}", { path: { nomination_id: id } });
    return { successMessage: t("nominees.discarded"), rowId: id };
  });
}

/** @param {Nomination} nomination */
const renderNameCell = ({ name, nominee_id, contact }) =>
  nominee_id && contact ? renderPersonLink(nominee_id, contact.name) : name;

/** @param {Nomination} nomination */
const renderRoleCell = (nomination) => html`${nomination.role}
  ${nomination.reason ? html`<small class="detail anywhere">${nomination.reason}</small>` : nothing}`;

/** @param {Nomination} nomination */
const renderNominatorCell = (nomination) =>
  html`${displayName(nomination.nominator_name)}<small class="detail">${formatDay(nomination.made_on)}</small>`;

/** @param {Context} context */
export function createNomineesView({ session, unit }) {
  /** @param {Nomination} nomination */
  const mayMatch = (nomination) =>
    nomination.nominator_id !== session.subject || session.scopes.includes("membership:contacts");
  /** @param {Nomination} nomination */
  function renderMenu(nomination) {
    const discard = button(t("nominees.discard"), () => askToDiscard(nomination), { isDestructive: true });
    const rematch = button(t("nominees.rematch"), () => askWhichMember(nomination, unit.code));
    const mayRematch = nomination.nominee_id && !nomination.is_match_final && mayMatch(nomination);
    return moreMenu(mayRematch ? [rematch, discard] : [discard], nomination.name);
  }
  /** @param {Nomination} nomination */
  function renderContactOrMatch(nomination) {
    const isMatched = Boolean(nomination.nominee_id);
    if (isMatched)
      return nomination.contact
        ? renderNomineeContactCell(nomination)
        : html`<span class="soft">${t("nominees.gone")}</span>`;
    if (!mayMatch(nomination)) return html`<span class="soft">${t("nominees.own")}</span>`;
    return button(t("nominees.match"), () => askWhichMember(nomination, unit.code), { ariaContext: nomination.name });
  }
  return createPagedList(
    "nominees",
    (paging) => get("/membership/nominees", { query: { unit: unit.code, ...paging }, purpose }),
    [
      { label: t("roles.who"), cell: renderNameCell },
      { label: t("roles.role"), cell: renderRoleCell },
      { label: t("nominees.by"), cell: renderNominatorCell },
      { label: t("nominees.contact"), cell: renderContactOrMatch },
      { cell: renderMenu },
    ],
  );
}
