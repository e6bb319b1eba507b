/**
 * The map that shows officers how far the door-knocking has come, and where there is most to gain.
 *
 * The map has two kinds of region: areas, each a set of doors for one volunteer, and election districts, which are the
 * election authority's smallest areas for counting votes. An area's `district` is the code of its election district.
 *
 * An area is "free", "assigned" to a volunteer, or marked as "done". Its `door_count` is null if nobody has counted its
 * doors, and its `polygon` is null unless it has a border of its own.
 */

/** @import { Unit } from "../../types.js" */
/** @import { Area } from "./status.js" */
import { get, getAll } from "../../api/client.js";
import { formatPercent } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";
import { html, nothing, svg } from "../../ui/html.js";
import { button, card, itemList } from "../../ui/layout.js";
import { rerender } from "../../ui/render.js";
import { createResource, createStaticResource, renderResource } from "../../ui/resource.js";
import { Table } from "../../ui/table.js";
import { buildUrl } from "../../ui/url.js";
import { BorderMap } from "./border_map.js";
import { renderAreaLink, renderAreaStatusTag } from "./status.js";
import { t } from "./texts/index.js";

/**
 * An election district with its areas, or one area with a border of its own.
 *
 * @typedef {object} Region
 * @property {string} key
 * @property {string} name
 * @property {Campaign["GeoPolygon"][]} borders
 * @property {Area[]} areas
 * @property {number | null} potential The votes that the party could gain in an election district. An area has none.
 * @property {() => unknown} open Shows the region's details.
 */

/** How far a region has come. "waiting" means that nobody has begun on its areas, and "none" that it has no areas. */
const LEVELS = /** @type {const} */ (["done", "half", "begun", "waiting", "none"]);
const MAX_AREAS = 500;
const MAX_SUGGESTIONS = 3;

/**
 * Returns the share of the doors that are knocked on, or null unless all doors are counted.
 *
 * @param {Area[]} areas
 */
function knockedShare(areas) {
  if (!areas.length || areas.some(({ door_count }) => !door_count)) return null;
  const knocked = areas.reduce((sum, area) => sum + (area.share ?? 0) * (area.door_count ?? 0), 0);
  const allDoors = areas.reduce((sum, area) => sum + (area.door_count ?? 0), 0);
  return knocked / allDoors;
}

/**
 * A volunteer can mark an area as done although doors are left, so the status decides only if the doors are not counted.
 *
 * @param {Area} area
 */
const isDone = (area) => (area.door_count ? !area.doors_left : area.status === "done");

/** @param {Area} area */
const isBegun = (area) => Boolean(area.status !== "free" || area.conversations || area.share);

/**
 * @param {Region} region
 * @returns {(typeof LEVELS)[number]}
 */
function levelOf({ areas }) {
  if (!areas.length) return "none";
  if (areas.every(isDone)) return "done";
  if ((knockedShare(areas) ?? 0) >= 0.5) return "half";
  return areas.some(isBegun) ? "begun" : "waiting";
}

/** @param {Region} region */
function describeProgress(region) {
  const level = t(`doors.level.${levelOf(region)}`);
  const share = knockedShare(region.areas);
  return share ? `${level} (${formatPercent(share)})` : level;
}

/**
 * Returns a region for each area that has a border, in the order in which to draw them.
 *
 * Two `exclusive` areas may not overlap. Any other area, such as the outline of a whole election district, can have
 * smaller areas inside it, so it is drawn first, below them.
 *
 * @param {Area[]} areas
 */
function buildAreaRegions(areas) {
  const outlines = areas.filter((area) => !area.exclusive);
  const exclusiveAreas = areas.filter((area) => area.exclusive);
  /** @type {Region[]} */
  const regions = [];
  for (const area of [...outlines, ...exclusiveAreas]) {
    if (!area.polygon) continue;
    const open = () => location.assign(buildUrl(`/doors/areas/${area.id}`));
    regions.push({ key: area.id, name: area.name, borders: [area.polygon], areas: [area], potential: null, open });
  }
  return regions;
}

/**
 * @param {Unit} unit
 * @param {Campaign["DistrictResponse"]} district An election district.
 * @param {Area[]} allAreas
 * @returns {Region}
 */
function buildDistrictRegion(unit, district, allAreas) {
  const { code, name, borders, potential } = district;
  const areas = allAreas.filter((area) => area.district === code);
  const areaRows = areas.map((area) => ({ title: renderAreaLink(area), trailing: renderAreaStatusTag(area) }));
  const areaList = areaRows.length ? itemList(areaRows) : nothing;
  async function open() {
    // That module fails to load in an installation without election districts, so it cannot be imported at the top.
    const { openDistrict } = await import("./districts/district.js");
    return openDistrict(unit.code, { ...district, areas: areas.length }, areaList);
  }
  return { key: code, name, borders, areas, potential: potential ?? null, open };
}

/**
 * Returns the areas of the unit and of the units below it, or none if they would be only specks on the map.
 *
 * @param {Unit} unit
 */
