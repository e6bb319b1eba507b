/**
 * The small pieces that screens are made of: the page with its heading, cards, buttons, lists and bars.
 *
 * The main menu is divided into sections, such as Members, each with a few screens as its tabs. What a page's heading
 * shows of its section comes from the app shell, through `setNavSection`.
 *
 * `data-count` and `data-total` are hooks for a browser test. It follows each link that shows a number (`data-count`),
 * and checks that the list which opens has that many rows (`data-total`).
 */

import { t } from "../texts/common/index.js";
/** @import { Content, IconName } from "../types.js" */
import { formatDate, formatNumber, formatPhone } from "../texts/formats.js";
import { html, keyed, nothing, repeat } from "./html.js";
import { icon } from "./icon.js";
import { moreMenu } from "./menus.js";

/**
 * @typedef {object} SectionHeading
 * @property {(guide?: string) => unknown} [openHelp] Opens the screen's help text.
 * @property {() => Content} [tabs]
 * @property {Content[]} [menuItems] Links to the section's rarely used screens, for the menu "More options".
 */

/** @type {SectionHeading} */
let navSection = {};

/** @param {SectionHeading} current */
export function setNavSection(current) {
  navSection = current;
}

/** Returns the tabs of the current section, if it has several. */
export const currentSectionTabs = () => navSection.tabs?.();

/**
 * The button that opens the screen's help text, if it has one.
 * @param {object} options
 * @param {string | undefined} [options.guide] The help text links to one of the party's own guides, by default the one
 *   for the current section. This is the key of another.
 * @param {boolean} [options.isIconOnly]
 */
export function helpButton({ guide, isIconOnly = false } = {}) {
  const { openHelp } = navSection;
  if (!openHelp) return nothing;
  return button(t("shell.help"), () => openHelp(guide), { variant: "tertiary", icon: "circle-help", isIconOnly });
}

/**
 * @typedef {object} PageHeading
 * @property {string} title
 * @property {string} [tabTitle] The browser tab's title, by default `title`. Give it if `title` may contain a person's
 *   name, which must not end up in the browser's history.
 * @property {Content} [subtitle]
 * @property {{label: string, href: string}} [back] A link to the parent screen, shown instead of the section's tabs.
 * @property {Content} [actions] The main buttons.
 * @property {Content[]} [menuItems] The buttons for rare actions, which come last under "More options".
 * @property {string | undefined} [guide] As for `helpButton`.
 */

/**
 * A whole screen. It also sets the browser tab's title.
 * @param {PageHeading} heading
 * @param {Content} content
 */
export function page({ title, tabTitle = title, subtitle, back, actions, menuItems = [], guide }, content) {
  document.title = `${tabTitle} – Samtal`;
  const sectionItems = navSection.menuItems ?? [];
  return html`
    ${back ? html`<a class="back" href=${back.href}>${icon("chevron-left")}${back.label}</a>` : nothing}
    <div class="heading">
      <div class="title"><h1>${title}</h1>${subtitle ? html`<p class="soft">${subtitle}</p>` : nothing}</div>
      ${helpButton({ guide })}
      ${actions ? html`<div class="buttons">${actions}</div>` : nothing}
      ${moreMenu([...sectionItems, ...menuItems])}
    </div>
    ${back ? nothing : currentSectionTabs()}
    ${content}`;
}

/**
 * A screen with only a message, such as "Page not found".
 * @param {string} title
 * @param {Content} [explanation]
 * @param {Content} buttons By default, a link to the home page.
 */
export const messagePage = (title, explanation, buttons = button(t("shell.home"), "/", { variant: "primary" })) =>
  page({ title, subtitle: explanation }, html`<div class="buttons">${buttons}</div>`);

/**
 * A white box. Tabs and tables in it reach its edges.
 * @param {{title?: Content, actions?: Content}} heading
 * @param {Content} content
 */
export const card = ({ title, actions }, content) => html`
  <section class="card">
    ${title ? html`<div class="heading"><h2>${title}</h2>${actions ? html`<div class="buttons">${actions}</div>` : nothing}</div>` : nothing}
    ${content}
  </section>`;

