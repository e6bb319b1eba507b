/**
 * The call lists, which show an officer whom to phone. Each row opens a dialog for recording what came of the call.
 *
 * The screen covers one `unit`: a local branch, a district or the whole party. `?list=` chooses the list:
 *
 *     newcomers    new members who await a welcome call
 *     prospects    people who are not members, but have agreed to be contacted
 *     offers       other new members, who have yet to be offered a course
 *     fees         other members, whose fee is unpaid
 *     all          these four together
 *     own          `all` without the lower units that have their own callers: what a district or the party must do itself
 *     leaving      members who said in their latest call that they want to leave
 *     done         people who were recently called or offered a course, and need no call now
 *     requests     prospects from the public form whom nobody has called. Anybody can fill in that form, so this list
 *                  has a screen of its own, for discarding spam.
 */

/** @import { Content, Screen, Session, Unit } from "../../types.js" */
/** @import { Column } from "../../ui/table.js" */
/** @import { Person } from "../../features/calls/cells.js" */
import { get } from "../../api/client.js";
import { CALL_PURPOSES, COLUMNS, contactName, renderContactCell } from "../../features/calls/cells.js";
import { openPerson } from "../../features/calls/person.js";
import { openMailingForm } from "../../features/mail/selection.js";
import { programme, publicPaths } from "../../texts/programme.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, emptyState, page } from "../../ui/layout.js";
import { listMenu } from "../../ui/menus.js";
import { createPagedResource, createResource, renderResource } from "../../ui/resource.js";
import { Table } from "../../ui/table.js";
import { currentUrlWith } from "../../ui/url.js";
import { defaultList, fetchCallCounts, isAboveBranches } from "./counts.js";
import { openPaperListForm } from "./paper_list.js";
import { renderPosterButton } from "./poster.js";
import { Search } from "./search.js";
import { createSpamScreen } from "./spam.js";
import { t } from "./texts/index.js";

const PAGE_ROWS = 50;
const SPAM_LIST = "requests";
const MENU_ORDER = /** @type {const} */ (["own", "all", "newcomers", "prospects", "offers", "fees", "leaving", "done"]);
/** @typedef {typeof MENU_ORDER[number]} List */

/**
 * The programme is the party's configuration, and its `obligations` are what the party promises each new member. A party
 * that promises no welcome call, or neither of the two courses, has no list for that.
 *
 * @param {List} list
 */
function isInProgramme(list) {
  const { welcome_call, digital_introduction, member_education } = programme.obligations;
  if (list === "newcomers") return Boolean(welcome_call);
  if (list === "offers") return Boolean(digital_introduction || member_education);
  return true;
}

const LISTS = MENU_ORDER.filter(isInProgramme);

/**
 * Two lists are only for looking things up. Nobody on them is due for a call, so they show these columns instead of the
 * reason to call.
 *
 * @type {Partial<Record<List, Column<Person>[]>>}
 */
const LOOKUP_COLUMNS = {
  leaving: [COLUMNS.fee, COLUMNS.latestCall],
  done: [COLUMNS.status, COLUMNS.task, COLUMNS.latestCall],
};

/** @param {List} list */
const isLookupList = (list) => list in LOOKUP_COLUMNS;

/** @param {Unit} unit */
const identityColumns = (unit) => (isAboveBranches(unit) ? [COLUMNS.name, COLUMNS.branch] : [COLUMNS.name]);

/**
 * A tap on the phone number also opens the person's dialog, so that it is ready when the call ends.
 *
 * @param {Person} person
 * @param {Session} session
 */
function renderContactThatOpensDialog(person, session) {
  /** @param {Event} event */
  const openIfLink = (event) => {
    if (event.target instanceof HTMLAnchorElement) openPerson(person, session);
  };
  return html`<span @click=${openIfLink}>${renderContactCell(person)}</span>`;
}

/**
 * @param {{unit: Unit, session: Session, list: List, label: string, empty: Content}} options
 * @returns {Table<Person>}
 */
function createPeopleTable({ unit, session, list, label, empty }) {
  const openLabel = t(isLookupList(list) ? "calls.open" : "calls.what_happened");
  /** @param {Person} person */
  const renderOpenButton = (person) =>
    button(openLabel, () => openPerson(person, session), { variant: "tertiary", ariaContext: contactName(person) });
  const listColumns = LOOKUP_COLUMNS[list] ?? [COLUMNS.reason];
  /** @type {Column<Person>[]} */
  const columns = [
    ...identityColumns(unit),
    ...listColumns,
    { ...COLUMNS.contact, cell: (person) => renderContactThatOpensDialog(person, session) },
    { cell: renderOpenButton },
  ];
  return new Table({ label, key: (person) => person.id, columns, empty });
}

