/**
 * The bar on the fees screen with which an officer ends all lapsed memberships in a unit (a part of the party).
 *
 * A membership has lapsed when its fee has been unpaid for `lapse_months`, usually twelve. The person is still a member
 * until an officer starts an "ending", which the server runs in the background. An ending skips two groups: lapsed
 * members who are `officers` themselves, and members for whom it is `unknown` whether they have paid.
 *
 * An ending can be undone for 30 days, as soon as it has ended any membership. Its `status` moves like this:
 *
 *     ending → ended → undoing → undone
 *
 * The server's "preview" says what a new ending would do, such as how many memberships there are `to_end`. It also lists
 * the `endings` of the last 30 days, so the bar polls the preview to show their progress.
 */

/** @import { Resource } from "../../../ui/resource.js" */
/** @import { Unit } from "../../../types.js" */
import { get, post } from "../../../api/client.js";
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

/** @param {string} text */
const renderWarning = (text) => html`<p class="ds-alert" data-color="warning">${text}</p>`;

/**
 * Starts to load the first names in a group that an ending skips, and returns the function that renders them.
 *
 * @param {Unit} unit
 * @param {"lapsed_officers" | "unknown"} list The fees screen's list of that group.
 * @param {number} count The size of the group.
 */
function createSkippedView(unit, list, count) {
  if (!count) return () => nothing;
  const query = { unit: unit.code, fee_list: list, limit: MAX_NAMES };
  const purpose = storedText("purpose.fees"); // Members see this in the log of who has read their details.
  const firstPage = createStaticResource(() => get("/membership/fees", { query, purpose }));
  const wholeListLink = html`<a href=${currentUrlWith({ list })}>${t("lapses.whole_list")}</a>`;
  return () =>
    renderResource(firstPage, ({ items, next: nextPage }) => {
      const names = items.map(({ name }) => name).join(", ");
      const continuation = nextPage ? html` … ${wholeListLink}` : nothing;
      return html`<p><b>${t(`lapses.skips.${list}`, { count })}</b> ${names}${continuation}</p>`;
    });
}

/**
 * Starts to load whether the lapsed members have been reminded to pay, and returns the function that renders it.
 *
 * @param {Unit} unit
 */
function createRemindersView(unit) {
  const reminders = createStaticResource(() => previewReminder(unit));
  return () =>
    renderResource(reminders, (status) => {
      // Members should get 30 days to pay after a last reminder. It is too early to end the "unwarned", who have not.
      const unwarnedCount = status.lapsed_unwarned;
      const tooEarlyWarning = unwarnedCount ? renderWarning(t("lapses.unwarned", { count: unwarnedCount })) : nothing;

      const latestReminderDay = status.lapsed_reminded_on;
      const neverEmailedCount = status.lapsed_unreminded;
      const sentences = [];
      if (latestReminderDay) sentences.push(t("lapses.reminded", { day: formatDay(latestReminderDay) }));
      if (neverEmailedCount) sentences.push(t("lapses.unreminded", { count: neverEmailedCount }));
      return html`${tooEarlyWarning}<p>${sentences.join(" ")}</p>`;
    });
}

/**
 * If nobody has recorded any payment for a long time, members who have paid may only appear to have lapsed.
 *
 * @param {Preview} preview
 */
function renderStaleFeesWarning({ are_fees_stale, fees_recorded_on: lastRecordedDay }) {
  if (!are_fees_stale) return nothing;
  if (!lastRecordedDay) return renderWarning(t("lapses.none_recorded"));
  return renderWarning(t("lapses.stale", { day: formatDay(lastRecordedDay) }));
}

/**
 * Says how many memberships would end, and how many of those members would be told by e-mail (`mailed`).
 *
 * @param {Preview} preview
 */
function renderConsequences(preview) {
  const neverPaidNote = preview.never_paid ? t("lapses.never_paid", { count: preview.never_paid }) : nothing;
  // Each departure is backdated to the last day that was paid for, which gives for example "3 in 2024, 40 in 2025".
  const departuresByYear = preview.years.map(({ year, count }) => t("lapses.in_year", { count, year: String(year) }));
  return html`${renderStaleFeesWarning(preview)}
    <p><b>${t("lapses.will_end", { count: preview.to_end })}</b>
      ${neverPaidNote}</p>
    <p>${t("lapses.dated", { years: departuresByYear.join(", ") })}</p><p>${t("notices.mailed", { count: preview.mailed })}</p>`;
}

