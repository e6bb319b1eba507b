/** The code that leads from a poster to a unit's public page. */

import { publicPaths } from "../../texts/programme.js";
/** @import { Unit } from "../../types.js" */
import { openDialog } from "../../ui/dialog.js";
import { html } from "../../ui/html.js";
import { button } from "../../ui/layout.js";
import { sharedLink } from "../../ui/share.js";
import { t } from "./texts/index.js";

/** @param {Unit} unit */
export function renderPosterButton(unit) {
  const url = `${location.origin}${publicPaths.meet}${unit.kind === "branch" ? `/${unit.code}` : ""}`;
  const renderContent = () => html`<p>${t("meet.poster_about")}</p>${sharedLink(url)}`;
  return button(t("meet.poster"), () => openDialog(t("meet.poster"), renderContent), { icon: "qr-code" });
}
