/** `/plan/wheel`: head office or a district writes a year's wheel, and publishes it. */

/** @import { Screen, Unit } from "../../../types.js" */
/** @import { Entry, Wheel } from "./entries.js" */
import { get, getAll, post } from "../../../api/client.js";
import { html, nothing } from "../../../parts/html.js";
import { button, card, deadEnd, empty, page, rows, tag } from "../../../parts/layout.js";
import { load, part } from "../../../parts/loading.js";
import { moreMenu } from "../../../parts/menus.js";
import { act, askAndAct } from "../../../parts/notice.js";
import { t } from "../../../texts/app/index.js";
import { formatDay, thisYear } from "../../../texts/formats.js";
import { storedText } from "../../../texts/stored/index.js";
import { byStart, canOwnWheel, months, touchesYear } from "./entries.js";
import { addEntry, changeEntry, setWithdrawn } from "./entry_forms.js";
import { addressInYear, yearOf, yearSteps } from "./years.js";

/** @typedef {Campaign["WheelWhole"]} Whole */

const MAX_YEARS_AHEAD = 4;

/** @param {Wheel} wheel */
const firstYearOf = (wheel) => Number(wheel.starts_on.slice(0, 4));

/**
 * Returns a unit's own wheels of a year, and the latest earlier one that can be copied.
 * @param {Unit} unit
 * @param {number} year
 */
async function getWheels({ code }, year) {
  const all = (await getAll("/campaign/wheels", { query: { unit: code } })).filter(({ unit }) => unit === code);
  const reads = all
    .filter((each) => touchesYear(each.starts_on, each.ends_on, year))
    .map(({ id = "" }) => get("/campaign/wheels/{wheel_id}", { path: { wheel_id: id }, query: {} }));
  const earlier = all.find((each) => firstYearOf(each) < year && firstYearOf(each) >= year - MAX_YEARS_AHEAD);
  return { wheels: await Promise.all(reads), earlier };
}

/**
 * The id follows from the unit and the year, so that two people who begin at once make one wheel.
 * @param {Unit} unit
 * @param {number} year
 */
async function idOf({ code }, year) {
  const hash = new DataView(await crypto.subtle.digest("SHA-256", new TextEncoder().encode(code)));
  return `5a3e71c2-9d04-4b6f-8e15-${hash.getUint32(0).toString(16).padStart(8, "0")}${year}`;
}

/**
 * @param {Unit} unit
 * @param {number} year
 * @param {Wheel} [earlier]
 */
function beginWheel(unit, year, earlier) {
  const name = `${storedText("wheel.title")} ${year}${unit.kind === "party" ? "" : `, ${unit.name}`}`;
  const title = t("wheel.begin_title", { year });
  const consequence = t("wheel.draft_about");
  return askAndAct({ title, consequence, action: t("wheel.begin"), isDestructive: false }, async () => {
    const named = { id: await idOf(unit, year), title: name };
    if (earlier) {
      const body = { ...named, years: year - firstYearOf(earlier) };
      await post("/campaign/wheels/{wheel_id}/next", { path: { wheel_id: earlier.id ?? "" }, body });
    } else {
      const term = { starts_on: `${year}-01-01`, ends_on: `${year}-12-31` };
      await post("/campaign/wheels", { body: { ...named, unit: unit.code, ...term } });
    }
    return { done: t("wheel.draft_made") };
  });
}

/** @param {Whole} wheel */
const postPublish = ({ id = "" }) => post("/campaign/wheels/{wheel_id}/publish", { path: { wheel_id: id }, body: {} });

/** @param {Whole} wheel */
const postUnpublish = ({ id = "" }) =>
  post("/campaign/wheels/{wheel_id}/unpublish", { path: { wheel_id: id }, body: {} });

/** @param {Whole} wheel */
const publish = (wheel) =>
  act(async () => {
    await postPublish(wheel);
    return { done: t("wheel.published"), undo: () => postUnpublish(wheel) };
  });

/** @param {Whole} wheel */
const unpublish = (wheel) =>
  act(async () => {
    await postUnpublish(wheel);
    return { done: t("wheel.draft_again"), undo: () => postPublish(wheel) };
  });

