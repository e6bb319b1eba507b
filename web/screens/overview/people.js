/** The path from prospect to active member, and what voters bring up. A card without figures is left out. */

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

const MAX_DOTS = 200;
/** Up to this many people get larger dots. */
const FEW_DOTS = 40;
const MAX_TOPICS = 4;

/** The steps that the programme has. It may promise neither a welcome call nor a course. */
const PATH_STEPS = /** @type {const} */ ([
  "prospects",
  "joined",
  "welcomed",
  "attended",
  "educated",
  "took_task",
]).filter(
  (step) =>
    (step !== "welcomed" || programme.obligations.welcome_call) &&
    (step !== "educated" || programme.obligations.member_education),
);

/**
 * Early in the year, the new path has hardly begun, so last year's is shown if there is one.
 * @param {string} unit
 */
async function fetchPath(unit) {
  const fetchPathOfYear = (/** @type {number} */ year) => get("/membership/path", { query: { unit, year } });
  const last = isEarlyInYear(today()) ? await fetchPathOfYear(thisYear() - 1) : null;
  return last?.steps.prospects ? last : fetchPathOfYear(thisYear());
}

/**
 * One dot for each person, piled from the bottom of a drawing that has room for `most`.
 * @type {(count: number, most: number) => unknown}
 */
function renderDots(count, most) {
  const width = most > FEW_DOTS ? 10 : 5;
  const height = Math.ceil(most / width);
  // Each dot is an SVG line of length zero: "M3 -1h0" is in the fourth column of the second row from the bottom.
  const places = Array.from({ length: count }, (_, index) => `M${index % width} ${-Math.floor(index / width)}h0`);
  return html`<svg viewBox="-0.5 ${0.5 - height} ${width} ${height}" aria-hidden="true">
    ${count ? svg`<path d=${places.join("")} />` : nothing}</svg>`;
}

/** @param {Membership["PathResponse"]} path */
function renderPathView({ year, steps, imported }) {
  const entries = PATH_STEPS.map((step) => ({ label: t(`overview.step.${step}`), count: steps[step] }));
  const hasDots = steps.prospects <= MAX_DOTS;
  const renderPiles = () =>
    entries.map(
      ({ label, count }) =>
        html`<li>${renderDots(count, steps.prospects)}<b>${formatNumber(count)}</b> <span class="soft">${label}</span></li>`,
    );
  return html`${hasDots ? html`<ul class="piles">${renderPiles()}</ul>` : countBars(entries)}
    <p class="soft">${t("overview.path_about", { year: String(year) })} ${hasDots ? t("overview.dots") : nothing}
      ${imported ? t("overview.imported", { count: imported }) : nothing}</p>`;
}

/** @param {Context} context */
export function createPathCard({ unit }) {
  const path = createResource(() => fetchPath(unit.code));
  return () => {
    if (path.value && !path.value.steps.prospects) return null;
    return card({ title: t("overview.path") }, renderResource(path, renderPathView));
  };
}

/**
 * Topics are counted by month and are a day behind, so the card covers two months and is not polled.
 * @param {Context} context
 */
export function createTopicsCard({ session, unit }) {
  const firstOfMonth = (/** @type {string} */ day) => `${day.slice(0, 7)}-01`;
  const endOfLastMonth = addDays(firstOfMonth(today()), -1);
  const from = firstOfMonth(endOfLastMonth);
  const topics = createResource(() => fetchTopicCounts(unit.code, from, today()));
  const all = html`<a href=${buildUrl("/doors/results")}>${t("overview.all_topics")}</a>`;
  const about = t("overview.topics_about", { day: formatDate(from, { day: "numeric", month: "long" }) });
  return () =>
    topics.value?.length === 0
      ? null
      : card(
          { title: t("overview.topics"), actions: session.scopes.includes("campaign:write") && all },
          renderResource(
            topics,
            (list) => html`${renderTopicBars(list.slice(0, MAX_TOPICS))}<p class="soft">${about}</p>`,
          ),
        );
}
