/** The wheel's activities in one year, each with its months and what the unit has made of it. */

/** @import { Unit } from "../frame/types.js" */
import { get, getAll } from "../api/client.js";
import { addressOf } from "../frame/address.js";
import { planMeeting } from "../meetings/meeting_form.js";
import { html, nothing } from "../parts/html.js";
import { button, empty, rows, tag } from "../parts/layout.js";
import { load, part } from "../parts/loading.js";
import { compareTexts, formatDate, formatDay, today } from "../texts/formats.js";
import { t } from "../texts/text.js";

/** @typedef {Campaign["EntryPlanned"]} Entry */

/**
 * Returns the unit's entries that touch the year, the earliest first.
 * @param {Unit} unit
 * @param {number} year
 */
async function getEntries(unit, year) {
  const touchesYear = (/** @type {string} */ first, /** @type {string} */ last) =>
    first <= `${year}-12-31` && last >= `${year}-01-01`;
  const wheels = (await getAll("/campaign/wheels", { query: { unit: unit.code } }))
    .filter((each) => each.published_at && touchesYear(each.starts_on, each.ends_on))
    .filter((each) => unit.kind !== "party" || each.unit === unit.code);
  // The unit that owns a wheel sees all of it, also the entries that are for the units below.
  const whole = wheels.map(({ id, unit: owner }) =>
    get("/campaign/wheels/{wheel_id}", {
      path: { wheel_id: id },
      query: owner === unit.code ? {} : { unit: unit.code },
    }),
  );
  return (await Promise.all(whole))
    .flatMap((each) => each.entries)
    .filter((entry) => touchesYear(entry.from, entry.to) && !entry.dropped && !entry.withdrawn_at)
    .sort((first, second) => compareTexts(first.from, second.from) || compareTexts(first.title, second.title));
}

/**
 * The year's twelve months, with those of the entry marked.
 * @param {Entry} entry
 * @param {number} year
 */
function months({ from, to }, year) {
  const period = `${formatDay(from)} – ${formatDay(to)}`;
  const cells = Array.from({ length: 12 }, (_, index) => {
    const month = `${year}-${String(index + 1).padStart(2, "0")}`;
    const isWithin = from.slice(0, 7) <= month && month <= to.slice(0, 7);
    return html`<span class="${isWithin ? "within" : ""} ${today().startsWith(month) ? "now" : ""}"
      >${formatDate(`${month}-15`, { month: "narrow" })}</span>`;
  });
  return html`<span class="months" role="img" aria-label=${period} title=${period}>${cells}</span>`;
}

/**
 * @param {Unit} unit
 * @param {number} year
 * @param {Entry} entry
 */
function row(unit, year, entry) {
  const { id, template_id, title, kind, from, to, held, planned } = entry;
  const canPlan = to >= today() && (entry.unit_kind ?? unit.kind) === unit.kind;
  const plan = () => planMeeting(unit, { entry_id: id, template_id, title, from, ...(kind && { kind }) });
  return {
    title,
    about: months(entry, year),
    end: html`
      ${held ? tag(t("plan.held", { count: held }), "success") : nothing}
      ${planned ? tag(t("plan.planned", { count: planned }), "info") : nothing}
      ${to < today() && !held && !planned ? tag(t("plan.not_held")) : nothing}
      ${canPlan ? button(t("plan.plan"), plan, { variant: held || planned ? "tertiary" : "secondary", about: title }) : nothing}`,
  };
}

/** @param {Entry} entry */
const timeOf = ({ from, to }) => (to < today() ? "earlier" : from > today() ? "later" : "now");

/**
 * Loads the wheel, and returns the function that draws it.
 * @param {Unit} unit
 * @param {number} year
 */
export function wheel(unit, year) {
  const entries = load(() => getEntries(unit, year));

  /** @param {Entry[]} all */
  function view(all) {
    if (!all.length) {
      const text = t(unit.kind === "district" ? "plan.for_branches" : "plan.no_wheel", { year });
      return empty(text, button(t("plan.to_meetings"), addressOf("/meetings")));
    }
    return /** @type {const} */ (["now", "later", "earlier"]).map((time) => {
      const list = all.filter((entry) => timeOf(entry) === time);
      if (!list.length) return nothing;
      return html`<h3 class="soft">${t(`plan.time.${time}`, { count: list.length })}</h3>
        ${rows(list.map((entry) => row(unit, year, entry)))}`;
    });
  }

  return () => part(entries, view);
}
