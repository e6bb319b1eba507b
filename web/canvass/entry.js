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
  if (storedSession && storedSession.unit !== session.unit) await forgetPreviousUnit();
  location.replace(publicPaths.volunteer);
  return new Promise(() => {});
}

/** Has the volunteer's page say that any unsent reports were lost, since it may not have been open when they were. */
async function noteWithdrawal() {
  await reopenDatabase();
  await saveState("log", { remarks: [{ id: "withdrawn", cause: "withdrawn", effect: "unsent_lost", count: 1 }] });
}

/** Forgets the day's count and the area. What the volunteer has yet to send, or to be told, stays. */
async function forgetPreviousUnit() {
  /** @param {Partial<import("./types.js").Log>} [log] */
  const keepUnfinished = (log) => ({
    queue: log?.queue ?? [],
    refused: log?.refused ?? [],
    remarks: log?.remarks ?? [],
  });
  // The volunteer's page says so if the database does not work.
  await updateState("log", keepUnfinished).catch(() => {});
}

/** Sends the reports of the last session, which need its token. Returns how many are left. */
async function sendPreviousReports() {
  const { sendQueue } = await import("./deliveries.js");
  await sendQueue(() => {});
  return (await readState("log"))?.queue?.length ?? 0;
}
