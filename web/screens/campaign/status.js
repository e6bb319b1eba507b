/** An area's status, and the actions that change it. None of them can be undone, so each asks first. */

import { post } from "../../api/client.js";
import { addDays, dayOf, formatInstant, formatTime, today } from "../../texts/formats.js";
import { html } from "../../ui/html.js";
import { tag } from "../../ui/layout.js";
import { confirmAndMutate } from "../../ui/mutation.js";
import { buildUrl } from "../../ui/url.js";
import { phoneName } from "./phone_name.js";
import { t } from "./texts/index.js";

/** @typedef {Campaign["AreaResponse"]} Area */

/**
 * The time, with its day unless that is today.
 * @param {string} when
 */
export function formatShortInstant(when) {
  if (dayOf(when) === addDays(today(), 1)) return t("doors.tomorrow", { time: formatTime(when) });
  return dayOf(when) === today() ? formatTime(when) : formatInstant(when);
}

/** @param {Area} area */
export const renderAreaLink = ({ id, name }) => html`<a href=${buildUrl(`/doors/areas/${id}`)}>${name}</a>`;

/** @param {Area} area */
export function renderAreaStatusTag({ status, doors_left }) {
  const colours = /** @type {const} */ ({
    free: "neutral",
    assigned: "info",
    done: doors_left ? "warning" : "success",
  });
  return tag(t(`doors.status.${status}`), colours[status]);
}

/** @param {Area} area */
export async function takeBack({ id, name, assignment }) {
  if (!assignment) return;
  const question = {
    title: t("doors.take_back_title", { name }),
    message: t("doors.take_back_about", { phone: phoneName(assignment.assignee) }),
    confirmLabel: t("doors.take_back"),
    isDestructive: false,
  };
  await confirmAndMutate(question, async () => {
    await post("/campaign/areas/{area_id}/release", { path: { area_id: id }, body: { assignment_id: assignment.id } });
    return { successMessage: t("doors.is_free", { name }), rowId: id };
  });
}

/** @param {Area} area */
export async function reopen({ id, name, doors_left, mode }) {
  const left = doors_left ? `${t("doors.doors_left_count", { count: doors_left })}. ` : "";
  const question = {
    title: t("doors.reopen_title", { name }),
    message: left + t(`doors.reopen_about.${mode}`),
    confirmLabel: t("doors.reopen"),
    isDestructive: false,
  };
  await confirmAndMutate(question, async () => {
    await post("/campaign/areas/{area_id}/reopen", { path: { area_id: id }, body: {} });
    return { successMessage: t("doors.is_free", { name }), rowId: id };
  });
}

/** @param {Area} area */
export async function beginRound({ id, name, round: current }) {
  const round = current + 1;
  const question = {
    title: t("doors.next_round_title", { name, round }),
    message: t("doors.next_round_about", { round: current }),
    confirmLabel: t("doors.next_round"),
    isDestructive: false,
  };
  await confirmAndMutate(question, async () => {
    await post("/campaign/areas/{area_id}/rounds", { path: { area_id: id }, body: { round } });
    return { successMessage: t("doors.round_begun", { round }) };
  });
}
