/** Says why a mailing waits, when the mail server or the sending limit holds it back. */

import { get } from "../../api/client.js";
import { formatInstant } from "../../texts/formats.js";
import { html, nothing } from "../../ui/html.js";
import { tag } from "../../ui/layout.js";
import { createResource } from "../../ui/resource.js";
import { pollWhile } from "./results.js";
import { t } from "./texts/index.js";

/**
 * Follows the state of sending. Returns a function that renders a tag and a notice during a pause.
 * @param {() => unknown} isWaiting
 */
export function watchSendingPause(isWaiting) {
  const transport = createResource(() => get("/mail/transport", {}));
  pollWhile(transport, isWaiting);
  return () => {
    const pause = transport.value?.pause;
    if (!pause || !isWaiting()) return null;
    const notice = html`<div class="ds-alert pause" data-color="warning" role="status">
      <p>${t(`mailings.pause.${pause.reason}`)}</p>
      ${pause.reply ? html`<p>${t("mailings.pause.reply")} <q lang="en">${pause.reply}</q></p>` : nothing}
      ${pause.until ? html`<p>${t("mailings.pause.until", { time: formatInstant(pause.until) })}</p>` : nothing}
    </div>`;
    return { tag: tag(t("mailings.paused"), "warning"), notice };
  };
}
