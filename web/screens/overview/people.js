/**
 * Two cards on a unit's overview. Each is left out if it has no figures.
 *
 * The funnel takes the people who were new in one year, and shows how many of them reached each step towards being an
 * active member. The API calls it the "path". Its first step, `prospects`, is everybody who showed an interest or joined,
 * so no other step has more people. Members who were imported from a file are in no step, and are counted in `imported`.
 *
 * The topics card shows what voters have most often brought up in conversations with the party, such as housing.
 */

/** @import { Context } from "../../types.js" */
import { get } from "../../api/client.js";
import { isEarlyInYear } from "../../features/goals/months.js";
import { fetchTopicCounts, renderTopicBars } from "../../features/topics.js";
import { addDays, formatDate, formatNumber, thisYear, today } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";
import { html, nothing, svg } from "../../ui/html.js";
import { card, countBars } from "../../ui/layout.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { buildUrl } from "../../ui/url.js";
import { t } from "./texts/index.js";

/** With more people than this, the funnel has bars instead of a dot for each person. */
const MAX_DOTS = 200;
/** Up to this many people get larger dots, in fewer columns. */
const FEW_DOTS = 40;
const MAX_TOPICS = 4;

const ALL_STEPS = /** @type {const} */ (["prospects", "joined", "welcomed", "attended", "educated", "took_task"]);

/** Two steps apply only if the organisation's configuration (`programme`) promises new members a call and a course. */
const FUNNEL_STEPS = ALL_STEPS.filter((step) => {
  if (step === "welcomed") return programme.obligations.welcome_call;
  if (step === "educated") return programme.obligations.member_education;
  return true;
});

/** @typedef {Membership["PathResponse"]} Funnel */

/** @param {Funnel} funnel */
const peopleIn = (funnel) => funnel.steps.prospects;

/**
 * Returns this year's funnel. Early in the year that has few people, so last year's is returned, unless it is empty.
 * @param {string} unit
 */
async function fetchFunnel(unit) {
  /** @param {number} year */
  const fetchYear = (year) => get("/membership/path", { query: { unit, year } });
  if (isEarlyInYear(today())) {
    const previousFunnel = await fetchYear(thisYear() - 1);
    if (peopleIn(previousFunnel)) return previousFunnel;
  }
  return fetchYear(thisYear());
}

/**
 * Draws one dot for each person, piled from the bottom.
 * @param {number} count
 * @param {number} capacity How many dots the drawing has room for, so that all piles get the same scale.
 */
function renderDots(count, capacity) {
  const columns = capacity > FEW_DOTS ? 10 : 5;
  const rows = Math.ceil(capacity / columns);
  // Each dot is an SVG line of length zero: "M3 -1h0" is in the fourth column of the second row from the bottom.
  const dots = Array.from({ length: count }, (_, index) => `M${index % columns} ${-Math.floor(index / columns)}h0`);
  return html`<svg viewBox="-0.5 ${0.5 - rows} ${columns} ${rows}" aria-hidden="true">
    ${count ? svg`<path d=${dots.join("")} />` : nothing}</svg>`;
}

/**
 * @param {{label: string, count: number}[]} entries
 * @param {number} capacity
 */
function renderPiles(entries, capacity) {
  const piles = entries.map(
    ({ label, count }) =>
      html`<li>${renderDots(count, capacity)}<b>${formatNumber(count)}</b> <span class="soft">${label}</span></li>`,
  );
  return html`<ul class="piles">${piles}</ul>`;
}

/** @param {Funnel} funnel */
function renderFunnel(funnel) {
  const { year, steps, imported } = funnel;
  const entries = FUNNEL_STEPS.map((step) => ({ label: t(`overview.step.${step}`), count: steps[step] }));
  const usesDots = peopleIn(funnel) <= MAX_DOTS;
  const chart = usesDots ? renderPiles(entries, peopleIn(funnel)) : countBars(entries);
  return html`${chart}
    <p class="soft">${t("overview.path_about", { year: String(year) })} ${usesDots ? t("overview.dots") : nothing}
      ${imported ? t("overview.imported", { count: imported }) : nothing}</p>`;
}

/**
 * Starts to load the funnel, and returns the function that renders its card.
 * @param {Context} context
 */
export function createFunnelCard({ unit }) {
  const funnel = createResource(() => fetchFunnel(unit.code));
  return () => {
    const isEmpty = funnel.value && !peopleIn(funnel.value);
    if (isEmpty) return null;
    return card({ title: t("overview.path") }, renderResource(funnel, renderFunnel));
  };
}

/** @param {string} day */
const firstOfMonth = (day) => `${day.slice(0, 7)}-01`;

/**
 * Starts to load the topics, and returns the function that renders their card.
 * @param {Context} context
 */
export function createTopicsCard({ session, unit }) {
  // The server counts topics by calendar month. A month that has just begun has few, so last month is included.
  const endOfLastMonth = addDays(firstOfMonth(today()), -1);
  const firstDay = firstOfMonth(endOfLastMonth);
  const topics = createResource(() => fetchTopicCounts(unit.code, firstDay, today()));
  const linkToAll = html`<a href=${buildUrl("/doors/results")}>${t("overview.all_topics")}</a>`;
  const caption = t("overview.topics_about", { day: formatDate(firstDay, { day: "numeric", month: "long" }) });
  return () => {
    if (topics.value?.length === 0) return null;
    const actions = session.scopes.includes("campaign:write") && linkToAll;
    const content = renderResource(
      topics,
      (counts) => html`${renderTopicBars(counts.slice(0, MAX_TOPICS))}<p class="soft">${caption}</p>`,
    );
    return card({ title: t("overview.topics"), actions }, content);
  };
}
