/** A year in two cards: the path from curious to active, and what voters bring up. */

/** @import { Context, Screen } from "../../types.js" */
import { get } from "../../api/client.js";
import { addressOf, addressWith } from "../../parts/address.js";
import { loadStyles } from "../../parts/drawing.js";
import { html, nothing } from "../../parts/html.js";
import { card, countBars, empty, page } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { formatValue, isMeasured, notMeasured } from "../../subjects/goals/goal_card.js";
import { readTopicsOfYear, topicBars } from "../../subjects/topics.js";
import { loadYearMenu } from "../../subjects/years.js";
import { t } from "../../texts/app/index.js";
import { formatNumber, thisYear } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";
import { trialCards } from "./trials/cards.js";

await loadStyles(new URL("lessons.css", import.meta.url));

const STEPS = /** @type {const} */ (["interested", "joined", "welcomed", "educated", "attended", "took_task"]);
/** @param {string} step */
const isPromised = (step) =>
  (step !== "welcomed" || programme.obligations.welcome_call) &&
  (step !== "educated" || programme.obligations.member_education);
const FIRST_YEAR = 2000;
const MAX_TOPICS = 8;

/** @param {Membership["Retention"]} retention */
function stillMembers({ after_years, joined_in, members, stayed }) {
  const values = { stayed: formatNumber(stayed), members: formatNumber(members), year: String(joined_in) };
  const isOpen = joined_in + after_years === thisYear();
  const about = members ? t(isOpen ? "path.stayed_so_far" : "path.stayed", values) : t("path.nobody_yet", values);
  return html`<div>
    <dt>${t(after_years === 1 ? "path.after_one" : "path.after_two")}</dt>
    <dd><b>${formatValue({ kind: "share" }, members ? stayed / members : null)}</b> <small class="soft">${about}</small></dd>
  </div>`;
}

/** @param {Membership["PathResponse"]} path */
function pathView({ year, steps, imported, retention }) {
  const notes = [
    year === thisYear() ? t("path.not_over") : "",
    imported ? t("path.imported", { count: imported }) : "",
  ].join(" ");
  const bars = steps.interested
    ? countBars(STEPS.filter(isPromised).map((step) => ({ label: t(`path.step.${step}`), count: steps[step] })))
    : empty(t(year === thisYear() ? "path.none_yet" : "path.none", { year: String(year) }));
  return html`${bars}${notes.trim() ? html`<small class="soft">${notes}</small>` : nothing}
    <dl class="retention">${retention.map(stillMembers)}</dl>
    <details class="counting"><summary>${t("path.counting")}</summary>
      <p>${t("path.counting.steps")}</p><p>${t("path.counting.retention")}</p><p>${t("path.counting.imported")}</p>
    </details>`;
}

/**
 * @param {Context} context
 * @param {number} year
 */
function topicsCard({ session, unit }, year) {
  if (!session.scopes.includes("campaign:read")) return () => nothing;
  const topics = load(() => readTopicsOfYear(unit.code, year));
  const all = html`<a href=${addressOf("/doors/results", { year })}>${t("lessons.all_topics")}</a>`;
  const about = html`<small class="soft">${t("lessons.topics_about", { year: String(year) })}</small>`;
  const none = empty(t("topics.none"));
  return () =>
    card(
      { title: t("lessons.topics"), actions: session.scopes.includes("campaign:write") && all },
      part(topics, (rows) => (rows.length ? html`${topicBars(rows.slice(0, MAX_TOPICS))}${about}` : none)),
    );
}

/** @type {Screen} */
export default function lessons(context) {
  const title = t("goals.title");
  if (!isMeasured(context.unit)) return () => page({ title }, notMeasured());
  const asked = Number(context.query.get("year"));
  const year = Number.isInteger(asked) && asked >= FIRST_YEAR && asked <= thisYear() ? asked : thisYear();
  const path = load(() => get("/membership/path", { query: { unit: context.unit.code, year } }));
  const yearMenu = loadYearMenu();
  const topics = topicsCard(context, year);
  const trials = trialCards(context);
  return () =>
    page(
      { title, actions: trials.actions() },
      html`${trials.view()}<div class="buttons">${yearMenu(year, (chosen) => location.assign(addressWith({ year: chosen })))}</div>
        <div class="split lessons">${card({ title: t("path.title") }, part(path, pathView))}${topics()}</div>`,
    );
}
