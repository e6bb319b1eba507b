/**
 * One wave of the member panel, which is one run of the party's anonymous survey. The officer draws a sample of members to
 * invite, follows how many have answered, and reads the result.
 *
 * A wave gets its result in three steps:
 *
 * 1. It stops taking answers, because its last day (`closes_on`) has passed or an officer closes it. Its status is now "closed".
 * 2. The membership service sets `closed_on`, and publishes the answers. That happens at once if an officer closes the
 *    wave, and otherwise when a job next runs.
 * 3. The metrics service counts the answers as they arrive. A question's result is its `share` of positive answers, which
 *    is null if the unit has too few answers to keep them anonymous.
 */

/** @import { Screen, Unit } from "../../types.js" */
/** @import { Wave } from "./panel.js" */
import { get, post } from "../../api/client.js";
import { limits } from "../../api/limits/membership.js";
import { nameOfUnit } from "../../features/consultations/views.js";
import { describeChange, formatValue, goalUrl } from "../../features/goals/goal_card.js";
import { poll } from "../../features/goals/live_scoreboard.js";
import { formatDay, formatNumber, formatPercent } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";
import { openFormDialog } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { bar, button, card, descriptionList, page } from "../../ui/layout.js";
import { confirmAndMutate } from "../../ui/mutation.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { buildUrl } from "../../ui/url.js";
import { statusOf } from "./panel.js";
import { renderConsultationStatusTag } from "./status.js";
import { t } from "./texts/index.js";

const REFRESH_MS = 3000;
/** A wave with fewer answers gets no result. */
const MIN_ANSWERS = 10;
const USUAL_DRAW_SIZE = 2000;

/** Each question's name in the survey, and the name of its result in metrics. */
const QUESTIONS = /** @type {const} */ ([
  ["participated", "local_participation"],
  ["rewarding", "rewarding_conversation"],
  ["voice_matters", "voice_matters"],
  ["influence_local", "influence_local"],
  ["influence_regional", "influence_regional"],
  ["influence_national", "influence_national"],
]);

/**
 * Returns each question's result, which is undefined until it is counted.
 * @param {string} id
 * @param {string} [unitCode] The whole party if it is left out.
 */
async function fetchResults(id, unitCode) {
  const { items } = await get("/metrics/panel-results", { query: { unit: unitCode } });
  return QUESTIONS.map(([question, measure]) => {
    const result = items.find(({ key }) => key === measure)?.waves.find((wave) => wave.wave_id === id);
    // Undefined if the programme has no goal for this question.
    const goalKey = Object.keys(programme.goals).find((key) => programme.goals[key]?.counts === `panel.${measure}`);
    return { question, goalKey, result };
  });
}

/** @typedef {Awaited<ReturnType<typeof fetchResults>>} Results */

/**
 * Returns the unit's results so far, and how many of the whole wave's answers have been counted.
 * @param {string} id
 * @param {Unit} unit
 */
async function fetchCount(id, unit) {
  // The party's results are fetched first, so that a district's are at least as complete.
  const ofParty = await fetchResults(id);
  const results = unit.kind === "party" ? ofParty : await fetchResults(id, unit.code);
  // Everyone answers the question about taking part.
  const countedAnswers = ofParty.find(({ question }) => question === "participated")?.result?.answers ?? 0;
  return { results, countedAnswers };
}

/**
 * Whether all of a closed wave's answers are counted. Until then, its shares can still change.
 * @param {Wave} wave
 * @param {{countedAnswers: number}} count
 */
const isCounted = (wave, count) => count.countedAnswers >= wave.answered;

/** @param {Wave} wave */
function drawSample({ id }) {
  const size = { ...limits.InvitationsRequest.size, type: "number", value: USUAL_DRAW_SIZE };
  return openFormDialog({
    title: t("panel.draw"),
    submitLabel: t("panel.draw"),
    fields: (fields) => html`
      ${fields.input("size", t("panel.size"), { ...size, hint: t("panel.size_hint"), errorMessage: t("panel.size_invalid") })}
      <p class="soft">${t("panel.draw_about")}</p>`,
    save: async (values) => {
      // The seed only identifies the draw, so it is made from the form's id.
      const seed = Number.parseInt(values.randomId.slice(0, 8), 16);
      const body = { seed, size: values.number("size") };
      const drawn = await post("/membership/panel/waves/{wave_id}/invitations", { path: { wave_id: id }, body });
      return {
        successMessage: t(drawn.invited < body.size ? "panel.drawn_few" : "panel.drawn", { count: drawn.invited }),
      };
    },
  });
}

/** @param {Wave} wave */
function closeWave({ id, answered }) {
  const title = t("panel.close");
  const message = t(answered < MIN_ANSWERS ? "panel.close_few" : "panel.close_about");
  return confirmAndMutate({ title, message, confirmLabel: title }, async () => {
    const closed = await post("/membership/panel/waves/{wave_id}/close", { path: { wave_id: id }, body: {} });
    return { successMessage: t("panel.closed", { count: closed.answered }) };
  });
}

