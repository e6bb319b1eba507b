/** The list of all goals: a bar for each, with the target, the expected value and the forecast. */

import { $, cloneTemplate, renderList, setAttribute, setFields, setText } from "./dom.js";
import { describeState, formatValue, meaningOf, nameOf, stateOf, text } from "./i18n.js";
import { linkTo } from "./url_state.js";

/** The groups in order. Goals that are in no group come last. */
const GROUPS = {
  programme: ["members_recruited", "members_total", "members_left", "conversations"],
  learning: ["member_education_offered", "digital_introduction_offered", "leader_education_offered"],
  local: ["local_activities", "conference_attendance", "commitments_fulfilled"],
  officers: ["welcome_officers", "programme_officers", "union_leaders"],
  panel: [
    "local_participation",
    "rewarding_conversation",
    "voice_matters",
    "influence_local",
    "influence_regional",
    "influence_national",
  ],
  others: [],
};

/** `8,123`, `of 10,000` and the status. */
export function goalFields(goal) {
  const word = text(goal.kind === "ceiling" ? "at_most" : "of");
  const target = goal.target === null ? "" : `${word} ${formatValue(goal, goal.target)}`;
  return { value: formatValue(goal, goal.value), target, status: describeState(stateOf(goal)) };
}

export function drawGoals(goals, selected) {
  const groupOf = (goal) => Object.keys(GROUPS).find((name) => GROUPS[name].includes(goal.key)) ?? "others";
  const groups = Object.keys(GROUPS)
    .map((name) => ({ name, goals: goals.filter((goal) => groupOf(goal) === name) }))
    .filter((group) => group.goals.length > 0);
  renderList(
    $("#groups"),
    groups,
    (group) => group.name,
    () => cloneTemplate("group"),
    (node, group) => {
      setText(node.firstElementChild, nameOf("groups", group.name));
      renderList(
        node.lastElementChild,
        group.goals,
        (goal) => goal.key,
        () => cloneTemplate("goal"),
        (item, goal) => drawGoal(item, goal, goal === selected),
      );
    },
  );
}

function drawGoal(node, goal, isSelected) {
  const link = $("a", node);
  setFields(node, { name: nameOf("goals", goal.key), ...goalFields(goal) });
  setAttribute(link, "href", linkTo({ goal: goal.key }));
  setAttribute(link, "title", meaningOf(goal.key) || null);
  setAttribute(link, "aria-current", isSelected ? "true" : null);
  setAttribute(node, "data-state", stateOf(goal));
  drawBar($(".bar", node), goal);
}

/** The bar ends at the target, or at a higher value. The target then has a line of its own. */
function drawBar(bar, goal) {
  const end = Math.max(goal.target ?? 0, goal.value ?? 0, goal.forecast ?? 0, goal.expected ?? 0);
  const percent = (value) => `${end ? Math.max(0, (100 * (value ?? 0)) / end) : 0}%`;
  $(".fill", bar).style.width = percent(goal.value);
  $(".forecast", bar).style.left = percent(goal.value);
  $(".forecast", bar).style.width = percent((goal.forecast ?? 0) - (goal.value ?? 0));
  $(".target", bar).style.left = percent(goal.target);
  $(".target", bar).hidden = goal.target === null || goal.target === end;
  $(".mark", bar).style.left = percent(goal.expected);
  $(".mark", bar).hidden = goal.expected === null || goal.expected === goal.target;
}