/**
 * @typedef {object} ButtonOptions
 * @property {"primary" | "secondary" | "tertiary"} [variant] A screen has one primary button.
 * @property {IconName} [icon]
 * @property {boolean} [isIconOnly]
 * @property {boolean} [isDestructive]
 * @property {string} [ariaContext] Tells a screen reader which row's button it is, as in "Remove: Anna Berg".
 * @property {boolean} [isRepeatable] `shell/main.js` ignores the second click of a double click, since by then a button
 *   may do something else. This exempts the button.
 * @property {number | undefined} [count] For a link to a list: the number of rows that the label promises.
 */

/**
 * @param {string} label
 * @param {ButtonOptions} options
 */
function ariaLabelOf(label, { ariaContext, isIconOnly }) {
  if (ariaContext) return `${label}: ${ariaContext}`;
  return isIconOnly ? label : nothing;
}

/**
 * A button, or a link that looks like one if `action` is a URL.
 * @param {string} label
 * @param {string | ((event: MouseEvent) => unknown)} action
 * @param {ButtonOptions} options
 */
export function button(label, action, options = {}) {
  const {
    variant = "secondary",
    icon: iconName,
    isIconOnly,
    isDestructive,
    ariaContext,
    isRepeatable,
    count,
  } = options;
  const content = html`${iconName ? icon(iconName) : nothing}${isIconOnly ? nothing : label}`;
  const ariaLabel = ariaLabelOf(label, options);
  const colour = isDestructive ? "danger" : "accent";
  if (typeof action === "string") {
    return html`<a class="ds-button" href=${action} data-variant=${variant} data-color=${colour} ?data-icon=${isIconOnly}
      aria-label=${ariaLabel} data-count=${count ?? nothing}>${content}</a>`;
  }
  // Without a key, lit would reuse the element when rows move, and the focus would stay on what is now another row's button.
  return keyed(
    ariaContext,
    html`<button class="ds-button" type="button" data-variant=${variant} data-color=${colour} ?data-icon=${isIconOnly}
      ?data-repeatable=${isRepeatable} aria-label=${ariaLabel} @click=${action}>${content}</button>`,
  );
}

/**
 * A small coloured label, such as a status.
 * @param {Content} text
 * @param {"neutral" | "info" | "success" | "warning" | "violet" | "danger"} colour
 * @param {IconName} [iconName]
 */
export const tag = (text, colour = "neutral", iconName) =>
  html`<span class="ds-tag" data-color=${colour}>${iconName ? icon(iconName) : nothing}${text}</span>`;

/**
 * A number that links to a list of exactly the rows that it counted.
 * @param {number} count
 * @param {string} url
 * @param {Content} text
 */
export const countLink = (count, url, text = formatNumber(count)) =>
  html`<a href=${url} data-count=${count}>${text}</a>`;

/**
 * A sentence that says how many rows a list has. It is for lists other than a `Table`, which sets `data-total` itself.
 * @param {number} count
 * @param {Content} text
 */
export const total = (count, text) => html`<p class="soft" data-total=${count}>${text}</p>`;

/**
 * A row of links that look like tabs, each with an optional count.
 * @param {string} label
 * @param {{label: string, href: string, isCurrent: boolean, count?: number | undefined}[]} entries
 */
export const tabs = (label, entries) => html`
  <nav class="tabs" aria-label=${label}>
    ${repeat(
      entries,
      // A tab that appears later must not take over the link that somebody is about to press.
      (entry) => entry.label,
      (entry) => html`<a href=${entry.href} aria-current=${entry.isCurrent ? "page" : nothing}
        data-count=${entry.count ?? nothing}>${entry.label}
        ${entry.count === undefined ? nothing : html`<small>${formatNumber(entry.count)}</small>`}</a>`,
    )}
  </nav>`;

/**
 * Labels with their values. A pair is left out if its value is null, undefined or "".
 * @param {[string, Content][]} pairs
 */
