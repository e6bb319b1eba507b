/** The mailings that wait for a chair, because their author may no longer send them. */

import { getAll, post } from "../../api/client.js";
import { addressOf } from "../../parts/address.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, rows } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { askAndAct } from "../../parts/notice.js";
import { formatInstant } from "../../texts/formats.js";
import { t } from "./texts/index.js";

/** @typedef {"confirm" | "stop"} Decision */
/** @typedef {Mail["MessageResponse"]} Mailing */

/** @type {(decision: Decision, mailings: Mailing[], title: string) => unknown} */
function decide(decision, mailings, title) {
  const action = t(`paused.${decision}`);
  const consequence = t(`paused.${decision}_about`);
  return askAndAct({ title, action, consequence, isDestructive: decision === "stop" }, async () => {
    for (const { id } of mailings) {
      const request = { path: { message_id: id }, body: {} };
      if (decision === "confirm") await post("/mail/messages/{message_id}/confirm", request);
      else await post("/mail/messages/{message_id}/stop", request);
    }
    return { done: t(`paused.${decision}_done`) };
  });
}

/** @param {Mailing} mailing */
function rowOf(mailing) {
  const subject = mailing.subject ?? "";
  /** @param {Decision} decision */
  const choice = (decision) =>
    button(t(`paused.${decision}`), () => decide(decision, [mailing], subject), { about: subject });
  return {
    title: html`<a href=${addressOf(`/mailings/${mailing.id}`)}>${subject}</a>`,
    about: t("paused.due", { when: formatInstant(mailing.due_at) }),
    end: html`<div class="buttons">${choice("confirm")}${choice("stop")}</div>`,
  };
}

/** Loads the paused mailings, and returns the function that draws them, if there are any. @param {string} unit */
export function pausedMailingsCard(unit) {
  const paused = load(() => getAll("/mail/messages", { query: { unit, paused: true } }));
  return () => {
    if (paused.error) return part(paused, () => nothing);
    const mailings = paused.value ?? [];
    if (!mailings.length) return nothing;
    const all = t("paused.confirm_all", { count: mailings.length });
    const actions = mailings.length > 1 ? button(all, () => decide("confirm", mailings, all)) : nothing;
    return card({ title: t("paused.title"), actions }, html`<p>${t("paused.about")}</p>${rows(mailings.map(rowOf))}`);
  };
}
