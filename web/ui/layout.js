/** The small pieces that screens are made of. */

import { t } from "../texts/common/index.js";
/** @import { Content, IconName } from "../types.js" */
import { formatDate, formatNumber, formatPhone } from "../texts/formats.js";
import { html, keyed, nothing, repeat } from "./html.js";
import { icon } from "./icon.js";
import { moreMenu } from "./menus.js";

/**
 * The current section's "Help", tabs and "More options". The app shell sets them, and `page` renders them.
 * @type {{openHelp?: (guide?: string) => unknown, tabs?: () => Content, menuItems?: Content[]}}
 */
let navSection = {};

/** @param {typeof navSection} current */
export function setNavSection(current) {
  navSection = current;
}

/** Returns the tabs of the current section, if it has several. */
export const currentSectionTabs = () => navSection.tabs?.();

/**
 * Opens the screen's section of the guides. `guide` replaces the section's.
 * @param {{guide?: string | undefined, isIconOnly?: boolean}} options
 */
export function helpButton({ guide, isIconOnly = false } = {}) {
  const { openHelp } = navSection;
  if (!openHelp) return nothing;
  return button(t("shell.help"), () => openHelp(guide), { variant: "tertiary", icon: "circle-help", isIconOnly });
}

/**
 * A screen, with its section's tabs unless it has a way `back`. `menuItems` are the buttons for rare actions, which follow the section's optional screens.
 * Its title is also the browser tab's, unless `tabTitle` is given: the history must not hold names.
 * @param {{title: string, tabTitle?: string, subtitle?: Content, back?: {label: string, href: string}, actions?: Content, menuItems?: Content[], guide?: string | undefined}} heading
 * @param {Content} content
 */
export function page({ title, tabTitle = title, subtitle, back, actions, menuItems = [], guide }, content) {
  document.title = `${tabTitle} – Samtal`;
  return html`
    ${back ? html`<a class="back" href=${back.href}>${icon("chevron-left")}${back.label}</a>` : nothing}
    <div class="heading">
      <div class="title"><h1>${title}</h1>${subtitle ? html`<p class="soft">${subtitle}</p>` : nothing}</div>
      ${helpButton({ guide })}
      ${actions ? html`<div class="buttons">${actions}</div>` : nothing}
      ${moreMenu([...(navSection.menuItems ?? []), ...menuItems])}
    </div>
    ${back ? nothing : currentSectionTabs()}
    ${content}`;
}

/**
 * A screen with nothing on it but a way on.
 * @param {string} title
 * @param {Content} [about]
 * @param {Content} way
 */
export const messagePage = (title, about, way = button(t("shell.home"), "/", { variant: "primary" })) =>
  page({ title, subtitle: about }, html`<div class="buttons">${way}</div>`);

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
 * A button, or a link that looks like one if `action` is a URL. A screen has one primary button.
 * `ariaContext` tells a screen reader which row's button it is. `count` is as for `countLink`.
 * The second click of a double click is ignored unless `isRepeatable`: by then, the button may do something else.
 * @param {string} label
 * @param {string | ((event: MouseEvent) => unknown)} action
 * @param {{variant?: "primary" | "secondary" | "tertiary", icon?: IconName, isIconOnly?: boolean, isDestructive?: boolean, ariaContext?: string, isRepeatable?: boolean, count?: number | undefined}} options
 */
export function button(label, action, options = {}) {
  const { variant = "secondary", icon: name, isIconOnly, isDestructive, ariaContext, isRepeatable, count } = options;
  const content = html`${name ? icon(name) : nothing}${isIconOnly ? nothing : label}`;
  const fullLabel = ariaContext ? `${label}: ${ariaContext}` : isIconOnly ? label : nothing;
  const colour = isDestructive ? "danger" : "accent";
  if (typeof action === "string") {
    return html`<a class="ds-button" href=${action} data-variant=${variant} data-color=${colour} ?data-icon=${isIconOnly}
      aria-label=${fullLabel} data-count=${count ?? nothing}>${content}</a>`;
  }
  // When rows move, the focus must not stay on a button that is now another row's.
  return keyed(
    ariaContext,
    html`<button class="ds-button" type="button" data-variant=${variant} data-color=${colour} ?data-icon=${isIconOnly}
      ?data-repeatable=${isRepeatable} aria-label=${fullLabel} @click=${action}>${content}</button>`,
  );
}

