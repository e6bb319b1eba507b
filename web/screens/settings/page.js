/** The party's settings, one subject at a time. */

/** @import { Screen } from "../../types.js" */
import { addressWith } from "../../parts/address.js";
import { loadStyles } from "../../parts/drawing.js";
import { html } from "../../parts/html.js";
import { page } from "../../parts/layout.js";
import { listMenu } from "../../parts/menus.js";
import { programme } from "../../texts/programme.js";
import { brandCards } from "./brand.js";
import { connectionCards } from "./connections.js";
import { harassmentCard } from "./harassment.js";
import { introductionCard } from "./introduction.js";
import { joiningCard } from "./joining.js";
import { privacyCard } from "./privacy.js";
import { statusCard } from "./status.js";
import { templatesCard } from "./templates.js";
import { t } from "./texts/index.js";
import { wordCards } from "./words.js";

await loadStyles(new URL("settings.css", import.meta.url));

/** Each starts to load its subject, and returns the function that draws it. */
const TABS = {
  brand: brandCards,
  joining: joiningCard,
  privacy: privacyCard,
  mail: templatesCard,
  introduction: introductionCard,
  words: wordCards,
  harassment: harassmentCard,
  connections: connectionCards,
  status: statusCard,
};
const TAB_NAMES = /** @type {(keyof typeof TABS)[]} */ (Object.keys(TABS)).filter(
  (name) => name !== "introduction" || programme.obligations.digital_introduction,
);

/** @type {Screen} */
export default function settings({ query, session }) {
  const current = TAB_NAMES.find((name) => name === query.get("tab")) ?? "brand";
  const content = TABS[current](session.unit);
  const entries = TAB_NAMES.map((name) => ({
    label: t(`settings.tab.${name}`),
    address: addressWith({ tab: name }),
    isCurrent: name === current,
  }));
  return () =>
    page(
      { title: t("settings.title"), subtitle: t("settings.about") },
      html`<div class="toolbar">${t("settings.show")} ${listMenu(t("settings.show"), entries)}</div>${content()}`,
    );
}