/**
 * @param {Unit} unit
 * @param {List | null} currentList Null while search results are shown.
 * @param {Membership["CallCounts"] | undefined} counts The number of people on each list, once fetched.
 */
function renderListMenu(unit, currentList, counts) {
  const shownLists = LISTS.filter((list) => {
    if (list === currentList) return true;
    if (list === "own") return isAboveBranches(unit);
    if (list === "leaving") return Boolean(counts?.leaving);
    return true;
  });
  const entries = shownLists.map((list) => ({
    label: t(`calls.list.${list}`),
    href: currentUrlWith({ list: list === defaultList(unit) ? null : list }),
    isCurrent: list === currentList,
    count: counts?.[list],
  }));
  return listMenu(t("shell.list"), entries);
}

/**
 * @param {Unit} unit
 * @param {List} list
 */
function renderEmptyList(unit, list) {
  if (list === "own") {
    const showAllButton = button(t("calls.list.all"), currentUrlWith({ list: "all" }));
    return emptyState(t("calls.empty.own"), showAllButton);
  }
  // Prospects come from the public page "Meet us", where anybody can ask for a call. Each branch has its own.
  const publicPageUrl = unit.kind === "branch" ? `${publicPaths.meet}/${unit.code}` : publicPaths.meet;
  const listsProspects = list === "all" || list === "prospects";
  const publicPageButton = listsProspects ? button(t("calls.public_page"), publicPageUrl) : nothing;
  return emptyState(t(`calls.empty.${list}`), publicPageButton);
}

/** @type {Screen} */
export default function calls({ session, unit, query }) {
  if (query.get("list") === SPAM_LIST) return createSpamScreen(unit, identityColumns(unit));
  const list = LISTS.find((name) => name === query.get("list")) ?? defaultList(unit);
  const people = createPagedResource(
    (cursor) =>
      get("/membership/call-list", {
        query: { unit: unit.code, list, limit: PAGE_ROWS, cursor },
        // A request for personal data must state its purpose, which the access log records.
        purpose: CALL_PURPOSES[list],
      }),
    // "done" has the latest call first.
    { movesChangedRowsUp: list === "done" },
  );
  const counts = createResource(() => fetchCallCounts(unit));
  const search = new Search(unit);
  const listTable = createPeopleTable({
    unit,
    session,
    list,
    label: t(`calls.list.${list}`),
    empty: renderEmptyList(unit, list),
  });
  const searchTable = createPeopleTable({
    unit,
    session,
    list: "done", // Search results have the same columns as that list.
    label: t("calls.hits"),
    empty: emptyState(t("calls.search_none", { unit: unit.name })),
  });

  function renderList() {
    const description = list === "all" ? nothing : html`<p class="soft">${t(`calls.about.${list}`)}</p>`;
    return renderResource(people, ({ items, loadMore }) => {
      const total = counts.value?.[list];
      return html`${items.length ? description : nothing}${listTable.render(items, { loadMore, total })}`;
    });
  }

  function renderMenuItems() {
    const canMail = list === "prospects" && session.scopes.includes("mail:send");
    const mailProspects = () => openMailingForm(session, unit.code, { member_list: "prospects" });
    const mailButton = canMail && button(t("members.write"), mailProspects, { icon: "mail" });
    // For typing in the prospects who have signed a sheet of paper.
    const paperListButton = button(t("paper_list.open"), () => openPaperListForm(unit), { icon: "user-plus" });
    const mayHaveSpam = Boolean(counts.value?.[SPAM_LIST]);
    const spamButton = mayHaveSpam
      ? button(t("calls.spam"), currentUrlWith({ list: SPAM_LIST }), { icon: "trash" })
      : null;
    return [mailButton, paperListButton, renderPosterButton(unit), spamButton];
  }

  /** The list has the most urgent call first. */
  function renderCallNextButton() {
    const nextPerson = people.value?.items[0];
    if (!nextPerson) return undefined;
    return button(t("calls.next"), () => openPerson(nextPerson, session), { variant: "primary", icon: "phone" });
  }

  return () => {
    const isSearching = Boolean(search.text);
    const menu = renderListMenu(unit, isSearching ? null : list, counts.value);
    const content = html`<div class="toolbar">${menu}${search.renderBox()}</div>
      ${isSearching ? search.renderResults(searchTable) : renderList()}`;
    const showsDueCalls = !isSearching && !isLookupList(list);
    const actions = showsDueCalls ? renderCallNextButton() : undefined;
    return page(
      { title: t("calls.title"), actions, menuItems: renderMenuItems() },
      html`${card({}, content)}<p class="soft">${t("calls.logged")}</p>`,
    );
  };
}
