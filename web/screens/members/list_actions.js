/** What can be done with the ticked members, or else with the whole list. */

/** @import { MemberList } from "./list.js" */
import { download } from "../../api/client.js";
import { redraw } from "../../parts/drawing.js";
import { html, nothing } from "../../parts/html.js";
import { button } from "../../parts/layout.js";
import { askAndAct, reportFailure } from "../../parts/notice.js";
import { MAIL_LISTS, writeTo } from "../../subjects/mail/selection.js";
import { inviteToCourse, inviteToMeeting } from "../../subjects/members/invite.js";
import { PURPOSES } from "../../subjects/members/purposes.js";
import { t } from "../../texts/app/index.js";
import { formatNumber, today } from "../../texts/formats.js";

const MAX_CHOSEN = 1000;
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
 * @param {MemberList} list
 * @param {string} unit
 * @param {import("../../subjects/mail/selection.js").Selection} selection
 * @param {number} count
 */
function mailButtons(list, unit, selection, count) {
  const invited = { selection, count };
  return [
    list.may("mail:send") && button(t("members.write"), () => writeTo(list.session, unit, selection), { icon: "mail" }),
    button(t("invite.title.meeting"), () => inviteToMeeting(invited, unit)),
    list.may("training:offer") && button(t("invite.title.course"), () => inviteToCourse(invited, unit)),
  ].filter(Boolean);
}

/**
 * @param {MemberList} list
 * @param {Set<string>} selected
 */
function forSelected(list, selected) {
  const clear = () => {
    selected.clear();
    redraw();
  };
  const buttons =
    selected.size > MAX_CHOSEN
      ? html`<span role="alert">${t("members.too_many_chosen", { count: MAX_CHOSEN })}</span>`
      : mailButtons(list, list.unit.code, { member_ids: [...selected] }, selected.size);
  return html`<b role="status">${t("members.chosen", { count: selected.size })}</b>${buttons}
    ${button(t("members.unselect"), clear, { variant: "tertiary" })}`;
}

/** @param {MemberList} list */
function forWholeList(list) {
  const count = list.counts.value?.[list.name];
  if (!count || list.text) return null;
  const { unit, ...words } = list.query();
  const member_list = MAIL_LISTS.find((name) => name === list.name);
  const buttons = member_list && list.may("mail:send") ? mailButtons(list, unit, { member_list, ...words }, count) : [];
  if (list.may("membership:export"))
    buttons.push(button(t("members.export"), () => exportList(list, count), { icon: "download" }));
  return buttons.length ? html`<span class="soft">${t("members.whole_list", { count })}</span>${buttons}` : null;
}

/**
 * The bar stays in place when the first row is ticked, so that the rows do not move.
 * @param {MemberList} list
 * @param {Set<string>} selected
 */
export function actionBar(list, selected) {
  const canTick = list.may("mail:invite") && list.name !== "left" && list.rows.value?.items.length;
  const hint = canTick ? html`<span class="soft">${t("members.tick")}</span>` : null;
  const content = selected.size ? forSelected(list, selected) : (forWholeList(list) ?? hint);
  return content ? html`<div class="buttons list-actions ${selected.size ? "chosen" : ""}">${content}</div>` : nothing;
}
