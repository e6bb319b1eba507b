/** The door-knocking of a unit: the ongoing canvass, the map, and the areas. */

/** @import { Screen, Unit } from "../../types.js" */
/** @import { Area } from "./status.js" */
import { get } from "../../api/client.js";
import { addressOf, addressWith } from "../../parts/address.js";
import { html, nothing } from "../../parts/html.js";
import { bar, button, card, empty } from "../../parts/layout.js";
import { load, loadPages, part, reloadAll } from "../../parts/loading.js";
import { listMenu } from "../../parts/menus.js";
import { Table } from "../../parts/table.js";
import { loadBranchNames, unitName } from "../../parts/unit_name.js";
import { formatNumber, formatShare } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";
import { openAreaForm } from "./area_form.js";
import { Canvass } from "./canvass.js";
import { figures } from "./figures.js";
import { openAddressForm } from "./import/addresses.js";
import { phoneName } from "./phone_name.js";
import { progressMap } from "./progress_map.js";
import { sectionPage } from "./sections.js";
import { areaLink, reopen, statusTag, takeBack } from "./status.js";
import { t } from "./texts/index.js";

const STATUSES = /** @type {const} */ (["free", "assigned", "done"]);
const REFRESH_MS = 20_000;

/** @type {Screen} */
export default function doors({ unit, query }) {
  const status = STATUSES.find((knownStatus) => knownStatus === query.get("status"));
  loadBranchNames();
  const totals = load(() => get("/campaign/areas/progress", { query: { unit: unit.code } }));
  const areas = loadPages((cursor) => get("/campaign/areas", { query: { unit: unit.code, status, cursor } }));
  const canvass = new Canvass(unit);
  const map = progressMap(unit);
  const table = areaTable(unit, status);
  setInterval(() => canvass.isOn && !document.hidden && reloadAll(), REFRESH_MS);

  return () => {
    const sums = totals.value;
    const isFirst = sums?.areas === 0 && !canvass.isOn;
    const actions = canvass.button(isFirst ? "secondary" : "primary", sums);
    const more = [
      button(t("addresses.title"), () => openAddressForm(unit.code)),
      button(t("results.title"), addressOf("/doors/day")),
      button(t("phones.link"), addressOf("/doors/phones")),
    ];
    const paste = isFirst
      ? button(t("doors.paste"), () => openAddressForm(unit.code), { variant: "primary" })
      : nothing;
    const add = button(t("doors.new_area"), () => openAreaForm(unit.code), { icon: "plus", variant: "tertiary" });
    const districts = programme.elections
      ? button(t("districts.page"), addressOf("/doors/districts"), { icon: "map-pin", variant: "tertiary" })
      : nothing;
    const list = part(areas, ({ items, more }) => table.view(items, { more, total: sums?.[status ?? "areas"] }));
    const parts = [
      html`${canvass.view(sums)}${map()}`,
      html`<div class="toolbar">${sums?.areas === 0 ? nothing : statusMenu(status, sums)}${paste}${add}${districts}</div>${card({}, list)}`,
    ];
    // A reader who has chosen a list came for its rows.
    if (query.has("status")) parts.reverse();
    return sectionPage({ actions, more }, html`${parts}${sums?.areas ? totalsCard(sums) : nothing}`);
  };
}

/** @param {Campaign["UnitProgressResponse"]} totals */
function totalsCard({ door_count, doors_left, uncounted, rounds }) {
  /** @param {"doors" | "conversations"} name */
  const sum = (name) => rounds.reduce((total, round) => total + round[name], 0);
  const counts = { door_count, doors_left, doors: sum("doors"), conversations: sum("conversations") };
  const about = [t("doors.totals_about"), uncounted ? ` ${t("doors.totals_uncounted", { count: uncounted })}` : ""];
  return card({ title: t("doors.totals") }, html`${figures(counts)}<p class="soft">${about}</p>`);
}

/**
 * @param {Area["status"] | undefined} current
 * @param {Campaign["UnitProgressResponse"] | undefined} totals
 */
const statusMenu = (current, totals) =>
  listMenu(
    t("frame.list"),
    [undefined, ...STATUSES].map((status) => ({
      label: t(`doors.tab.${status ?? "all"}`),
      address: addressWith({ status: status ?? "all" }),
      isCurrent: status === current,
      count: totals?.[status ?? "areas"],
    })),
  );

/** @param {Area} area */
function rowButton(area) {
  const look = /** @type {const} */ ({ variant: "tertiary", about: area.name });
  if (area.assignment) return button(t("doors.take_back"), () => takeBack(area), look);
  return area.status === "done" && area.doors_left !== 0
    ? button(t("doors.reopen"), () => reopen(area), look)
    : nothing;
}

/** @param {Area} area */
const statusCell = (area) =>
  html`${statusTag(area)} ${area.assignment ? html`<span class="soft nowrap">${phoneName(area.assignment.assignee)}</span>` : nothing}`;

/** @param {Area} area */
function doorsCell({ doors_left, door_count, entrances }) {
  if (door_count)
    return html`<span class="nowrap">${formatNumber(doors_left ?? 0)} <span class="soft">${t("doors.of", { count: door_count })}</span></span>`;
  return html`<span class="soft">${entrances.length ? t("doors.at_addresses", { count: entrances.length }) : t("doors.unknown")}</span>`;
}

/** @param {Area} area */
const shareKnocked = ({ doors_left, door_count }) => (door_count ? 1 - (doors_left ?? 0) / door_count : null);

/** @param {Area} area */
function progressCell(area) {
  const share = shareKnocked(area);
  return share === null
    ? html`<span class="soft">${t("doors.unknown")}</span>`
    : html`<span class="progress">${bar(share)}${formatShare(share)}</span>`;
}

/**
 * @param {Unit} unit
 * @param {Area["status"] | undefined} status
 * @returns {Table<Area>}
 */
function areaTable(unit, status) {
  /** @param {Area} area */
  const nameCell = (area) =>
    html`${areaLink(area)}${area.unit === unit.code ? nothing : html`<small class="detail">${unitName(area.unit)}</small>`}`;
  return new Table({
    label: t("doors.areas"),
    key: (area) => area.id,
    empty: empty(t(`doors.empty.${status ?? "all"}`)),
    columns: [
      { label: t("doors.area"), cell: nameCell, sortBy: (area) => area.name },
      {
        label: t("doors.status"),
        cell: statusCell,
        sortBy: (area) => STATUSES.indexOf(area.status),
        onPhone: "unlabelled",
      },
      { label: t("doors.knocked"), cell: progressCell, sortBy: shareKnocked, onPhone: "hidden" },
      { label: t("doors.doors_left"), cell: doorsCell, sortBy: (area) => area.doors_left, isNumber: true },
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
      { cell: rowButton },
    ],
  });
}
