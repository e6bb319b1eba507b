/** What officers and members both see of consultations and policy inputs. */

import { PARTY } from "../../api/session.js";
/** @import { Content } from "../../types.js" */
/** @import { Fields } from "../../parts/fields.js" */
import { loadStyles } from "../../parts/drawing.js";
import { html, nothing } from "../../parts/html.js";
import { bar, button, tag } from "../../parts/layout.js";
import { organisation } from "../../parts/organisation.js";
import { t } from "../../texts/common/index.js";
import {
  capitalise,
  compareTexts,
  formatDay,
  formatLongDay,
  formatNumber,
  formatShare,
  formatTime,
} from "../../texts/formats.js";
import { topicName } from "../../texts/names.js";
import { topicOptions } from "../topics.js";

await loadStyles(new URL("consultations.css", import.meta.url));

/** @typedef {Campaign["PolicyInputResponse"]} Input */

/** @param {string} instant */
export const formatMoment = (instant) => `${formatLongDay(instant)} ${formatTime(instant)}`;

/** @type {(code: string, name: string) => string} */
export const nameOfUnit = (code, name) => (code === PARTY && organisation.name) || name;

/**
 * Each option with its number and share. A count is null if it is suppressed.
 * @param {string[]} options
 * @param {(number | null)[]} counts
 * @param {number | null} answers
 */
export function resultBars(options, counts, answers) {
  const entries = options.map((option, index) => {
    const count = counts[index] ?? null;
    const share = (count ?? 0) / (answers || 1);
    return html`<li><span>${option}</span>
      <b class="nowrap">${count === null ? "–" : `${formatNumber(count)} (${formatShare(share)})`}</b>
      ${count === null ? nothing : bar(share)}</li>`;
  });
  const why = (answers ?? 0) < 5 ? "answer.few" : "consultations.suppressed";
  return html`<ul class="results">${entries}</ul>
    ${counts.includes(null) ? html`<p class="soft">${t(why)}</p>` : nothing}`;
}

const COLOURS = /** @type {const} */ ({ received: "neutral", taken_up: "info", answered: "success" });

/** Says who sees an input, and how many support it. @param {Input} input */
export function audienceOf({ shown_to, shown_to_name, supporters }) {
  if (!shown_to) return null;
  const unit = nameOfUnit(shown_to, shown_to_name ?? "");
  return `${t("inputs.shown_to", { unit })} · ${t("inputs.supporters", { count: supporters })}`;
}

/**
 * @param {Input | Campaign["PublishedProposal"]} input
 * @param {{about: (string | null | false)[], buttons: Content}} extras
 */
function inputEntry({ topic, text, status, to_unit, to_unit_name, answer, answered_on }, extras) {
  const unit = nameOfUnit(to_unit, to_unit_name);
  return html`<li>
    <div class="heading"><b>${capitalise(topicName(topic))}</b>${tag(t(`inputs.status.${status}`, { unit }), COLOURS[status])}</div>
    <p class="prose">${text}</p>
    <p class="soft">${extras.about.filter(Boolean).join(" · ")}</p>
    ${answered_on ? html`<p class="letter"><b class="prose soft">${t("inputs.answered_on", { day: formatDay(answered_on) })}</b>${answer}</p>` : nothing}
    ${extras.buttons ? html`<div class="buttons">${extras.buttons}</div>` : nothing}</li>`;
}

/**
 * @template {Parameters<typeof inputEntry>[0]} T
 * @param {{items: T[], more: (() => unknown) | null}} list
 * @param {(input: T) => Parameters<typeof inputEntry>[1]} extras
 */
export const inputList = ({ items, more }, extras) => html`
  <ul class="inputs">${items.map((input) => inputEntry(input, extras(input)))}</ul>
  <div class="heading"><p class="soft">${t(more ? "table.shown_first" : "table.total", { count: items.length })}</p>
    ${more ? button(t("table.more"), more, { variant: "tertiary" }) : nothing}</div>`;

/**
 * @param {Fields} fields
 * @param {Campaign["TopicResponse"][]} topics
 */
export function inputFields(fields, topics) {
  const choices = topicOptions(topics.filter((each) => !each.alias_of).map(({ word }) => word));
  choices.sort((a, b) => compareTexts(a.label, b.label));
  return html`${fields.select("topic", t("inputs.topic"), [{ value: "", label: "–" }, ...choices])}
    ${fields.textarea("text", t("inputs.text"), { rows: 5, maxLength: 2000, hint: t("inputs.text_hint"), invalid: t("consultations.impersonal") })}`;
}
