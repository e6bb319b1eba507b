/** What can be done with the ticked members, or else with the whole list. */

/** @import { MemberList } from "./list.js" */
import { download } from "../../api/client.js";
import { redraw } from "../../parts/drawing.js";
import { html } from "../../parts/html.js";
import { button } from "../../parts/layout.js";
import { askAndAct, reportFailure } from "../../parts/notice.js";
import { MAIL_LISTS, MAX_CHOSEN, writeTo } from "../../subjects/mail/selection.js";
import { inviteToActivity, inviteToCourse } from "../../subjects/members/invite.js";
import { PURPOSES } from "../../subjects/members/purposes.js";
import { formatNumber, today } from "../../texts/formats.js";
import { t } from "./texts/index.js";

const MAX_EXPORTED = 20_000;

/**
 * @param {MemberList} list
 * @param {number} count
 */
function exportList(list, count) {
  if (count > MAX_EXPORTED) return reportFailure(t("members.export_too_many", { limit: formatNumber(MAX_EXPORTED) }));
  const question = {
    title: t("members.export_ask", { count }),
    consequence: t("members.export_about"),
    action: t("members.export"),
    isDestructive: false,
  };
  return askAndAct(question, async () => {
    const query = { ...list.query(), member_list: list.name };
    const fileName = `${t("members.file")}-${query.unit}-${today()}.xlsx`;
    await download("/membership/member-list.xlsx", { query, purpose: PURPOSES.export }, fileName);
    return { done: t("members.exported") };
  });
}

/**
 * The ways to write to a selection. One that the user may not use is false.
 * @param {MemberList} list
 * @param {string} unit
 * @param {import("../../subjects/mail/selection.js").Selection} selection
 * @param {number} count
 */
function mailButtons(list, unit, selection, count) {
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
export function forSelected(list, selected) {
  const clear = () => {
    selected.clear();
    redraw();
  };
  const buttons =
    selected.size > MAX_CHOSEN
      ? html`<span role="alert">${t("members.too_many_chosen", { count: MAX_CHOSEN })}</span>`
      : mailButtons(list, list.unit.code, { member_ids: [...selected] }, selected.size).filter(Boolean);
  return html`<b role="status">${t("members.chosen", { count: selected.size })}</b>${buttons}
    ${button(t("members.unselect"), clear, { variant: "tertiary" })}`;
}

/** Writing is common, and the rest goes under "More options". @param {MemberList} list */
export function forWholeList(list) {
  const count = list.counts.value?.[list.name];
  if (!count || list.text) return { write: null, more: [] };
  const { unit, ...words } = list.query();
  const member_list = MAIL_LISTS.find((name) => name === list.name);
  const [write, ...invitations] =
    member_list && list.may("mail:send") ? mailButtons(list, unit, { member_list, ...words }, count) : [];
  const exporting = list.may("membership:export") && button(t("members.export_list"), () => exportList(list, count));
  return { write, more: [...invitations, exporting] };
}