/**
 * @param {Unit} unit
 * @param {number} year
 * @param {Wheel} [earlier]
 */
function noWheel(unit, year, earlier) {
  if (year < thisYear() || year > thisYear() + MAX_YEARS_AHEAD) return card({}, empty(t("wheel.none", { year })));
  const copy =
    earlier &&
    button(t("wheel.copy", { title: earlier.title }), () => beginWheel(unit, year, earlier), {
      variant: "primary",
      icon: "copy",
    });
  const variant = earlier ? "secondary" : "primary";
  const blank = button(t("wheel.blank"), () => beginWheel(unit, year), { variant });
  const text = t(unit.kind === "party" ? "wheel.none" : "wheel.none_own", { year });
  return card({}, empty(text, html`<div class="buttons">${copy}${blank}</div>`));
}

/**
 * @param {Whole} wheel
 * @param {number} year
 * @param {Entry} entry
 */
function row(wheel, year, entry) {
  const look = /** @type {const} */ ({ variant: "tertiary", about: entry.title });
  if (entry.withdrawn_at)
    return { title: entry.title, end: button(t("wheel.restore"), () => setWithdrawn(entry, false), look) };
  return {
    title: entry.title,
    about: months(entry, year),
    end: html`${entry.unit_kind === "district" ? tag(t("wheel.for.district")) : nothing}
      ${button(t("meetings.change"), () => changeEntry(wheel, entry), look)}
      ${button(t("wheel.withdraw"), () => setWithdrawn(entry, true), look)}`,
  };
}

/**
 * @param {Whole} wheel
 * @param {number} year
 */
function wheelCard(wheel, year) {
  const entries = wheel.entries.filter((each) => touchesYear(each.from, each.to, year)).sort(byStart);
  const [active, withdrawn] = [entries.filter((each) => !each.withdrawn_at), entries.filter((e) => e.withdrawn_at)];
  const canPublish = !wheel.published_at && active.length > 0;
  const variant = canPublish ? "secondary" : "primary";
  const undo = wheel.published_at && button(t("wheel.unpublish"), () => unpublish(wheel), { isDestructive: true });
  const actions = html`${button(t("wheel.add"), () => addEntry(wheel, year), { icon: "plus", variant })}
    ${canPublish ? button(t("wheel.publish"), () => publish(wheel), { variant: "primary" }) : nothing}
    ${moreMenu([undo], wheel.title)}`;
  const status = wheel.published_at
    ? html`${tag(t("wheel.published_on", { day: formatDay(wheel.published_at) }), "success")} ${t("wheel.changes_show")}`
    : html`${tag(t("wheel.draft"), "warning")} ${t("wheel.draft_about")}`;
  /** @type {(title: string, list: Entry[]) => unknown} */
  const group = (title, list) =>
    list.length ? html`<h3 class="soft">${title}</h3>${rows(list.map((entry) => row(wheel, year, entry)))}` : nothing;
  return card(
    { title: wheel.title, actions },
    html`<p class="buttons soft">${status}</p>
      ${active.length ? group(t("wheel.entries", { count: active.length }), active) : empty(t("wheel.no_entries"))}
      ${group(t("wheel.withdrawn_entries", { count: withdrawn.length }), withdrawn)}`,
  );
}

/** @type {Screen} */
export default function editor(context) {
  const [{ unit }, year] = [context, yearOf(context)];
  const back = { label: t("plan.title"), address: addressInYear("/plan", year) };
  if (!canOwnWheel(unit)) return () => deadEnd(t("wheel.edit"), t("wheel.not_owner"), button(back.label, back.address));
  const loaded = load(() => getWheels(unit, year));
  const view = () =>
    part(loaded, ({ wheels, earlier }) =>
      wheels.length ? wheels.map((wheel) => wheelCard(wheel, year)) : noWheel(unit, year, earlier),
    );
  const title = t(unit.kind === "party" ? "wheel.edit" : "wheel.edit_own");
  return () => page({ title, back }, html`${yearSteps(year)}${view()}`);
}
