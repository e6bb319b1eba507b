/** `/roles/commitments`: a unit's commitments in one year: those that are left, then those that are done. */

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

const FIRST_YEAR = 2000;
const LAST_YEAR = 2100;

/**
 * Records a commitment as done today, or takes back the record.
 * @param {string} unit
 * @param {Commitment} commitment
 */
function toggle(unit, { key, fulfilled_on }) {
  const options = { path: { code: unit, commitment: key }, body: { fulfilled_on: fulfilled_on ?? today() } };
  const fulfil = () => post("/membership/units/{code}/commitments/{commitment}", options);
  const takeBack = () => post("/membership/units/{code}/commitments/{commitment}/void", options);
  return runMutation(async () => {
    await (fulfilled_on ? takeBack() : fulfil());
    return fulfilled_on
      ? { successMessage: t("plan.reopened"), undo: fulfil }
      : { successMessage: t("plan.fulfilled"), undo: takeBack };
  });
}

/**
 * A commitment with `fulfilled_by` has no button, because that event, such as an open activity, fulfils it automatically.
 * @param {string} unit
 * @param {number} year
 * @param {Commitment} commitment
 */
function row(unit, year, commitment) {
  const undertaking = capitalise(translate(commitment.undertaking));
  const isLinked = commitment.about_targets && year >= thisYear();
  const title = isLinked ? html`<a href=${targetsUrl({ unit, year })}>${undertaking}</a>` : undertaking;
  const fulfilledBy = translate(commitment.fulfilled_by);
  const isManual = !fulfilledBy;
  const change = () => toggle(unit, commitment);
  if (commitment.fulfilled_on) {
    return {
      leading: icon("check"),
      title,
      description: formatDay(commitment.fulfilled_on),
      trailing: isManual && button(t("plan.reopen"), change, { variant: "tertiary", ariaContext: undertaking }),
    };
  }
  return {
    title,
    description: fulfilledBy && t("plan.by_itself", { fact: fulfilledBy }),
    trailing: isManual && year === thisYear() && button(t("plan.fulfil"), change, { ariaContext: undertaking }),
  };
}

/** @type {(unit: string, year: number) => Promise<Commitment[]>} */
const fetchOwn = async (unit, year) =>
  (await get("/membership/commitments", { query: { unit, year } })).items.filter((commitment) => commitment.own);

/** @param {Commitment[]} all */
function renderProgress(all) {
  const done = all.filter((commitment) => commitment.fulfilled_on).length;
  return html`<p>${t("plan.progress", { done, count: all.length })}</p>${bar(done / all.length)}`;
}

/**
 * Starts to load this year's commitments, and returns the function that sums them up.
 * @param {string} unit
 */
export function createCommitmentsCard(unit) {
  const own = createResource(async () => (programme.has_commitments ? fetchOwn(unit, thisYear()) : []));
  const actions = button(t("plan.see_commitments"), buildUrl("/roles/commitments"));
  const title = `${t("plan.commitments")} ${thisYear()}`;
  return () =>
    own.error || own.value?.length ? card({ title, actions }, renderResource(own, renderProgress)) : nothing;
}

/** @type {Screen} */
export default function commitments({ session, unit: { code: unit }, query }) {
  const asked = Number(query.get("year"));
  const year = Number.isInteger(asked) && asked >= FIRST_YEAR && asked <= LAST_YEAR ? asked : thisYear();
  const own = createResource(() => fetchOwn(unit, year));
  const years = [year + 1, year, year - 1].map((listedYear) => ({
    label: String(listedYear),
    href: currentUrlWith({ year: listedYear === thisYear() ? null : listedYear }),
    isCurrent: listedYear === year,
  }));
  const back = session.scopes.includes("membership:appoint")
    ? { label: t("place.board"), href: buildUrl("/roles") }
    : { label: t("plan.title"), href: buildUrl("/plan") };

  /**
   * @param {string} title
   * @param {Commitment[]} list
   */
  const renderGroup = (title, list) =>
    list.length ? html`<h2>${title}</h2>${itemList(list.map((commitment) => row(unit, year, commitment)))}` : null;

  /** @param {Commitment[]} all */
  function view(all) {
    if (!all.length) return emptyState(t("plan.no_commitments"));
    const done = all.filter((commitment) => commitment.fulfilled_on);
    const left = all.filter((commitment) => !commitment.fulfilled_on);
    return html`${renderProgress(all)} ${renderGroup(t("plan.left"), left)} ${renderGroup(t("plan.done"), done)}`;
  }

  return () =>
    page(
      { title: t("plan.commitments"), back },
      html`<div class="toolbar">${listMenu(t("plan.commitments_year"), years)}</div>${card({}, renderResource(own, view))}`,
    );
}
