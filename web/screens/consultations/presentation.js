/** A result on a meeting's screen: what unites, then the three most divisive statements as questions to discuss. */

/** @import { Content, Screen } from "../../types.js" */
import { get } from "../../api/client.js";
import {
  arrangeResult,
  renderAgreementList,
  renderBoardAnswer,
  renderSharesWithLegend,
  renderTooFew,
  verdictText,
  verdictTitle,
} from "../../features/consultations/result.js";
import { nameOfUnit, renderResultBars } from "../../features/consultations/views.js";
import { cover } from "../../ui/cover.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, messagePage, page } from "../../ui/layout.js";
import { rerender } from "../../ui/render.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { buildUrl, currentUrlWith } from "../../ui/url.js";
import { t } from "./texts/index.js";

/** @typedef {Campaign["ResultsResponse"] & {askerName: string}} Results */
/** @typedef {{above: string, title: string, content: Content}} Slide */

const STATEMENTS_SHOWN = 3;
/**
 * A presenter's remote control sends the page keys.
 * @type {Record<string, number>}
 */
const STEP_BY_KEY = { ArrowLeft: -1, PageUp: -1, ArrowRight: 1, PageDown: 1 };

/** @type {(id: string) => Promise<Results>} */
async function fetchResults(id) {
  const path = { consultation_id: id };
  const results = await get("/campaign/consultations/{consultation_id}/results", { path });
  return { ...results, askerName: nameOfUnit(results.unit, results.name) };
}

/** @type {(results: Results) => Slide[]} */
function slidesOf(results) {
  const { question: title, options, counts, answers, statement_result, board_answer } = results;
  const above = `${nameOfUnit(results.unit, results.name)} · ${t("answer.what_we_said", { count: answers ?? 0 })}`;
  const slide = (/** @type {Content} */ content) => ({ above, title, content });
  const caveat = html`<p class="soft">${t("result.self_selected")}</p>`;
  const reply = board_answer ? [slide(renderBoardAnswer(results, results.askerName))] : [];
  if (!statement_result) return [slide([card({}, renderResultBars(options, counts, answers)), caveat]), ...reply];
  const result = arrangeResult({ ...results, statement_result });
  if (!result.hasShares) return [slide(renderTooFew()), ...reply];
  const renderSection = (/** @type {"uniting" | "dividing"} */ name, /** @type {Content} */ content) =>
    card({ title: verdictTitle(name, result) }, html`<p class="soft">${verdictText(name, result)}</p>${content}`);
  const uniting = result.uniting.length ? renderAgreementList(result.uniting.slice(0, STATEMENTS_SHOWN)) : nothing;
  const mostDivisive = result.dividing.slice(0, STATEMENTS_SHOWN);
  const questions = mostDivisive.map((row, index) => ({
    above: t("presentation.question", { number: index + 1, count: mostDivisive.length }),
    title: row.text,
    content: html`${card({}, html`<div class="columns wide">${renderSharesWithLegend(row, result)}</div>`)}
      ${card({ title: t("presentation.discuss") }, html`<p>${t("presentation.prompts")}</p>`)}`,
  }));
  const dividing = questions.length ? questions : [slide(renderSection("dividing", nothing))];
  return [slide([renderSection("uniting", uniting), caveat]), ...dividing, ...reply];
}

/** @type {Screen} */
export default function presentation({ path: { id = "" }, query }) {
  const results = createResource(() => fetchResults(id));
  const close = button(t("action.close"), buildUrl(`/consultations/${id}`), { icon: "x", variant: "tertiary" });
  let wanted = Math.trunc(Number(query.get("slide"))) || 1;
  /**
   * Returns the number of the slide to show, which is `wanted` if there is such a slide.
   * @param {Slide[]} slides
   */
  const slideNumberIn = (slides) => Math.max(1, Math.min(wanted, slides.length));

  /** @param {number} step */
  function move(step) {
    const slides = results.value ? slidesOf(results.value) : [];
    wanted = slideNumberIn(slides) + step;
    history.replaceState(null, "", currentUrlWith({ slide: slideNumberIn(slides) }));
    rerender();
  }
  addEventListener("keydown", ({ key, altKey, metaKey }) => {
    if (key in STEP_BY_KEY && !altKey && !metaKey) move(STEP_BY_KEY[key] ?? 0);
  });

  /** @param {Results} value */
  function renderPresentation(value) {
    if (value.status !== "closed" || !value.is_final) return messagePage(t("presentation.too_early"), null, close);
    const slides = slidesOf(value);
    const number = slideNumberIn(slides);
    const { above, title, content } = slides[number - 1] ?? {};
    const options = { isIconOnly: true, isRepeatable: true };
    return html`<div class="presentation">
      <div class="stack" aria-live="polite">
        ${cover({ seed: value.question, icon: "megaphone" }, html`<p class="soft">${above}</p><h1>${title}</h1>`)}${content}
      </div>
      <div class="heading">${close}<div class="buttons">
        ${button(t("presentation.previous"), () => move(-1), { ...options, icon: "chevron-left" })}
        <b>${t("ballot.position", { number, count: slides.length })}</b>
        ${button(t("presentation.next"), () => move(1), { ...options, icon: "chevron-right" })}
      </div></div>
    </div>`;
  }
  return () =>
    results.value
      ? renderResource(results, renderPresentation)
      : page({ title: t("presentation.title") }, renderResource(results, renderPresentation));
}
