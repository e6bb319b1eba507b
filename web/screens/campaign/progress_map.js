/** The map of a unit's election districts and drawn areas, coloured by how far the door-knocking has come. */

/** @import { Unit } from "../../types.js" */
/** @import { Area } from "./status.js" */
import { get, getAll } from "../../api/client.js";
import { addressOf } from "../../parts/address.js";
import { redraw } from "../../parts/drawing.js";
import { html, nothing, svg } from "../../parts/html.js";
import { button, card, rows } from "../../parts/layout.js";
import { load, loadOnce, part } from "../../parts/loading.js";
import { Table } from "../../parts/table.js";
import { formatShare } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";
import { BorderMap } from "./border_map.js";
import { areaLink, statusTag } from "./status.js";
import { t } from "./texts/index.js";

/**
 * An election district with its areas, or one area with a border of its own.
 * @typedef {object} Place
 * @property {string} key
 * @property {string} name
 * @property {Campaign["GeoPolygon"][]} borders
 * @property {Area[]} areas
 * @property {number | null} potential A district's possible votes.
 * @property {() => unknown} open
 */

const LEVELS = /** @type {const} */ (["done", "half", "begun", "waiting", "none"]);
const MAX_AREAS = 500;
const SUGGESTIONS = 3;

/** Returns the share of the doors that are knocked, or null unless all doors are counted. @param {Area[]} areas */
function shareOf(areas) {
  if (!areas.length || areas.some(({ door_count }) => !door_count)) return null;
  const sum = (/** @type {"door_count" | "doors_left"} */ name) =>
    areas.reduce((total, area) => total + (area[name] ?? 0), 0);
  return 1 - sum("doors_left") / sum("door_count");
}

/** @type {(place: Place) => (typeof LEVELS)[number]} */
function levelOf({ areas }) {
  if (!areas.length) return "none";
  if (areas.every((area) => (area.door_count ? !area.doors_left : area.status === "done"))) return "done";
  if ((shareOf(areas) ?? 0) >= 0.5) return "half";
  return areas.some((area) => area.status !== "free" || area.conversations || shareOf([area])) ? "begun" : "waiting";
}

/** @param {Place} place */
function describe(place) {
  const level = t(`doors.level.${levelOf(place)}`);
  const share = shareOf(place.areas);
  return share ? `${level} (${formatShare(share)})` : level;
}

/** @type {(area: Area) => Place[]} */
function placesOfArea(area) {
  const open = () => location.assign(addressOf(`/doors/areas/${area.id}`));
  const { id: key, name, polygon } = area;
  return polygon ? [{ key, name, borders: [polygon], areas: [area], potential: null, open }] : [];
}

/** @type {(unit: Unit, district: Campaign["DistrictResponse"], all: Area[]) => Place} */
function placeOfDistrict(unit, district, all) {
  const { code, name, borders, potential } = district;
  const areas = all.filter((area) => area.district === code);
  const list = areas.length ? rows(areas.map((area) => ({ title: areaLink(area), end: statusTag(area) }))) : nothing;
  // The dialog's module needs a programme with elections, so it is loaded only here.
  const open = async () =>
    (await import("./districts/forms.js")).openDistrict(unit.code, { ...district, areas: areas.length }, list);
  return { key: code, name, borders, areas, potential: potential ?? null, open };
}

/** Above the branches, a map of very many areas would show only specks. @param {Unit} unit */
async function readAreas({ code: unit, kind }) {
  const isAbove = kind === "party" || kind === "district";
  if (isAbove && (await get("/campaign/areas/progress", { query: { unit } })).areas > MAX_AREAS) return [];
  return getAll("/campaign/areas", { query: { unit } });
}

/**
 * Starts to load the borders. Returns the function that draws the map, or nothing if the unit has no borders.
 * @param {Unit} unit
 */
export function progressMap(unit) {
  const areas = load(() => readAreas(unit));
  // The borders are large and do not change on this screen, which reloads its data during a canvass.
  const districts = loadOnce(async () =>
    programme.elections && unit.kind === "branch"
      ? (await get("/campaign/election-districts", { query: { unit: unit.code } })).districts
      : [],
  );
  const drawCard = mapCard();
  return () => {
    const all = areas.value;
    if (!all) return nothing;
    return part(districts, (known) => {
      // An area that others may overlap is drawn first, so that it does not cover them.
      const ordered = [...all].sort((a, b) => Number(a.exclusive) - Number(b.exclusive));
      const places = [
        ...known.map((district) => placeOfDistrict(unit, district, all)),
        ...ordered.flatMap(placesOfArea),
      ];
      if (!places.some(({ borders }) => borders.length)) return nothing;
      const next = places.filter((place) => place.potential && levelOf(place) !== "done").slice(0, SUGGESTIONS);
      return next.length ? html`<div class="split">${drawCard(places)}${nextCard(next)}</div>` : drawCard(places);
    });
  };
}

/** Returns the function that draws the places as a map or, if the reader chooses, as a table. */
function mapCard() {
  const map = new BorderMap();
  const table = placeTable();
  let isTable = false;
  const choice = (/** @type {string} */ label, /** @type {boolean} */ value) => {
    const choose = () => {
      isTable = value;
      redraw();
    };
    return html`<button type="button" aria-pressed=${isTable === value} @click=${choose}>${label}</button>`;
  };
  const shape = (/** @type {Place} */ place, /** @type {string} */ path) =>
    svg`<path d=${path} data-level=${levelOf(place)} @click=${place.open}><title>${place.name}: ${describe(place)}</title></path>`;
  return (/** @type {Place[]} */ places) => {
    const actions = html`${isTable ? nothing : map.buttons()}
      <div class="segments">${choice(t("doors.map"), false)}${choice(t("doors.as_table"), true)}</div>`;
    const content = isTable ? table.view(places) : html`${map.view(places, shape)}${legend(places)}`;
    return card({ title: t("doors.progress"), actions }, content);
  };
}

/** The legend has no counts, since the map mixes districts with the areas inside them. @param {Place[]} places */
function legend(places) {
  const used = LEVELS.filter((level) => places.some((place) => levelOf(place) === level));
  const entries = used.map((level) => html`<li><i data-level=${level}></i>${t(`doors.level.${level}`)}</li>`);
  return html`<ul class="levels">${entries}</ul>`;
}

/** @param {Place} place */
const openButton = ({ name, open }) => button(t("action.open"), open, { variant: "tertiary", about: name });

/** @param {Place[]} places */
function nextCard(places) {
  const entries = places.map((place) => ({
    title: place.name,
    about: `${t("districts.suggestion", { count: place.potential ?? 0 })} · ${describe(place)}`,
    end: openButton(place),
  }));
  const about = t("districts.potential_about");
  return card({ title: t("doors.most_to_gain") }, html`${rows(entries)}<p class="soft">${about}</p>`);
}

/** @returns {Table<Place>} */
const placeTable = () =>
  new Table({
    label: t("doors.progress"),
    key: (place) => place.key,
    empty: nothing,
    columns: [
      { label: t("doors.name"), cell: (place) => place.name, sortBy: (place) => place.name },
      { label: t("doors.knocked"), cell: describe, sortBy: (place) => LEVELS.indexOf(levelOf(place)) },
      { cell: openButton },
    ],
  });
