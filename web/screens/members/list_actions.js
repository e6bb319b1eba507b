/** What can be done with the checked members, or else with the whole list. */

/** @import { MemberList } from "./list.js" */
import { download } from "../../api/client.js";
import { MAIL_LISTS, MAX_CHOSEN, writeTo } from "../../features/mail/selection.js";
import { inviteToActivity, inviteToCourse } from "../../features/members/invite.js";
import { MEMBER_PURPOSES } from "../../features/members/purposes.js";
import { formatNumber, today } from "../../texts/formats.js";
import { html } from "../../ui/html.js";
import { button } from "../../ui/layout.js";
import { confirmAndMutate, showErrorToast } from "../../ui/mutation.js";
import { rerender } from "../../ui/render.js";
import { t } from "./texts/index.js";

const MAX_EXPORTED = 20_000;

/**
 * @param {MemberList} list
 * @param {number} count
 */
function exportList(list, count) {
  if (count > MAX_EXPORTED) return showErrorToast(t("members.export_too_many", { limit: formatNumber(MAX_EXPORTED) }));
  const question = {
    title: t("members.export_ask", { count }),
    message: t("members.export_about"),
    confirmLabel: t("members.export"),
    isDestructive: false,
  };
  return confirmAndMutate(question, async () => {
    const query = { ...list.query(), member_list: list.name };
    const fileName = `${t("members.file")}-${query.unit}-${today()}.xlsx`;
    await download("/membership/member-list.xlsx", { query, purpose: MEMBER_PURPOSES.export }, fileName);
    return { successMessage: t("members.exported") };
  });
}

/**
 * The ways to write to a selection. One that the user may not use is false.
 * @param {MemberList} list
 * @param {string} unit
 * @param {import("../../features/mail/selection.js").Selection} selection
 * @param {number} count
 */
function renderMailButtons(list, unit, selection, count) {
  const invited = { selection, count };
  const write = () => writeTo(list.session, unit, selection);
  const isList = "member_list" in selection;
  return [
    list.may("mail:send") && button(t("members.write"), write, { icon: "mail", variant: "tertiary" }),
    button(t(isList ? "members.invite_activity" : "invite.title.activity"), () => inviteToActivity(invited, unit)),
    list.may("training:offer") &&
      button(t(isList ? "members.invite_course" : "invite.title.course"), () => inviteToCourse(invited, unit)),
  ];
}

/**
 * @param {MemberList} list
 * @param {Set<string>} selected
 */
export function renderForSelected(list, selected) {
  const clear = () => {
    selected.clear();
    rerender();
  };
  const buttons =
    selected.size > MAX_CHOSEN
      ? html`<span role="alert">${t("members.too_many_chosen", { count: MAX_CHOSEN })}</span>`
      : renderMailButtons(list, list.unit.code, { member_ids: [...selected] }, selected.size).filter(Boolean);
  return html`<b role="status">${t("members.chosen", { count: selected.size })}</b>${buttons}
    ${button(t("members.unselect"), clear, { variant: "tertiary" })}`;
}

/**
 * Writing is common, and the rest goes under "More options".
 * @param {MemberList} list
 */
export function forWholeList(list) {
  const count = list.counts.value?.[list.name];
  if (!count || list.text) return { write: null, menuItems: [] };
  const { unit, ...words } = list.query();
  const member_list = MAIL_LISTS.find((name) => name === list.name);
  const [write, ...invitations] =
    member_list && list.may("mail:send") ? renderMailButtons(list, unit, { member_list, ...words }, count) : [];
  const exporting = list.may("membership:export") && button(t("members.export_list"), () => exportList(list, count));
  return { write, menuItems: [...invitations, exporting] };
}
