/** `/plan/edit`: head office or a district writes a year's annual plan, and publishes it. */

/** @import { Screen, Unit } from "../../../types.js" */
/** @import { Entry, AnnualPlan } from "./entries.js" */
import { get, getAll, post } from "../../../api/client.js";
import { formatDay, thisYear } from "../../../texts/formats.js";
import { storedText } from "../../../texts/stored/index.js";
import { html, nothing } from "../../../ui/html.js";
import { button, card, emptyState, itemList, messagePage, page, tag } from "../../../ui/layout.js";
import { moreMenu } from "../../../ui/menus.js";
import { confirmAndMutate, runMutation } from "../../../ui/mutation.js";
import { createResource, renderResource } from "../../../ui/resource.js";
import { t } from "../texts/index.js";
import { byStart, canOwnAnnualPlan, renderMonths, touchesYear } from "./entries.js";
import { addEntry, changeEntry, setWithdrawn } from "./entry_forms.js";
import { addressInYear, renderYearSteps, yearOf } from "./years.js";

/**
 * An annual plan with its entries.
 * @typedef {Campaign["AnnualPlanWhole"]} PlanWithEntries
 */

/** How far ahead of this year a plan can be begun, and how far ahead of its own year a plan can be copied. */
const MAX_YEARS_AHEAD = 4;

/** @param {AnnualPlan} annualPlan */
const firstYearOf = (annualPlan) => Number(annualPlan.starts_on.slice(0, 4));

/**
 * Returns a unit's own annual plans of a year, and the latest earlier one that can be copied.
 * @param {Unit} unit
 * @param {number} year
 */
async function fetchAnnualPlans({ code }, year) {
  const all = (await getAll("/campaign/annual-plans", { query: { unit: code } })).filter(({ unit }) => unit === code);
  const requests = all
    .filter((annualPlan) => touchesYear(annualPlan.starts_on, annualPlan.ends_on, year))
    .map(({ id = "" }) => get("/campaign/annual-plans/{plan_id}", { path: { plan_id: id }, query: {} }));
  // The server lists the latest plan first.
  const earlier = all.find(
    (annualPlan) => firstYearOf(annualPlan) < year && firstYearOf(annualPlan) >= year - MAX_YEARS_AHEAD,
  );
  return { annualPlans: await Promise.all(requests), earlier };
}

/**
 * The id follows from the unit and the year, so that two people who begin at once make one annual plan.
 * @param {Unit} unit
 * @param {number} year
 */
async function deriveAnnualPlanId({ code }, year) {
  // The last twelve digits of this UUID are eight from a hash of the unit's code, and four from the year.
  const hash = new DataView(await crypto.subtle.digest("SHA-256", new TextEncoder().encode(code)));
  return `5a3e71c2-9d04-4b6f-8e15-${hash.getUint32(0).toString(16).padStart(8, "0")}${year}`;
}

/**
 * @param {Unit} unit
 * @param {number} year
 * @param {AnnualPlan} [earlier]
 */
function beginAnnualPlan(unit, year, earlier) {
  const name = `${storedText("annual_plan.title")} ${year}${unit.kind === "party" ? "" : `, ${unit.name}`}`;
  const title = t("annual_plan.begin_title", { year });
  const message = t("annual_plan.draft_about");
  return confirmAndMutate({ title, message, confirmLabel: t("annual_plan.begin"), isDestructive: false }, async () => {
    const named = { id: await deriveAnnualPlanId(unit, year), title: name };
    if (earlier) {
      const body = { ...named, years: year - firstYearOf(earlier) };
      await post("/campaign/annual-plans/{plan_id}/next", { path: { plan_id: earlier.id ?? "" }, body });
    } else {
      const term = { starts_on: `${year}-01-01`, ends_on: `${year}-12-31` };
      await post("/campaign/annual-plans", { body: { ...named, unit: unit.code, ...term } });
    }
    return { successMessage: t("annual_plan.draft_made") };
  });
}

/**
 * A plan that the page has as published gets its earlier day of publication back.
 * @param {PlanWithEntries} annualPlan
 */
const postPublish = ({ id = "", published_at }) =>
  post("/campaign/annual-plans/{plan_id}/publish", { path: { plan_id: id }, body: { published_at } });

/** @param {PlanWithEntries} annualPlan */
const postUnpublish = ({ id = "" }) =>
  post("/campaign/annual-plans/{plan_id}/unpublish", { path: { plan_id: id }, body: {} });

/** @param {PlanWithEntries} annualPlan */
const publish = (annualPlan) =>
  runMutation(async () => {
    await postPublish(annualPlan);
    return { successMessage: t("annual_plan.published"), undo: () => postUnpublish(annualPlan) };
  });

