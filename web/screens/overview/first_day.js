/** The checklist for the party's first day. Each step is read from the data, so nobody ticks anything. */

/** @import { Context } from "../../types.js" */
import { get } from "../../api/client.js";
import { PARTY } from "../../api/session.js";
import { loadStyles } from "../../parts/drawing.js";
import { html, nothing } from "../../parts/html.js";
import { icon } from "../../parts/icon.js";
import { bar, button, card, rows, tag } from "../../parts/layout.js";
import { load } from "../../parts/loading.js";
import { organisation } from "../../parts/organisation.js";
import { t } from "../../texts/app/index.js";
import { thisYear } from "../../texts/formats.js";

await loadStyles(new URL("first_day.css", import.meta.url));

/** @typedef {{key: "name" | "register" | "chairs" | "targets", isDone: boolean, action: Parameters<typeof button>[1]}} Step */

/** @param {number} year */
const readTargets = (year) => get("/metrics/targets", { query: { unit: PARTY, year } });

async function readProgress() {
  const [chairs, ...years] = await Promise.all([
    get("/membership/assignments", { query: { unit: PARTY, children: true, leaders: true, limit: 1 } }),
    readTargets(thisYear()),
    readTargets(thisYear() + 1),
    // Otherwise the list would return on New Year's Day.
    readTargets(thisYear() - 1),
  ]);
  const hasTargets = years.flatMap(({ items }) => items).some((each) => each.target_from === "set");
  return { hasChair: chairs.items.length > 0, hasTargets, members: years[0].register.members };
}

/**
 * @param {Awaited<ReturnType<typeof readProgress>>} progress
 * @returns {Step[]}
 */
function stepsOf({ hasChair, hasTargets, members }) {
  return [
    { key: "name", isDone: organisation.name !== null, action: "/settings" },
    // `samtal setup` has registered the chair.
    { key: "register", isDone: members > 1, action: "/members/import" },
    { key: "chairs", isDone: hasChair, action: "/posts" },
    { key: "targets", isDone: hasTargets, action: "/goals/targets" },
  ];
}

/** @param {Step[]} steps */
function checklist(steps) {
  const next = steps.find((step) => !step.isDone);
  if (!next) return nothing;
  const done = steps.filter((step) => step.isDone).length;
  const entries = steps.map(({ key, isDone, action }, index) => ({
    lead: html`<span class="step ${isDone ? "done" : ""}">${isDone ? icon("check") : index + 1}</span>`,
    title: t(`first_day.${key}`),
    about: isDone ? undefined : t(`first_day.${key}.about`),
    end: isDone
      ? tag(t("first_day.done"), "success")
      : button(t(`first_day.${key}.action`), action, { variant: key === next.key ? "primary" : "secondary" }),
  }));
  const count = html`<span class="soft">${t("first_day.progress", { done, count: steps.length })}</span>`;
  return html`<div class="first-day">
    ${card({ title: t("first_day.title"), actions: count }, html`${bar(done / steps.length)}${rows(entries)}`)}</div>`;
}

/**
 * Returns the function that draws the checklist. Only the party's chair sees it, and only until it is done.
 * @param {Context} context
 */
export function firstDay({ session, unit }) {
  const isPartyChair = session.unit.code === PARTY && session.scopes.includes("access:settings");
  if (!isPartyChair || unit.code !== PARTY) return () => nothing;
  const progress = load(readProgress);
  return () => (progress.value ? checklist(stepsOf(progress.value)) : nothing);
}
