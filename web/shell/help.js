/** "Help": a section of the guides, in a dialog so that the screen keeps what was typed. `scripts/published/guides.py` makes its files. */

import { ServiceUnavailableError } from "../api/requests.js";
import { GUIDE_INDEX } from "../routes.js";
import { t } from "../texts/common/index.js";
import { language } from "../texts/language.js";
import { programme } from "../texts/programme.js";
import { openDialog } from "../ui/dialog.js";
import { html, nothing } from "../ui/html.js";
import { rerender } from "../ui/render.js";
import { createStaticResource, renderResource } from "../ui/resource.js";
import { buildUrl } from "../ui/url.js";

/** An element, such as `["a", ["Fees"], "officers/fees#record-a-payment"]`, whose third item is the section that it opens. */
/** @typedef {[tag: string, children: (string | Markup)[], linkedSection?: string]} Markup */
/** @typedef {{name: string, language: string, blocks: [heading: Markup, ...rest: Markup[]]}} Section */

/**
 * The dialog's own title is the `h2`.
 * @type {Record<string, string>}
 */
const HEADINGS = { h1: "h3", h2: "h3", h3: "h3" };

/**
 * Returns no sections for a language without guides.
 * @type {(code: string) => Promise<Section[]>}
 */
async function fetchSections(code) {
  const response = await fetch(new URL(`../help/${code}.json`, import.meta.url)).catch(() => null);
  if (response?.status === 404) return [];
  if (!response?.ok) throw new ServiceUnavailableError();
  return Object.entries(await response.json()).map(([name, blocks]) => ({ name, language: code, blocks }));
}

/** @param {string} name */
const guideOf = (name) => name.split("#")[0];

/**
 * Returns all sections of the guide that has the named one, in English unless it is translated.
 * @param {string} name
 */
async function fetchGuide(name) {
  const isInGuide = (/** @type {Section} */ section) => guideOf(section.name) === guideOf(name);
  const translated = (await fetchSections(language)).filter(isInGuide);
  return translated.length ? translated : (await fetchSections("en")).filter(isInGuide);
}

/** @type {(markup: string | Markup, open: (name: string) => unknown) => string | HTMLElement} */
function build(markup, open) {
  if (typeof markup === "string") return markup;
  const [tag, children, linked] = markup;
  const element = document.createElement(HEADINGS[tag] ?? tag);
  element.append(...children.map((child) => build(child, open)));
  if (linked) {
    element.setAttribute("href", "#");
    element.addEventListener("click", (event) => {
      event.preventDefault();
      open(linked);
    });
  }
  return element;
}

/** @param {Section} section */
function headingOf(section) {
  const [tag, title] = section.blocks[0];
  return { tag, title };
}

/** @param {Section} section */
const isSubsection = (section) => headingOf(section).tag === "h3";

/**
 * Returns a section, and those of the `later` ones that are its subsections.
 * @type {(first: Section, later: Section[]) => Section[]}
 */
function withSubsections(first, later) {
  const sections = [first];
  if (isSubsection(first)) return sections;
  for (const section of later) {
    if (!isSubsection(section)) break;
    sections.push(section);
  }
  return sections;
}

/**
 * Renders a section with its subsections, and links to the rest of its guide.
 * @type {(name: string, open: (name: string) => unknown) => Promise<unknown>}
 */
async function renderSection(name, open) {
  const guide = await fetchGuide(name);
  const [first, ...later] = guide.slice(guide.findIndex((section) => section.name === name));
  if (!first) return nothing;
  const shown = withSubsections(first, later);
  const links = guide
    .filter((section) => section !== first && !isSubsection(section))
    .map((section) => html`<li>${build(["a", headingOf(section).title, section.name], open)}</li>`);
  return html`
    <div class="article" lang=${first.language}>${shown.flatMap(({ blocks }) => blocks.map((block) => build(block, open)))}</div>
    <nav class="article" aria-label=${t("help.more")}><h3>${t("help.more")}</h3><ul lang=${first.language}>${links}</ul></nav>`;
}

/**
 * @param {string} section Such as `officers/fees#record-a-payment`.
 * @param {string | undefined} advice The key of the party's own advice, at `/guides`, to which the dialog links.
 */
export function openHelp(section, advice) {
  /** @param {string} name */
  function open(name) {
    content = createStaticResource(() => renderSection(name, open));
    rerender();
    /** @type {HTMLElement | null} */ (document.querySelector(".help-text"))?.focus();
  }
  let content = createStaticResource(() => renderSection(section, open));
  const index = section.startsWith("members") ? null : GUIDE_INDEX.help;
  const links = html`<div class="buttons">
    ${index ? build(["a", [t("help.all")], index], open) : nothing}
    ${advice && programme.guides.length ? html`<a href=${buildUrl("/guides", { guide: advice })}>${t("help.advice")}</a>` : nothing}</div>`;
  const view = () => html`<div class="help-text stack" tabindex="-1">
    ${renderResource(content, (text) => html`${text}${links}<p class="soft">${t("help.names")}</p>`)}</div>`;
  return openDialog(t("shell.help"), view);
}
