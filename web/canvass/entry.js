/** Opens a canvass on this device. */

import { publicPaths } from "../texts/programme.js";
import { t } from "../texts/start/index.js";
import { deviceId, wasWithdrawn } from "./link.js";
import { readState, reopenDatabase, saveState, updateState } from "./storage.js";

/**
 * Opens a session on this device, and goes to the volunteer's page, in which case it never resolves.
 * It returns only if reports from the previous canvass could not be sent first, with a notice that says so.
 * @param {(deviceId: string) => Promise<Access["SessionResponse"]>} open Asks the server for the new session.
 * @param {Access["SessionResponse"] | null} previous The session that this device has already.
 * @returns {Promise<{text: string}>}
 */
export async function enterCanvass(open, previous) {
  const count = previous ? await sendPreviousReports() : 0;
  if (count) return { text: t("problem.send_first", { count, unit: previous?.unit_name ?? "" }) };
  if (wasWithdrawn) await noteWithdrawal();
  const id = await deviceId;
  await saveState("device", id);
  const storedSession = await readState("session");
  const session = await open(id);
  // `difference` is the offset between the server's clock and the phone's, and is not known yet.
  await saveState("session", { ...session, difference: 0 });
  // The stored session does not know if its canvass was ended early, so the server's word comes first.
  const earlier = previous ?? storedSession;
  if (earlier) await leaveCanvass(earlier, session, Boolean(previous && "ended" in previous && !previous.ended));
  location.replace(publicPaths.volunteer);
  return new Promise(() => {});
}

/** Has the volunteer's page say that any unsent reports were lost, since it may not have been open when they were. */
async function noteWithdrawal() {
  await reopenDatabase();
  await saveState("log", { remarks: [{ id: "withdrawn", cause: "withdrawn", effect: "unsent_lost", count: 1 }] });
}

/**
 * Makes the phone begin a canvass as it began its first. What the volunteer has yet to send, or to be told, stays. So do
 * the day's count within a unit, and the area of a canvass that is still on.
 * @param {Access["SessionResponse"]} earlier
 * @param {Access["SessionResponse"]} session
 * @param {boolean} isEarlierOn
 */
async function leaveCanvass(earlier, session, isEarlierOn) {
  const isSameUnit = earlier.unit === session.unit;
  if (isSameUnit && earlier.until === session.until) return;
  const { NEW_EVENING } = await import("./changes.js");
  const keepsArea = isSameUnit && isEarlierOn;
  const forgotten = { ...NEW_EVENING, ...(!keepsArea && { area: null }), ...(!isSameUnit && { day: "", count: 0 }) };
  // The volunteer's page says so if the database does not work.
  await updateState("log", (log) => ({ ...log, ...forgotten })).catch(() => {});
}

/** Sends the reports of the last session, which need its token. Returns how many are left. */
async function sendPreviousReports() {
  const { sendQueue } = await import("./deliveries.js");
  await sendQueue(() => {});
  return (await readState("log"))?.queue?.length ?? 0;
}
