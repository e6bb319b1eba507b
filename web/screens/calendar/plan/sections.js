/** The tabs of `/plan`, and the year that they share. */

/** @import { Content, Context } from "../../../types.js" */
import { addressOf, addressWith } from "../../../parts/address.js";
import { loadStyles } from "../../../parts/drawing.js";
import { html } from "../../../parts/html.js";
import { button, page, tabs } from "../../../parts/layout.js";
import { t } from "../../../texts/app/index.js";
import { thisYear } from "../../../texts/formats.js";
import { programme } from "../../../texts/programme.js";

await loadStyles(new URL("plan.css", import.meta.url));

const [FIRST_YEAR, LAST_YEAR] = [2000, 2100];
const SECTIONS = /** @type {const} */ ([
  ["year", "/plan"],
  ["wheel", "/plan/wheel"],
  ["conference", "/plan/conference"],
]);

/** @param {number} year */
const isKnown = (year) => Number.isInteger(year) && year >= FIRST_YEAR && year <= LAST_YEAR;

/** @param {Context} context */
export function yearOf({ query }) {
  const asked = Number(query.get("year"));
  return isKnown(asked) ? asked : thisYear();
}

/** @param {number} year */
const inQuery = (year) => ({ year: year === thisYear() ? null : year });

/**
 * @param {number} year
 * @param {"chevron-left" | "chevron-right"} icon
 */
const yearLink = (year, icon) => (isKnown(year) ? button(String(year), addressWith(inQuery(year)), { icon }) : null);

/**
 * @param {Context} context
 * @param {(typeof SECTIONS)[number][0]} section
 * @param {Content} content
 */
export function planPage(context, section, content) {
  const [{ unit }, year] = [context, yearOf(context)];
  const isShown = { year: true, wheel: unit.kind === "party", conference: programme.features.conference };
  const shown = SECTIONS.filter(([name]) => name === section || isShown[name]);
  const entries = shown.map(([name, path]) => ({
    label: t(`plan.section.${name}`),
    address: addressOf(path, inQuery(year)),
    isCurrent: name === section,
  }));
  const templates = { label: t("meetings.templates"), address: addressOf("/meetings/templates"), isCurrent: false };
  const actions = html`${yearLink(year - 1, "chevron-left")}<span class="next-year">${yearLink(year + 1, "chevron-right")}</span>`;
  return page(
    { title: `${t("plan.title")} ${year}`, subtitle: unit.name, actions },
    html`${tabs(t("plan.sections"), [...entries, templates])}${content}`,
  );
}
