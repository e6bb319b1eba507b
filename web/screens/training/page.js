/**
 * `/courses`: who is owed which training and by when, and the nearest session to offer them.
 *
 * An obligation is the party's duty to offer one member one kind of training. An officer selects members in the list,
 * and makes the offer in one of three ways: by mailing an invitation ("invite"), by recording a conversation ("talked"),
 * or by giving them seats ("enrol"). The URL's `stage` says which members are listed:
 *
 *     owed             all who await an offer
 *     late             those of them whose deadline has passed
 *     due_this_year    those of them whose deadline is today or later this year
 *     offered          those who have had an offer, but have not taken the course
 */

/** @import { Screen, Unit } from "../../types.js" */
/** @import { Column } from "../../ui/table.js" */
/** @import { Upcoming } from "../../features/courses/words.js" */
import { get, getAll } from "../../api/client.js";
import { COURSE_PURPOSES, withNames } from "../../features/courses/names.js";
import { renderOfferButtons } from "../../features/courses/offers.js";
import { planSession } from "../../features/courses/session_form.js";
import { describeWithoutDate, nearestFirst } from "../../features/courses/words.js";
import { renderDayCell, renderPersonLink, withUnit } from "../../features/roles/cells.js";
import { today } from "../../texts/formats.js";
import { courseKindName } from "../../texts/names.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, dateBadge, emptyState, itemList, page, tag } from "../../ui/layout.js";
import { listMenu } from "../../ui/menus.js";
import { createPagedResource, createResource, renderResource } from "../../ui/resource.js";
import { Table } from "../../ui/table.js";
import { loadBranchNames, unitName } from "../../ui/unit_name.js";
import { buildUrl, currentUrlWith } from "../../ui/url.js";
import { createByUnitCard } from "./by_unit.js";
import { countsOf } from "./count.js";
import { OWED_KINDS } from "./kinds.js";
import sessionsScreen from "./sessions.js";
import { t } from "./texts/index.js";

/**
 * One row of the list. `name` is the member's, and is missing if they have moved away.
 * @typedef {Training["ObligationResponse"] & {name: string | undefined}} Obligation
 */
/**
 * By kind of training.
 * @typedef {Map<string, ReturnType<typeof countsOf>>} Counts
 */
/** @typedef {{unit: string, kind: Obligation["kind"], stage: (typeof STAGES)[number]}} Filter */

const SESSIONS_SHOWN = 2;
const PAGE_SIZE = 50;
/** The most rows that the API returns at once. */
const MAX_PAGE_SIZE = 500;
const STAGES = /** @type {const} */ (["owed", "late", "due_this_year", "offered"]);
/**
 * The stages that an officer opens from a goal's page, by a link such as "Invite the 3 who are waiting". That link has
 * already said whom to invite, so these lists start with everybody selected. The menu has such a stage only while it is open.
 */
const LINKED_STAGES = ["late", "due_this_year"];

/** @type {Screen} */
export default function trainingScreen(context) {
  const { unit, query } = context;
  const kind = OWED_KINDS.find((knownKind) => knownKind === query.get("kind")) ?? OWED_KINDS[0];
  if (!kind) return sessionsScreen(context);
  /** @type {Filter} */
  const filter = { unit: unit.code, kind, stage: STAGES.find((stage) => stage === query.get("stage")) ?? "owed" };
  loadBranchNames();
  const counts = createResource(() => fetchCounts(unit.code));
  const sessions = createResource(() => fetchSessions(filter));
  const list = new MemberList(filter, unit);
  const renderByUnit = unit.kind === "party" || unit.kind === "district" ? createByUnitCard(unit, kind) : () => nothing;
  // While members are selected, "Invite" is the primary button.
  const renderPlanButton = () =>
    button(t("courses.plan_session"), () => planSession(unit, { kind }), {
      variant: list.chosen().length ? "secondary" : "primary",
      icon: "plus",
    });
  const menuItems = [button(t("courses.see_goals"), buildUrl("/goals"))];
  return () =>
    page(
      { title: t("courses.title"), actions: renderPlanButton(), menuItems },
      html`<div class="toolbar">${renderListMenu(filter, counts.value)}</div>
        ${card({}, list.render(counts.value?.get(kind)?.[filter.stage]))}
        ${filter.stage === "owed" ? html`<p class="soft">${t("courses.not_imported")}</p>` : nothing}
        ${renderNearestCard(sessions, unit)}${renderByUnit()}`,
    );
}

/** @type {(unit: string) => Promise<Counts>} */
async function fetchCounts(unit) {
  const fetchCountsOfKind = async (/** @type {Filter["kind"]} */ kind) =>
    /** @type {const} */ ([kind, countsOf(await get("/training/obligations/summary", { query: { unit, kind } }))]);
  return new Map(await Promise.all(OWED_KINDS.map(fetchCountsOfKind)));
}

/** @param {Filter} filter */
const fetchSessions = async ({ unit, kind }) =>
  nearestFirst(await getAll("/training/upcoming-sessions", { query: { unit } }), kind);

/** @type {(filter: Filter, kind: string, stage: string) => boolean} */
const isSelected = (filter, kind, stage) => kind === filter.kind && stage === filter.stage;

