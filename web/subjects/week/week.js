/** Three things this week, each with its reason and one button. The rules are in services/mail/this_week/rules.py. */

/** @import { Content, Context, IconName, Unit } from "../../types.js" */
import { get } from "../../api/client.js";
import { addressOf } from "../../parts/address.js";
import { redraw } from "../../parts/drawing.js";
import { html, nothing } from "../../parts/html.js";
import { icon } from "../../parts/icon.js";
import { button, card, empty, rows } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { t } from "../../texts/app/index.js";
import { formatDate, formatDay, formatNumber, thisYear, today } from "../../texts/formats.js";
import { postName } from "../../texts/posts.js";
import { nameOf } from "../goals/goal_card.js";

/** @typedef {Mail["Thing"]} Thing */
/** @typedef {{label: string, action: string | (() => unknown)}} Action */

const MAX_THINGS = 3;
/** @type {Record<Thing["kind"], IconName>} */
const ICONS = {
  call_newcomers: "phone",
  call_prospects: "phone",
  invite_to_course: "graduation-cap",
  plan_course: "graduation-cap",
  offer_course: "graduation-cap",
  fill_post: "key-round",
  plan_meeting: "calendar-days",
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
  const { kind, count = 0, goal, post } = thing;
  if (kind === "catch_up") return t("week.behind", { goal: nameOf(goal?.key ?? "") });
  if (kind === "fill_post") return t("week.fill_post", { post: postName(post ?? "") });
  if (kind === "invite_to_course" || kind === "plan_course") return t("week.offer_course", { count });
  return t(`week.${kind}`, { count });
}

/** @param {Thing} thing */
function courseReason({ kind, day, seats }) {
  const deadline = day && t(day < today() ? "week.why.late" : "week.why.deadline", { day: dayText(day) });
  if (!seats) return kind === "plan_course" ? `${deadline} ${t("week.why.no_seats")}` : deadline;
  const words = { place: seats.place ?? t("courses.mode.remote"), day: dayText(seats.starts_on) };
  return `${deadline} ${seats.free ? t("week.why.seats", { ...words, count: seats.free }) : t("week.why.room", words)}`;
}

/** @param {Thing} thing */
function reasonOf(thing) {
  const { kind, count = 0, day, goal } = thing;
  if (goal) return t("week.why.behind", { value: formatNumber(goal.value), target: formatNumber(goal.target), count });
  if (kind === "fill_post") return t("week.why.willing", { count });
  if (kind === "support_branches") return t("week.why.quiet");
  if (kind === "plan_meeting") return day ? t("week.why.last", { day: dayText(day) }) : t("week.why.unplanned");
  if (kind !== "call_newcomers" && kind !== "call_prospects") return courseReason(thing);
  return day && day < today() ? t("week.why.waiting", { count, day: dayText(day) }) : t("week.why.today");
}

/** @type {(thing: Thing, unit: Unit) => Action} */
function actionOf(thing, unit) {
  const plan = { label: t("week.do.choose_day"), action: async () => (await actions()).planMeeting(unit) };
  const teach = { label: t("week.do.add_session"), action: async () => (await actions()).planSession(unit) };
  /** @type {(path: string, list?: string) => Action} */
  const open = (path, list) => ({ label: t("week.do.open"), action: addressOf(path, { list }) });
  switch (thing.kind) {
    case "call_newcomers":
      return open("/calls", "newcomers");
    case "call_prospects":
      return open("/calls");
    case "invite_to_course":
      return { label: t("week.do.invite"), action: async () => (await actions()).inviteOwed(unit) };
    case "plan_course":
      return teach;
    case "offer_course":
      return open("/courses");
    case "fill_post":
      return { label: t("week.do.show"), action: async () => (await actions()).chooseWilling(unit, thing.post) };
    case "plan_meeting":
      return plan;
    case "support_branches":
      return { label: t("week.do.which"), action: addressOf("/units", { list: "undone" }) };
    default:
      return {
        call: { label: t("week.do.call"), action: addressOf("/calls") },
        knock: { label: t("week.do.knock"), action: addressOf("/doors") },
        talk: { label: t("week.do.report"), action: addressOf("/doors/reports") },
        plan,
        teach,
      }[thing.remedy ?? "plan"];
  }
}

/** @type {(thing: Thing, end?: Content) => Parameters<typeof rows>[0][number]} */
export const thingRow = (thing, end) => ({
  lead: icon(ICONS[thing.kind]),
  title: titleOf(thing),
  about: reasonOf(thing),
  end,
});

/** Says that a service did not answer, so that a short list does not look like a finished week. @param {string[]} missing */
export const missingNotice = (missing) =>
  missing.length ? html`<p class="ds-alert" data-color="warning" role="status">${t("week.missing")}</p>` : nothing;

/** @param {string} unit */
const loadWeek = (unit) => load(() => get("/mail/week", { query: { unit } }));

/** Loads the unit's things, and returns the function that draws their card. @param {Context} context */
export function weekCard({ unit }) {
  const week = loadWeek(unit.code);
  let showsAll = false;
  const toggle = () => {
    showsAll = !showsAll;
    redraw();
  };
  /** @type {(thing: Thing, index: number) => ReturnType<typeof thingRow>} */
  const row = (thing, index) => {
    const { label, action } = actionOf(thing, unit);
    return thingRow(thing, thing.may_act && button(label, action, { variant: index ? "secondary" : "primary" }));
  };
  /** @param {Mail["WeekResponse"]} value */
  function view({ things, missing, not_started }) {
    if (!things.length && !missing.length) return empty(t(not_started ? "week.not_started" : "week.nothing"));
    const shown = showsAll ? things : things.slice(0, MAX_THINGS);
    return html`${missingNotice(missing)}${shown.length ? rows(shown.map(row)) : nothing}`;
  }
  return () => {
    const count = (week.value?.things.length ?? 0) - MAX_THINGS;
    const label = showsAll ? t("week.fewer") : t("week.more", { count });
    const more = count > 0 && button(label, toggle, { variant: "tertiary" });
    return card({ title: t("week.title"), actions: more }, part(week, view));
  };
}
