/** The ways to have conversations with voters, and those that the member has reported. */

/** @import { Card } from "./cards.js" */
import { get, getAll } from "../../api/client.js";
import { formatDay, thisYear } from "../../texts/formats.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, dateBadge, itemList } from "../../ui/layout.js";
import { confirmAndMutate } from "../../ui/mutation.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { canvassRows } from "./canvass.js";
import { onlineRow } from "./online.js";
import { renderOwnReportButton, voidOwnReport } from "./report.js";
import { createShortList } from "./short_list.js";
import { t } from "./texts/index.js";

/** @typedef {Campaign["OwnConversation"]} Report */

/** @param {Report} report */
function row({ id, count, arena, held_on, can_void }) {
  const title = t("own_conversations.count", { count });
  const description = t(`own_conversations.arena.${arena}`);
  const confirmLabel = t("own_conversations.take_back");
  const name = `${title}, ${formatDay(held_on)}`;
  const takeBack = () =>
    confirmAndMutate(
      { title: `${confirmLabel}?`, message: t("own_conversations.take_back_about", { name }), confirmLabel },
      async () => {
        await voidOwnReport(id);
        return { successMessage: t("own_conversations.taken_back") };
      },
    );
  const trailing = can_void ? button(confirmLabel, takeBack, { variant: "tertiary", ariaContext: name }) : null;
  return { leading: dateBadge(held_on), title, description, trailing };
}

/**
 * @param {Parameters<typeof renderOwnReportButton>[0]} own
 * @returns {Card}
 */
export function createConversationsCard(own) {
  const reports = createResource(() => getAll("/campaign/me/conversations", {}));
  const canvasses = createResource(() => get("/access/me/canvasses", {}));
  const campaigns = createResource(() => get("/campaign/me/campaigns", {}));
  const renderList = createShortList(2);
  /** @param {Report[]} all */
  function renderConversations(all) {
    if (!all.length) return html`<p class="soft">${t("own_conversations.none")}</p>`;
    const ofYear = all.filter((report) => report.held_on.startsWith(String(thisYear())));
    const count = ofYear.reduce((sum, report) => sum + report.count, 0);
    return html`<h3>${t("own_conversations.this_year", { count })}</h3>${renderList(all.map(row))}`;
  }
  /** @param {{items: Access["OwnCanvass"][]}} ongoing */
  function renderWays({ items }) {
    const entries = [...canvassRows(items), ...(campaigns.value?.items ?? []).map(onlineRow)];
    return entries.length ? itemList(entries) : nothing;
  }
  return () =>
    card(
      { title: t("own_conversations.title") },
      html`${renderOwnReportButton(own)}${renderResource(canvasses, renderWays)}${renderResource(reports, renderConversations)}`,
    );
}
