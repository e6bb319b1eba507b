/** A campaign's texts to share and arguments to use online. */

import { openDialog } from "../../parts/dialog.js";
import { html, nothing } from "../../parts/html.js";
import { icon } from "../../parts/icon.js";
import { button } from "../../parts/layout.js";
import { shareButton } from "../../parts/share.js";
import { t } from "./texts/index.js";

/** @param {string} text */
const textEntry = (text) => html`<p class="text-panel">${text}</p>
  <div class="buttons">${shareButton(t("online.share"), { text })}</div>`;

/** @param {Campaign["OwnCampaign"]} campaign */
export function onlineRow({ name, share_texts, arguments: points }) {
  const title = t("online.of", { name });
  const view = () => html`${share_texts.map(textEntry)}
    ${points.length ? html`<h3>${t("online.arguments")}</h3>` : nothing}
    ${points.map((text) => html`<p class="text-panel">${text}</p>`)}`;
  const end = button(t("me.news.read"), () => openDialog(title, view), { about: name });
  return { lead: icon("smartphone"), title, about: t("online.ready_texts"), end };
}
