/**
 * Ends all lapsed memberships in one action, called an ending. The service runs it in the background, so the screen
 * shows a preview first, then polls the progress, and finally offers an undo, which also runs in the background.
 */

/** @import { Unit } from "../../../types.js" */
import { get, post } from "../../../api/client.js";
import { newId } from "../../../api/requests.js";
import { poll } from "../../../features/goals/live_scoreboard.js";
import { previewReminder } from "../../../features/mail/fee_reminder.js";
import { formatDay, formatNumber } from "../../../texts/formats.js";
import { storedText } from "../../../texts/stored/index.js";
import { openFormDialog } from "../../../ui/form.js";
import { html, nothing } from "../../../ui/html.js";
import { button } from "../../../ui/layout.js";
import { confirmAndMutate } from "../../../ui/mutation.js";
import { createResource, createStaticResource, refetchAll, renderResource } from "../../../ui/resource.js";
import { currentUrlWith } from "../../../ui/url.js";
import { t } from "../texts/index.js";

/** @typedef {Membership["LapsesPreview"]} Preview */
/** @typedef {Membership["EndingResponse"]} Ending */

const PROGRESS_INTERVAL_MS = 2000;
const MAX_NAMES = 10;

/** @param {Ending} ending */
const isRunning = ({ status }) => status === "ending" || status === "undoing";

/**
 * Loads the first names on a list of members whose memberships an ending leaves alone, and returns the function that renders them.
 * @param {Unit} unit
 * @param {"lapsed_officers" | "unknown"} list
 * @param {number} count
 */
function createSkippedView(unit, list, count) {
  if (!count) return () => nothing;
  const query = { unit: unit.code, fee_list: list, limit: MAX_NAMES };
  const members = createStaticResource(() => get("/membership/fees", { query, purpose: storedText("purpose.fees") }));
  const all = html`<a href=${currentUrlWith({ list })}>${t("lapses.whole_list")}</a>`;
  return () =>
    renderResource(members, ({ items, next }) => {
      const names = items.map(({ name }) => name).join(", ");
      return html`<p><b>${t(`lapses.skips.${list}`, { count })}</b> ${names}${next ? html` … ${all}` : nothing}</p>`;
    });
}

/**
 * Loads when the lapsed members were last reminded, and returns the function that says so.
 * @param {Unit} unit
 */
function createLastReminderView(unit) {
  const reminders = createStaticResource(() => previewReminder(unit));
  return () =>
    renderResource(reminders, ({ lapsed_reminded_on: day, lapsed_unreminded, lapsed_unwarned }) => {
      const warning = html`<p class="ds-alert" data-color="warning">${t("lapses.unwarned", { count: lapsed_unwarned })}</p>`;
      const facts = [
        day && t("lapses.reminded", { day: formatDay(day) }),
        lapsed_unreminded && t("lapses.unreminded", { count: lapsed_unreminded }),
      ];
      return html`${lapsed_unwarned ? warning : nothing}<p>${facts.filter(Boolean).join(" ")}</p>`;
    });
}

/** @param {Preview} preview */
function describe({ to_end, mailed, never_paid, years, are_fees_stale, fees_recorded_on: day }) {
  const stale = day ? t("lapses.stale", { day: formatDay(day) }) : t("lapses.none_recorded");
  const byYear = years.map(({ year, count }) => t("lapses.in_year", { count, year: String(year) })).join(", ");
  return html`${are_fees_stale ? html`<p class="ds-alert" data-color="warning">${stale}</p>` : nothing}
    <p><b>${t("lapses.will_end", { count: to_end })}</b>
      ${never_paid ? t("lapses.never_paid", { count: never_paid }) : nothing}</p>
    <p>${t("lapses.dated", { years: byYear })}</p><p>${t("notices.mailed", { count: mailed })}</p>`;
}

/**
 * @param {Unit} unit
 * @param {Preview} first The preview when the form opens.
 * @param {() => Preview} latest Returns the current preview, which changes if more memberships lapse meanwhile.
 */
function openEnding(unit, first, latest) {
  const id = newId();
  const renderReminded = createLastReminderView(unit);
  const renderOfficers = createSkippedView(unit, "lapsed_officers", first.officers);
  const renderUnknown = createSkippedView(unit, "unknown", first.unknown);
  return openFormDialog({
    title: t("lapses.ask"),
    submitLabel: t("lapses.submit"),
    fields: () =>
      html`${describe(latest())}${renderReminded()}${renderOfficers()}${renderUnknown()}<p class="soft">${t("lapses.can_undo")}</p>`,
    save: async () => {
      // The service refuses to end more memberships than `count`, which must be at least 1.
      const count = latest().to_end || 1;
      await post("/membership/lapses/endings", { body: { id, unit: unit.code, count } });
    },
  });
}

/** @param {Ending} ending */
function undo({ id, ended }) {
  const question = {
    title: t("lapses.undo.ask"),
    message: t("lapses.undo.about", { count: ended }),
    confirmLabel: t("lapses.undo.submit"),
    isDestructive: false,
  };
  return confirmAndMutate(question, async () => {
    await post("/membership/lapses/endings/{ending_id}/undo", { path: { ending_id: id }, body: {} });
  });
}

/**
 * Says, for example, that 40 of 50 memberships are ended, or that 30 of those 40 are restored.
 * @param {Ending} ending
 */
function renderProgress(ending) {
  const { status, count, ended, restored, started_at } = ending;
  const isUndo = status === "undoing" || status === "undone";
  const done = isUndo ? restored : ended;
  const whole = isUndo ? ended : count;
  const params = { part: formatNumber(done), whole: formatNumber(whole), day: formatDay(started_at) };
  const hasSkippedSome = !isRunning(ending) && done < whole;
  const skippedKey = isUndo ? "lapses.not_restored" : "lapses.kept";
  const skippedNote = hasSkippedSome ? t(skippedKey) : nothing;
  return html`<div class="buttons"><span role="status">${t(`lapses.status.${status}`, params)} ${skippedNote}</span>
    ${!isUndo && ended ? button(t("lapses.undo.open"), () => undo(ending), { icon: "undo-2" }) : nothing}</div>`;
}

/**
 * Reloads the preview while an ending runs, and the whole screen whenever an ending has appeared or changed its status.
 * It compares the statuses, because a quick ending can be over before any poll has seen it running.
 * @param {import("../../../ui/resource.js").Resource<Preview>} preview
 */
function followEndings(preview) {
  let earlierStatuses = "";
  poll(async () => {
    if (preview.value?.endings.some(isRunning)) await preview.refetch();
    const statuses = preview.value?.endings.map(({ status }) => status).join() ?? "";
    if (statuses !== earlierStatuses) await refetchAll();
    earlierStatuses = statuses;
  }, PROGRESS_INTERVAL_MS);
}

/**
 * Loads the preview, and returns the function that renders the action above the list of the lapsed.
 * @param {Unit} unit
 */
export function createLapsesBar(unit) {
  const preview = createResource(() => get("/membership/lapses", { query: { unit: unit.code } }));
  followEndings(preview);
  return () =>
    renderResource(preview, (value) => {
      const open = () => openEnding(unit, value, () => preview.value ?? value);
      const action = html`<div class="buttons"><span class="soft">${t("lapses.about", { count: value.lapse_months })}</span>
        ${value.to_end && !value.endings.some(isRunning) ? button(t("lapses.open"), open) : nothing}</div>`;
      const rest = value.officers && !value.to_end ? html`<p>${t("lapses.only_officers")}</p>` : nothing;
      return html`${action}${value.endings.map(renderProgress)}${rest}`;
    });
}