/** @param {Wave} wave */
function actionsOf(wave) {
  if (statusOf(wave) === "closed") return {};
  const options = /** @type {const} */ ({ variant: wave.invited ? "secondary" : "primary", icon: "mail" });
  return {
    actions: button(t(wave.invited ? "panel.draw_more" : "panel.draw"), () => drawSample(wave), options),
    menuItems: [button(t("panel.close"), () => closeWave(wave))],
  };
}

/** @param {Wave} wave */
function renderTurnoutCard(wave) {
  const { invited, answered, opens_on, closes_on, closed_on } = wave;
  const status = statusOf(wave);
  const share = answered / (invited || 1);
  const turnout = html`<p class="turnout"><b>${formatNumber(answered)}</b> ${t("consultations.have_answered")}</p>
    ${invited ? html`${bar(share)}<p class="soft">${t("panel.share", { share: formatPercent(share), count: invited })}</p>` : nothing}`;
  return card(
    { title: t("consultations.turnout_share"), actions: renderConsultationStatusTag({ status }) },
    html`${invited || status === "closed" ? turnout : html`<p>${t("panel.nobody")}</p>`}
      ${descriptionList([
        [t("panel.opens_on"), formatDay(opens_on)],
        [t("consultations.last_day"), formatDay(closes_on)],
        [t("panel.closed_on"), closed_on && formatDay(closed_on)],
      ])}`,
  );
}

/** @param {string} why */
const renderQuestionsCard = (why) =>
  card(
    { title: t("panel.questions") },
    html`<p class="soft">${why}</p>
      <ul class="results">${QUESTIONS.map(([question]) => html`<li>${t(`answer.panel.${question}`)}</li>`)}</ul>`,
  );

/** @type {(entry: Results[number], unit: Unit) => unknown} */
function renderResultEntry({ question, goalKey, result }, unit) {
  const text = t(`answer.panel.${question}`);
  if (!result || result.share === null)
    return html`<li><span>${text}</span><b>–</b><small class="soft">${t("goals.too_few_answers")}</small></li>`;
  const format = (/** @type {number | null} */ share) => formatValue({ kind: "panel" }, share);
  const url = goalUrl({ unit: unit.code, year: Number(result.closed_on.slice(0, 4)) }, goalKey);
  const title = goalKey ? html`<a href=${url}>${text}</a>` : html`<span>${text}</span>`;
  const details = [`${t("goals.interval")} ${format(result.low)}–${format(result.high)}`, describeChange(result)];
  return html`<li>${title}<b class="nowrap">${format(result.share)}</b>${bar(result.share)}
    <small class="soft">${details.filter(Boolean).join(" · ")}</small></li>`;
}

/** @type {(results: Results, unit: Unit) => unknown} */
function renderResultCard(results, unit) {
  return card(
    { title: t("panel.result", { unit: nameOfUnit(unit.code, unit.name) }) },
    html`<p class="soft">${t("panel.result_about")}</p>
      <ul class="results">${results.map((entry) => renderResultEntry(entry, unit))}</ul>`,
  );
}

/** @type {Screen} */
export default function waveScreen({ path: { id = "" }, unit: chosen, session }) {
  // Only the party and the districts have results.
  const unit = chosen.kind === "district" ? chosen : session.unit;
  const wave = createResource(() => get("/membership/panel/waves/{wave_id}", { path: { wave_id: id } }));
  const count = createResource(() => fetchCount(id, unit));
  // Follow the turnout until the answers are published, and then wait for them to be counted.
  poll(async () => {
    if (!wave.value) return;
    if (!wave.value.closed_on) await wave.refetch();
    else if (wave.value.answered >= MIN_ANSWERS && count.value && !isCounted(wave.value, count.value))
      await count.refetch();
  }, REFRESH_MS);

  /** @param {Wave} value */
  function renderOutcome(value) {
    if (statusOf(value) !== "closed") return renderQuestionsCard(t("panel.secret"));
    if (value.answered < MIN_ANSWERS) return renderQuestionsCard(t("panel.few"));
    return renderResource(count, (loaded) =>
      isCounted(value, loaded) ? renderResultCard(loaded.results, unit) : renderQuestionsCard(t("panel.counting")),
    );
  }
  return () => {
    const tabTitle = t("panel.title");
    const back = { label: tabTitle, href: buildUrl("/consultations/panel") };
    return page(
      { title: wave.value?.name ?? tabTitle, tabTitle, back, ...(wave.value && actionsOf(wave.value)) },
      renderResource(
        wave,
        (value) => html`<div class="columns wide wave">${renderTurnoutCard(value)}${renderOutcome(value)}</div>`,
      ),
    );
  };
}
