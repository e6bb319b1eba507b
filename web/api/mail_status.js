/** Whether an outage or the quota stops mailed codes. Every page that waits for a code says so. */

import { ServiceUnavailableError, send } from "./requests.js";

const INTERVAL_MS = 10_000;
const CODE_LIFETIME_MS = 30 * 60_000;

export const mail = { isStopped: false };
let timer = 0;

/**
 * Keeps `mail` up to date while the page has a field for a code, and calls `rerender` when it changes.
 * @param {"sign_in" | "address" | "newcomer_address"} purpose What the code is for.
 * @param {() => void} rerender
 */
export function watchMail(purpose, rerender) {
  const until = Date.now() + CODE_LIFETIME_MS;
  const check = async () => {
    try {
      /** @type {Access["MailStatus"]} */
      const { is_stopped: isStopped } = await send(`/access/mail-status?purpose=${purpose}`);
      if (isStopped === mail.isStopped) return;
      mail.isStopped = isStopped;
      rerender();
    } catch (error) {
      if (!(error instanceof ServiceUnavailableError)) throw error;
    }
  };
  clearInterval(timer);
  timer = setInterval(() => {
    const waitsForCode = Date.now() < until && document.querySelector("[autocomplete=one-time-code]");
    if (waitsForCode) check();
  }, INTERVAL_MS);
  check();
}
