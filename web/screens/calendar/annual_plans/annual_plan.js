/**
 * Lists what the annual plans ask of a unit in one year, and how much of it the unit has planned or held.
 *
 * The party or a district owns an annual plan. Each entry of the plan asks the units below to hold an activity between
 * two days (`from`, `to`). An entry can be taken off the list in two ways:
 *
 * - The owner withdraws it for everybody (`withdrawn_at`). It is then not shown here.
 * - A unit below the owner decides not to hold it (`dropped`). It is then shown last, with a button that restores it.
 */

/** @import { Unit } from "../../../types.js" */
/** @import { Entry, AnnualPlan } from "./entries.js" */
import { get } from "../../../api/client.js";
import { planActivity } from "../../../features/activities/activity_form.js";
import { today } from "../../../texts/formats.js";
import { html, nothing } from "../../../ui/html.js";
import { button, emptyState, itemList, tag } from "../../../ui/layout.js";
import { createResource, renderResource } from "../../../ui/resource.js";
import { buildUrl } from "../../../ui/url.js";
import { t } from "../texts/index.js";
import { openEntry, setDropped } from "./adaptations.js";
import { byStart, getPublished, renderMonths, touchesYear } from "./entries.js";

/** @typedef {Entry & {annualPlan: AnnualPlan}} EntryWithPlan */

/**
 * Fetches an annual plan with its entries, as the unit sees it.
 * @param {Unit} unit
 * @param {AnnualPlan} annualPlan
 */
function fetchPlanAsSeenBy(unit, { id, unit: owner }) {
  // With `unit`, the server returns only the entries that apply to that unit, with its local changes. The owner asks
  // without it, to get all the entries as they were written.
  const query = owner === unit.code ? {} : { unit: unit.code };
  return get("/campaign/annual-plans/{plan_id}", { path: { plan_id: id }, query });
}

/**
 * Returns the unit's entries that touch the year, the earliest first.
 * @param {Unit} unit
 * @param {number} year
 * @returns {Promise<EntryWithPlan[]>}
 */
async function fetchEntries(unit, year) {
  const published = await getPublished(unit, year);
  const annualPlans = await Promise.all(published.map((annualPlan) => fetchPlanAsSeenBy(unit, annualPlan)));
  return annualPlans
    .flatMap((annualPlan) => annualPlan.entries.map((entry) => ({ ...entry, annualPlan })))
    .filter((entry) => touchesYear(entry.from, entry.to, year) && !entry.withdrawn_at)
    .sort(byStart);
}

/**
 * @param {Unit} unit
 * @param {number} year
 * @param {EntryWithPlan} entry
 */
function entryRow(unit, year, entry) {
  // A saved entry always has an id. Its type makes the id optional only because a request may leave it out.
  const { id = null, template_id, title, kind, from, to, held, planned } = entry;
  if (entry.dropped) {
    const restore = () => setDropped(unit, entry, false);
    return { title, trailing: button(t("annual_plan.restore"), restore, { variant: "tertiary", ariaContext: title }) };
  }
  // An entry without a `unit_kind` is for every level, such as both districts and branches.
  const isForThisLevel = (entry.unit_kind ?? unit.kind) === unit.kind;
  const canPlan = to >= today() && isForThisLevel;
  const plan = () => planActivity(unit, { entry_id: id, template_id, title, from, to, ...(kind && { kind }) });
  return {
    title: html`<button class="as-link" type="button" @click=${() => openEntry(unit, entry.annualPlan, entry)}>${title}</button>`,
    description: renderMonths(entry, year),
    trailing: html`
      ${held ? tag(t("plan.held", { count: held }), "success") : nothing}
      ${planned ? tag(t("plan.planned", { count: planned }), "info") : nothing}
      ${to < today() && !held && !planned ? tag(t("plan.not_held")) : nothing}
      ${canPlan ? button(t("plan.plan"), plan, { variant: held || planned ? "tertiary" : "secondary", ariaContext: title }) : nothing}`,
  };
}

/** @param {Entry} entry */
function groupOf({ from, to, dropped }) {
  if (dropped) return "dropped";
  if (to < today()) return "earlier";
  return from > today() ? "later" : "now";
}

/**
 * @param {Unit} unit
 * @param {number} year
 */
function renderNoEntries(unit, year) {
  if (unit.kind === "party") return emptyState(t("annual_plan.unpublished", { year }));
  const text = t(unit.kind === "district" ? "plan.for_branches" : "plan.no_annual_plan", { year });
  return emptyState(text, button(t("plan.to_activities"), buildUrl("/activities")));
}

/**
 * Loads the annual plan, and returns the function that renders it.
 * @param {Unit} unit
 * @param {number} year
 */
export function createAnnualPlanView(unit, year) {
  const entries = createResource(() => fetchEntries(unit, year));

  /** @param {EntryWithPlan[]} all */
  function renderEntries(all) {
    if (!all.length) return renderNoEntries(unit, year);
    return /** @type {const} */ (["now", "later", "earlier", "dropped"]).map((group) => {
      const list = all.filter((entry) => groupOf(entry) === group);
      if (!list.length) return nothing;
      return html`<h3 class="soft">${t(`plan.time.${group}`, { count: list.length })}</h3>
        ${itemList(list.map((entry) => entryRow(unit, year, entry)))}`;
    });
  }

  return () => renderResource(entries, renderEntries);
}