/** @param {PlanWithEntries} annualPlan */
const unpublish = (annualPlan) =>
  runMutation(async () => {
    await postUnpublish(annualPlan);
    return { successMessage: t("annual_plan.draft_again"), undo: () => postPublish(annualPlan) };
  });

/**
 * @param {Unit} unit
 * @param {number} year
 * @param {AnnualPlan} [earlier]
 */
function renderNoAnnualPlan(unit, year, earlier) {
  if (year < thisYear() || year > thisYear() + MAX_YEARS_AHEAD)
    return card({}, emptyState(t("annual_plan.none", { year })));
  const copy =
    earlier &&
    button(t("annual_plan.copy", { title: earlier.title }), () => beginAnnualPlan(unit, year, earlier), {
      variant: "primary",
      icon: "copy",
    });
  const variant = earlier ? "secondary" : "primary";
  const blank = button(t("annual_plan.blank"), () => beginAnnualPlan(unit, year), { variant });
  const text = t(unit.kind === "party" ? "annual_plan.none" : "annual_plan.none_own", { year });
  return card({}, emptyState(text, html`<div class="buttons">${copy}${blank}</div>`));
}

/**
 * @param {PlanWithEntries} annualPlan
 * @param {number} year
 * @param {Entry} entry
 */
function row(annualPlan, year, entry) {
  const options = /** @type {const} */ ({ variant: "tertiary", ariaContext: entry.title });
  if (entry.withdrawn_at)
    return {
      title: entry.title,
      trailing: button(t("annual_plan.restore"), () => setWithdrawn(entry, false), options),
    };
  return {
    title: entry.title,
    description: renderMonths(entry, year),
    trailing: html`${entry.unit_kind === "district" ? tag(t("annual_plan.for.district")) : nothing}
      ${button(t("activities.change"), () => changeEntry(annualPlan, entry), options)}
      ${button(t("annual_plan.withdraw"), () => setWithdrawn(entry, true), options)}`,
  };
}

/**
 * @param {PlanWithEntries} annualPlan
 * @param {number} year
 */
function renderAnnualPlanCard(annualPlan, year) {
  const entries = annualPlan.entries.filter((entry) => touchesYear(entry.from, entry.to, year)).sort(byStart);
  const active = entries.filter((entry) => !entry.withdrawn_at);
  const withdrawn = entries.filter((entry) => entry.withdrawn_at);
  const canPublish = !annualPlan.published_at && active.length > 0;
  const variant = canPublish ? "secondary" : "primary";
  const unpublishButton =
    annualPlan.published_at && button(t("annual_plan.unpublish"), () => unpublish(annualPlan), { isDestructive: true });
  const actions = html`${button(t("annual_plan.add"), () => addEntry(annualPlan, year), { icon: "plus", variant })}
    ${canPublish ? button(t("annual_plan.publish"), () => publish(annualPlan), { variant: "primary" }) : nothing}
    ${moreMenu([unpublishButton], annualPlan.title)}`;
  const status = annualPlan.published_at
    ? html`${tag(t("annual_plan.published_on", { day: formatDay(annualPlan.published_at) }), "success")} ${t("annual_plan.changes_show")}`
    : html`${tag(t("annual_plan.draft"), "warning")} ${t("annual_plan.draft_about")}`;
  /** @type {(title: string, list: Entry[]) => unknown} */
  const renderGroup = (title, list) =>
    list.length
      ? html`<h3 class="soft">${title}</h3>${itemList(list.map((entry) => row(annualPlan, year, entry)))}`
      : nothing;
  return card(
    { title: annualPlan.title, actions },
    html`<p class="buttons soft">${status}</p>
      ${active.length ? renderGroup(t("annual_plan.entries", { count: active.length }), active) : emptyState(t("annual_plan.no_entries"))}
      ${renderGroup(t("annual_plan.withdrawn_entries", { count: withdrawn.length }), withdrawn)}`,
  );
}

/** @type {Screen} */
export default function editor(context) {
  const { unit } = context;
  const year = yearOf(context);
  const back = { label: t("plan.title"), href: addressInYear("/plan", year) };
  if (!canOwnAnnualPlan(unit))
    return () => messagePage(t("annual_plan.edit"), t("annual_plan.not_owner"), button(back.label, back.href));
  const loaded = createResource(() => fetchAnnualPlans(unit, year));
  const renderContent = () =>
    renderResource(loaded, ({ annualPlans, earlier }) =>
      annualPlans.length
        ? annualPlans.map((annualPlan) => renderAnnualPlanCard(annualPlan, year))
        : renderNoAnnualPlan(unit, year, earlier),
    );
  const title = t(unit.kind === "party" ? "annual_plan.edit" : "annual_plan.edit_own");
  return () => page({ title, back }, html`${renderYearSteps(year)}${renderContent()}`);
}
