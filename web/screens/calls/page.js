/** Whom to call, and what came of it. */

/** @import { Content, Screen, Session, Unit } from "../../types.js" */
/** @import { Column } from "../../ui/table.js" */
/** @import { Person } from "../../features/calls/cells.js" */
import { get } from "../../api/client.js";
import { CALL_PURPOSES, COLUMNS, contactName, renderContactCell } from "../../features/calls/cells.js";
import { openPerson } from "../../features/calls/person.js";
import { writeTo } from "../../features/mail/selection.js";
import { programme, publicPaths } from "../../texts/programme.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, emptyState, page } from "../../ui/layout.js";
import { listMenu } from "../../ui/menus.js";
import { createPagedResource, createResource, renderResource } from "../../ui/resource.js";
import { Table } from "../../ui/table.js";
import { currentUrlWith } from "../../ui/url.js";
import { fetchCallCounts, firstList, isAboveBranches } from "./counts.js";
import { enterPaperList } from "./paper_list.js";
import { renderPosterButton } from "./poster.js";
import { Search } from "./search.js";
import { createSpamScreen } from "./spam.js";
import { t } from "./texts/index.js";

const PAGE_ROWS = 50;
const { welcome_call, digital_introduction, member_education } = programme.obligations;
/**
 * A programme has the lists "newcomers" and "offers" only if it promises the call or the courses.
 * @param {string} list
 */
function isInProgramme(list) {
  if (list === "newcomers") return Boolean(welcome_call);
  if (list === "offers") return Boolean(digital_introduction || member_education);
  return true;
}
const LISTS = /** @type {const} */ ([
  "own",
  "all",
  "newcomers",
  "prospects",
  "offers",
  "fees",
  "leaving",
  "done",
]).filter(isInProgramme);
/** @typedef {typeof LISTS[number]} List */

/**
 * The columns of the lists in which nobody is due for a call.
 * @type {Partial<Record<List, Column<Person>[]>>}
 */
const FOLLOW_UP_COLUMNS = {
  leaving: [COLUMNS.fee, COLUMNS.latest],
  done: [COLUMNS.status, COLUMNS.task, COLUMNS.latest],
};

/** @param {Unit} unit */
const whoColumns = (unit) => (isAboveBranches(unit) ? [COLUMNS.name, COLUMNS.branch] : [COLUMNS.name]);

/**
 * @param {{unit: Unit, session: Session, list: List, label: string, none: Content}} options
 * @returns {Table<Person>}
 */
function peopleTable({ unit, session, list, label, none }) {
  const action = t(list in FOLLOW_UP_COLUMNS ? "calls.open" : "calls.what_happened");
  // A tap on the phone number also opens the person's dialog, so that it is ready when the call ends.
  const openOnDial = (/** @type {Person} */ person) => (/** @type {Event} */ event) => {
    if (event.target instanceof HTMLAnchorElement) openPerson(person, session);
  };
  /** @type {Column<Person>[]} */
  const columns = [
    ...whoColumns(unit),
    ...(FOLLOW_UP_COLUMNS[list] ?? [COLUMNS.reason]),
    {
      ...COLUMNS.contact,
      cell: (person) => html`<span @click=${openOnDial(person)}>${renderContactCell(person)}</span>`,
    },
    {
      cell: (person) =>
        button(action, () => openPerson(person, session), { variant: "tertiary", ariaContext: contactName(person) }),
    },
  ];
  return new Table({ label, key: (person) => person.id, columns, empty: none });
}

/**
 * @param {Unit} unit
 * @param {List | null} current
 * @param {Membership["CallCounts"] | undefined} counts
 */
function renderChooseList(unit, current, counts) {
  const shown = LISTS.filter((list) => {
    if (list === current) return true;
    if (list === "own") return isAboveBranches(unit);
    if (list === "leaving") return Boolean(counts?.leaving);
    return true;
  });
  const entry = (/** @type {List} */ list) => ({
    label: t(`calls.list.${list}`),
    href: currentUrlWith({ list: list === firstList(unit) ? null : list }),
    isCurrent: list === current,
    count: counts?.[list],
  });
  return listMenu(t("shell.list"), shown.map(entry));
}

/**
 * @param {Unit} unit
 * @param {List} list
 */
function renderEmptyList(unit, list) {
  if (list === "own")
    return emptyState(t("calls.empty.own"), button(t("calls.list.all"), currentUrlWith({ list: "all" })));
  const url = unit.kind === "branch" ? `${publicPaths.meet}/${unit.code}` : publicPaths.meet;
  const action = list === "all" || list === "prospects" ? button(t("calls.public_page"), url) : nothing;
  return emptyState(t(`calls.empty.${list}`), action);
}

/** @type {Screen} */
export default function calls({ session, unit, query }) {
  if (query.get("list") === "requests") return createSpamScreen(unit, whoColumns(unit));
  const list = LISTS.find((name) => name === query.get("list")) ?? firstList(unit);
  const people = createPagedResource(
    (cursor) =>
      get("/membership/call-list", {
        query: { unit: unit.code, list, limit: PAGE_ROWS, cursor },
        purpose: CALL_PURPOSES[list],
      }),
    { movesChangedRowsUp: list === "done" },
  );
  const counts = createResource(() => fetchCallCounts(unit));
  const search = new Search(unit);
  const common = { unit, session };
  const table = peopleTable({ ...common, list, label: t(`calls.list.${list}`), none: renderEmptyList(unit, list) });
  const none = emptyState(t("calls.search_none", { unit: unit.name }));
  // Search results have the same columns as the list "done".
  const hits = peopleTable({ ...common, list: "done", label: t("calls.hits"), none });
  const about = list === "all" ? nothing : html`<p class="soft">${t(`calls.about.${list}`)}</p>`;
  const renderRows = () =>
    renderResource(
      people,
      ({ items, loadMore }) =>
        html`${items.length ? about : nothing}${table.render(items, { loadMore, total: counts.value?.[list] })}`,
    );

  return () => {
    const isSearching = Boolean(search.text);
    const spam = button(t("calls.spam"), currentUrlWith({ list: "requests" }), { icon: "trash" });
    const content = html`<div class="toolbar">${renderChooseList(unit, isSearching ? null : list, counts.value)}${search.box()}</div>
      ${isSearching ? search.results(hits) : renderRows()}`;
    const enter = button(t("paper_list.open"), () => enterPaperList(unit), { icon: "user-plus" });
    const write = () => writeTo(session, unit.code, { member_list: "prospects" });
    const canWrite = list === "prospects" && session.scopes.includes("mail:send");
    const mail = canWrite && button(t("members.write"), write, { icon: "mail" });
    const showsDueCalls = !isSearching && !(list in FOLLOW_UP_COLUMNS);
    const next = showsDueCalls ? people.value?.items[0] : undefined;
    const actions =
      next && button(t("calls.next"), () => openPerson(next, session), { variant: "primary", icon: "phone" });
    return page(
      {
        title: t("calls.title"),
        actions,
        menuItems: [mail, enter, renderPosterButton(unit), counts.value?.requests ? spam : null],
      },
      html`${card({}, content)}<p class="soft">${t("calls.logged")}</p>`,
    );
  };
}
