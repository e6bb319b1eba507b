/** The map of a unit's election districts and drawn areas, coloured by how far the door-knocking has come. */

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
 * @typedef {object} Region
 * @property {string} key
 * @property {string} name
 * @property {Campaign["GeoPolygon"][]} borders
 * @property {Area[]} areas
 * @property {number | null} potential The votes that the party could gain in an election district. An area has none.
 * @property {() => unknown} open
 */

/** How far a region has come. "waiting" means that nobody has begun on its areas, and "none" that it has no areas. */
const STAGES = /** @type {const} */ (["done", "half", "begun", "waiting", "none"]);
const MAX_AREAS = 500;
const SUGGESTIONS = 3;

/**
 * Returns the share of the doors that are knocked, or null unless all doors are counted.
 * @param {Area[]} areas
 */
function knockedShare(areas) {
  if (!areas.length || areas.some(({ door_count }) => !door_count)) return null;
  const sum = (/** @type {"door_count" | "doors_left"} */ name) =>
    areas.reduce((total, area) => total + (area[name] ?? 0), 0);
  return 1 - sum("doors_left") / sum("door_count");
}

/**
 * An area whose doors are not counted has only its status to go by.
 * @param {Area} area
 */
const isDone = (area) => (area.door_count ? !area.doors_left : area.status === "done");

/** @param {Area} area */
const isBegun = (area) => Boolean(area.status !== "free" || area.conversations || knockedShare([area]));

/** @type {(region: Region) => (typeof STAGES)[number]} */
function stageOf({ areas }) {
  if (!areas.length) return "none";
  if (areas.every(isDone)) return "done";
  if ((knockedShare(areas) ?? 0) >= 0.5) return "half";
  return areas.some(isBegun) ? "begun" : "waiting";
}

/** @param {Region} region */
function describe(region) {
  const stage = t(`doors.level.${stageOf(region)}`);
  const share = knockedShare(region.areas);
  return share ? `${stage} (${formatPercent(share)})` : stage;
}

/**
 * An area without a border is not on the map.
 * @type {(area: Area) => Region[]}
 */
function regionsOfArea(area) {
  const open = () => location.assign(buildUrl(`/doors/areas/${area.id}`));
  const { id: key, name, polygon } = area;
  return polygon ? [{ key, name, borders: [polygon], areas: [area], potential: null, open }] : [];
}

/** @type {(unit: Unit, district: Campaign["DistrictResponse"], all: Area[]) => Region} */
function regionOfDistrict(unit, district, all) {
  const { code, name, borders, potential } = district;
  const areas = all.filter((area) => area.district === code);
  const list = areas.length
    ? itemList(areas.map((area) => ({ title: renderAreaLink(area), trailing: renderAreaStatusTag(area) })))
    : nothing;
  // The dialog's module needs a programme with elections, so it is loaded only here.
  const open = async () =>
    (await import("./districts/district.js")).openDistrict(unit.code, { ...district, areas: areas.length }, list);
  return { key: code, name, borders, areas, potential: potential ?? null, open };
}

/**
 * Above the branches, a map of very many areas would show only specks.
 * @param {Unit} unit
 */
async function fetchAreas({ code: unit, kind }) {
  const isAbove = kind === "party" || kind === "district";
  if (isAbove && (await get("/campaign/areas/progress", { query: { unit } })).areas > MAX_AREAS) return [];
  return getAll("/campaign/areas", { query: { unit } });
}

/**
 * Starts to load the borders. Returns the function that renders the map, or nothing if the unit has no borders.
 * @param {Unit} unit
 */
export function createProgressMap(unit) {
  const areas = createResource(() => fetchAreas(unit));
  // The borders are large and do not change on this screen, which reloads its data during a canvass.
  const districts = createStaticResource(async () =>
    programme.elections && unit.kind === "branch"
      ? (await get("/campaign/election-districts", { query: { unit: unit.code } })).districts
      : [],
  );
  const renderDrawCard = createMapCard();
  return () => {
    const all = areas.value;
    if (!all) return nothing;
    return renderResource(districts, (loadedDistricts) => {
      // An area that is not `exclusive`, such as a district's outline, can have others inside it. It is drawn first, below them.
      const ordered = [...all].sort((a, b) => Number(a.exclusive) - Number(b.exclusive));
      const regions = [
        ...loadedDistricts.map((district) => regionOfDistrict(unit, district, all)),
        ...ordered.flatMap(regionsOfArea),
      ];
      if (!regions.some(({ borders }) => borders.length)) return nothing;
      const next = regions.filter((region) => region.potential && stageOf(region) !== "done").slice(0, SUGGESTIONS);
      return next.length
        ? html`<div class="split">${renderDrawCard(regions)}${renderNextCard(next)}</div>`
        : renderDrawCard(regions);
    });
  };
}

/** Returns the function that renders the regions as a map or, if the user chooses, as a table. */
function createMapCard() {
  const map = new BorderMap();
  const table = regionTable();
  let isTable = false;
  const renderChoice = (/** @type {string} */ label, /** @type {boolean} */ value) => {
    const choose = () => {
      isTable = value;
      rerender();
    };
    return html`<button type="button" aria-pressed=${isTable === value} @click=${choose}>${label}</button>`;
  };
  const renderShape = (/** @type {Region} */ region, /** @type {string} */ path) =>
    svg`<path d=${path} data-level=${stageOf(region)} @click=${region.open}><title>${region.name}: ${describe(region)}</title></path>`;
  return (/** @type {Region[]} */ regions) => {
    const actions = html`${isTable ? nothing : map.buttons()}
      <div class="segments">${renderChoice(t("doors.map"), false)}${renderChoice(t("doors.as_table"), true)}</div>`;
    const content = isTable ? table.render(regions) : html`${map.render(regions, renderShape)}${renderLegend(regions)}`;
    return card({ title: t("doors.progress"), actions }, content);
  };
}

/**
 * The legend has no counts, since the map mixes districts with the areas inside them.
 * @param {Region[]} regions
 */
function renderLegend(regions) {
  const used = STAGES.filter((stage) => regions.some((region) => stageOf(region) === stage));
  const entries = used.map((stage) => html`<li><i data-level=${stage}></i>${t(`doors.level.${stage}`)}</li>`);
  return html`<ul class="levels">${entries}</ul>`;
}

/** @param {Region} region */
const renderOpenButton = ({ name, open }) => button(t("action.open"), open, { variant: "tertiary", ariaContext: name });

/** @param {Region[]} regions */
function renderNextCard(regions) {
  const entries = regions.map((region) => ({
    title: region.name,
    description: `${t("districts.suggestion", { count: region.potential ?? 0 })} · ${describe(region)}`,
    trailing: renderOpenButton(region),
  }));
  const about = t("districts.potential_about");
  return card({ title: t("doors.most_to_gain") }, html`${itemList(entries)}<p class="soft">${about}</p>`);
}

/** @returns {Table<Region>} */
const regionTable = () =>
  new Table({
    label: t("doors.progress"),
    key: (region) => region.key,
    empty: nothing,
    columns: [
      { label: t("doors.name"), cell: (region) => region.name, sortBy: (region) => region.name },
      { label: t("doors.knocked"), cell: describe, sortBy: (region) => STAGES.indexOf(stageOf(region)) },
      { cell: renderOpenButton },
    ],
  });
