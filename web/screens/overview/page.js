/** The overview: the main goals, the things to do, and a branch's people or the map of a district or the party. */

/** @import { Content, Context, Screen } from "../../types.js" */
import { get } from "../../api/client.js";
import { addressOf, isKept } from "../../parts/address.js";
import { cover } from "../../parts/cover.js";
import { loadStyles, redraw } from "../../parts/drawing.js";
import { html, nothing } from "../../parts/html.js";
import { button, page } from "../../parts/layout.js";
import { load } from "../../parts/loading.js";
import { isMeasured, notMeasured } from "../../subjects/goals/goal_card.js";
import { loadBoard, updateControl } from "../../subjects/goals/live_board.js";
import { loadWeek, weekCard } from "../../subjects/week/week.js";
import { yearTurnCard } from "../../subjects/week/year_turn.js";
import { t } from "../../texts/app/index.js";
import { capitalise, formatLongDay } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";
import { comingCard } from "./coming.js";
import { mainFigures } from "./figures.js";
import { firstDay } from "./first_day.js";
import { pathCard, topicsCard } from "./people.js";
import { searchButton } from "./search.js";
import { supportCard } from "./support.js";
import { unplannedBranches } from "./unplanned.js";

await loadStyles(new URL("overview.css", import.meta.url));

/** A narrow screen has another order. It is set here and not in CSS, so that the keyboard follows it too. */
const narrow = matchMedia("(max-width: 70rem)");
narrow.addEventListener("change", redraw);

/**
 * The drawn cards. One that the reader may not see, or that has nothing to show, is missing or null.
 * @typedef {Partial<Record<"figures" | "week" | "year" | "checklist" | "support" | "coming" | "path" | "topics", Content>>} Cards
 */

/** The week and the yearly chores come before the checklist, or stand beside it. @type {(cards: Cards, isAbove: boolean) => Content} */
function arrange({ figures, week, year, checklist, support, coming, path, topics }, isAbove) {
  if (narrow.matches) return [week, year, checklist, figures, support, coming, path, topics];
  const isWeekAside = isAbove || checklist;
  const isComingAside = isWeekAside || !year;
  // The map leaves room below it, while the week already fills the narrow column.
  const isYearAside = !isAbove || checklist;
  const wide = [checklist, support, !isWeekAside && week, !isYearAside && year, !isComingAside && coming, path];
  const aside = [isWeekAside && week, isYearAside && year, isComingAside && coming, topics];
  return html`${figures}
    <div class="overview-columns">
      <div class="stack">${wide.map((card) => card || null)}</div>
      <div class="stack">${aside.map((card) => card || null)}</div>
    </div>`;
}

/**
 * Returns the function that draws the banner. Its headline says what has happened in the past week, or names the unit.
 * @param {Context} context
 * @param {boolean} isOwn
 * @returns {(pastWeek: string | null) => Content}
 */
function loadBanner(context, isOwn) {
  const { session, unit } = context;
  const look = load(() => get("/membership/units/{code}/picture", { path: { code: unit.code }, token: null }));
  const guide = addressOf("/guides", { guide: "all" });
  const help = button(t("frame.help"), guide, { icon: "circle-help", isIconOnly: true, variant: "tertiary" });
  const buttons = [isOwn && searchButton(context), session.method && programme.guides.length && help].filter(Boolean);
  return (pastWeek) => {
    const day = capitalise(formatLongDay(Date.now()));
    return cover(
      { seed: unit.code, icon: "users", picture: look.value?.picture, overlap: true },
      html`<div class="headline">
        <h1 class="ds-sr-only">${t("overview.title")}</h1>
        <p class="soft">${pastWeek && !narrow.matches ? `${unit.name} · ${day}` : day}</p>
        <p class="news">${pastWeek ?? unit.name}</p>
        <div class="buttons">${buttons}</div>
      </div>`,
    );
  };
}

/** @type {Screen} */
export default function overview(context) {
  const { session, unit, query } = context;
  const title = t("overview.title");
  if (!isMeasured(unit)) return () => page({ title }, notMeasured());
  if (query.get("list") === "unplanned") return unplannedBranches(context);
  // Everybody may read every unit's goals, but the rest only in their own units.
  const isOwn = unit.code === session.unit.code || isKept(unit.code);
  const mayRead = (/** @type {string} */ scope) => isOwn && session.scopes.includes(scope);
  const isAbove = unit.kind === "party" || unit.kind === "district";
  const board = loadBoard({ unit: unit.code });
  const week = mayRead("membership:read") ? loadWeek(unit.code) : null;
  const banner = loadBanner(context, isOwn);
  const figures = mainFigures(board);
  const things = week && weekCard(unit, week);
  // This card has the slowest request, which should not queue behind the checklist's many small ones.
  const support = isAbove ? supportCard(context, board, week) : null;
  const steps = mayRead("access:settings") ? firstDay(context) : null;
  const coming = mayRead("campaign:calendar") ? comingCard(context, isAbove) : null;
  const path = !isAbove && mayRead("membership:read") ? pathCard(context) : null;
  const topics = !isAbove && mayRead("campaign:read") ? topicsCard(context) : null;
  return () => {
    const checklist = steps?.();
    const cards = {
      figures: figures.view(),
      week: things?.({ hasMainButton: !checklist }),
      year: yearTurnCard(context, week?.value?.chores),
      checklist,
      support: support?.(),
      coming: coming?.({ hasChecklist: Boolean(checklist) }),
      path: path?.(),
      topics: topics?.(),
    };
    return html`${banner(figures.pastWeek())}
      <div class="overview">${arrange(cards, isAbove)}</div>${board.value ? updateControl(board.value) : nothing}`;
  };
}
