/** A line chart with its values as a table. Chart.js is loaded when the first chart is created. */

/** @import { ChartDataset, ChartOptions } from "chart.js" */
/** @import { Content } from "../../types.js" */
import { html } from "../../ui/html.js";
import { t } from "./texts/index.js";

/**
 * A `y` that is NaN leaves a gap.
 * @typedef {{x: number, y: number}} Point
 * @typedef {{label: string, style: keyof typeof LINE_STYLES, points: Point[]}} Line
 * @typedef {object} Plot
 * @property {Line[]} lines The most important first.
 * @property {{min: number, max: number, ticks: number[], formatTick: (x: number) => string, format: (x: number) => string}} x
 * @property {{isShare: boolean, isFromZero: boolean, format: (y: number) => string}} y
 */

/** The lines also differ in width or dashes, for users who cannot tell the colours apart. */
const LINE_STYLES = {
  main: { colour: "--good", borderWidth: 3 },
  target: { colour: "--ink", borderWidth: 1.5, borderDash: [7, 4] },
  other: { colour: "--behind", borderWidth: 1.5 },
};

/** @param {string} name */
const colourOf = (name) => getComputedStyle(document.body).getPropertyValue(name);

/**
 * @param {Line} line
 * @returns {ChartDataset<"line", Point[]>}
 */
function datasetOf({ label, style, points }) {
  const { colour, ...stroke } = LINE_STYLES[style];
  const colours = { borderColor: colourOf(colour), backgroundColor: colourOf(colour) };
  const pointRadius = style === "main" && points.length < 15 ? 3.5 : 0;
  return { label, data: points, pointRadius, clip: 8, ...stroke, ...colours };
}

/**
 * @param {Plot} plot
 * @returns {ChartOptions<"line">}
 */
function optionsOf({ x, y }) {
  const axis = { grid: { color: colourOf("--line") }, border: { display: false } };
  const tickColour = colourOf("--soft");
  return {
    animation: false,
    maintainAspectRatio: false,
    interaction: { mode: "nearest", intersect: false },
    scales: {
      x: {
        ...axis,
        type: "linear",
        min: x.min,
        max: x.max,
        afterBuildTicks: (scale) => Object.assign(scale, { ticks: x.ticks.map((value) => ({ value })) }),
        ticks: {
          color: tickColour,
          maxRotation: 0,
          autoSkipPadding: 8,
          callback: (value) => x.formatTick(Number(value)),
        },
      },
      y: {
        ...axis,
        beginAtZero: y.isFromZero,
        ticks: {
          color: tickColour,
          maxTicksLimit: 6,
          precision: y.isShare ? 2 : 0,
          callback: (value) => y.format(Number(value)),
        },
      },
    },
    plugins: {
      legend: { position: "bottom", align: "start", labels: { color: colourOf("--ink"), boxWidth: 20, boxHeight: 0 } },
      tooltip: {
        callbacks: {
          title: ([item]) => x.format(item?.parsed.x ?? 0),
          label: (item) => `${item.dataset.label}: ${y.format(item.parsed.y ?? 0)}`,
        },
      },
    },
  };
}

/**
 * Returns the function that renders a chart. `table` has the same values, for users who cannot see it.
 * @param {string} name
 * @returns {(plot: Plot, table: Content) => Content}
 */
export function createLineChart(name) {
  const canvas = document.createElement("canvas");
  /** @type {import("chart.js").Chart<"line", Point[]> | undefined} */
  let chart;
  /** @type {Plot | undefined} */
  let shown;
  const library = import(new URL("../../lib/chart/chart.umd.min.js", import.meta.url).href);
  const paint = async () => {
    await library;
    if (!shown) return;
    Object.assign(Chart.defaults.font, { family: getComputedStyle(document.body).fontFamily, size: 13 });
    chart ??= new Chart(canvas, { type: "line", data: { datasets: [] }, options: optionsOf(shown) });
    Object.assign(chart, { data: { datasets: shown.lines.map(datasetOf) }, options: optionsOf(shown) }).update();
  };
  matchMedia("(prefers-color-scheme: dark)").addEventListener("change", paint);
  return (plot, table) => {
    // `paint` first awaits the library, so it sees the `shown` that is assigned below.
    if (JSON.stringify(plot) !== JSON.stringify(shown)) paint();
    shown = plot;
    return html`<div class="chart" role="img" aria-label=${t("goals.chart", { name })}>${canvas}</div>
      <details><summary>${t("goals.as_table")}</summary>${table}</details>`;
  };
}
