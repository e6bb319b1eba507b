/** The named lists within a tab of `/roles`. */

/** @import { Content, Context } from "../../types.js" */
/** @import { Column } from "../../ui/table.js" */
import { get } from "../../api/client.js";
import { html, nothing } from "../../ui/html.js";
import { card, emptyState, page } from "../../ui/layout.js";
import { listMenu } from "../../ui/menus.js";
import { loadStyles } from "../../ui/render.js";
import { createPagedResource, createResource, renderResource } from "../../ui/resource.js";
import { Table } from "../../ui/table.js";
import { currentUrlWith } from "../../ui/url.js";
import { t } from "./texts/index.js";

/** @typedef {keyof Membership["TaskCounts"]} ListName */
/** @typedef {(total: number | undefined) => Content} ListView */
/** @typedef {{name: ListName, open: () => ListView, actions: Content}} NamedList */

await loadStyles(new URL("roles.css", import.meta.url));

/**
 * Starts to load a list, page by page.
 * @template {{id: string} | {member_id: string}} Row
 * @param {ListName} name
 * @param {(paging: {limit: number, cursor: string | undefined}) => Promise<{items: Row[], next?: string | null}>} fetchPage
 * @param {Column<Row>[]} columns
 * @returns {ListView}
 */
export function createPagedList(name, fetchPage, columns) {
  const rows = createPagedResource((cursor) => fetchPage({ limit: 50, cursor }));
  const key = (/** @type {Row} */ row) => ("id" in row ? row.id : row.member_id);
  const table = new Table({
    label: t(`tasks.list.${name}`),
    key,
    columns,
    empty: emptyState(t(`tasks.empty.${name}`)),
  });
  return (total) => renderResource(rows, ({ items, loadMore }) => table.render(items, { loadMore, total }));
}

/**
 * A tab with several lists. Only the chosen list is opened, so only its names are read.
 * @param {Context} context
 * @param {string} tabTitle
 * @param {NamedList[]} lists
 * @param {() => Content} [renderBelow]
 */
export function createListsScreen({ session, unit, query }, tabTitle, lists, renderBelow) {
  const chosen = lists.find(({ name }) => name === query.get("list")) ?? lists[0];
  const renderList = chosen?.open();
  const title = session.scopes.includes("membership:appoint") ? t("place.board") : tabTitle;
  const counts = createResource(() => get("/membership/tasks/counts", { query: { unit: unit.code } }));
  const entries = () =>
    lists.map(({ name }) => ({
      label: t(`tasks.list.${name}`),
      href: currentUrlWith({ list: name, competence: null }),
      isCurrent: name === chosen?.name,
      count: counts.value?.[name],
    }));
  return () =>
    page(
      { title, tabTitle },
      html`<div class="toolbar">${listMenu(t("shell.list"), entries())}${chosen?.actions || nothing}</div>
        ${card({}, chosen && renderList?.(counts.value?.[chosen.name]))}
        ${renderBelow?.()}`,
    );
}
