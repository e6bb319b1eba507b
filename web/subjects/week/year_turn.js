/** The card "The turn of the year". The rules are in services/mail/this_week/year_turn.py. */

/** @import { Content, Context } from "../../types.js" */
import { addressOf } from "../../parts/address.js";
import { cover } from "../../parts/cover.js";
import { loadStyles } from "../../parts/drawing.js";
import { html, nothing } from "../../parts/html.js";
import { icon } from "../../parts/icon.js";
import { button, card } from "../../parts/layout.js";
import { t } from "../../texts/app/index.js";
import { formatDate, thisYear } from "../../texts/formats.js";

await loadStyles(new URL("year_turn.css", import.meta.url));

/** @typedef {Mail["Chore"]} Chore */

const ICONS = /** @type {const} */ ({ done: "check", here: "pencil", waiting: "clock" });
/** The scope of the screen on which each chore is done. */
const SCOPES = {
  report: "metrics:targets",
  targets: "metrics:targets",
  lapses: "membership:fees",
  meeting: "campaign:activities",
  board: "membership:appoint",
};

/** @param {Chore} chore */
function addressOfChore({ kind, activity_id }) {
  if (kind === "report") return addressOf("/annual-report", { year: thisYear() - 1 });
  if (kind === "targets") return addressOf("/goals/targets");
  if (kind === "lapses") return addressOf("/fees", { list: "lapsed" });
  if (kind === "board") return addressOf("/roles/new-board");
  return addressOf(activity_id ? `/activities/${activity_id}` : "/activities");
}

/** @param {Chore} chore */
function stateOf({ kind, is_done, day, count = 0 }) {
  const words = { count, day: day ? formatDate(day, { day: "numeric", month: "long" }) : "" };
  if (is_done) return t(`year_turn.${kind}.done`, words);
  return kind === "meeting" && day ? t("year_turn.meeting.planned", words) : t(`year_turn.${kind}.about`, words);
}

/**
 * The next chore has a button, and the title of a later one is a link.
 * @type {(chore: Chore, isNext: boolean, scopes: string[]) => Content}
 */
function step(chore, isNext, scopes) {
  const { kind, is_done } = chore;
  const title = t(`year_turn.${kind}`, { year: String(thisYear() - (kind === "report" ? 1 : 0)) });
  const address = addressOfChore(chore);
  const isHere = !is_done && address.split("?")[0] === location.pathname;
  const mayOpen = !is_done && !isHere && scopes.includes(SCOPES[kind]);
  const progress = is_done ? "done" : isHere ? "here" : "waiting";
  return html`<li data-progress=${progress}>
    <span class="pin">${icon(ICONS[progress])}</span>
    <div>
      <b>${mayOpen && !isNext ? html`<a href=${address}>${title}</a>` : title}</b>
      <p class="soft">${isHere ? t("year_turn.here") : stateOf(chore)}</p>
      ${mayOpen && isNext ? button(t(`year_turn.${kind}.action`), address) : nothing}
    </div>
  </li>`;
}

/**
 * Returns the card, or null if no chore is left.
 * @param {Context} context
 * @param {Chore[]} chores
 */
export function yearTurnCard({ session, unit }, chores = []) {
  const next = chores.find((chore) => !chore.is_done);
  if (!next) return null;
  const done = chores.filter((chore) => chore.is_done).length;
  const heading = html`<h2>${t("year_turn.title")}</h2><p>${t("year_turn.progress", { done, count: chores.length })}</p>`;
  return card(
    {},
    html`${cover({ seed: unit.code, icon: "calendar-check", shape: "card" }, heading)}
      <ol class="year-turn">${chores.map((chore) => step(chore, chore === next, session.scopes))}</ol>`,
  );
}
