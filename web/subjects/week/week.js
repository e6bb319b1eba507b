/** Three things this week, each with a button that opens its list or its form. The rules are in services/mail/this_week/rules.py. */

/** @import { Content, IconName, Unit } from "../../types.js" */
import { get } from "../../api/client.js";
import { addressOf } from "../../parts/address.js";
import { redraw } from "../../parts/drawing.js";
import { html, nothing } from "../../parts/html.js";
import { icon } from "../../parts/icon.js";
import { button, card, empty, rows } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { unitName } from "../../parts/unit_name.js";
import { t } from "../../texts/app/index.js";
import { formatDate, formatDay, formatNumber, thisYear, today } from "../../texts/formats.js";
import { roleInSentence } from "../../texts/roles.js";
import { nameOf } from "../goals/goal_card.js";

/** @typedef {Mail["Thing"]} Thing */

const MAX_THINGS = 3;
const MAX_NAMED_UNITS = 5;
/** @type {Record<Thing["kind"], IconName>} */
const ICONS = {
  check_expelled: "users",
  freeze_report: "calendar-days",
  set_targets: "target",
  call_newcomers: "phone",
  call_prospects: "phone",
  invite_to_course: "graduation-cap",
  plan_course: "graduation-cap",
  offer_course: "graduation-cap",
  fill_role: "key-round",
  confirm_board: "key-round",
  confirm_boards_below: "network",
  confirm_departure: "key-round",
  remind_of_fee: "mail",
  end_lapses: "users",
  answer_consultation: "megaphone",
  handle_proposals: "inbox",
  plan_activity: "calendar-days",
  support_branches: "network",
  catch_up: "target",
};

/** The forms load when they are needed, so that the overview stays quick. */
const actions = () => import("./actions.js");

/** @param {string} day */
const dayText = (day) =>
  day.startsWith(String(thisYear())) ? formatDate(day, { day: "numeric", month: "long" }) : formatDay(day);

/** @param {Thing} thing */
export function titleOf(thing) {
  const { kind, count = 0, role, remedy } = thing;
  if (kind === "catch_up") return t(`week.do.${remedy ?? "plan"}`);
  if (kind === "fill_role") return t("week.fill_role", { role: roleInSentence(role ?? "") });
  if (kind === "remind_of_fee" && !count) return t("fee_reminder.title");
  return t(`week.${kind}`, { count, year: String(thing.year) });
}

/** @param {Thing} thing */
function courseReason({ kind, day, seats }) {
  const deadline = day && t(day < today() ? "week.why.late" : "week.why.deadline", { day: dayText(day) });
  if (!seats) return kind === "plan_course" ? `${deadline} ${t("week.why.no_seats")}` : deadline;
  const words = { place: seats.place ?? t("courses.mode.remote"), day: dayText(seats.starts_on) };
  return `${deadline} ${seats.free ? t("week.why.seats", { ...words, count: seats.free }) : t("week.why.room", words)}`;
}

/** The reason for a thing that the chair is asked to confirm. @param {Thing} thing */
function confirmationReason({ kind, day, count = 0, branches = [] }) {
  if (day) return t(kind === "confirm_board" ? "week.why.expired" : "week.why.leaving", { count, day: dayText(day) });
  const names = branches.slice(0, MAX_NAMED_UNITS).map((code) => unitName(code));
  return t("week.why.expired_below", {
    units: [...names, ...(branches.length > names.length ? ["…"] : [])].join(", "),
  });
}

/** @param {Thing} thing */
function reasonOf(thing) {
  const { kind, count = 0, day, goal } = thing;
  if (["confirm_board", "confirm_boards_below", "confirm_departure"].includes(kind)) return confirmationReason(thing);
  if (goal) {
    const [value, target] = [formatNumber(goal.value), formatNumber(goal.target)];
    const behind = t("week.why.behind", { goal: nameOf(goal.key), value, target, count });
    return goal.carried_from ? `${behind} ${t("week.why.carried_over", { year: String(goal.carried_from) })}` : behind;
  }
  if (kind === "check_expelled") return t("week.why.expelled");
  if (kind === "freeze_report" || kind === "set_targets") return t(`week.why.${kind}`);
  if (kind === "fill_role") return t("week.why.willing", { count });
  if (kind === "remind_of_fee") return t("week.why.remind_of_fee");
  if (kind === "end_lapses") return t("week.why.lapsed");
  if (kind === "answer_consultation" && day)
    return t(day < today() ? "week.why.answer_late" : "week.why.answer_due", { day: dayText(day) });
  if (kind === "handle_proposals") return t("week.why.proposals");
  if (kind === "support_branches") return t("week.why.quiet");
  if (kind === "plan_activity") return day ? t("week.why.last", { day: dayText(day) }) : t("week.why.unplanned");
  if (kind !== "call_newcomers" && kind !== "call_prospects") return courseReason(thing);
  return day && day < today() ? t("week.why.waiting", { count, day: dayText(day) }) : t("week.why.today");
}

