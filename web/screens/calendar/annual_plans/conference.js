/** `/plan/conference`: the year's conference, and which units took part. */

/** @import { Screen, Unit } from "../../../types.js" */
import { get, getAll, post } from "../../../api/client.js";
import { hasCode } from "../../../api/requests.js";
import { addressOf, addressWith } from "../../../parts/address.js";
import { html, nothing } from "../../../parts/html.js";
import { button, card, dateBadge, empty, page, rows } from "../../../parts/layout.js";
import { load, part } from "../../../parts/loading.js";
import { listMenu } from "../../../parts/menus.js";
import { askAndAct } from "../../../parts/notice.js";
import { Table } from "../../../parts/table.js";
import { cacheNames, unitName } from "../../../parts/unit_name.js";
import { planActivity } from "../../../subjects/activities/activity_form.js";
import { kindWith, placeOf } from "../../../subjects/activities/details.js";
import { hoursOf, Times } from "../../../subjects/activities/times.js";
import { compareTexts, formatDay, instantOf, thisYear, today } from "../../../texts/formats.js";
import { programme } from "../../../texts/programme.js";
import { t } from "../texts/index.js";
import { yearOf, yearSteps } from "./years.js";

/** @typedef {Campaign["ConferenceResponse"] & {activity: Campaign["ActivityResponse"] | null}} Conference */

const LISTS = /** @type {const} */ (["absent", "present"]);
const INVITED_KINDS = /** @type {const} */ (["district", "branch"]);

/** Caches the units' names for `unitName`, which loads them one by one if this fails. @param {(typeof INVITED_KINDS)[number]} kind */
const loadNames = (kind) => getAll("/membership/units", { query: { kind } }).then(cacheNames, () => {});

/**
 * Returns null if the year has no conference.
 * @param {Unit} unit
 * @param {number} year
 */
async function getConference(unit, year) {
  try {
    const [conference] = await Promise.all([
      get("/campaign/conferences/{year}", { path: { year }, query: { unit: unit.code } }),
      ...INVITED_KINDS.map(loadNames),
    ]);
    const path = { activity_id: conference.activity_id };
    // Only head office may read an activity that is held or is not open, so other readers do without it.
    const activity = await get("/campaign/activities/{activity_id}", { path }).catch((error) => {
      if (hasCode(error, "forbidden")) return null;
      throw error;
    });
    return { ...conference, activity };
  } catch (error) {
    if (hasCode(error, "not_found")) return null;
    throw error;
  }
}

/**
 * @param {Unit} unit
 * @param {number} year
 */
function noConference(unit, year) {
  if (unit.kind !== "party" || year < thisYear()) return card({}, empty(t("conference.none", { year })));
  const hours = { starts_at: instantOf(today(), "09:00"), ends_at: instantOf(today(), "17:00"), all_day: false };
  const kind = kindWith("conference") ?? "";
  const preset = {
    kind,
    title: `${programme.activity_kinds[kind]?.name[programme.languages[0]]} ${year}`,
    from: `${year}-01-01`,
  };
  const plan = () => planActivity(unit, preset, new Times(hours));
  return card({}, empty(t("conference.none", { year }), button(t("conference.plan"), plan, { variant: "primary" })));
}

/**
 * @param {Conference} conference
 * @param {string[]} units
 */
function recordPresence({ activity_id }, units) {
  const count = units.length;
  const names = units.slice(0, 10).map(unitName).join(", ") + (count > 10 ? " …" : "");
  const question = {
    title: t("conference.record_title", { count }),
    consequence: t("conference.record_about", { names }),
  };
  return askAndAct({ ...question, action: t("conference.record"), isDestructive: false }, async () => {
    await post("/campaign/conferences/{activity_id}/attendance", { path: { activity_id }, body: { units } });
    return { done: t("conference.recorded") };
  });
}

/** @param {Conference} conference */
function activityCard({ activity, activity_id, held_on }) {
  if (!activity) return card({ title: t("conference.title") }, html`<p>${formatDay(held_on)}</p>`);
  const title = html`<a href=${addressOf(`/activities/${activity_id}`)}>${activity.title}</a>`;
  const about = [hoursOf(activity), placeOf(activity)].filter(Boolean).join(" · ");
  return card({ title: t("conference.title") }, rows([{ lead: dateBadge(activity.starts_at), title, about }]));
}

/** @param {(typeof LISTS)[number]} list */
function attendanceCard(list) {
  /** @type {Table<string>} */
  const table = new Table({
    label: t(`conference.list.${list}`),
    key: (code) => code,
    columns: [{ label: t("annual_plan.unit"), cell: unitName }],
    empty: empty(t(`conference.empty.${list}`)),
    // `selectAs` gives each row a tick box, so that absent units can be recorded as present.
    ...(list === "absent" && { selectAs: unitName }),
  });
  return (/** @type {Conference} */ conference) => {
    const startsAt = conference.activity?.starts_at ?? instantOf(conference.held_on);
    if (Date.parse(startsAt) > Date.now()) return card({}, empty(t("conference.not_begun")));
    const units = [...conference[list]].sort((a, b) => compareTexts(unitName(a), unitName(b)));
    const chosen = units.filter((code) => table.selected.has(code));
    const action = chosen.length
      ? html`<b>${t("conference.chosen", { count: chosen.length })}</b>
          ${button(t("conference.record"), () => recordPresence(conference, chosen), { variant: "primary" })}`
      : html`<span class="soft">${t("conference.tick")}</span>`;
    const bar = html`<div class="buttons list-actions ${chosen.length ? "chosen" : ""}">${action}</div>`;
    const entries = LISTS.map((name) => ({
      label: t(`conference.list.${name}`),
      address: addressWith({ list: name }),
      isCurrent: name === list,
      count: conference[name].length,
    }));
    const canTick = list === "absent" && units.length > 0;
    const menu = html`<div class="toolbar">${listMenu(t("conference.attendance"), entries)}</div>`;
    return card({}, html`${menu}${canTick ? bar : nothing}${table.view(units)}`);
  };
}

/** @type {Screen} */
export default function conferenceScreen(context) {
  const { unit, query } = context;
  const year = yearOf(context);
  const conference = load(() => getConference(unit, year));
  const attendance = attendanceCard(query.get("list") === "present" ? "present" : "absent");
  const isInvited = ["party", ...INVITED_KINDS].includes(unit.kind);
  /** @param {Conference | null} loaded */
  const view = (loaded) =>
    loaded ? html`${activityCard(loaded)}${isInvited ? attendance(loaded) : nothing}` : noConference(unit, year);
  return () => page({ title: t("place.calendar") }, html`${yearSteps(year)}${part(conference, view)}`);
}
