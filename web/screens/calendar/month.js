/** One month of a unit's meetings, courses and canvasses: a table of weeks, or a list on a narrow screen. */

import { planActivity } from "../../features/activities/activity_form.js";
import { kindWith } from "../../features/activities/details.js";
import { planSession } from "../../features/courses/session_form.js";
import { addDays, capitalise, formatDate, formatLongDay, formatNumber, today } from "../../texts/formats.js";
import { coverTile } from "../../ui/cover.js";
import { openDialog } from "../../ui/dialog.js";
import { html, nothing } from "../../ui/html.js";
import { icon } from "../../ui/icon.js";
import { button, card, dateBadge, emptyState, itemList } from "../../ui/layout.js";
import { loadStyles, rerender } from "../../ui/render.js";
import { renderResource } from "../../ui/resource.js";
/** @import { Context } from "../../types.js" */
/** @import { Entry } from "./month_entries.js" */
import { currentUrlWith } from "../../ui/url.js";
import { entriesOf, ICONS, loadEntries } from "./month_entries.js";
import { t } from "./texts/index.js";

await loadStyles(new URL("month.css", import.meta.url));

const KINDS = /** @type {const} */ (["meeting", "course", "canvass"]);
const MAX_IN_DAY = 3;
const MAX_NEXT = 3;
const NEXT_DAYS = 60;
/** @type {Record<string, number | undefined>} */
const ARROW_DAYS = { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -7, ArrowDown: 7 };

/** Matches while seven columns fit. */
export const wideScreen = matchMedia("(min-width: 64rem)");
wideScreen.addEventListener("change", rerender);

/**
 * Returns the weeks that cover a month such as `2027-03`, each with its days from Monday.
 * @param {string} month
 */
function weeksOf(month) {
  const first = `${month}-01`;
  const weeks = [];
  const daysSinceMonday = (new Date(first).getUTCDay() + 6) % 7;
  let monday = addDays(first, -daysSinceMonday);
  while (monday.slice(0, 7) <= month) {
    weeks.push(Array.from({ length: 7 }, (_, index) => addDays(monday, index)));
    monday = addDays(monday, 7);
  }
  return weeks;
}

/**
 * Starts to load the month that the URL names, or else this month. Returns the function that renders it.
 * @param {Context} context
 */
export function createMonthView(context) {
  const { unit, query } = context;
  const month = /^20\d\d-(0[1-9]|1[0-2])$/.exec(query.get("month") ?? "")?.[0] ?? today().slice(0, 7);
  const weeks = weeksOf(month);
  // The branches' activities would hide those of a district or the party, so these show only their `own` unless asked.
  const isAboveBranches = unit.kind === "party" || unit.kind === "district";
  const own = isAboveBranches && !query.has("below");
  // Each kind of entry is a resource of its own, so the month is rendered as soon as one of them has loaded.
  const sources = loadEntries(context, { first: weeks[0][0], last: weeks[weeks.length - 1][6], own });
  const upcomingSources = loadEntries(context, {
    first: today(),
    last: addDays(today(), NEXT_DAYS),
    own: isAboveBranches,
  });
  const scopeLink = html`<a href=${currentUrlWith({ month, below: own ? 1 : null })}>${t(own ? "activities.show_below" : "activities.show_own")}</a>`;
  const title = capitalise(formatDate(`${month}-01`, { month: "long", year: "numeric" }));

  return () => {
    const entries = entriesOf(sources);
    const ofMonth = entries.filter(({ days }) => days.some((day) => day.startsWith(month)));
    const renderDays = () =>
      wideScreen.matches ? renderWeekTable(context, { title, month, weeks }, entries) : renderList(ofMonth);
    const loadingOrErrors = sources.map((source) => renderResource(source, () => nothing));
    const content = html`<div class="toolbar month-heading">
        <h2>${title}</h2>${renderMonthLinks(month)}<span class="buttons">${renderLegend(ofMonth)}${isAboveBranches ? scopeLink : nothing}</span>
      </div>
      ${loadingOrErrors}
      ${sources.some(({ value }) => value) ? renderDays() : nothing}`;
    return html`${wideScreen.matches ? renderNextCards(entriesOf(upcomingSources)) : nothing}${card({}, content)}`;
  };
}

/** @param {string} month */
function renderMonthLinks(month) {
  const addressAt = (/** @type {string} */ day) => currentUrlWith({ month: day.slice(0, 7) });
  return html`
    ${button(t("month.previous"), addressAt(addDays(`${month}-01`, -1)), { icon: "chevron-left", isIconOnly: true })}
    ${button(t("month.next"), addressAt(addDays(`${month}-01`, 31)), { icon: "chevron-right", isIconOnly: true })}
    ${today().startsWith(month) ? nothing : button(t("month.today"), addressAt(today()), { variant: "tertiary" })}`;
}

/** @param {Entry[]} entries */
const renderLegend = (entries) =>
  KINDS.map((kind) => {
    const count = entries.filter((entry) => entry.kind === kind).length;
    return count
      ? html`<span class="month-key" data-kind=${kind}>${icon(ICONS[kind])}${t(`month.kinds.${kind}`)} <b>${formatNumber(count)}</b></span>`
      : nothing;
  });

