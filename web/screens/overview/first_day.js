/** The checklist of a new party, district or branch. Each step is read from the data, so nobody ticks anything. */

/** @import { Context } from "../../types.js" */
/** @import { Step } from "./first_steps.js" */
import { PARTY } from "../../api/session.js";
import { loadStyles } from "../../parts/drawing.js";
import { html } from "../../parts/html.js";
import { icon } from "../../parts/icon.js";
import { bar, button, card, rows, tag } from "../../parts/layout.js";
import { load } from "../../parts/loading.js";
import { t } from "../../texts/app/index.js";
import { readBranchSteps, readDistrictSteps, readPartySteps } from "./first_steps.js";

await loadStyles(new URL("first_day.css", import.meta.url));

const MAX_NAMES = 5;

/** @param {string[]} names */
function remainingText(names) {
  const units = names.slice(0, MAX_NAMES).join(", ") + (names.length > MAX_NAMES ? " …" : "");
  return units && t("first_day.remaining", { units });
}

/** @param {Step[]} steps */
function checklist(steps) {
  const next = steps.find((step) => !step.isDone);
  if (!next) return null;
  const done = steps.filter((step) => step.isDone).length;
  const entries = steps.map(({ key, isDone, address, words, remaining = [] }, index) => ({
    lead: html`<span class="step ${isDone ? "done" : ""}">${isDone ? icon("check") : index + 1}</span>`,
    title: t(`first_day.${key}`),
    about: isDone ? undefined : `${t(`first_day.${key}.about`, words)} ${remainingText(remaining)}`,
    end: isDone
      ? tag(t("first_day.done"), "success")
      : button(t(`first_day.${key}.action`), address, { variant: key === next.key ? "primary" : "secondary" }),
  }));
  const count = html`<span class="soft">${t("first_day.progress", { done, count: steps.length })}</span>`;
  return html`<div class="first-day">
    ${card({ title: t("first_day.title"), actions: count }, html`${bar(done / steps.length)}${rows(entries)}`)}</div>`;
}

/**
 * Returns the function that draws the checklist. That function returns null once every step is done.
 * @param {Context} context
 */
export function firstDay({ session, unit }) {
  const hasList = unit.code === PARTY || unit.kind === "district" || unit.kind === "branch";
  if (!hasList) return () => null;
  const readUnitSteps = unit.kind === "district" ? readDistrictSteps : readBranchSteps;
  const steps = load(() => (unit.code === PARTY ? readPartySteps(session.subject) : readUnitSteps(unit.code)));
  return () => (steps.value ? checklist(steps.value) : null);
}
