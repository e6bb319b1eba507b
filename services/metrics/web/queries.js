/** Reads the details of the selected goal, each as seldom as its cost allows. */

import { getJson } from "./api.js";
import { apiQuery, urlState } from "./url_state.js";

const SHORT_MS = 10_000;
const LONG_MS = 60_000;
const cache = new Map();

export const selectedGoal = (board) =>
  board.goals.find((goal) => goal.key === urlState().goal) ?? board.goals[0];

/** All details by name; null where the goal has no such detail. */
export async function loadDetails(board) {
  const goal = selectedGoal(board);
  const version = JSON.stringify(board.goals);
  const queries = {
    breakdown: [`goals/${goal.key}/breakdown?${apiQuery()}`, 0],
    goal: [`goals/${goal.key}?${apiQuery()}`, SHORT_MS],
    branches: ["goals/members_total/breakdown?unit=SE&level=branch", Infinity],
    districts: ["goals/members_total/breakdown?unit=SE&level=district", Infinity],
    ...(goal.key === "commitments_fulfilled" ? { open: [`commitments/open?${apiQuery()}`, SHORT_MS] } : {}),
    ...(goal.kind === "panel" ? panelQueries(board, goal) : counterQueries(board, goal)),
  };
  const details = Object.entries(queries).map(async ([name, [path, maxAge]]) => {
    return [name, await query(name, path, version, maxAge)];
  });
  const responses = Object.fromEntries(await Promise.all(details));
  if (goal.kind === "ceiling") responses.map ??= await loadOwnMap(board, goal, version);
  return responses;
}

/** The map for a reader who has the goal in a part of the party only: a district, or one branch. */
async function loadOwnMap(board, goal, version) {
  const { unit } = board.above[1] ?? board;
  const path = `goals/${goal.key}/breakdown?${apiQuery({ unit, level: "branch" })}`;
  const district = await query("ownMap", path, version, SHORT_MS);
  return district ?? { children: [{ ...goal, unit: board.unit, name: board.name }] };
}

/** The panel only has figures for the party and the districts. */
function panelQueries(board, goal) {
  return {
    map: [`goals/${goal.key}/breakdown?${apiQuery({ unit: "SE", level: "district" })}`, SHORT_MS],
    waves: [`goals/${goal.key}/waves?unit=${board.unit}`, SHORT_MS],
  };
}

function counterQueries(board, goal) {
  const level = board.above.length < 2 ? { level: "municipality" } : {};
  return {
    map: [`goals/${goal.key}/breakdown?${apiQuery({ unit: "SE", level: "branch" })}`, SHORT_MS],
    unitsBehind: [`weak-units?${apiQuery({ goal: goal.key, limit: 5, ...level })}`, SHORT_MS],
    series: [seriesPath(board, goal, board.year), SHORT_MS],
    lastYear: [seriesPath(board, goal, board.year - 1), LONG_MS],
  };
}

/** The series behind a goal's sparkline; null for a panel goal. */
export async function loadSparkline(board, goal) {
  if (goal.kind === "panel") return null;
  return query(`sparkline ${goal.key}`, seriesPath(board, goal, board.year), goal.value, LONG_MS);
}

/** Shares are shown by month: in a week, too little is due. */
function seriesPath(board, goal, year) {
  const step = goal.kind === "share" ? "month" : "week";
  const span = { unit: board.unit, from: `${year}-01-01`, to: `${year}-12-31`, step };
  return `goals/${goal.key}/series?${new URLSearchParams(span)}`;
}

/** The cached response, unless it is older than `maxAge` and of another `version` of the board. */
async function query(name, path, version, maxAge) {
  const cached = cache.get(name);
  const isCurrent = cached?.version === version || Date.now() - cached?.time < maxAge;
  if (cached?.path === path && isCurrent) return cached.response;
  const response = await getJson(path).catch((error) => {
    if ([403, 404, 422].includes(error.status)) return null;
    throw error;
  });
  cache.set(name, { path, version, time: Date.now(), response });
  return response;
}