/** @param {Entry} entry */
const renderTitleLink = ({ href, title }) => html`<a href=${href}>${title}</a>`;

/**
 * The next things that happen, whichever month is shown. A series gets one card.
 * @param {Entry[]} entries
 */
function renderNextCards(entries) {
  const coming = entries.filter(({ isOver }) => !isOver);
  const firsts = coming.filter((entry) => coming.find(({ series }) => series === entry.series) === entry);
  const cards = firsts.slice(0, MAX_NEXT).map((entry) => {
    const day = capitalise(formatDate(entry.days[0], { weekday: "short", day: "numeric", month: "short" }));
    return html`<li class="card">${coverTile(entry.series, ICONS[entry.kind], "large")}
      <div><b>${renderTitleLink(entry)}</b><span class="detail">${day} ${entry.time}</span>${entry.note}</div></li>`;
  });
  return cards.length
    ? html`<ul class="month-next" aria-label=${t("activities.stage.upcoming")}>${cards}</ul>`
    : nothing;
}

/** @param {Entry[]} entries */
function renderList(entries) {
  const listed = entries.map((entry) => {
    const when = `${capitalise(formatDate(entry.days[0], { weekday: "long" }))} ${entry.time}`.trim();
    const description = [t(`month.kind.${entry.kind}`), when, entry.note].filter(Boolean).join(" · ");
    return { leading: dateBadge(entry.days[0]), title: renderTitleLink(entry), description };
  });
  return listed.length ? itemList(listed) : emptyState(t("month.empty"));
}

/**
 * @param {Context} context
 * @param {{title: string, month: string, weeks: string[][]}} shown
 * @param {Entry[]} entries
 */
function renderWeekTable(context, { title, month, weeks }, entries) {
  const renderCell = (/** @type {string} */ day) => {
    const ofDay = entries.filter(({ days }) => days.includes(day));
    return html`<td ?data-outside=${!day.startsWith(month)}>${renderDayButton(context, day)}${renderDayEntries(day, ofDay)}</td>`;
  };
  return html`<div class="month"><table aria-label=${title}>
      <thead><tr>${weeks[0].map((day) => html`<th scope="col">${capitalise(formatDate(day, { weekday: "short" }))}</th>`)}</tr></thead>
      <tbody>${weeks.map((week) => html`<tr>${week.map(renderCell)}</tr>`)}</tbody>
    </table></div>
    <p class="soft">${t("month.hint")}</p>`;
}

/**
 * @param {Context} context
 * @param {string} day
 */
function renderDayButton(context, day) {
  const moveFocus = (/** @type {KeyboardEvent} */ event) => {
    const days = ARROW_DAYS[event.key];
    // With Alt or Command, an arrow key goes back or forward in the browser.
    if (!days || event.altKey || event.metaKey) return;
    event.preventDefault();
    document.getElementById(`day-${addDays(day, days)}`)?.focus();
  };
  return html`<button type="button" id="day-${day}" aria-current=${day === today() ? "date" : nothing}
    aria-label=${t("month.plan_on", { day: formatLongDay(day) })} @click=${() => planOn(context, day)}
    @keydown=${moveFocus}>${Number(day.slice(8))}${icon("plus")}</button>`;
}

/**
 * @param {string} day
 * @param {Entry[]} entries
 */
function renderDayEntries(day, entries) {
  // The button for the rest takes the room of one entry.
  const shown = entries.length > MAX_IN_DAY ? entries.slice(0, MAX_IN_DAY - 1) : entries;
  const links = shown.map(
    (entry) => html`<a href=${entry.href} data-kind=${entry.kind} ?data-over=${entry.isOver}>
      <span class="when">${icon(ICONS[entry.kind])}<span class="ds-sr-only">${t(`month.kind.${entry.kind}`)}</span>
        ${day === entry.days[0] ? entry.time : t("month.continues")}</span>
      <b title=${entry.title}>${entry.title}</b> ${entry.note}</a>`,
  );
  const count = entries.length - shown.length;
  const ariaContext = capitalise(formatLongDay(day));
  const showAll = () => openDialog(ariaContext, () => renderList(entries));
  return html`${links}${count ? button(t("month.more", { count }), showAll, { variant: "tertiary", ariaContext }) : nothing}`;
}

/**
 * Asks what to plan, among what the role may plan, and opens its form with the day filled in.
 * @param {Context} context
 * @param {string} day
 */
async function planOn({ session, unit }, day) {
  const canvassKind = kindWith("at_doors");
  const forms = {
    meeting: () => planActivity(unit, { day }),
    course: session.scopes.includes("training:write") ? () => planSession(unit, { day }) : null,
    canvass: canvassKind ? () => planActivity(unit, { day, kind: canvassKind }) : null,
  };
  /** @type {Entry["kind"] | undefined} */
  const chosen = await openDialog(t("month.plan_on", { day: formatLongDay(day) }), (close) => {
    const renderChoice = (/** @type {Entry["kind"]} */ entryKind) =>
      forms[entryKind]
        ? button(t(`month.kind.${entryKind}`), () => close(entryKind), { icon: ICONS[entryKind] })
        : nothing;
    return html`<div class="buttons">${KINDS.map(renderChoice)}</div>`;
  });
  if (chosen) await forms[chosen]?.();
}