/** @type {(filter: Filter, counts: Counts | undefined) => unknown} */
const renderListMenu = (filter, counts) =>
  listMenu(
    t("shell.list"),
    OWED_KINDS.flatMap((kind) =>
      STAGES.filter((stage) => !LINKED_STAGES.includes(stage) || isSelected(filter, kind, stage)).map((stage) => ({
        label: `${courseKindName(kind)}: ${t(`courses.stage.${stage}`).toLowerCase()}`,
        href: currentUrlWith({ kind, stage }),
        isCurrent: isSelected(filter, kind, stage),
        count: counts?.get(kind)?.[stage],
      })),
    ),
  );

/** @type {(sessions: ReturnType<typeof createResource<Upcoming[]>>, unit: Unit) => unknown} */
function renderNearestCard(sessions, unit) {
  const content = renderResource(sessions, (loaded) => renderNearestRows(loaded, unit));
  return card({ title: t("courses.nearest") }, content);
}

/**
 * Lists the nearest sessions that have room, by date.
 * @type {(byDistance: Upcoming[], unit: Unit) => unknown}
 */
function renderNearestRows(byDistance, unit) {
  // `free_seats` is null if the seats are unlimited.
  const withRoom = byDistance.filter((session) => session.free_seats !== 0);
  const nearest = withRoom.slice(0, SESSIONS_SHOWN);
  const startOf = (/** @type {Upcoming} */ session) => `${session.starts_on ?? ""} ${session.starts_at ?? ""}`;
  const byDate = nearest.sort((a, b) => startOf(a).localeCompare(startOf(b)));
  const entries = byDate.map((session) => sessionEntry(session, unit));
  return entries.length ? itemList(entries) : emptyState(t("courses.none_near"));
}

/**
 * @param {Upcoming} session
 * @param {Unit} unit
 */
function sessionEntry(session, unit) {
  const isSelfPaced = !session.starts_on;
  const hasLink = session.unit === unit.code && !isSelfPaced;
  return {
    leading: session.starts_on && dateBadge(session.starts_on),
    title: hasLink ? html`<a href=${buildUrl(`/courses/sessions/${session.id}`)}>${session.title}</a>` : session.title,
    description: describeWithoutDate(session),
  };
}

/** @param {Obligation} obligation */
const renderDeadline = ({ due_on }) =>
  due_on && html`${renderDayCell(due_on)} ${due_on < today() ? tag(t("courses.late"), "warning") : nothing}`;

/**
 * The column with the day that matters at this stage. It is never the day of joining (`opened_on`), which can mislead:
 * if the register knows only the month or the year, that is its first day.
 * @type {(filter: Filter) => Column<Obligation>}
 */
const dayColumn = ({ stage }) => {
  if (stage === "offered")
    return { label: t("courses.offered_on"), cell: (obligation) => renderDayCell(obligation.offered_on) };
  return { label: t("courses.offer_by"), cell: renderDeadline };
};

/** @type {(obligation: Obligation, unit: Unit) => unknown} */
function renderNameCell(obligation, unit) {
  if (obligation.name === undefined) return t("courses.moved_away");
  return withUnit(renderPersonLink(obligation.member_id, obligation.name), obligation.unit, unit);
}

/** @param {Obligation} obligation A member without a name has moved away. */
const canOffer = ({ name }) => name !== undefined;

/** The table of members, with the buttons that offer training to the selected ones. */
class MemberList {
  /**
   * @param {Filter} filter
   * @param {Unit} unit
   */
  constructor(filter, unit) {
    this.filter = filter;
    // This is true only for the first load, because a refetch must not select a member whom the user has deselected.
    let selectsOnLoad = LINKED_STAGES.includes(filter.stage);
    // Only loaded rows can be selected, so such a list loads as many as it can.
    const limit = selectsOnLoad ? MAX_PAGE_SIZE : PAGE_SIZE;
    this.members = createPagedResource(async (cursor) => {
      const { items, next } = await get("/training/obligations", { query: { ...filter, cursor, limit } });
      // `unitName` starts to load a missing name, so that the units' names load at the same time as the members'.
      for (const obligation of items) if (obligation.unit !== unit.code) unitName(obligation.unit);
      const named = await withNames(items, COURSE_PURPOSES.owed);
      if (selectsOnLoad) this.table.select(named);
      selectsOnLoad = false;
      return { items: named, next };
    });
    /** @type {Table<Obligation>} */
    this.table = new Table({
      label: t(`courses.stage.${filter.stage}`),
      key: (obligation) => obligation.id,
      // `checkboxLabel` returns the label of the row's checkbox, or null for a row without one.
      checkboxLabel: (obligation) => obligation.name ?? null,
      columns: [{ label: t("calls.name"), cell: (obligation) => renderNameCell(obligation, unit) }, dayColumn(filter)],
      empty: emptyState(t(`courses.empty.${filter.stage}`)),
    });
  }

  /** Returns the selected rows whose members can be offered the training. */
  chosen() {
    const loaded = this.members.value?.items ?? [];
    return loaded.filter((obligation) => canOffer(obligation) && this.table.selected.has(obligation.id));
  }

  /** @param {number | undefined} total */
  render(total) {
    return renderResource(
      this.members,
      ({ items, loadMore }) => html`${this.buttons(items)}${this.table.render(items, { loadMore, total })}`,
    );
  }

  /** @param {Obligation[]} shown */
  buttons(shown) {
    const invitable = shown.filter(canOffer);
    if (!invitable.length) return nothing;
    return renderOfferButtons({
      ...this.filter,
      chosen: this.chosen().map(({ member_id }) => member_id),
      sessions: () => fetchSessions(this.filter),
      chooseAll: () => this.table.select(invitable),
      onDone: () => this.table.selected.clear(),
    });
  }
}
