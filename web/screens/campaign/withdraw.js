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
import { getAll, lookUp, post } from "../../api/client.js";
import { formatDay } from "../../texts/formats.js";
import { openFormDialog } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { runMutation, secondStep } from "../../ui/mutation.js";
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
 * Returns the phones as the campaign service wants them: each with the time from which its reports are voided.
 *
 * @param {PhoneSession[]} firstSessions
 */
const describePhones = (firstSessions) =>
  firstSessions.map(({ subject, opened_at }) => ({ subject, since: opened_at }));

/**
 * Counts the conversations that a void would remove. Returns null while the campaign service is down, since a lost
 * phone must be withdrawn even then.
 *
 * @param {string} unit
 * @param {PhoneSession[]} firstSessions
 */
const previewVoid = (unit, firstSessions) =>
  lookUp("/campaign/phones/clear-up/preview", { body: { unit, phones: describePhones(firstSessions) } }).catch(
    () => null,
  );

/**
 * @param {PhoneSession} session Any session of the phone to withdraw.
 */
export const openWithdrawForm = (session) =>
  // `runMutation` shows the error if the sessions cannot be fetched.
  runMutation(async () => {
    const firstSessions = await fetchFirstSessions(session);
    const phoneCount = firstSessions.size;
    const firstSession = firstSessions.get(session.subject) ?? session;
    const [ofPhone, ofLink] = await Promise.all([
      previewVoid(session.unit, [firstSession]),
      phoneCount > 1 ? previewVoid(session.unit, [...firstSessions.values()]) : null,
    ]);
    /** @param {Values} values */
    const previewOf = (values) => (values.isChecked("link") ? ofLink : ofPhone);
    /** @param {Values} values */
    function describeVoid(values) {
      const earliest = values.isChecked("link")
        ? [...firstSessions.values()].map(({ opened_at }) => opened_at).sort()[0]
        : firstSession.opened_at;
      const day = formatDay(earliest);
      const count = previewOf(values)?.conversations;
      return count === undefined ? t("phones.void_uncounted", { day }) : t("phones.void_reports", { day, count });
    }
    openFormDialog({
      title: t("phones.withdraw_title", { name: phoneName(session.subject) }),
      submitLabel: t("phones.confirm"),
      fields: (fields) => html`
        <p>${t("phones.consequence")}</p>
        ${fields.checkbox("areas", t("phones.free_areas"), { value: true })}
        ${fields.checkbox("reports", describeVoid(fields.values))}
        ${phoneCount > 1 ? fields.checkbox("link", t("phones.whole_link", { count: phoneCount })) : nothing}`,
      save: (values) => withdraw(session, values, previewOf(values)?.as_of),
    });
  });

/**
 * @param {PhoneSession} session
 * @param {Values} values
 * @param {string} [as_of] When the conversations that the form names were counted.
 */
async function withdraw(session, values, as_of) {
  const isWholeLink = values.isChecked("link");
  if (isWholeLink) {
    await post("/access/canvass-links/{link_id}/revoke", { path: { link_id: session.link_id }, body: {} });
  } else {
    // The server also revokes the sessions that the phone's other browsers have on this link.
    await post("/access/sessions/{session_id}/revoke", { path: { session_id: session.id }, body: {} });
  }
  // This is needed even if nothing is ticked, to stop a phone whose reports were voided earlier.
  return secondStep(() => clearUp(session, values, as_of), {
    done: ({ conversations }) => {
      const sentences = [t("phones.withdrawn")];
      if (values.isChecked("areas")) sentences.push(t("phones.areas_freed"));
      if (values.isChecked("reports")) sentences.push(t("phones.reports_voided", { count: conversations }));
      return { successMessage: sentences.join(" ") };
    },
    stillToDo: t("phones.still_to_clean_up"),
  });
}

/**
 * Voids the withdrawn phones' reports and frees their areas, as far as the form says.
 *
 * @param {PhoneSession} session
 * @param {Values} values
 * @param {string} [as_of]
 */
async function clearUp(session, values, as_of) {
  // Fetch again, because more phones may have opened the link since the form was opened.
  const firstSessions = await fetchFirstSessions(session);
  const own = firstSessions.get(session.subject) ?? session;
  const withdrawn = values.isChecked("link") ? [...firstSessions.values()] : [own];
  const body = {
    unit: session.unit,
    phones: describePhones(withdrawn),
    as_of,
    voids_reports: values.isChecked("reports"),
    frees_areas: values.isChecked("areas"),
  };
  return post("/campaign/phones/clear-up", { body });
}