/**
 * Opens the dialog that starts an ending.
 *
 * The request states the count that the dialog shows, and the server refuses it if more memberships have lapsed since.
 * The form then refetches the screen's data, so that the officer sees the new count and can submit again.
 *
 * @param {Unit} unit
 * @param {() => Preview} latestPreview
 */
function openEndingForm(unit, latestPreview) {
  const renderReminders = createRemindersView(unit);
  const renderOfficers = createSkippedView(unit, "lapsed_officers", latestPreview().officers);
  const renderUnknown = createSkippedView(unit, "unknown", latestPreview().unknown);
  return openFormDialog({
    title: t("lapses.ask"),
    submitLabel: t("lapses.submit"),
    fields: () =>
      html`${renderConsequences(latestPreview())}${renderReminders()}${renderOfficers()}${renderUnknown()}<p class="soft">${t("lapses.can_undo")}</p>`,
    save: async (values) => {
      // A refetch can bring the count down to 0 while the dialog is open, but the server requires at least 1.
      const count = Math.max(latestPreview().to_end, 1);
      await post("/membership/lapses/endings", { body: { id: values.id, unit: unit.code, count } });
    },
  });
}

/** @param {Ending} ending */
function confirmAndUndo(ending) {
  const question = {
    title: t("lapses.undo.ask"),
    message: t("lapses.undo.about", { count: ending.ended }),
    confirmLabel: t("lapses.undo.submit"),
    isDestructive: false,
  };
  return confirmAndMutate(question, async () => {
    await post("/membership/lapses/endings/{ending_id}/undo", { path: { ending_id: ending.id }, body: {} });
  });
}

/**
 * Says, for example, that 40 (`ended`) of 50 (`count`) memberships are ended, or that 30 of those 40 are `restored`.
 *
 * @param {Ending} ending
 */
function renderProgress(ending) {
  const { status, count, ended, restored, started_at } = ending;
  const isUndo = status === "undoing" || status === "undone";
  const part = isUndo ? restored : ended;
  const whole = isUndo ? ended : count;
  const params = { part: formatNumber(part), whole: formatNumber(whole), day: formatDay(started_at) };

  // The server passes over a member whose situation has changed meanwhile, for example by a payment.
  const hasFinishedShort = !isRunning(ending) && part < whole;
  const explanationKey = isUndo ? "lapses.not_restored" : "lapses.kept";
  const explanation = hasFinishedShort ? t(explanationKey) : nothing;

  const canUndo = !isUndo && ended > 0;
  const undoButton = canUndo
    ? button(t("lapses.undo.open"), () => confirmAndUndo(ending), { icon: "undo-2" })
    : nothing;
  return html`<div class="buttons"><span role="status">${t(`lapses.status.${status}`, params)} ${explanation}</span>
    ${undoButton}</div>`;
}

/**
 * Refetches the preview while an ending runs, and the whole screen whenever an ending has appeared or changed its status.
 * It compares the statuses, because a quick ending can be over before any poll has seen it running.
 *
 * @param {Resource<Preview>} preview
 */
function pollEndings(preview) {
  let earlierStatuses = "";
  poll(async () => {
    if (preview.value?.endings.some(isRunning)) await preview.refetch();
    const endings = preview.value?.endings ?? [];
    const statuses = endings.map(({ status }) => status).join();
    if (statuses !== earlierStatuses) await refetchAll();
    earlierStatuses = statuses;
  }, PROGRESS_INTERVAL_MS);
}

/**
 * Starts to load the preview, and returns the function that renders the bar.
 *
 * @param {Unit} unit
 */
export function createLapsesBar(unit) {
  const previewResource = createResource(() => get("/membership/lapses", { query: { unit: unit.code } }));
  pollEndings(previewResource);

  /** @param {Preview} preview */
  function renderBar(preview) {
    const latestPreview = () => previewResource.value ?? preview;
    const canStart = preview.to_end > 0 && !preview.endings.some(isRunning);
    const startButton = canStart ? button(t("lapses.open"), () => openEndingForm(unit, latestPreview)) : nothing;
    const onlyOfficersRemain = preview.officers > 0 && preview.to_end === 0;
    const officersNote = onlyOfficersRemain ? html`<p>${t("lapses.only_officers")}</p>` : nothing;
    return html`<div class="buttons"><span class="soft">${t("lapses.about", { count: preview.lapse_months })}</span>
      ${startButton}</div>${preview.endings.map(renderProgress)}${officersNote}`;
  }

  return () => renderResource(previewResource, renderBar);
}
