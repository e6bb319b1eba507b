/** A goal of the member panel, wave by wave. */

import { get } from "../../api/client.js";
/** @import { Goal } from "../../features/goals/goal_card.js" */
/** @import { Line, Plot } from "./chart.js" */
/** @import { GoalPage } from "./detail.js" */
import { describeChange, formatValue, goalName } from "../../features/goals/goal_card.js";
import { formatDay, formatNumber } from "../../texts/formats.js";
import { card, emptyState } from "../../ui/layout.js";
import { renderResource } from "../../ui/resource.js";
import { Table } from "../../ui/table.js";
import { createLineChart } from "./chart.js";
import { t } from "./texts/index.js";

/** @typedef {Metrics["WaveResponse"]} Wave */

/**
 * Each share is a dot on its 95 % interval. A wave's x is its index in `shown`.
 * @param {Goal} goal
 * @param {Wave[]} shown
 * @returns {Plot}
 */
function plotOf(goal, shown) {
  // Leave half a step of room before the first wave and after the last.
  const min = -0.5;
  const max = shown.length - 0.5;
  const point = (/** @type {number} */ x, /** @type {number | null} */ y) => ({ x, y: y ?? Number.NaN });
  // The chart breaks a line at NaN, so a single line can render a separate vertical bar for each wave.
  const gap = (/** @type {number} */ x) => ({ x, y: Number.NaN });
  const intervals = shown.flatMap(({ low, high }, x) => [point(x, low), point(x, high), gap(x)]);
  /** @type {Line[]} */
  const lines = [
    { label: t("goals.value"), style: "main", points: shown.map(({ share }, x) => point(x, share)) },
    { label: t("goals.interval"), style: "other", points: intervals },
  ];
  if (goal.target)
    lines.push({ label: t("goals.target"), style: "target", points: [min, max].map((x) => point(x, goal.target)) });
  const format = (/** @type {number} */ x) => {
    const wave = shown[x];
    return wave ? formatDay(wave.closed_on) : "";
  };
  return {
    lines,
    x: { min, max, ticks: [...shown.keys()], formatTick: format, format },
    y: { isShare: true, isFromZero: true, format: (y) => formatValue(goal, y) },
  };
}

/**
 * A section of a goal's page. A live resource is refetched when the goal's result changes.
 * @param {GoalPage} page
 */
export function createWavesView({ scoreboard, goal, createLiveResource }) {
  const path = { key: goal.key };
  const waves = createLiveResource(() => get("/metrics/goals/{key}/waves", { path, query: { unit: scoreboard.unit } }));
  const renderChart = createLineChart(goalName(goal.key));
  const format = (/** @type {number | null} */ share) => formatValue(goal, share);
  /** @type {Table<Wave>} */
  const table = new Table({
    label: t("goals.waves"),
    key: (wave) => wave.wave_id,
    empty: emptyState(t("goals.no_waves")),
    columns: [
      { label: t("goals.day"), cell: (wave) => formatDay(wave.closed_on) },
      { label: t("goals.value"), cell: (wave) => (wave.hidden ? t("goals.too_few_answers") : format(wave.share)) },
      { label: t("goals.interval"), cell: (wave) => (wave.hidden ? "" : `${format(wave.low)}–${format(wave.high)}`) },
      { label: t("goals.answers"), cell: (wave) => wave.answers && formatNumber(wave.answers), isNumber: true },
      { label: t("goals.change"), cell: describeChange },
    ],
  });
  return () =>
    card(
      { title: t("goals.waves") },
      renderResource(waves, (response) => {
        const shown = response.waves.filter((wave) => !wave.hidden);
        // The chart takes the same values as a table, for users who cannot see it.
        const asTable = table.render([...response.waves].reverse());
        return shown.length ? renderChart(plotOf(goal, shown), asTable) : asTable;
      }),
    );
}
