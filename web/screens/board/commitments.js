/**
 * `/roles/commitments`: the checklist on which a unit's board ticks off its commitments for one year.
 *
 * A commitment is something that the party requires of every unit at a level, such as every branch, either once or each
 * year. The organisation's configuration (`programme`) lists them. Each has:
 *
 * - `undertaking`: the text that says what to do, in each language.
 * - `fulfilled_on`: the day on which it was done, or null.
 * - `fulfilled_by`: a text that names the event which ticks it off automatically, such as "an activity that was held
 *   and open to all". It is null if the board must tick it off by hand.
 * - `about_targets`: whether it is about the targets for the unit's goals, such as how many members to recruit.
 */

/** @import { Screen } from "../../types.js" */
import { get, post } from "../../api/client.js";
import { targetsUrl } from "../../features/goals/target_links.js";
import { capitalise, formatDay, thisYear, today } from "../../texts/formats.js";
import { translate } from "../../texts/language.js";
import { programme } from "../../texts/programme.js";
import { html, nothing } from "../../ui/html.js";
import { icon } from "../../ui/icon.js";
import { bar, button, card, emptyState, itemList, page } from "../../ui/layout.js";
import { listMenu } from "../../ui/menus.js";
import { runMutation } from "../../ui/mutation.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { buildUrl, currentUrlWith } from "../../ui/url.js";
import { t } from "./texts/index.js";

/** @typedef {Membership["CommitmentResponse"]} Commitment */

// The years that the API accepts.
const FIRST_YEAR = 2000;
const LAST_YEAR = 2100;

/**
 * Records a commitment as done today, or voids the record if there is one.
 * @param {string} unit
 * @param {Commitment} commitment
 */
function toggleFulfilment(unit, { key, fulfilled_on }) {
  const request = { path: { code: unit, commitment: key }, body: { fulfilled_on: fulfilled_on ?? today() } };
  const fulfil = () => post("/membership/units/{code}/commitments/{commitment}", request);
  const reopen = () => post("/membership/units/{code}/commitments/{commitment}/void", request);
  return runMutation(async () => {
    if (fulfilled_on) {
      await reopen();
      return { successMessage: t("plan.reopened"), undo: fulfil };
    }
    await fulfil();
    return { successMessage: t("plan.fulfilled"), undo: reopen };
  });
}

/**
 * Returns a commitment's entry for `itemList`.
 * @param {string} unit
 * @param {number} year
 * @param {Commitment} commitment
 */
function commitmentEntry(unit, year, commitment) {
  const undertaking = capitalise(translate(commitment.undertaking));
  // The link leads to where targets are set, which is too late for a past year.
  const linksToTargets = commitment.about_targets && year >= thisYear();
  const title = linksToTargets ? html`<a href=${targetsUrl({ unit, year })}>${undertaking}</a>` : undertaking;
  const automaticEvent = translate(commitment.fulfilled_by);
  // Ticking records today's date, so it works only for this year. Reopening another year's could not be taken back.
  const canToggle = !automaticEvent && year === thisYear();
  const toggle = () => toggleFulfilment(unit, commitment);
  if (commitment.fulfilled_on) {
    return {
      leading: icon("check"),
      title,
      description: formatDay(commitment.fulfilled_on),
      trailing: canToggle && button(t("plan.reopen"), toggle, { variant: "tertiary", ariaContext: undertaking }),
    };
  }
  return {
    title,
    description: automaticEvent && t("plan.by_itself", { fact: automaticEvent }),
    trailing: canToggle && button(t("plan.fulfil"), toggle, { ariaContext: undertaking }),
  };
}

/**
 * @param {string} unit
 * @param {number} year
 * @returns {Promise<Commitment[]>}
 */
async function fetchCommitments(unit, year) {
  const { items } = await get("/membership/commitments", { query: { unit, year } });
  // The response also has the commitments of the units one level down. `own` marks those that apply to this unit.
  return items.filter((commitment) => commitment.own);
}

/** @param {Commitment[]} commitments */
function renderProgress(commitments) {
  const done = commitments.filter((commitment) => commitment.fulfilled_on).length;
  return html`<p>${t("plan.progress", { done, count: commitments.length })}</p>${bar(done / commitments.length)}`;
}

/**
 * Starts to load this year's commitments, and returns the function that renders their summary on another screen.
 * @param {string} unit
 */
export function createCommitmentsCard(unit) {
  const commitments = createResource(async () => (programme.has_commitments ? fetchCommitments(unit, thisYear()) : []));
  const actions = button(t("plan.see_commitments"), buildUrl("/roles/commitments"));
  const title = `${t("plan.commitments")} ${thisYear()}`;
  return () => {
    if (!commitments.error && !commitments.value?.length) return nothing;
    return card({ title, actions }, renderResource(commitments, renderProgress));
  };
}

/**
 * Returns the year in the URL, or the current year if the URL has no valid one.
 * @param {URLSearchParams} query
 */
function chosenYear(query) {
  const year = Number(query.get("year"));
  const isValid = Number.isInteger(year) && year >= FIRST_YEAR && year <= LAST_YEAR;
  return isValid ? year : thisYear();
}

/** @type {Screen} */
export default function commitmentsScreen({ session, unit: { code: unit }, query }) {
  const year = chosenYear(query);
  const commitments = createResource(() => fetchCommitments(unit, year));
  const yearLinks = [year + 1, year, year - 1].map((listedYear) => ({
    label: String(listedYear),
    href: currentUrlWith({ year: listedYear === thisYear() ? null : listedYear }),
    isCurrent: listedYear === year,
  }));
  // The board's screen is only for users who may appoint. Other users come here from the annual plan.
  const back = session.scopes.includes("membership:appoint")
    ? { label: t("place.board"), href: buildUrl("/roles") }
    : { label: t("plan.title"), href: buildUrl("/plan") };

  /**
   * @param {string} title
   * @param {Commitment[]} group
   */
  function renderGroup(title, group) {
    if (!group.length) return null;
    const entries = group.map((commitment) => commitmentEntry(unit, year, commitment));
    return html`<h2>${title}</h2>${itemList(entries)}`;
  }

  /** @param {Commitment[]} all */
  function renderChecklist(all) {
    if (!all.length) return emptyState(t("plan.no_commitments"));
    const fulfilled = all.filter((commitment) => commitment.fulfilled_on);
    const remaining = all.filter((commitment) => !commitment.fulfilled_on);
    return html`${renderProgress(all)} ${renderGroup(t("plan.left"), remaining)} ${renderGroup(t("plan.done"), fulfilled)}`;
  }

  return () => {
    const toolbar = html`<div class="toolbar">${listMenu(t("plan.commitments_year"), yearLinks)}</div>`;
    const checklist = card({}, renderResource(commitments, renderChecklist));
    return page({ title: t("plan.commitments"), back }, html`${toolbar}${checklist}`);
  };
}
