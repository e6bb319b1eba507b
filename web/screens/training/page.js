/** `/courses`: who is owed which training and by when, and the nearest session to offer them. */

/** @import { Screen, Unit } from "../../types.js" */
/** @import { Column } from "../../parts/table.js" */
/** @import { Upcoming } from "../../subjects/courses/words.js" */
import { get, getAll } from "../../api/client.js";
import { addressOf, addressWith } from "../../parts/address.js";
import { redraw } from "../../parts/drawing.js";
import { html, nothing } from "../../parts/html.js";
import { bar, button, card, dateBadge, empty, rows, tabs, tag } from "../../parts/layout.js";
import { load, loadPages, part } from "../../parts/loading.js";
import { Table } from "../../parts/table.js";
import { PURPOSES, withNames } from "../../subjects/courses/names.js";
import { offerButtons } from "../../subjects/courses/offers.js";
import { planSession } from "../../subjects/courses/session_form.js";
import { besideDate, nearestFirst } from "../../subjects/courses/words.js";
import { dayCell, personLink, withUnit } from "../../subjects/posts/cells.js";
import { t } from "../../texts/app/index.js";
import { formatNumber, formatShare, today } from "../../texts/formats.js";
import { courseKindName } from "../../texts/names.js";
import { OWED_KINDS, sectionPage } from "./sections.js";
import sessionsScreen from "./sessions.js";

/** @typedef {Training["ObligationResponse"] & {name: string | undefined}} Owed */
/** @typedef {Training["SummaryResponse"]} Summary */
/** @typedef {{unit: string, kind: Owed["kind"], stage: "owed" | "offered"}} Filter */

const NEAREST = 2;

/** @type {Screen} */
export default function owed(context) {
  const { unit, query } = context;
  const kind = OWED_KINDS.find((each) => each === query.get("kind")) ?? OWED_KINDS[0];
  if (!kind) return sessionsScreen(context);
  /** @type {Filter} */
  const filter = { unit: unit.code, kind, stage: query.get("stage") === "offered" ? "offered" : "owed" };
  const summary = load(() => get("/training/obligations/summary", { query: { unit: unit.code, kind } }));
  const sessions = load(() => readSessions(filter));
  const list = memberList(filter, unit);
  const plan = button(t("courses.plan_session"), () => planSession(unit, kind), { variant: "primary", icon: "plus" });
  return () =>
    sectionPage(
      { section: "owed", unit, actions: html`${kindMenu(kind)}${plan}` },
      html`<div class="columns wide">
          ${card({ title: courseKindName(kind) }, part(summary, shares))}
          ${card({ title: t("courses.nearest") }, part(sessions, nearest(unit)))}
        </div>
        ${card({}, list(summary.value))}`,
    );
}

/** @param {Filter} filter */
const readSessions = async ({ unit, kind }) =>
  nearestFirst(await getAll("/training/upcoming-sessions", { query: { unit } }), kind);

/** @param {string} chosen */
function kindMenu(chosen) {
  if (OWED_KINDS.length < 2) return nothing;
  const choose = (/** @type {Event & {target: HTMLSelectElement}} */ event) =>
    location.assign(addressWith({ kind: event.target.value }));
  return html`<select class="ds-input" .style=${"width: auto"} aria-label=${t("courses.kind")} autocomplete="off" @change=${choose}>
    ${OWED_KINDS.map((kind) => html`<option value=${kind} ?selected=${kind === chosen}>${courseKindName(kind)}</option>`)}</select>`;
}

/** Mail makes offering easy, so the share who took part stands beside it. @param {Summary} summary */
function shares({ open, overdue, met, met_late, took_part }) {
  const whole = open + overdue + met + met_late;
  if (!whole) return empty(t("courses.nobody_owed"));
  /** @type {(label: string, count: number) => unknown} */
  const share = (label, count) => html`<div>
    <p>${label} <b>${formatShare(count / whole)}</b>
      <span class="soft">(${t("goals.part_of", { part: formatNumber(count), whole: formatNumber(whole) })})</span></p>
    ${bar(count / whole)}</div>`;
  return html`<div class="stack">
    ${share(t("courses.were_offered"), met + met_late)}${share(t("courses.took_part"), took_part)}</div>`;
}

/** @type {(unit: Unit) => (sessions: Upcoming[]) => unknown} */
const nearest = (unit) => (sessions) => {
  const entries = sessions
    .filter((session) => session.free_seats !== 0)
    .slice(0, NEAREST)
    .map((session) => ({
      lead: session.starts_on && dateBadge(session.starts_on),
      title:
        session.unit === unit.code && session.starts_on
          ? html`<a href=${addressOf(`/courses/sessions/${session.id}`)}>${session.title}</a>`
          : session.title,
      about: besideDate(session),
    }));
  return entries.length ? rows(entries) : empty(t("courses.none_near"));
};

/** @param {Owed} owed */
const deadline = ({ due_on }) =>
  due_on && html`${dayCell(due_on)} ${due_on < today() ? tag(t("courses.late"), "warning") : nothing}`;

/**
 * A new member's `opened_on` is not shown: it is only the first possible day, if the register has a month or a year.
 * @type {(filter: Filter) => Column<Owed>}
 */
const dayColumn = ({ kind, stage }) => {
  if (stage === "offered") return { label: t("courses.offered_on"), cell: (each) => dayCell(each.offered_on) };
  if (kind === "leader_education") return { label: t("courses.owed_since"), cell: (each) => dayCell(each.opened_on) };
  return { label: t("courses.offer_by"), cell: deadline };
};

/** @type {(filter: Filter, unit: Unit) => Column<Owed>[]} */
const columns = (filter, unit) => [
  { label: t("calls.name"), cell: (each) => withUnit(personLink(each.member_id, each.name), each.unit, unit) },
  dayColumn(filter),
];

/**
 * @param {Filter} filter
 * @param {Unit} unit
 * @returns {(summary: Summary | undefined) => unknown}
 */
function memberList(filter, unit) {
  const members = loadPages(async (cursor) => {
    const { items, next } = await get("/training/obligations", { query: { ...filter, cursor, limit: 50 } });
    // A member without a name has just moved away or been erased.
    return { items: (await withNames(items, PURPOSES.owed)).filter(({ name }) => name !== undefined), next };
  });
  /** @type {Table<Owed>} */
  const table = new Table({
    label: t(`courses.stage.${filter.stage}`),
    key: (each) => each.id,
    selectAs: (each) => each.name ?? "",
    columns: columns(filter, unit),
    empty: empty(t(`courses.empty.${filter.stage}`)),
  });
  return (summary) => {
    const counts = summary && { owed: summary.open + summary.overdue, offered: summary.offered };
    const entries = /** @type {const} */ (["owed", "offered"]).map((stage) => ({
      label: t(`courses.stage.${stage}`),
      address: addressWith({ stage }),
      isCurrent: stage === filter.stage,
      count: counts?.[stage],
    }));
    const list = part(members, ({ items, more }) => {
      const chosen = items.filter(({ id }) => table.selected.has(id)).map(({ member_id }) => member_id);
      const chooseAll = () => {
        for (const { id } of items) table.selected.add(id);
        redraw();
      };
      const onDone = () => table.selected.clear();
      const offer = { ...filter, chosen, sessions: () => readSessions(filter), chooseAll, onDone };
      return html`${items.length ? offerButtons(offer) : nothing}${table.view(items, { more, total: counts?.[filter.stage] })}`;
    });
    return html`${tabs(t("courses.section.owed"), entries)}${list}`;
  };
}
