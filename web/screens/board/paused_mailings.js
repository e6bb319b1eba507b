/** The mailings that wait for a chair, because their author may no longer send them. */

import { getAll, post } from "../../api/client.js";
import { formatInstant } from "../../texts/formats.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, itemList } from "../../ui/layout.js";
import { confirmAndMutate } from "../../ui/mutation.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { buildUrl } from "../../ui/url.js";
import { t } from "./texts/index.js";

/** @typedef {"confirm" | "stop"} Decision */
/** @typedef {Mail["MessageResponse"]} Mailing */

/** @type {(decision: Decision, mailings: Mailing[], title: string) => unknown} */
function decide(decision, mailings, title) {
  const confirmLabel = t(`paused.${decision}`);
  const message = t(`paused.${decision}_about`);
  return confirmAndMutate({ title, confirmLabel, message, isDestructive: decision === "stop" }, async () => {
    for (const { id } of mailings) {
      const request = { path: { message_id: id }, body: {} };
      if (decision === "confirm") await post("/mail/messages/{message_id}/confirm", request);
      else await post("/mail/messages/{message_id}/stop", request);
    }
    return { successMessage: t(`paused.${decision}_done`) };
  });
}

/** @param {Mailing} mailing */
function rowOf(mailing) {
  const subject = mailing.subject ?? "";
  /** @param {Decision} decision */
  const renderChoice = (decision) =>
    button(t(`paused.${decision}`), () => decide(decision, [mailing], subject), { ariaContext: subject });
  return {
    title: html`<a href=${buildUrl(`/mailings/${mailing.id}`)}>${subject}</a>`,
    description: t("paused.due", { when: formatInstant(mailing.due_at) }),
    trailing: html`<div class="buttons">${renderChoice("confirm")}${renderChoice("stop")}</div>`,
  };
}

/**
 * Loads the paused mailings, and returns the function that renders them, if there are any.
 * @param {string} unit
 */
export function createPausedMailingsCard(unit) {
  const paused = createResource(() => getAll("/mail/messages", { query: { unit, paused: true } }));
  return () => {
    if (paused.error) return renderResource(paused, () => nothing);
    const mailings = paused.value ?? [];
    if (!mailings.length) return nothing;
    const all = t("paused.confirm_all", { count: mailings.length });
    const actions = mailings.length > 1 ? button(all, () => decide("confirm", mailings, all)) : nothing;
    return card(
      { title: t("paused.title"), actions },
      html`<p>${t("paused.about")}</p>${itemList(mailings.map(rowOf))}`,
    );
  };
}
