/** The diagram, in which each button leads through its service and its event to the counters. */

import { t } from "../../texts/demo/index.js";
import { formatNumber } from "../../texts/formats.js";
/** @import { Lane } from "./state.js" */
import { html, keyed, nothing } from "../../ui/html.js";
import { button, tag } from "../../ui/layout.js";
import { causeEvent } from "./sending.js";
import { LANES, state } from "./state.js";
import { demoAccess } from "./token.js";

const OBSERVED_STEPS = { sending: 0, failed: 0, stored: 1, published: 2, counted: 3 };

/** @type {(scoreboard: Metrics["ScoreboardResponse"] | undefined, lane: Lane) => number | null} */
const counterOf = (scoreboard, lane) => scoreboard?.goals.find((goal) => goal.key === lane.goal)?.value ?? null;

/** @param {string} name */
const renderService = (name) => html`<a class="service ${name}" href="/${name}/docs" title=${t("events.reference")}
  ?data-away=${state.unavailableServices.has(name)}>${name}</a>`;

/** @type {(lane: Lane, level: number) => unknown} */
function renderCounter(lane, level) {
  const scoreboard = state.scoreboards[level];
  const before = state.baselineScoreboards[level];
  const value = counterOf(scoreboard, lane);
  const change = before?.year === scoreboard?.year ? Number(value) - Number(counterOf(before, lane)) : 0;
  return html`<li>
    <p><b>${value === null ? "–" : formatNumber(value)}</b>
      ${change ? keyed(value, tag(`${change > 0 ? "+" : ""}${formatNumber(change)}`, "success")) : nothing}</p>
    <span class="soft">${state.unitNames.get(demoAccess.units[level]) ?? "…"}</span></li>`;
}

/** @param {Lane} lane */
function renderLane(lane) {
  const steps = state.selected?.lane === lane ? OBSERVED_STEPS[state.selected.step] : 0;
  const variant = lane === (state.selected?.lane ?? LANES[1]) ? "primary" : "secondary";
  return html`<div class="lane" data-goal=${lane.goal}>
    ${button(t(`events.action.${lane.service}`), () => causeEvent(lane), { variant, icon: lane.icon })}
    <i class="wire arrow" ?data-lit=${steps >= 1}></i>
    <div class="route">
      ${renderService(lane.service)}
      <i class="wire" ?data-lit=${steps >= 2}></i>
      ${tag(html`<code>${lane.eventName}</code>`, steps >= 2 ? "success" : "neutral")}
      <i class="wire arrow" ?data-lit=${steps >= 3}></i>
    </div>
    <i class="wire arrow last" ?data-lit=${steps >= 3}></i>
    <div class="counters">
      <h2>${t(`events.counter.${lane.service}`)} <span class="soft">${state.scoreboards[0]?.year}</span></h2>
      <ul>${[0, 1, 2].map((level) => renderCounter(lane, level))}</ul>
    </div>
  </div>`;
}

export const renderLanes = () =>
  html`<section class="card lanes">${LANES.map(renderLane)}${renderService("metrics")}</section>`;
