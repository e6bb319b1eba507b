/** Opens a canvass on this device. */

import { addresses } from "../texts/programme.js";
import { t } from "../texts/start/index.js";
import { deviceId } from "./link.js";
import { readQueue, readState, saveState } from "./queue.js";

/**
 * Opens a session on this device, and then the volunteer's page. Returns a notice if the last canvass's reports are in the way.
 * @param {(id: string) => Promise<Access["SessionResponse"]>} open
 * @param {Access["SessionResponse"] | null} canvass The session that this device has already.
 * @returns {Promise<{text: string}>}
 */
export async function enterCanvass(open, canvass) {
  const count = canvass ? await sendFirst() : 0;
  if (count) return { text: t("problem.send_first", { count, unit: canvass?.unit_name ?? "" }) };
  const id = await deviceId;
  await saveState("device", id);
  const before = await readState("session");
  const session = await open(id);
  await saveState("session", { ...session, difference: 0 });
  // It may name an area of the last unit.
  if (before?.unit !== session.unit) await saveState("today", null);
  location.replace(addresses.volunteer);
  return new Promise(() => {});
}

/** Sends the reports of the last session, which need its token. Returns how many are left. */
async function sendFirst() {
  const { sendQueue } = await import("./deliveries.js");
  await sendQueue(() => {});
  return (await readQueue()).filter((entry) => !entry.problem).length;
}
