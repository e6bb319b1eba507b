/**
 * The buttons on `/members` with which an officer writes to members, invites them to an activity or a course, or exports them.
 *
 * `list` is the screen's state. It shows one of the server's predefined lists (`listName`), such as "new" or "unpaid",
 * narrowed by filters, or else the hits of a search. `list.may(scope)` says whether the user has a permission.
 *
 * The recipients are described to the server as a "selection", of one of two kinds:
 *
 *     { member_ids: [...] }                          the rows that the user has selected with their checkboxes
 *     { member_list: "new", interest: "housing" }    the whole list, including rows that have not been loaded
 *
 * The rows have checkboxes only if the user has "mail:invite", which is enough to invite selected members. Inviting a
 * whole list is a mass mailing, so it needs "mail:send", as writing does.
 */

/** @import { Selection } from "../../features/mail/selection.js" */
/** @import { Content } from "../../types.js" */
/** @import { MemberList } from "./list.js" */
import { download } from "../../api/client.js";
import { MAIL_LISTS, MAX_CHOSEN, openMailingForm } from "../../features/mail/selection.js";
import { inviteToActivity, inviteToCourse } from "../../features/members/invite.js";
import { MEMBER_PURPOSES } from "../../features/members/purposes.js";
import { today } from "../../texts/formats.js";
import { html } from "../../ui/html.js";
import { button } from "../../ui/layout.js";
import { confirmAndMutate } from "../../ui/mutation.js";
import { rerender } from "../../ui/render.js";
import { t } from "./texts/index.js";

/** A longer list is downloaded as CSV, because the server builds an Excel file in memory. */
const MAX_IN_WORKBOOK = 20_000;
const EXPORT_TIMEOUT_MS = 600_000;

/**
 * Asks for a confirmation, and then downloads the whole list as a spreadsheet.
 *
 * @param {MemberList} list
 * @param {number} count
 */
function exportList(list, count) {
  const isCsv = count > MAX_IN_WORKBOOK;
  const csvNote = isCsv ? ` ${t("members.export_as_csv")}` : "";
  const question = {
    title: t("members.export_ask", { count }),
    message: t("members.export_about") + csvNote,
    confirmLabel: t("members.export"),
    isDestructive: false,
  };
  return confirmAndMutate(question, async () => {
    const query = { ...list.filterParams(), member_list: list.listName };
    const purpose = MEMBER_PURPOSES.export; // Members see this in the log of who has read their details.
    const options = { query, purpose, timeoutMs: EXPORT_TIMEOUT_MS };
    const name = `${t("members.file")}-${query.unit}-${today()}`;
    if (isCsv) await download("/membership/member-list.csv", options, `${name}.csv`);
    else await download("/membership/member-list.xlsx", options, `${name}.xlsx`);
    return { successMessage: t("members.exported") };
  });
}

/**
 * Renders the buttons that the user has permission for.
 *
 * @param {MemberList} list
 * @param {string} unit The code of the part of the party to which the recipients belong.
 * @param {Selection} selection
 * @param {number} count The number of recipients.
 */
function renderMailButtons(list, unit, selection, count) {
  const write = () => openMailingForm(list.session, unit, selection);
  const writeButton = list.may("mail:send")
    ? button(t("members.write"), write, { icon: "mail", variant: "tertiary" })
    : null;

  // For a whole list, the labels name the recipients: "Invite the list to a course".
  const isWholeList = "member_list" in selection;
  const activityLabel = t(isWholeList ? "members.invite_activity" : "invite.title.activity");
  const courseLabel = t(isWholeList ? "members.invite_course" : "invite.title.course");
  const invited = { selection, count };
  const inviteButtons = [button(activityLabel, () => inviteToActivity(invited, unit))];
  if (list.may("training:offer")) inviteButtons.push(button(courseLabel, () => inviteToCourse(invited, unit)));
  return { writeButton, inviteButtons };
}

/**
 * @param {MemberList} list
 * @param {string[]} memberIds
 */
function renderButtonsForSelected(list, memberIds) {
  const count = memberIds.length;
  if (count > MAX_CHOSEN) return html`<span role="alert">${t("members.too_many_chosen", { count: MAX_CHOSEN })}</span>`;
  const { writeButton, inviteButtons } = renderMailButtons(list, list.unit.code, { member_ids: memberIds }, count);
  return html`${writeButton}${inviteButtons}`;
}

/**
 * Renders the bar that is shown above the table while rows are selected.
 *
 * @param {MemberList} list
 * @param {Set<string>} selectedIds The table's own set, so clearing it unchecks the rows.
 */
export function renderSelectionBar(list, selectedIds) {
  const clearSelection = () => {
    selectedIds.clear();
    rerender();
  };
  const buttons = renderButtonsForSelected(list, [...selectedIds]);
  return html`<b role="status">${t("members.chosen", { count: selectedIds.size })}</b>${buttons}
    ${button(t("members.unselect"), clearSelection, { variant: "tertiary" })}`;
}

/**
 * Renders the buttons for the whole list. Writing is common, so that button is returned separately, and the others are
 * for the menu "More options".
 *
 * @param {MemberList} list
 * @returns {{writeButton: Content, menuItems: Content[]}}
 */
export function renderWholeListButtons(list) {
  const count = list.counts.value?.[list.listName];
  // During a search, the user sees the hits, and the buttons would act on a list that is not on screen.
  if (!count || list.searchText) return { writeButton: null, menuItems: [] };

  let writeButton = null;
  const menuItems = [];
  // This is undefined for a list to which mail cannot be sent, such as the former members.
  const mailableListName = MAIL_LISTS.find((listName) => listName === list.listName);
  if (mailableListName && list.may("mail:send")) {
    const { unit, ...otherFilters } = list.filterParams();
    const mailButtons = renderMailButtons(list, unit, { member_list: mailableListName, ...otherFilters }, count);
    writeButton = mailButtons.writeButton;
    menuItems.push(...mailButtons.inviteButtons);
  }
  if (list.may("membership:export")) menuItems.push(button(t("members.export_list"), () => exportList(list, count)));
  return { writeButton, menuItems };
}
