/** The mailings that wait for a chair, because their author may no longer send them. */

/** @import { Action } from "../../ui/mutation.js" */
import { getAll, post } from "../../api/client.js";
import { stopMailing } from "../../features/mail/stopping.js";
import { formatInstant } from "../../texts/formats.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, itemList } from "../../ui/layout.js";
import { confirmAndMutate } from "../../ui/mutation.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { buildUrl } from "../../ui/url.js";
import { t } from "./texts/index.js";

/** @typedef {"confirm" | "stop"} Decision */
/** @typedef {Mail["MessageResponse"]} Mailing */

/**
 * Another officer may have stopped some of the mailings since the page was loaded.
 * @param {Mailing[]} mailings
 */
async function confirmAll(mailings) {
  const { items } = await post("/mail/messages/confirm", { body: { message_ids: mailings.map(({ id }) => id) } });
  const subjects = items.filter(({ stopped_at }) => stopped_at).map(({ subject }) => subject);
  if (!subjects.length) return { successMessage: t("paused.confirm_done") };
  const confirmed = subjects.length < items.length ? t("paused.confirm_done") : "";
  const stopped = t("paused.already_stopped", { subjects: subjects.join(", ") });
  return { successMessage: `${confirmed} ${stopped}`.trim(), isIncomplete: true };
}

/** @type {(decision: Decision, title: string, send: Action) => unknown} */
function decide(decision, title, send) {
  const confirmLabel = t(`paused.${decision}`);
  const message = t(`paused.${decision}_about`);
  return confirmAndMutate({ title, confirmLabel, message, isDestructive: decision === "stop" }, send);
}

/** @param {Mailing} mailing */
function rowOf(mailing) {
  const subject = mailing.subject ?? "";
  /** @type {(decision: Decision, send: Action) => unknown} */
  const renderChoice = (decision, send) =>
    button(t(`paused.${decision}`), () => decide(decision, subject, send), { ariaContext: subject });
  return {
    title: html`<a href=${buildUrl(`/mailings/${mailing.id}`)}>${subject}</a>`,
    description: t("paused.due", { when: formatInstant(mailing.due_at) }),
    trailing: html`<div class="buttons">
      ${renderChoice("confirm", () => confirmAll([mailing]))}${renderChoice("stop", () => stopMailing(mailing))}</div>`,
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
    const actions =
      mailings.length > 1 ? button(all, () => decide("confirm", all, () => confirmAll(mailings))) : nothing;
    return card(
      { title: t("paused.title"), actions },
      html`<p>${t("paused.about")}</p>${itemList(mailings.map(rowOf))}`,
    );
  };
}