async function fetchAreas(unit) {
  const query = { unit: unit.code };
  // A branch is the party in one municipality. Above it are the party's own regional "district", and the whole party.
  const coversManyBranches = unit.kind === "party" || unit.kind === "district";
  if (coversManyBranches) {
    const { areas: areaCount } = await get("/campaign/areas/progress", { query });
    if (areaCount > MAX_AREAS) return [];
  }
  return getAll("/campaign/areas", { query });
}

/**
 * Returns a branch's election districts, the highest potential first. Other units have none.
 *
 * @param {Unit} unit
 */
async function fetchElectionDistricts(unit) {
  // `programme` is the installation's configuration, which need not describe any election districts.
  if (!programme.elections || unit.kind !== "branch") return [];
  const { districts } = await get("/campaign/election-districts", { query: { unit: unit.code } });
  return districts;
}

/**
 * Starts to load the regions. Returns the function that renders the map, or nothing if no region has a border.
 *
 * @param {Unit} unit
 */
export function createProgressMap(unit) {
  const areasResource = createResource(() => fetchAreas(unit));
  // The screen refetches its resources while volunteers are out. The borders are large, so they are fetched only once.
  const districtsResource = createStaticResource(() => fetchElectionDistricts(unit));
  const renderMapCard = createMapCard();

  /**
   * @param {Campaign["DistrictResponse"][]} districts
   * @param {Area[]} areas
   */
  function renderCards(districts, areas) {
    const districtRegions = districts.map((district) => buildDistrictRegion(unit, district, areas));
    const regions = [...districtRegions, ...buildAreaRegions(areas)];
    if (!regions.some(({ borders }) => borders.length)) return nothing;
    const promising = districtRegions.filter((region) => region.potential && levelOf(region) !== "done");
    if (!promising.length) return renderMapCard(regions);
    const mostPromising = promising.slice(0, MAX_SUGGESTIONS);
    return html`<div class="split">${renderMapCard(regions)}${renderMostToGainCard(mostPromising)}</div>`;
  }

  return () => {
    const areas = areasResource.value;
    if (!areas) return nothing;
    return renderResource(districtsResource, (districts) => renderCards(districts, areas));
  };
}

/**
 * @param {Region} region
 * @param {string} path The region's borders, as SVG path data.
 */
const renderShape = (region, path) =>
  svg`<path d=${path} data-level=${levelOf(region)} @click=${region.open}><title>${region.name}: ${describeProgress(region)}</title></path>`;

/** Returns the function that renders the regions as a map or, if the user chooses, as a table. */
function createMapCard() {
  const map = new BorderMap();
  const table = createRegionTable();
  let chosenView = "map";

  /**
   * @param {"map" | "table"} view
   * @param {string} label
   */
  function renderViewButton(view, label) {
    const choose = () => {
      chosenView = view;
      rerender();
    };
    return html`<button type="button" aria-pressed=${chosenView === view} @click=${choose}>${label}</button>`;
  }

  /** @param {Region[]} regions */
  function renderMapCard(regions) {
    const isTable = chosenView === "table";
    const actions = html`${isTable ? nothing : map.buttons()}
      <div class="segments">${renderViewButton("map", t("doors.map"))}${renderViewButton("table", t("doors.as_table"))}</div>`;
    const content = isTable ? table.render(regions) : html`${map.render(regions, renderShape)}${renderLegend(regions)}`;
    return card({ title: t("doors.progress"), actions }, content);
  }

  return renderMapCard;
}

/**
 * The legend has no counts, since the map mixes election districts with the areas inside them.
 *
 * @param {Region[]} regions
 */
function renderLegend(regions) {
  const usedLevels = LEVELS.filter((level) => regions.some((region) => levelOf(region) === level));
  const items = usedLevels.map((level) => html`<li><i data-level=${level}></i>${t(`doors.level.${level}`)}</li>`);
  return html`<ul class="levels">${items}</ul>`;
}

/** @param {Region} region */
const renderOpenButton = ({ name, open }) => button(t("action.open"), open, { variant: "tertiary", ariaContext: name });

/** @param {Region[]} regions */
function renderMostToGainCard(regions) {
  const rows = regions.map((region) => ({
    title: region.name,
    description: `${t("districts.suggestion", { count: region.potential ?? 0 })} · ${describeProgress(region)}`,
    trailing: renderOpenButton(region),
  }));
  const explanation = t("districts.potential_about");
  return card({ title: t("doors.most_to_gain") }, html`${itemList(rows)}<p class="soft">${explanation}</p>`);
}

/** @returns {Table<Region>} */
const createRegionTable = () =>
  new Table({
    label: t("doors.progress"),
    key: (region) => region.key,
    empty: nothing,
    columns: [
      { label: t("doors.name"), cell: (region) => region.name, sortBy: (region) => region.name },
      { label: t("doors.knocked"), cell: describeProgress, sortBy: (region) => LEVELS.indexOf(levelOf(region)) },
      { cell: renderOpenButton },
    ],
  });
