/** The tabs of `/posts`, and the named lists within a tab. */

/** @import { Content, Context, Session } from "../../types.js" */
/** @import { Column } from "../../parts/table.js" */
import { get } from "../../api/client.js";
import { addressOf, addressWith } from "../../parts/address.js";
import { loadStyles } from "../../parts/drawing.js";
import { html, nothing } from "../../parts/html.js";
import { card, empty, page, tabs } from "../../parts/layout.js";
import { load, loadPages, part } from "../../parts/loading.js";
import { Table } from "../../parts/table.js";
import { t } from "../../texts/app/index.js";

/** @typedef {keyof Membership["TaskCounts"]} ListName */
/** @typedef {(total: number | undefined) => Content} ListView */

await loadStyles(new URL("posts.css", import.meta.url));

const SECTIONS = /** @type {const} */ ([
  { name: "officers", path: "/posts", scope: "membership:appoint" },
  { name: "tasks", path: "/posts/tasks", scope: "membership:welcome" },
  { name: "mentors", path: "/posts/mentors", scope: "membership:welcome" },
  { name: "nominations", path: "/posts/nominations", scope: "membership:nominations" },
]);

/** @typedef {(typeof SECTIONS)[number]["name"]} Section */

/**
 * @param {Session} session
 * @param {Section} current
 */
export const sectionTabs = (session, current) =>
  tabs(
    t("posts.sections"),
    SECTIONS.filter(({ scope }) => session.scopes.includes(scope)).map(({ name, path }) => ({
      label: t(`posts.section.${name}`),
      address: addressOf(path),
      isCurrent: name === current,
    })),
  );

/**
 * Starts to load a list, page by page.
 * @template {{id: string} | {member_id: string}} Row
 * @param {ListName} name
 * @param {(paging: {limit: number, cursor: string | undefined}) => Promise<{items: Row[], next?: string | null}>} read
 * @param {Column<Row>[]} columns
 * @returns {ListView}
 */
export function pagedList(name, read, columns) {
  const rows = loadPages((cursor) => read({ limit: 50, cursor }));
  const key = (/** @type {Row} */ row) => ("id" in row ? row.id : row.member_id);
  const table = new Table({ label: t(`tasks.list.${name}`), key, columns, empty: empty(t(`tasks.empty.${name}`)) });
  return (total) => part(rows, ({ items, more }) => table.view(items, { more, total }));
}

/**
 * A tab with several lists. Only the chosen list is opened, so only its names are read.
 * @param {Context} context
 * @param {Section} section
 * @param {{name: ListName, open: () => ListView, actions: Content}[]} lists
 * @param {() => Content} [below]
 */
export function listsScreen({ session, unit, query }, section, lists, below) {
  const chosen = lists.find(({ name }) => name === query.get("list")) ?? lists[0];
  const view = chosen?.open();
  const hasOtherTabs = session.scopes.includes("membership:welcome");
  const counts = load(() => get("/membership/tasks/counts", { query: { unit: unit.code } }));
  const entries = () =>
    lists.map(({ name }) => ({
      label: t(`tasks.list.${name}`),
      address: addressWith({ list: name, competence: null }),
      isCurrent: name === chosen?.name,
      count: counts.value?.[name],
    }));
  return () =>
    page(
      { title: t(hasOtherTabs ? "posts.title" : "nominations.title"), subtitle: unit.name, actions: chosen?.actions },
      html`${hasOtherTabs ? sectionTabs(session, section) : nothing}
        ${card({}, html`${tabs(t(`posts.section.${section}`), entries())}${chosen && view?.(counts.value?.[chosen.name])}`)}
        ${below?.()}`,
    );
}
