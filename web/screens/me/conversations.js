/** The ways to have conversations with voters, and those that the member has reported. */

/** @import { Card } from "./cards.js" */
import { get, getAll } from "../../api/client.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, dateBadge, rows } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { askAndAct } from "../../parts/notice.js";
import { formatDay, thisYear } from "../../texts/formats.js";
import { canvassRows } from "./canvass.js";
import { onlineRow } from "./online.js";
import { postVoid, reportButton } from "./report.js";
import { shortList } from "./short_list.js";
import { t } from "./texts/index.js";

/** @typedef {Campaign["OwnConversation"]} Report */

/** @param {Report} report */
function row({ id, count, arena, held_on, can_void }) {
  const title = t("own_conversations.count", { count });
  const about = t(`own_conversations.arena.${arena}`);
  const action = t("own_conversations.take_back");
  const name = `${title}, ${formatDay(held_on)}`;
  const takeBack = () =>
    askAndAct(
      { title: `${action}?`, consequence: t("own_conversations.take_back_about", { name }), action },
      async () => {
        await postVoid(id);
        return { done: t("own_conversations.taken_back") };
      },
    );
  const end = can_void ? button(action, takeBack, { variant: "tertiary", about: name }) : null;
  return { lead: dateBadge(held_on), title, about, end };
}

/** @param {Parameters<typeof reportButton>[0]} own @returns {Card} */
export function conversationsCard(own) {
  const reports = load(() => getAll("/campaign/me/conversations", {}));
  const canvasses = load(() => get("/access/me/canvasses", {}));
  const campaigns = load(() => get("/campaign/me/campaigns", {}));
  const list = shortList(2);
  /** @param {Report[]} all */
  function view(all) {
    if (!all.length) return html`<p class="soft">${t("own_conversations.none")}</p>`;
    const ofYear = all.filter((report) => report.held_on.startsWith(String(thisYear())));
    const count = ofYear.reduce((sum, report) => sum + report.count, 0);
    return html`<h3>${t("own_conversations.this_year", { count })}</h3>${list(all.map(row))}`;
  }
  /** @param {{items: Access["OwnCanvass"][]}} ongoing */
  function ways({ items }) {
    const entries = [...canvassRows(items), ...(campaigns.value?.items ?? []).map(onlineRow)];
    return entries.length ? rows(entries) : nothing;
  }
  return () =>
    card(
      { title: t("own_conversations.title") },
      html`${reportButton(own)}${part(canvasses, ways)}${part(reports, view)}`,
    );
}
