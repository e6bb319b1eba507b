/** A unit's commitments in one year: those that are left, then those that are done. */

import { get, post } from "../../../api/client.js";
import { html } from "../../../parts/html.js";
import { icon } from "../../../parts/icon.js";
import { bar, button, empty, rows } from "../../../parts/layout.js";
import { load, part } from "../../../parts/loading.js";
import { act } from "../../../parts/notice.js";
import { targetsAddress } from "../../../subjects/goals/target_links.js";
import { t } from "../../../texts/app/index.js";
import { capitalise, formatDay, thisYear, today } from "../../../texts/formats.js";
import { translate } from "../../../texts/language.js";

/** @typedef {Membership["CommitmentResponse"]} Commitment */

/**
 * Records a commitment as done today, or takes back the record.
 * @param {string} unit
 * @param {Commitment} commitment
 */
function toggle(unit, { key, fulfilled_on }) {
  const options = { path: { code: unit, commitment: key }, body: { fulfilled_on: fulfilled_on ?? today() } };
  const fulfil = () => post("/membership/units/{code}/commitments/{commitment}", options);
  const takeBack = () => post("/membership/units/{code}/commitments/{commitment}/void", options);
  return act(async () => {
    await (fulfilled_on ? takeBack() : fulfil());
    return fulfilled_on ? { done: t("plan.reopened"), undo: fulfil } : { done: t("plan.fulfilled"), undo: takeBack };
  });
}

/**
 * @param {string} unit
 * @param {number} year
 * @param {Commitment} commitment
 */
function row(unit, year, commitment) {
  const about = capitalise(translate(commitment.undertaking));
  const isLinked = commitment.about_targets && year >= thisYear();
  const title = isLinked ? html`<a href=${targetsAddress({ unit, year })}>${about}</a>` : about;
  const fact = translate(commitment.fulfilled_by);
  const change = () => toggle(unit, commitment);
  if (commitment.fulfilled_on) {
    return {
      lead: icon("check"),
      title,
      about: formatDay(commitment.fulfilled_on),
      end: !fact && button(t("plan.reopen"), change, { variant: "tertiary", about }),
    };
  }
  return {
    title,
    about: fact && t("plan.by_itself", { fact }),
    end: !fact && year === thisYear() && button(t("plan.fulfil"), change, { about }),
  };
}

/**
 * Loads the commitments, and returns the function that draws them.
 * @param {string} unit
 * @param {number} year
 */
export function commitmentList(unit, year) {
  const commitments = load(async () => {
    const { items } = await get("/membership/commitments", { query: { unit, year } });
    return items.filter((each) => each.own);
  });

  /**
   * @param {string} title
   * @param {Commitment[]} list
   */
  const group = (title, list) =>
    list.length ? html`<h3 class="soft">${title}</h3>${rows(list.map((each) => row(unit, year, each)))}` : null;

  /** @param {Commitment[]} all */
  function view(all) {
    if (!all.length) return empty(t("plan.no_commitments"));
    const done = all.filter((each) => each.fulfilled_on);
    const left = all.filter((each) => !each.fulfilled_on);
    return html`
      <p>${t("plan.progress", { done: done.length, count: all.length })}</p>
      ${bar(done.length / all.length)} ${group(t("plan.left"), left)} ${group(t("plan.done"), done)}`;
  }

  return () => part(commitments, view);
}
