/**
 * Passes what the app shell knows to the next page when somebody clicks in a menu or on a tab. The next screen can
 * then request its data at once, instead of a round trip later. `main.js` renders nothing until the access service has
 * verified the session.
 */

/** @import { Grant } from "../api/token.js" */
/** @import { getUnit } from "../api/session.js" */
import { latestGrant } from "../api/token.js";
import { Memory } from "../api/visitor.js";
import { organisation } from "../ui/organisation.js";

/** A page that takes longer than this to arrive starts without the handover. */
const LIFETIME_MS = 10_000;

/**
 * @typedef {object} Handover
 * @property {string} url The URL of the only page that may use it.
 * @property {Grant} grant
 * @property {Awaited<ReturnType<typeof getUnit>> | null} urlUnit The unit that the URL names, unless it is the session's own.
 * @property {typeof organisation} organisation
 */

/** @type {Memory<Handover>} */
const stored = new Memory("sessionStorage", "handover", LIFETIME_MS);

/**
 * From now on, a click on a link in a menu or among the tabs stores a handover.
 * @param {Handover["urlUnit"]} urlUnit
 */
export function handOverOnMenuClick(urlUnit) {
  addEventListener("click", ({ target }) => {
    const link = target instanceof Element && target.closest(".menu a, .shortcuts a, .tabs a");
    const grant = latestGrant();
    if (!(link instanceof HTMLAnchorElement && grant)) return;
    const code = new URL(link.href).searchParams.get("unit");
    if (code && code !== urlUnit?.code) return;
    stored.write({ url: link.href, grant, urlUnit: code ? urlUnit : null, organisation });
    // This page stays if the link opens in another tab, or if the user returns to an unsaved form.
    setTimeout(() => stored.write(null), LIFETIME_MS);
  });
}

/** Returns the handover for this page, or null. It is deleted in either case, because it contains a token. */
export function takeHandover() {
  const handover = stored.read();
  stored.write(null);
  return handover?.url === location.href ? handover : null;
}