export function descriptionList(pairs) {
  const filledPairs = pairs.filter(([, value]) => (value ?? "") !== "");
  return html`
  <dl class="description-list">
    ${filledPairs.map(([label, value]) => html`<dt>${label}</dt><dd>${value}</dd>`)}
  </dl>`;
}

/**
 * @typedef {object} ListItem
 * @property {unknown} [key] Keeps a row that arrives later from taking over the button that somebody is pressing.
 * @property {Content} [leading] Something small before the title, such as an icon or a `dateBadge`.
 * @property {Content} title
 * @property {Content} [description]
 * @property {Content} [trailing] The row's buttons.
 * @property {Content} [below] A line across the whole row, also under the buttons.
 */

/**
 * A short list, such as the coming activities.
 * @param {ListItem[]} entries
 */
export const itemList = (entries) => html`
  <ul class="item-list">
    ${entries.map(({ key, leading, title, description, trailing, below }) =>
      keyed(
        key,
        html`<li>
        ${leading ? html`<span class="leading">${leading}</span>` : nothing}
        <div class="what"><b>${title}</b>${description ? html`<span class="soft">${description}</span>` : nothing}</div>
        ${trailing ? html`<div class="buttons">${trailing}</div>` : nothing}
        ${below ? html`<p class="below soft">${below}</p>` : nothing}
      </li>`,
      ),
    )}
  </ul>`;

/**
 * The day and month of a date, as a small calendar leaf.
 * @param {string} when
 */
export const dateBadge = (when) => html`<time class="date" datetime=${when}>
  <b>${formatDate(when, { day: "numeric" })}</b> ${formatDate(when, { month: "short" }).replace(".", "")}</time>`;

/**
 * Says that a list is empty, and how to get its first entry.
 * @param {Content} text
 * @param {Content} [action]
 */
export const emptyState = (text, action) => html`<div class="empty"><p>${text}</p>${action}</div>`;

/**
 * A progress bar. It has no text, so show its number beside it.
 * @param {number} share How much is filled, from 0 to 1.
 * @param {object} options
 * @param {number | undefined} [options.mark] Where a line crosses the bar, from 0 to 1, such as at the expected progress.
 * @param {boolean} [options.isBehind] Colours the bar as a warning.
 */
export const bar = (share, { mark, isBehind } = {}) => html`
  <span class="bar ${isBehind ? "behind" : ""}">
    <span .style=${`width: ${Math.max(0, Math.min(share, 1)) * 100}%`}></span>
    ${mark === undefined ? nothing : html`<i .style=${`left: ${Math.min(mark, 1) * 100}%`}></i>`}
  </span>`;

/**
 * Numbers with bars on one scale. `isQuiet` gives the bars a paler colour.
 * @param {{label: string, count: number}[]} entries
 */
export function countBars(entries, { isQuiet = false } = {}) {
  const most = Math.max(1, ...entries.map((entry) => entry.count));
  return html`<ul class="count-bars ${isQuiet ? "quiet" : ""}">${entries.map(
    ({ label, count }) => html`<li><span>${label}</span> ${bar(count / most)} <b>${formatNumber(count)}</b></li>`,
  )}</ul>`;
}

/**
 * Returns the `mailto:` URL of an e-mail address. Everything but the last `@` is percent-encoded, because anybody can
 * submit an address, and one that contains `?bcc=` would otherwise add a recipient.
 * @param {string} address
 */
export const mailUrl = (address) => `mailto:${encodeURIComponent(address).replace(/%40(?!.*%40)/, "@")}`;

/** @param {string} address */
export const mailLink = (address) => html`<a href=${mailUrl(address)}>${address}</a>`;

/** @param {string} number */
export const phoneUrl = (number) => `tel:${encodeURIComponent(number).replace("%2B", "+")}`;

/** @param {string} number */
export const phoneLink = (number) => html`<a class="nowrap" href=${phoneUrl(number)}>${formatPhone(number)}</a>`;
