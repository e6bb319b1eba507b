/**
 * The form in which an officer withdraws a volunteer's phone, for example because it is lost or misused.
 *
 * Volunteers have no accounts. They open a shared canvass link, which gives their phone a session for reporting the
 * doors that they knock on. A phone is identified by its `subject`, and has one session for each browser that it uses.
 *
 * Withdrawing always revokes the phone's access. The officer can also choose to:
 *
 * - free its areas, which are the sets of doors that it has been given, so that other volunteers can get them;
 * - void its reports, so that they count as never made;
 * - withdraw every phone that has opened the same link.
 */

/** @import { Values } from "../../ui/fields.js" */
import { getAll, post } from "../../api/client.js";
import { addDays, dayOf, formatDay, today } from "../../texts/formats.js";
import { openFormDialog } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { runMutation } from "../../ui/mutation.js";
import { phoneName } from "./phone_name.js";
import { t } from "./texts/index.js";

/** @typedef {Access["DeviceResponse"]} PhoneSession */

/**
 * Returns the first session of each phone that has opened the link, by the phone's subject.
 *
 * @param {PhoneSession} session Any session of the link.
 */
async function fetchFirstSessions({ unit, link_id }) {
  const newestFirst = await getAll("/access/sessions", { query: { unit, link_id } });
  /** @type {Map<string, PhoneSession>} */
  const firstSessions = new Map();
  // An older session of the same phone comes later, and overwrites the newer one.
  for (const session of newestFirst) firstSessions.set(session.subject, session);
  return firstSessions;
}

/**
 * @param {PhoneSession} session Any session of the phone to withdraw.
 */
export const openWithdrawForm = (session) =>
  // `runMutation` shows the error if the sessions cannot be fetched.
  runMutation(async () => {
    const firstSessions = await fetchFirstSessions(session);
    const phoneCount = firstSessions.size;
    const firstSession = firstSessions.get(session.subject) ?? session;
    const firstDay = formatDay(firstSession.opened_at);
    openFormDialog({
      title: t("phones.withdraw_title", { name: phoneName(session.subject) }),
      submitLabel: t("phones.confirm"),
      fields: (fields) => html`
        <p>${t("phones.consequence")}</p>
        ${fields.checkbox("areas", t("phones.free_areas"), { value: true })}
        ${fields.checkbox("reports", t("phones.void_reports", { day: firstDay }))}
        ${phoneCount > 1 ? fields.checkbox("link", t("phones.whole_link", { count: phoneCount })) : nothing}`,
      save: (values) => withdraw(session, values),
    });
  });

/**
 * Does what the form says. Every request is idempotent, so after a failure halfway the officer can just submit again.
 *
 * @param {PhoneSession} session
 * @param {Values} values
 */
async function withdraw(session, values) {
  const isWholeLink = values.isChecked("link");
  const shouldVoidReports = values.isChecked("reports");
  const shouldFreeAreas = values.isChecked("areas");
  if (isWholeLink) {
    await post("/access/canvass-links/{link_id}/revoke", { path: { link_id: session.link_id }, body: {} });
  } else {
    // The server also revokes the sessions that the phone's other browsers have on this link.
    await post("/access/sessions/{session_id}/revoke", { path: { session_id: session.id }, body: {} });
  }
  // Fetch again, because more phones may have opened the link since the form was opened.
  const firstSessions = await fetchFirstSessions(session);
  const withdrawnSessions = isWholeLink ? firstSessions.values() : [firstSessions.get(session.subject) ?? session];
  const counts = { reports: 0, areas: 0 };
  for (const firstSession of withdrawnSessions) {
    if (shouldVoidReports) counts.reports += await voidReports(firstSession);
    if (shouldFreeAreas) counts.areas += await freeAreas(firstSession, { areReportsVoided: shouldVoidReports });
  }
  return { successMessage: t("phones.result", counts) };
}

/**
 * Voids a phone's reports, one day at a time from the day on which it opened the link. Returns how many they were.
 *
 * There are three kinds of report: `visits` (the outcome at one door), `tallies` (an area's totals for a day), and
 * `conversations` with voters.
 *
 * @param {PhoneSession} firstSession
 */
async function voidReports({ unit, subject, opened_at }) {
  let count = 0;
  for (let day = dayOf(opened_at); day <= today(); day = addDays(day, 1)) {
    const { visits, tallies, conversations } = await post("/campaign/conversations/void", {
      body: { unit, logged_by: subject, reported_on: day, reason: "withdrawn" },
    });
    count += visits + tallies + conversations;
  }
  return count;
}

/**
 * Releases the areas that a phone has now. If its reports are voided, the areas that it has marked as done must be
 * knocked on again, so they are reopened too. Returns how many areas became free.
 *
 * @param {PhoneSession} firstSession
 * @param {{areReportsVoided: boolean}} options
 */
async function freeAreas({ unit, subject, opened_at }, { areReportsVoided }) {
  // The server reopens the areas that the phone has marked as done since this time. Null reopens none.
  const done_since = areReportsVoided ? opened_at : null;
  const body = { unit, assignee: subject, done_since };
  const { released, reopened } = await post("/campaign/areas/take-back", { body });
  return released + reopened;
}
