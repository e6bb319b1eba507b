/**
 * `/doors`: where officers follow the door-knocking of a unit, such as a branch, and of the units below it.
 *
 * An area is a set of doors for one volunteer, and a round is one pass through it. In its current `round`, an area is
 * "free", "assigned" to a volunteer's phone (volunteers have no accounts), or marked as "done", even if doors are left.
 * `door_count` is all its doors, and `doors_left` those still to knock on in this round. Both are null if nobody has
 * counted the doors.
 *
 * A canvass is one occasion of door-knocking. An officer starts it here, volunteers join it by a QR code, and it is on
 * until it is ended or its time runs out.
 */

/** @import { Screen, Unit } from "../../types.js" */
/** @import { Area } from "./status.js" */
import { get } from "../../api/client.js";
import { formatNumber, formatPercent } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";
import { html, nothing } from "../../ui/html.js";
import { bar, button, card, emptyState } from "../../ui/layout.js";
import { listMenu } from "../../ui/menus.js";
import { createPagedResource, createResource, renderResource } from "../../ui/resource.js";
import { Table } from "../../ui/table.js";
import { loadBranchNames, unitName } from "../../ui/unit_name.js";
import { buildUrl, currentUrlWith } from "../../ui/url.js";
import { createArea } from "./area_form.js";
import { createCampaign } from "./campaigns/campaign_form.js";
import { createBriefCampaignsCard } from "./campaigns/list.js";
import { Canvass } from "./canvass.js";
import { renderFigures } from "./figures.js";
import { openAddressForm } from "./import/addresses.js";
import { phoneName } from "./phone_name.js";
import { createProgressMap } from "./progress_map.js";
import { renderSectionPage } from "./sections.js";
import { renderAreaLink, renderAreaStatusTag, reopen, takeBack } from "./status.js";
import { t } from "./texts/index.js";

/**
 * The number of `areas` in all and by status, and the sums of their doors.
 *
 * @typedef {Campaign["UnitProgressResponse"]} Totals
 */

const STATUSES = /** @type {const} */ (["free", "assigned", "done"]);

/** @type {Screen} */
export default function doorsScreen({ unit, query }) {
  // Undefined lists all areas.
  const status = STATUSES.find((knownStatus) => knownStatus === query.get("status"));
  // Each link in the status menu sets `?status=`, even the link to all areas.
  const hasChosenList = query.has("status");
  loadBranchNames();
  const totalsResource = createResource(() => get("/campaign/areas/progress", { query: { unit: unit.code } }));
  const areas = createPagedResource((cursor) => get("/campaign/areas", { query: { unit: unit.code, status, cursor } }));
  const canvass = new Canvass(unit);
  const renderMap = createProgressMap(unit);
  const table = createAreaTable(unit, status);
  const renderCampaigns = createBriefCampaignsCard(unit.code);

  return () => {
    const totals = totalsResource.value;
    const hasNoAreas = totals?.areas === 0;
    // Normally the primary action is to start a canvass, but a unit that has not begun should make areas first.
    const shouldMakeAreas = hasNoAreas && !canvass.isOn;
    const actions = canvass.renderCodeButton(shouldMakeAreas ? "secondary" : "primary", totals);
    const menuItems = [
      button(t("addresses.title"), () => openAddressForm(unit.code)),
      button(t("results.title"), buildUrl("/doors/day")),
      button(t("phones.link"), buildUrl("/doors/phones")),
      button(t("campaigns.new"), () => createCampaign(unit.code)),
    ];
    const statusMenu = hasNoAreas ? nothing : renderStatusMenu(status, totals);
    const rows = renderResource(areas, ({ items, loadMore }) =>
      table.render(items, { loadMore, total: totals?.[status ?? "areas"] }),
    );
    const canvassAndMap = html`${canvass.render(totals)}${renderMap()}`;
    const areaList = html`<div class="toolbar">${statusMenu}${renderToolbarButtons(unit, shouldMakeAreas)}</div>${card({}, rows)}`;
    // A user who has just chosen a list should not have to scroll past the map to see it.
    const sections = hasChosenList ? [areaList, canvassAndMap] : [canvassAndMap, areaList];
    const totalsCard = totals?.areas ? renderTotalsCard(totals) : nothing;
    return renderSectionPage({ actions, menuItems }, html`${sections}${renderCampaigns()}${totalsCard}`);
  };
}

/**
 * Renders the ways to make areas: from a list of addresses, one at a time, or from the election districts.
 *
 * @param {Unit} unit
 * @param {boolean} shouldMakeAreas
 */
