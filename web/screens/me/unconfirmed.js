import { html } from "../../ui/html.js";
import { t } from "./texts/index.js";

/** Tells a member who joined by themselves what they wait for. */
export const renderUnconfirmedNotice = () => html`<p class="ds-alert" data-color="info">${t("me.unconfirmed")}</p>`;