/** The address of the list that a thing has counted. @param {Thing} thing */
function listOf({ kind }) {
  if (kind === "check_expelled") return addressOf("/members/duplicates", { list: "expelled" });
  if (kind === "call_newcomers") return addressOf("/calls", { list: "newcomers" });
  if (kind === "call_prospects") return addressOf("/calls", { list: "prospects" });
  if (kind === "end_lapses") return addressOf("/fees", { list: "lapsed" });
  if (kind === "handle_proposals") return addressOf("/consultations/proposals");
  if (kind === "support_branches") return addressOf("/", { list: "unplanned" });
  return kind === "offer_course" ? addressOf("/courses") : null;
}

/** The address or the form where the other things are done. @type {(thing: Thing, unit: Unit) => string | (() => unknown)} */
function actionOf({ kind, remedy, role, branches, member_id, year }, unit) {
  if (kind === "confirm_board") return addressOf("/roles/new-board");
  if (kind === "answer_consultation") return addressOf("/consultations");
  if (kind === "confirm_boards_below") return addressOf("/roles", { unit: branches?.[0] });
  if (kind === "confirm_departure") return addressOf(`/members/${member_id}`);
  if (kind === "freeze_report") return addressOf("/annual-report", { year });
  if (kind === "set_targets") return addressOf("/goals/targets", { year });
  if (remedy === "call") return addressOf("/calls", { list: "prospects" });
  if (remedy === "knock") return addressOf("/doors");
  if (remedy === "talk") return addressOf("/doors/reports");
  if (remedy === "teach" || kind === "plan_course") return async () => (await actions()).planSession(unit);
  if (kind === "remind_of_fee") return async () => (await import("../mail/fee_reminder.js")).openReminder(unit);
  if (kind === "invite_to_course") return async () => (await actions()).inviteOwed(unit);
  if (kind === "fill_role") return async () => (await actions()).chooseWilling(unit, role);
  return async () => (await actions()).planActivity(unit);
}

/** @type {(thing: Thing, unit: Unit, isMain: boolean) => Content} */
function opener(thing, unit, isMain) {
  const list = listOf(thing);
  return button(t(`week.action.${thing.kind}`), list ?? actionOf(thing, unit), {
    variant: isMain ? "primary" : "secondary",
    about: titleOf(thing),
    count: list ? thing.count : undefined,
  });
}

/** @type {(thing: Thing) => Parameters<typeof rows>[0][number]} */
export const thingRow = (thing) => ({ lead: icon(ICONS[thing.kind]), title: titleOf(thing), about: reasonOf(thing) });

/** Says that a service did not answer, so that a short list does not look like a finished week. @param {string[]} missing */
export const missingNotice = (missing) =>
  missing.length ? html`<p class="ds-alert" data-color="warning" role="status">${t("week.missing")}</p>` : nothing;

/** @param {string} unit */
export const loadWeek = (unit) => load(() => get("/mail/week", { query: { unit } }));

/**
 * Returns the function that draws the card of a unit's things. With `hasMainButton`, the first thing gets the screen's.
 * @param {Unit} unit
 * @param {ReturnType<typeof loadWeek>} week
 * @returns {(look: {hasMainButton: boolean}) => Content}
 */
export function weekCard(unit, week) {
  let showsAll = false;
  const toggle = () => {
    showsAll = !showsAll;
    redraw();
  };
  /** @type {(thing: Thing, isMain: boolean) => ReturnType<typeof thingRow>} */
  const row = (thing, isMain) => ({
    ...thingRow(thing),
    ...(thing.may_act ? { end: opener(thing, unit, isMain) } : { about: `${reasonOf(thing)} ${t("week.for_others")}` }),
  });
  /** @type {(value: Mail["WeekResponse"], hasMainButton: boolean) => Content} */
  function view({ things, missing, not_started }, hasMainButton) {
    if (!things.length && !missing.length) return empty(t(not_started ? "week.not_started" : "week.nothing"));
    const shown = showsAll ? things : things.slice(0, MAX_THINGS);
    const entries = shown.map((thing, index) => row(thing, hasMainButton && index === 0));
    return html`${missingNotice(missing)}${entries.length ? rows(entries) : nothing}`;
  }
  return ({ hasMainButton }) => {
    const count = (week.value?.things.length ?? 0) - MAX_THINGS;
    const label = showsAll ? t("week.fewer") : t("week.more", { count });
    const more = count > 0 && button(label, toggle, { variant: "tertiary" });
    const list = part(week, (value) => view(value, hasMainButton));
    return card({ title: t("week.title") }, html`<div class="week">${list}${more || nothing}</div>`);
  };
}
