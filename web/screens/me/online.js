/** A campaign's texts to share and arguments to use online. */

import { openDialog } from "../../ui/dialog.js";
import { html, nothing } from "../../ui/html.js";
import { icon } from "../../ui/icon.js";
import { button } from "../../ui/layout.js";
import { shareButton } from "../../ui/share.js";
import { t } from "./texts/index.js";

/** @param {string} text */
const renderTextEntry = (text) => html`<p class="text-panel">${text}</p>
  <div class="buttons">${shareButton(t("online.share"), { text })}</div>`;

/** @param {Campaign["OwnCampaign"]} campaign */
export function onlineRow({ name, share_texts, arguments: points }) {
  const title = t("online.of", { name });
  const renderContent = () => html`${share_texts.map(renderTextEntry)}
    ${points.length ? html`<h3>${t("online.arguments")}</h3>` : nothing}
    ${points.map((text) => html`<p class="text-panel">${text}</p>`)}`;
  const trailing = button(t("me.news.read"), () => openDialog(title, renderContent), { ariaContext: name });
  return { leading: icon("smartphone"), title, description: t("online.ready_texts"), trailing };
}
