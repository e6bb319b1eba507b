/** The door-knocking of a unit: the ongoing canvass, the map, and the areas. */

/** @import { Screen, Unit } from "../../types.js" */
/** @import { Area } from "./status.js" */
import { get } from "../../api/client.js";
import { formatNumber, formatPercent } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";
import { html, nothing } from "../../ui/html.js";
import { bar, button, card, emptyState } from "../../ui/layout.js";
import { listMenu } from "../../ui/menus.js";
import { createPagedResource, createResource, refetchAll, renderResource } from "../../ui/resource.js";
import { Table } from "../../ui/table.js";
import { loadBranchNames, unitName } from "../../ui/unit_name.js";
import { buildUrl, currentUrlWith } from "../../ui/url.js";
import { openAreaForm } from "./area_form.js";
import { Canvass } from "./canvass.js";
import { renderFigures } from "./figures.js";
import { openAddressForm } from "./import/addresses.js";
import { phoneName } from "./phone_name.js";
import { createProgressMap } from "./progress_map.js";
import { renderSectionPage } from "./sections.js";
import { renderAreaLink, renderAreaStatusTag, reopen, takeBack } from "./status.js";
import { t } from "./texts/index.js";

const STATUSES = /** @type {const} */ (["free", "assigned", "done"]);
const REFRESH_MS = 20_000;

/** @type {Screen} */
export default function doors({ unit, query }) {
  const status = STATUSES.find((knownStatus) => knownStatus === query.get("status"));
  loadBranchNames();
  const totals = createResource(() => get("/campaign/areas/progress", { query: { unit: unit.code } }));
  const areas = createPagedResource((cursor) => get("/campaign/areas", { query: { unit: unit.code, status, cursor } }));
  const canvass = new Canvass(unit);
  const renderMap = createProgressMap(unit);
  const table = areaTable(unit, status);
  setInterval(() => canvass.isOn && !document.hidden && refetchAll(), REFRESH_MS);

  return () => {
    const sums = totals.value;
    const isFirst = sums?.areas === 0 && !canvass.isOn;
    const actions = canvass.button(isFirst ? "secondary" : "primary", sums);
    const menuItems = [
      button(t("addresses.title"), () => openAddressForm(unit.code)),
      button(t("results.title"), buildUrl("/doors/day")),
      button(t("phones.link"), buildUrl("/doors/phones")),
    ];
    const paste = isFirst
      ? button(t("doors.paste"), () => openAddressForm(unit.code), { variant: "primary" })
      : nothing;
    const add = button(t("doors.new_area"), () => openAreaForm(unit.code), { icon: "plus", variant: "tertiary" });
    const districts = programme.elections
      ? button(t("districts.page"), buildUrl("/doors/districts"), { icon: "map-pin", variant: "tertiary" })
      : nothing;
    const list = renderResource(areas, ({ items, loadMore }) =>
      table.render(items, { loadMore, total: sums?.[status ?? "areas"] }),
    );
    const parts = [
      html`${canvass.render(sums)}${renderMap()}`,
      html`<div class="toolbar">${sums?.areas === 0 ? nothing : renderStatusMenu(status, sums)}${paste}${add}${districts}</div>${card({}, list)}`,
    ];
    // A user who has chosen a list came for its rows.
    if (query.has("status")) parts.reverse();
    return renderSectionPage({ actions, menuItems }, html`${parts}${sums?.areas ? renderTotalsCard(sums) : nothing}`);
  };
}

/** @param {Campaign["UnitProgressResponse"]} totals */
function renderTotalsCard({ door_count, doors_left, uncounted, rounds }) {
  /** @param {"doors" | "conversations"} name */
  const sum = (name) => rounds.reduce((total, round) => total + round[name], 0);
  const counts = { door_count, doors_left, doors: sum("doors"), conversations: sum("conversations") };
  const about = [t("doors.totals_about"), uncounted ? ` ${t("doors.totals_uncounted", { count: uncounted })}` : ""];
  return card({ title: t("doors.totals") }, html`${renderFigures(counts)}<p class="soft">${about}</p>`);
}

/**
 * @param {Area["status"] | undefined} current
 * @param {Campaign["UnitProgressResponse"] | undefined} totals
 */
const renderStatusMenu = (current, totals) =>
  listMenu(
    t("shell.list"),
    [undefined, ...STATUSES].map((status) => ({
      label: t(`doors.tab.${status ?? "all"}`),
      href: currentUrlWith({ status: status ?? "all" }),
      isCurrent: status === current,
      count: totals?.[status ?? "areas"],
    })),
  );

/** @param {Area} area */
function renderRowButton(area) {
  const options = /** @type {const} */ ({ variant: "tertiary", ariaContext: area.name });
  if (area.assignment) return button(t("doors.take_back"), () => takeBack(area), options);
  return area.status === "done" && area.doors_left !== 0
    ? button(t("doors.reopen"), () => reopen(area), options)
    : nothing;
}

/** @param {Area} area */
const renderStatusCell = (area) =>
  html`${renderAreaStatusTag(area)} ${area.assignment ? html`<span class="soft nowrap">${phoneName(area.assignment.assignee)}</span>` : nothing}`;

/** @param {Area} area */
function renderDoorsCell({ doors_left, door_count, entrances }) {
  if (door_count)
    return html`<span class="nowrap">${formatNumber(doors_left ?? 0)} <span class="soft">${t("doors.of", { count: door_count })}</span></span>`;
  return html`<span class="soft">${entrances.length ? t("doors.at_addresses", { count: entrances.length }) : t("doors.unknown")}</span>`;
}

/** @param {Area} area */
const shareKnocked = ({ doors_left, door_count }) => (door_count ? 1 - (doors_left ?? 0) / door_count : null);

/** @param {Area} area */
function renderProgressCell(area) {
  const share = shareKnocked(area);
  return share === null
    ? html`<span class="soft">${t("doors.unknown")}</span>`
    : html`<span class="progress">${bar(share)}${formatPercent(share)}</span>`;
}

/**
 * @param {Unit} unit
 * @param {Area["status"] | undefined} status
 * @returns {Table<Area>}
 */
function areaTable(unit, status) {
  /** @param {Area} area */
  const renderNameCell = (area) =>
    html`${renderAreaLink(area)}${area.unit === unit.code ? nothing : html`<small class="detail">${unitName(area.unit)}</small>`}`;
  return new Table({
    label: t("doors.areas"),
    key: (area) => area.id,
    empty: emptyState(t(`doors.empty.${status ?? "all"}`)),
    columns: [
      { label: t("doors.area"), cell: renderNameCell, sortBy: (area) => area.name },
      {
        label: t("doors.status"),
        cell: renderStatusCell,
        sortBy: (area) => STATUSES.indexOf(area.status),
        onPhone: "unlabelled",
      },
      { label: t("doors.knocked"), cell: renderProgressCell, sortBy: shareKnocked, onPhone: "hidden" },
      { label: t("doors.doors_left"), cell: renderDoorsCell, sortBy: (area) => area.doors_left, isNumber: true },
      {
        label: t("doors.round_conversations"),
        cell: (area) => formatNumber(area.conversations),
        sortBy: (area) => area.conversations,
        isNumber: true,
        onPhone: "hidden",
      },
      {
        label: t("doors.round"),
        cell: (area) => area.round,
        sortBy: (area) => area.round,
        isNumber: true,
        onPhone: "hidden",
      },
      { cell: renderRowButton },
    ],
  });
}
