/** Shows a template's material. */

import { language } from "../../texts/language.js";
import { article } from "../../ui/article.js";
import { html } from "../../ui/html.js";
import { t } from "./texts/index.js";

/** Material may end with translations, each after a line such as `[en]`. */
export const TRANSLATION_MARKER = /^\[([a-z]{2,3})\]$/m;

/** @param {string} material */
export function inReadersLanguage(material) {
  const [original = "", ...translations] = material.split(TRANSLATION_MARKER);
  return (translations.find((_, index) => translations[index - 1] === language) ?? original).trim();
}

/** @param {Pick<Campaign["VersionRequest"], "material" | "links">} template */
export function renderMaterial({ material, links = [] }) {
  if (!material && !links.length) return html`<p class="soft">${t("activities.template.no_material")}</p>`;
  const parts = inReadersLanguage(material ?? "").split(/^#+ (.+)$/m);
  return html`
    ${parts.map((text, index) => (index % 2 ? html`<h3>${text}</h3>` : html`<div class="anywhere">${article(text)}</div>`))}
    ${links.map(({ title, url }) => html`<p><a href=${url} rel="noreferrer">${title}</a></p>`)}`;
}
