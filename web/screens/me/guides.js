/** The guides to a member's own tasks and posts. */

/** @import { Card } from "./cards.js" */
import { getAll } from "../../api/client.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, rows } from "../../parts/layout.js";
import { load } from "../../parts/loading.js";
import { t } from "../../texts/app/index.js";
import { translate } from "../../texts/language.js";
import { programme } from "../../texts/programme.js";
import { loadTasks } from "./tasks.js";

/** @returns {Card} */
export function guidesCard() {
  if (!programme.has_guides) return () => nothing;
  const [tasks, guides] = [loadTasks(), load(() => getAll("/campaign/guides", {}))];
  return () => {
    const own = (guides.value ?? []).filter(({ word }) => tasks.value?.roles.includes(word));
    const links = own.map(({ word, title }) => ({
      title: html`<a href="/guides?guide=${word}">${translate(title)}</a>`,
    }));
    return card(
      { title: t(own.length ? "me.own_guides" : "guides.title") },
      html`${own.length ? rows(links) : html`<p>${t("guides.about")}</p>`}
        <div class="buttons">${button(t("me.all_guides"), "/guides")}</div>`,
    );
  };
}