function renderToolbarButtons(unit, shouldMakeAreas) {
  const importAddresses = shouldMakeAreas
    ? button(t("addresses.title"), () => openAddressForm(unit.code), { variant: "primary" })
    : nothing;
  const newArea = button(t("doors.new_area"), () => createArea(unit.code), { icon: "plus", variant: "tertiary" });
  // `programme` is the installation's configuration, which need not describe any election districts.
  const electionDistricts = programme.elections
    ? button(t("districts.page"), buildUrl("/doors/districts"), { icon: "map-pin", variant: "tertiary" })
    : nothing;
  return html`${importAddresses}${newArea}${electionDistricts}`;
}

/** @param {Totals} totals */
function renderTotalsCard({ door_count, doors_left, share, uncounted: uncountedAreas, rounds }) {
  const doorsKnocked = rounds.reduce((sum, round) => sum + round.doors, 0);
  const conversations = rounds.reduce((sum, round) => sum + round.conversations, 0);
  const figures = renderFigures({ door_count, doors_left, doors: doorsKnocked, conversations, share });
  const uncountedNote = uncountedAreas ? ` ${t("doors.totals_uncounted", { count: uncountedAreas })}` : "";
  const note = html`<p class="soft">${t("doors.totals_about")}${uncountedNote}</p>`;
  return card({ title: t("doors.totals") }, html`${figures}${note}`);
}

/**
 * @param {Area["status"] | undefined} currentStatus
 * @param {Totals | undefined} totals
 */
const renderStatusMenu = (currentStatus, totals) =>
  listMenu(
    t("shell.list"),
    [undefined, ...STATUSES].map((status) => ({
      label: t(`doors.tab.${status ?? "all"}`),
      href: currentUrlWith({ status: status ?? "all" }),
      isCurrent: status === currentStatus,
      count: totals?.[status ?? "areas"],
    })),
  );

/**
 * Renders the button that makes an area free again, unless it is free already or has no doors left.
 *
 * @param {Area} area
 */
function renderRowButton(area) {
  const options = /** @type {const} */ ({ variant: "tertiary", ariaContext: area.name });
  if (area.assignment) return button(t("doors.take_back"), () => takeBack(area), options);
  const canReopen = area.status === "done" && area.doors_left !== 0;
  return canReopen ? button(t("doors.reopen"), () => reopen(area), options) : nothing;
}

/** @param {Area} area */
function renderStatusCell(area) {
  const { assignment } = area;
  const phone = assignment ? html`<span class="soft nowrap">${phoneName(assignment.assignee)}</span>` : nothing;
  return html`${renderAreaStatusTag(area)} ${phone}`;
}

/**
 * Shows "12 of 60". If the doors are not counted, it shows the number of addresses (`entrances`) instead.
 *
 * @param {Area} area
 */
function renderDoorsLeftCell({ doors_left, door_count, entrances }) {
  if (door_count) {
    const ofAll = html`<span class="soft">${t("doors.of", { count: door_count })}</span>`;
    return html`<span class="nowrap">${formatNumber(doors_left ?? 0)} ${ofAll}</span>`;
  }
  const text = entrances.length ? t("doors.at_addresses", { count: entrances.length }) : t("doors.unknown");
  return html`<span class="soft">${text}</span>`;
}

/** @param {Area} area */
function renderProgressCell({ share }) {
  if (share === null) return html`<span class="soft">${t("doors.unknown")}</span>`;
  return html`<span class="progress">${bar(share)}${formatPercent(share)}</span>`;
}

/**
 * @param {Area} area
 * @param {Unit} chosenUnit An area of a unit below it also gets that unit's name.
 */
function renderNameCell(area, chosenUnit) {
  const owner = area.unit === chosenUnit.code ? nothing : html`<small class="detail">${unitName(area.unit)}</small>`;
  return html`${renderAreaLink(area)}${owner}`;
}

/**
 * @param {Unit} unit
 * @param {Area["status"] | undefined} status
 * @returns {Table<Area>}
 */
function createAreaTable(unit, status) {
  return new Table({
    label: t("doors.areas"),
    key: (area) => area.id,
    empty: emptyState(t(`doors.empty.${status ?? "all"}`)),
    columns: [
      { label: t("doors.area"), cell: (area) => renderNameCell(area, unit), sortBy: (area) => area.name },
      {
        label: t("doors.status"),
        cell: renderStatusCell,
        sortBy: (area) => STATUSES.indexOf(area.status),
        onPhone: "unlabelled",
      },
      { label: t("doors.knocked"), cell: renderProgressCell, sortBy: (area) => area.share, onPhone: "hidden" },
      { label: t("doors.doors_left"), cell: renderDoorsLeftCell, sortBy: (area) => area.doors_left, isNumber: true },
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
