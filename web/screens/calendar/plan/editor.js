/** `/plan/wheel`: head office writes a year's wheel, and publishes it. */

/** @import { Screen } from "../../../types.js" */
/** @import { Entry, Wheel } from "./entries.js" */
import { get, getAll, post } from "../../../api/client.js";
import { PARTY } from "../../../api/session.js";
import { html, nothing } from "../../../parts/html.js";
import { button, card, empty, rows, tag } from "../../../parts/layout.js";
import { load, part } from "../../../parts/loading.js";
import { askAndAct } from "../../../parts/notice.js";
import { t } from "../../../texts/app/index.js";
import { formatDay, thisYear } from "../../../texts/formats.js";
import { storedText } from "../../../texts/stored/index.js";
import { byStart, months, touchesYear } from "./entries.js";
import { addEntry, changeEntry, setWithdrawn } from "./entry_forms.js";
import { planPage, yearOf } from "./sections.js";

/** @typedef {Campaign["WheelWhole"]} Whole */

const MAX_YEARS_AHEAD = 4;

/** @param {Wheel} wheel */
const firstYearOf = (wheel) => Number(wheel.starts_on.slice(0, 4));

/**
 * Returns the party's wheels of a year, and the latest earlier one that can be copied.
 * @param {number} year
 */
async function getWheels(year) {
  const all = (await getAll("/campaign/wheels", { query: { unit: PARTY } })).filter(({ unit }) => unit === PARTY);
  const reads = all
    .filter((each) => touchesYear(each.starts_on, each.ends_on, year))
    .map(({ id = "" }) => get("/campaign/wheels/{wheel_id}", { path: { wheel_id: id }, query: {} }));
  const earlier = all.find((each) => firstYearOf(each) < year && firstYearOf(each) >= year - MAX_YEARS_AHEAD);
  return { wheels: await Promise.all(reads), earlier };
}

/**
 * @param {number} year
 * @param {Wheel} [earlier]
 */
function beginWheel(year, earlier) {
  // The id follows from the year, so that two people who begin at once make one wheel.
  const named = { id: `5a3e71c2-9d04-4b6f-8e15-00000000${year}`, title: `${storedText("wheel.title")} ${year}` };
  const title = t("wheel.begin_title", { year });
  const consequence = t("wheel.draft_about");
  return askAndAct({ title, consequence, action: t("wheel.begin"), isDestructive: false }, async () => {
    if (earlier) {
      const body = { ...named, years: year - firstYearOf(earlier) };
      await post("/campaign/wheels/{wheel_id}/next", { path: { wheel_id: earlier.id ?? "" }, body });
    } else {
      const term = { starts_on: `${year}-01-01`, ends_on: `${year}-12-31` };
      await post("/campaign/wheels", { body: { ...named, unit: PARTY, ...term } });
    }
    return { done: t("wheel.draft_made") };
  });
}

/** @param {Whole} wheel */
function publish({ id = "", title }) {
  const question = { title: t("wheel.publish_title", { title }), consequence: t("wheel.publish_about") };
  return askAndAct({ ...question, action: t("wheel.publish"), isDestructive: false }, async () => {
    await post("/campaign/wheels/{wheel_id}/publish", { path: { wheel_id: id }, body: {} });
    return { done: t("wheel.published") };
  });
}

/**
 * @param {number} year
 * @param {Wheel} [earlier]
 */
function noWheel(year, earlier) {
  if (year < thisYear() || year > thisYear() + MAX_YEARS_AHEAD) return card({}, empty(t("wheel.none", { year })));
  const copy =
    earlier &&
    button(t("wheel.copy", { title: earlier.title }), () => beginWheel(year, earlier), {
      variant: "primary",
      icon: "copy",
    });
  const blank = button(t("wheel.blank"), () => beginWheel(year), { variant: earlier ? "secondary" : "primary" });
  return card({}, empty(t("wheel.none", { year }), html`<div class="buttons">${copy}${blank}</div>`));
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
  const actions = html`${button(t("wheel.add"), () => addEntry(wheel, year), { icon: "plus", variant })}
    ${canPublish ? button(t("wheel.publish"), () => publish(wheel), { variant: "primary" }) : nothing}`;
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
  const year = yearOf(context);
  const loaded = load(() => getWheels(year));
  const view = () =>
    part(loaded, ({ wheels, earlier }) =>
      wheels.length ? wheels.map((wheel) => wheelCard(wheel, year)) : noWheel(year, earlier),
    );
  return () => planPage(context, "wheel", view());
}
