/** The selected goal: its figures, the year so far, what it is made up of, and the units furthest behind. */

import { $, cloneTemplate, renderList, setAttribute, setFields, setText } from "./dom.js";
import { currentLanguage, formatCount, formatDay, formatValue, isShare, isSum, meaningOf, nameOf, stateOf, text } from "./i18n.js";
import { linkToUnit } from "./breakdown.js";
import { goalFields } from "./goals.js";
import { drawTrend, drawWaves, seriesPoints } from "./trend.js";

/** `details` has the API's responses about the goal; null where the goal has no such detail. */
export function drawDetail(year, goal, details) {
  setText($("#goal-name"), nameOf("goals", goal.key));
  setText($("#goal-meaning"), meaningOf(goal.key));
  setFields($("#detail"), goalFields(goal));
  setAttribute($("#detail"), "data-state", stateOf(goal));
  drawTerms($("#facts"), facts({ ...goal, ...details.goal }));
  drawOverTime(year, goal, details);
  drawSplit(goal);
  drawOpenCommitments(details.open?.commitments ?? []);
  drawUnitsBehind(goal, details.breakdown?.children.length ? details.unitsBehind : null);
}

function facts(goal) {
  const format = (value) => formatValue(goal, value);
  const { expected, forecast, forecast_low: low, forecast_high: high, split } = goal;
  const rows = [
    ["expected", isSum(goal) && expected !== goal.target && format(expected)],
    ["rate_needed", goal.rate_needed && format(goal.rate_needed)],
    ["forecast", forecast !== null && forecast !== goal.value && format(forecast)],
    ["forecast_interval", low !== high && `${format(low)}–${format(high)}`],
    ["local_target", goal.local_target !== null && format(goal.local_target)],
    [
      "offered_on_time",
      split.due && `${formatCount(split.on_time ?? 0)} ${text("of")} ${formatCount(split.due)}`,
    ],
  ];
  return rows.filter(([, value]) => value).map(([key, value]) => [text(key), value]);
}

/** A list of names with their values, and perhaps with what they mean. */
export function drawTerms(list, rows) {
  renderList(
    list,
    rows,
    ([name]) => name,
    () => cloneTemplate("fact"),
    (node, [name, value, meaning]) => {
      setText(node.firstElementChild, name);
      setText(node.lastElementChild, value);
      setAttribute(node, "title", meaning || null);
    },
  );
}

function drawOverTime(year, goal, details) {
  const svg = $("#trend svg");
  const waves = details.waves?.waves ?? [];
  $("#waves").hidden = waves.length === 0;
  $("#trend").hidden = !details.series && waves.every((wave) => wave.hidden);
  const name = nameOf("goals", goal.key);
  setAttribute(svg, "aria-label", `${text("over_time")}: ${name}, ${formatValue(goal, goal.value)}`);
  if (waves.length) drawWaves(svg, goal, waves);
  renderList(
    $("#waves ol"),
    [...waves].reverse(),
    (wave) => wave.wave_id,
    () => cloneTemplate("wave"),
    drawWave,
  );
  const labels = { now: year, before: year - 1, due: text("line_due"), ahead: text("line_forecast") };
  const lines = details.series ? drawSeries(svg, goal, details) : [];
  renderList(
    $("#trend figcaption"),
    lines.filter((line) => line in labels),
    String,
    () => document.createElement("span"),
    (node, line) => {
      node.className = line;
      setText(node, String(labels[line]));
    },
  );
}

/** Last year is left out if nothing was counted then. */
function drawSeries(svg, goal, details) {
  const lastYear = details.lastYear ? seriesPoints(goal, details.lastYear) : [];
  const hasValues = lastYear.some(([, value]) => value);
  const thisYear = seriesPoints(goal, details.series);
  return drawTrend(svg, goal, thisYear, hasValues ? lastYear : [], details.goal);
}

function drawWave(node, wave) {
  const share = (value) => formatValue({ kind: "panel" }, value);
  let certainty = text("too_few_answers");
  if (!wave.hidden) {
    certainty = `${share(wave.low)}–${share(wave.high)}, ${wave.answers} ${text("answers")}.`;
    if (wave.change !== null) {
      const change = `${wave.change < 0 ? "−" : "+"}${formatCount(100 * Math.abs(wave.change))}`;
      const kind = text(wave.more_than_noise ? "real_change" : "within_error");
      certainty += ` ${change} ${text("percentage_points")}, ${kind}.`;
    }
  }
  setFields(node, { day: formatDay(wave.closed_on, "medium"), share: share(wave.share), certainty });
}

function drawSplit(goal) {
  // "In person" is the sum of other arenas.
  const counts = isShare(goal) ? [] : Object.entries(goal.split).filter(([name]) => name !== "in_person");
  const parts = counts.sort(([, one], [, other]) => other - one);
  const highest = Math.max(...parts.map(([, count]) => count));
  $("#split").hidden = parts.length < 2;
  renderList(
    $("#split tbody"),
    parts,
    ([name]) => name,
    () => cloneTemplate("part"),
    (node, [name, count]) => {
      const [heading, bar, value] = node.children;
      setText(heading, nameOf("parts", name));
      bar.firstElementChild.style.width = `${(100 * Math.max(0, count)) / highest}%`;
      setText(value, formatCount(count));
    },
  );
}

/** What the unit itself has still to do. */
function drawOpenCommitments(commitments) {
  const suffix = currentLanguage() === "sv" ? "_sv" : "";
  $("#open").hidden = commitments.length === 0;
  renderList(
    $("#open ul"),
    commitments,
    (each) => each.key,
    () => cloneTemplate("open-commitment"),
    (node, each) => {
      setText(node, each[`undertaking${suffix}`]);
      setAttribute(node, "title", each[`fulfilled_by${suffix}`]);
    },
  );
}

function drawUnitsBehind(goal, response) {
  const units = response?.units ?? [];
  $("#units-behind").hidden = !response;
  $("#units-behind p").hidden = units.length > 0;
  setText($("#behind-count"), response?.total > units.length ? `(${units.length} ${text("of")} ${formatCount(response.total)})` : "");
  renderList(
    $("#units-behind ol"),
    units,
    (unit) => unit.unit,
    () => cloneTemplate("unit-behind"),
    (node, unit) => {
      linkToUnit(node.firstElementChild, unit);
      const values = `${formatValue(goal, unit.value)} ${text("of")} ${formatValue(goal, unit.expected)}`;
      setText(node.lastElementChild, isSum(goal) ? `${values} ${text("expected_by_now")}` : values);
    },
  );
}
