/** `/plan/conference`: the year's conference, and which units took part. */

/** @import { Screen, Unit } from "../../../types.js" */
import { get, getAll, post } from "../../../api/client.js";
import { hasErrorCode } from "../../../api/requests.js";
import { pinned } from "../../../api/token.js";
import { planActivity } from "../../../features/activities/activity_form.js";
import { kindWith, venueOf } from "../../../features/activities/details.js";
import { hoursOf } from "../../../features/activities/times.js";
import { compareTexts, formatDay, instantOf, thisYear, today } from "../../../texts/formats.js";
import { programme } from "../../../texts/programme.js";
import { html, nothing } from "../../../ui/html.js";
import { button, card, dateBadge, emptyState, itemList, page } from "../../../ui/layout.js";
import { listMenu } from "../../../ui/menus.js";
import { confirmAndMutate } from "../../../ui/mutation.js";
import { createResource, renderResource } from "../../../ui/resource.js";
import { Table } from "../../../ui/table.js";
import { cacheNames, unitName } from "../../../ui/unit_name.js";
import { buildUrl, currentUrlWith } from "../../../ui/url.js";
import { t } from "../texts/index.js";
import { renderYearSteps, yearOf } from "./years.js";

/** @typedef {Campaign["ConferenceResponse"] & {activity: Campaign["ActivityResponse"] | null}} Conference */

const LISTS = /** @type {const} */ (["absent", "present"]);
const INVITED_KINDS = /** @type {const} */ (["district", "branch"]);

/**
 * Caches the units' names for `unitName`, which loads them one by one if this fails.
 * @param {(typeof INVITED_KINDS)[number]} kind
 */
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
    // Only head office may read an activity that is held or is not open, so other users do without it.
    const activity = await get("/campaign/activities/{activity_id}", { path }).catch((error) => {
      if (hasErrorCode(error, "forbidden")) return null;
      throw error;
    });
    return { ...conference, activity };
  } catch (error) {
    if (hasErrorCode(error, "not_found")) return null;
    throw error;
  }
}

/**
 * @param {Unit} unit
 * @param {number} year
 */
function renderNoConference(unit, year) {
  if (unit.kind !== "party" || year < thisYear()) return card({}, emptyState(t("conference.none", { year })));
  const hours = { starts_at: instantOf(today(), "09:00"), ends_at: instantOf(today(), "17:00"), all_day: false };
  const kind = kindWith("conference") ?? "";
  const preset = {
    kind,
    title: `${programme.activity_kinds[kind]?.name[programme.languages[0]]} ${year}`,
    from: `${year}-01-01`,
    to: `${year}-12-31`,
  };
  const plan = () => planActivity(unit, preset, hours);
  return card(
    {},
    emptyState(t("conference.none", { year }), button(t("conference.plan"), plan, { variant: "primary" })),
  );
}

/**
 * @param {Conference} conference
 * @param {string[]} units
 */
function recordPresence({ activity_id, status }, units) {
  const count = units.length;
  const names = units.slice(0, 10).map(unitName).join(", ") + (count > 10 ? " …" : "");
  const marksAsHeld = status === "planned" && pinned?.unit === programme.root;
  const question = {
    title: t("conference.record_title", { count }),
    message: `${t("conference.record_about", { names })} ${marksAsHeld ? t("conference.marks_held") : ""}`,
  };
  return confirmAndMutate({ ...question, confirmLabel: t("conference.record"), isDestructive: false }, async () => {
    await post("/campaign/conferences/{activity_id}/attendance", { path: { activity_id }, body: { units } });
    return { successMessage: t("conference.recorded") };
  });
}

/** @param {Conference} conference */
function renderActivityCard({ activity, activity_id, held_on }) {
  if (!activity) return card({ title: t("conference.title") }, html`<p>${formatDay(held_on)}</p>`);
  const title = html`<a href=${buildUrl(`/activities/${activity_id}`)}>${activity.title}</a>`;
  const description = [hoursOf(activity), venueOf(activity)].filter(Boolean).join(" · ");
  return card(
    { title: t("conference.title") },
    itemList([{ leading: dateBadge(activity.starts_at), title, description }]),
  );
}

/** @param {(typeof LISTS)[number]} list */
function createAttendanceCard(list) {
  /** @type {Table<string>} */
  const table = new Table({
    label: t(`conference.list.${list}`),
    key: (code) => code,
    columns: [{ label: t("annual_plan.unit"), cell: unitName }],
    empty: emptyState(t(`conference.empty.${list}`)),
    // `checkboxLabel` gives each row a checkbox, so that absent units can be recorded as present.
    ...(list === "absent" && { checkboxLabel: unitName }),
  });
  return (/** @type {Conference} */ conference) => {
    const startsAt = conference.activity?.starts_at ?? instantOf(conference.held_on);
    if (Date.parse(startsAt) > Date.now()) return card({}, emptyState(t("conference.not_begun")));
    const units = [...conference[list]].sort((a, b) => compareTexts(unitName(a), unitName(b)));
    const chosen = units.filter((code) => table.selected.has(code));
    const action = chosen.length
      ? html`<b>${t("conference.chosen", { count: chosen.length })}</b>
          ${button(t("conference.record"), () => recordPresence(conference, chosen), { variant: "primary" })}`
      : html`<span class="soft">${t("conference.tick")}</span>`;
    const bar = html`<div class="buttons list-actions ${chosen.length ? "chosen" : ""}">${action}</div>`;
    const entries = LISTS.map((name) => ({
      label: t(`conference.list.${name}`),
      href: currentUrlWith({ list: name }),
      isCurrent: name === list,
      count: conference[name].length,
    }));
    const canTick = list === "absent" && units.length > 0;
    const menu = html`<div class="toolbar">${listMenu(t("conference.attendance"), entries)}</div>`;
    return card({}, html`${menu}${canTick ? bar : nothing}${table.render(units)}`);
  };
}

/** @type {Screen} */
export default function conferenceScreen(context) {
  const { unit, query } = context;
  const year = yearOf(context);
  const conference = createResource(() => getConference(unit, year));
  const renderAttendance = createAttendanceCard(query.get("list") === "present" ? "present" : "absent");
  const isInvited = ["party", ...INVITED_KINDS].includes(unit.kind);
  /** @param {Conference | null} loaded */
  const renderConference = (loaded) =>
    loaded
      ? html`${renderActivityCard(loaded)}${isInvited ? renderAttendance(loaded) : nothing}`
      : renderNoConference(unit, year);
  return () =>
    page({ title: t("place.calendar") }, html`${renderYearSteps(year)}${renderResource(conference, renderConference)}`);
}
