/** The party's settings, one subject at a time. */

import { programme } from "../../texts/programme.js";
import { html } from "../../ui/html.js";
import { page } from "../../ui/layout.js";
import { listMenu } from "../../ui/menus.js";
import { loadStyles } from "../../ui/render.js";
/** @import { Screen } from "../../types.js" */
import { currentUrlWith } from "../../ui/url.js";
import { createBrandCards } from "./brand.js";
import { createConnectionCards } from "./connections.js";
import { createHarassmentSettingsCard } from "./harassment.js";
import { createIntroductionSettingsCard } from "./introduction.js";
import { createJoiningCard } from "./joining.js";
import { createPrivacyCard } from "./privacy.js";
import { createStatusCard } from "./status.js";
import { createTemplatesCard } from "./templates.js";
import { t } from "./texts/index.js";
import { createWordCards } from "./words.js";

await loadStyles(new URL("settings.css", import.meta.url));

/** Each starts to load its subject, and returns the function that renders it. */
const TABS = {
  brand: createBrandCards,
  joining: createJoiningCard,
  privacy: createPrivacyCard,
  mail: createTemplatesCard,
  introduction: createIntroductionSettingsCard,
  words: createWordCards,
  harassment: createHarassmentSettingsCard,
  connections: createConnectionCards,
  status: createStatusCard,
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
    href: currentUrlWith({ tab: name }),
    isCurrent: name === current,
  }));
  return () =>
    page(
      { title: t("settings.title"), subtitle: t("settings.about") },
      html`<div class="toolbar">${t("settings.show")} ${listMenu(t("settings.show"), entries)}</div>${content()}`,
    );
}