/**
 * @param {Content} text
 * @param {"neutral" | "info" | "success" | "warning" | "violet" | "danger"} colour
 * @param {IconName} [name]
 */
export const tag = (text, colour = "neutral", name) =>
  html`<span class="ds-tag" data-color=${colour}>${name ? icon(name) : nothing}${text}</span>`;

/**
 * A number that opens exactly the rows that it counted. A test compares it with the `total` at its URL.
 * @param {number} count
 * @param {string} url
 * @param {Content} text
 */
export const countLink = (count, url, text = formatNumber(count)) =>
  html`<a href=${url} data-count=${count}>${text}</a>`;

/**
 * A sentence that says how many rows a list has, for a `countLink` to agree with. A table needs none.
 * @param {number} count
 * @param {Content} text
 */
export const total = (count, text) => html`<p class="soft" data-total=${count}>${text}</p>`;

/**
 * Links to the lists of one screen.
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
 * Labels with their values. Empty values are left out.
 * @param {[string, Content][]} pairs
 */
export const descriptionList = (pairs) => html`
  <dl class="description-list">
    ${pairs.filter(([, value]) => (value ?? "") !== "").map(([label, value]) => html`<dt>${label}</dt><dd>${value}</dd>`)}
  </dl>`;

/**
 * A short list, such as what is coming. `leading` is an `icon`, a `dateBadge`, a `coverTile` or a `face`.
 * `below` is a line that also runs under the buttons in `trailing`.
 * A `key` keeps a row that arrives later from taking over the button that somebody is pressing.
 * @param {{key?: unknown, leading?: Content, title: Content, description?: Content, trailing?: Content, below?: Content}[]} entries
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

/** @param {string} when */
export const dateBadge = (when) => html`<time class="date" datetime=${when}>
  <b>${formatDate(when, { day: "numeric" })}</b> ${formatDate(when, { month: "short" }).replace(".", "")}</time>`;

/**
 * Says that a list is empty, and how to get its first entry.
 * @param {Content} text
 * @param {Content} [action]
 */
export const emptyState = (text, action) => html`<div class="empty"><p>${text}</p>${action}</div>`;

/**
 * A bar that repeats a number in the text beside it. `mark` is a line on the bar. Both are shares of 1.
 * @param {number} share
 * @param {{mark?: number | undefined, isBehind?: boolean}} options
 */
export const bar = (share, { mark, isBehind } = {}) => html`
  <span class="bar ${isBehind ? "behind" : ""}">
    <span .style=${`width: ${Math.max(0, Math.min(share, 1)) * 100}%`}></span>
    ${mark === undefined ? nothing : html`<i .style=${`left: ${Math.min(mark, 1) * 100}%`}></i>`}
  </span>`;

/**
 * Numbers with bars on one scale.
 * @param {{label: string, count: number}[]} entries
 */
export function countBars(entries, { isQuiet = false } = {}) {
  const most = Math.max(1, ...entries.map((entry) => entry.count));
  return html`<ul class="count-bars ${isQuiet ? "quiet" : ""}">${entries.map(
    ({ label, count }) => html`<li><span>${label}</span> ${bar(count / most)} <b>${formatNumber(count)}</b></li>`,
  )}</ul>`;
}

/**
 * Encoded, since strangers write these: an e-mail address can hold `?bcc=`.
 * @param {string} address
 */
export const mailUrl = (address) => `mailto:${encodeURIComponent(address).replace(/%40(?!.*%40)/, "@")}`;

/** @param {string} address */
export const mailLink = (address) => html`<a href=${mailUrl(address)}>${address}</a>`;

/** @param {string} number */
export const phoneUrl = (number) => `tel:${encodeURIComponent(number).replace("%2B", "+")}`;

/** @param {string} number */
export const phoneLink = (number) => html`<a class="nowrap" href=${phoneUrl(number)}>${formatPhone(number)}</a>`;
