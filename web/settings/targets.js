/** The form for the party's own targets of this year. */

import { get, put, remove } from "../api/client.js";
import { PARTY } from "../frame/session.js";
import { nameOf } from "../goals/goal_card.js";
import { openForm } from "../parts/form.js";
import { html } from "../parts/html.js";
import { thisYear } from "../texts/formats.js";
import { t } from "../texts/text.js";

/** @typedef {Metrics["ListedTarget"]} Target */
/** @typedef {[key: string, target: number | null]} Setting Null leaves the target to the programme. */

const GOALS = ["members_recruited", "members_total", "conversations", "local_activities"];
const MAX_TARGET = 1_000_000_000;

/** @param {number} year */
export async function readTargets(year) {
  const { items } = await get("/metrics/targets", { query: { unit: PARTY, year } });
  return items.filter((each) => GOALS.includes(each.key));
}

/** @param {Setting[]} settings */
async function store(settings) {
  const address = "/metrics/targets/{key}/{year}/{unit}";
  for (const [key, target] of settings) {
    const path = { key, year: thisYear(), unit: PARTY };
    await (target === null
      ? remove(address, { path })
      : put(address, { path, body: { target, local: false, force: false } }));
  }
}

/** @param {Target[]} targets */
export function editTargets(targets) {
  /** @type {Setting[]} */
  const before = targets.map(({ key, target, target_from }) => [key, target_from === "set" ? target : null]);
  return openForm({
    title: t("targets.title", { year: thisYear() }),
    fields: (fields) => html`<p class="soft">${t("targets.about")}</p>
      ${targets.map(({ key, target }) => {
        const isOptional = !["members_recruited", "members_total"].includes(key);
        return fields.input(key, nameOf(key), { type: "number", value: target, min: 1, max: MAX_TARGET, isOptional });
      })}`,
    save: async (values) => {
      await store(targets.map(({ key }) => [key, values.number(key) || null]));
      return { done: t("targets.saved"), undo: () => store(before) };
    },
  });
}
