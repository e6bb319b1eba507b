/**
 * The "Help" dialog, which shows the part of the user guides that is about the current screen. It is a dialog, so that
 * the screen keeps what was typed.
 *
 * A guide is a document in `docs/`, and a section is a heading in it with its text. A section's name has both, as in
 * `officers/fees#record-a-payment`. `scripts/published/guides.py` converts the guides into one JSON file for each language,
 * and checks that the sections which the routes name exist.
 *
 * These guides are about Samtal. The party can also have advice of its own, such as how to welcome a member, which is on
 * the screen `/guides`.
 */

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

/**
 * An HTML element as JSON, such as `["a", ["Fees"], "officers/fees#record-a-payment"]`. Only a link has a third item.
 * @typedef {[tag: string, children: (string | Markup)[], linkedSection?: string]} Markup
 */
/** @typedef {{name: string, language: string, blocks: [heading: Markup, ...rest: Markup[]]}} Section */
/** @typedef {(sectionName: string) => unknown} ShowSection */

/**
 * The dialog's own title is an `h2`, so all of a guide's headings are shown as `h3`.
 * @type {Record<string, string>}
 */
const HEADINGS = { h1: "h3", h2: "h3", h3: "h3" };

/**
 * Returns the sections of all guides in a language, in order, or none if the language has no guides.
 * @param {string} languageCode
 * @returns {Promise<Section[]>}
 */
async function fetchSections(languageCode) {
  const response = await fetch(new URL(`../help/${languageCode}.json`, import.meta.url)).catch(() => null);
  if (response?.status === 404) return [];
  if (!response?.ok) throw new ServiceUnavailableError();
  const blocksByName = await response.json();
  return Object.entries(blocksByName).map(([name, blocks]) => ({ name, language: languageCode, blocks }));
}

/** @param {string} sectionName */
const guideOf = (sectionName) => sectionName.split("#")[0];

/**
 * Returns all sections of the guide that has the named one: in the user's language, or else in English.
 * @param {string} sectionName
 */
async function fetchGuide(sectionName) {
  /** @param {Section} section */
  const isInGuide = (section) => guideOf(section.name) === guideOf(sectionName);
  const translated = (await fetchSections(language)).filter(isInGuide);
  if (translated.length) return translated;
  return (await fetchSections("en")).filter(isInGuide);
}

/**
 * Converts markup to DOM. A link shows its section in the same dialog.
 * @param {string | Markup} markup
 * @param {ShowSection} showSection
 * @returns {string | HTMLElement}
 */
function toDom(markup, showSection) {
  if (typeof markup === "string") return markup;
  const [tag, children, linkedSection] = markup;
  const element = document.createElement(HEADINGS[tag] ?? tag);
  element.append(...children.map((child) => toDom(child, showSection)));
  if (linkedSection) {
    element.setAttribute("href", "#");
    element.addEventListener("click", (event) => {
      event.preventDefault();
      showSection(linkedSection);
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
 * Returns a section, followed by its subsections.
 * @param {Section} first
 * @param {Section[]} later The rest of its guide.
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
 * @param {string} sectionName
 * @param {ShowSection} showSection
 */
async function fetchAndRenderSection(sectionName, showSection) {
  const guide = await fetchGuide(sectionName);
  const position = guide.findIndex((section) => section.name === sectionName);
  const [named, ...later] = guide.slice(position);
  if (!named) return nothing;
  const blocks = withSubsections(named, later).flatMap((section) => section.blocks);
  const otherSections = guide.filter((section) => section !== named && !isSubsection(section));
  const links = otherSections.map((section) => {
    const link = toDom(["a", headingOf(section).title, section.name], showSection);
    return html`<li>${link}</li>`;
  });
  return html`
    <div class="article" lang=${named.language}>${blocks.map((block) => toDom(block, showSection))}</div>
    <nav class="article" aria-label=${t("help.more")}><h3>${t("help.more")}</h3><ul lang=${named.language}>${links}</ul></nav>`;
}

/**
 * Renders what follows every help text: links to all guides and to the party's advice, and a reminder that the
 * organisation may use other names and time limits than the guide.
 * @param {string} sectionName The section with which the dialog was opened.
 * @param {string | undefined} adviceKey
 * @param {ShowSection} showSection
 */
function renderFooter(sectionName, adviceKey, showSection) {
  // The guide `members` is for ordinary members, whereas the index lists the officers' guides.
  const isForMembers = sectionName.startsWith("members");
  const indexSection = GUIDE_INDEX.help;
  const indexLink = isForMembers ? nothing : toDom(["a", [t("help.all")], indexSection], showSection);
  const hasAdvice = adviceKey && programme.guides.length > 0;
  const adviceUrl = buildUrl("/guides", { guide: adviceKey });
  return html`<div class="buttons">
    ${indexLink}
    ${hasAdvice ? html`<a href=${adviceUrl}>${t("help.advice")}</a>` : nothing}</div><p class="soft">${t("help.names")}</p>`;
}

/**
 * @param {string} sectionName
 * @param {string | undefined} adviceKey Which of the party's own advice the dialog links to, if any.
 */
export function openHelp(sectionName, adviceKey) {
  let helpText = createStaticResource(() => fetchAndRenderSection(sectionName, showSection));
  const footer = renderFooter(sectionName, adviceKey, showSection);

  /** @param {string} linkedSection */
  function showSection(linkedSection) {
    helpText = createStaticResource(() => fetchAndRenderSection(linkedSection, showSection));
    rerender();
    // The link that had the focus is gone.
    /** @type {HTMLElement | null} */
    const container = document.querySelector(".help-text");
    container?.focus();
  }

  const renderContent = () => html`<div class="help-text stack" tabindex="-1">
    ${renderResource(helpText, (text) => html`${text}${footer}`)}</div>`;
  return openDialog(t("shell.help"), renderContent);
}
