/** `/courses/sessions`: the sessions that wait to be recorded, and then the coming and the held ones. */

/** @import { Screen, Unit } from "../../types.js" */
/** @import { Column } from "../../parts/table.js" */
import { get } from "../../api/client.js";
import { addressOf } from "../../parts/address.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, empty, page, tag } from "../../parts/layout.js";
import { loadPages, part } from "../../parts/loading.js";
import { Table } from "../../parts/table.js";
import { openCompletions } from "../../subjects/courses/completions.js";
import { planSession } from "../../subjects/courses/session_form.js";
import { whenOf } from "../../subjects/courses/words.js";
import { withUnit } from "../../subjects/roles/cells.js";
import { t } from "./texts/index.js";

/** @typedef {Training["SessionResponse"]} Session */

/** @typedef {"unreported" | "upcoming" | "begun"} Stage */

/** @param {Session} session */
function seats({ status, enrolled, capacity, waiting }) {
  if (status === "cancelled") return tag(t("courses.is_cancelled"));
  return html`${capacity ? t("goals.part_of", { part: enrolled, whole: capacity }) : enrolled}
    ${waiting ? tag(t("courses.waiting", { count: waiting }), "warning") : nothing}`;
}

/** @param {Session} session */
const recordButton = ({ id, title }) => button(t("courses.record"), () => openCompletions(id ?? ""), { about: title });

/** @type {Record<Stage, Column<Session>[]>} */
const LAST_COLUMNS = {
  unreported: [{ cell: recordButton }],
  upcoming: [],
  begun: [{ label: t("courses.has_completed"), cell: (courseSession) => courseSession.completed }],
};

/** @type {(unit: Unit, stage: Stage) => Column<Session>[]} */
const columns = (unit, stage) => [
  {
    label: t("invite.which.course"),
    cell: (courseSession) =>
      withUnit(
        html`<a href=${addressOf(`/courses/sessions/${courseSession.id}`)}>${courseSession.title}</a>`,
        courseSession.unit,
        unit,
      ),
  },
  { label: t("courses.when"), cell: whenOf, onPhone: "unlabelled" },
  {
    label: t("courses.where"),
    cell: (courseSession) => courseSession.address ?? t(`courses.mode.${courseSession.mode}`),
    onPhone: "unlabelled",
  },
  { label: t("courses.list.enrolled"), cell: seats },
  ...LAST_COLUMNS[stage],
];

/**
 * @param {Unit} unit
 * @param {Stage} stage
 */
const loadStage = (unit, stage) =>
  loadPages((cursor) => get("/training/sessions", { query: { unit: unit.code, stage, cursor, limit: 100 } }));

/**
 * Returns the function that draws the sessions of a stage.
 * @param {Unit} unit
 * @param {Stage} stage
 * @param {ReturnType<typeof loadStage>} unreported These have begun too, but are listed only in their own card.
 */
function stageCard(unit, stage, unreported) {
  const list = stage === "unreported" ? unreported : loadStage(unit, stage);
  /** @param {Session} session */
  const belongsHere = ({ id }) =>
    stage !== "begun" || !unreported.value?.items.some((unreportedSession) => unreportedSession.id === id);
  const title = stage === "unreported" ? t("courses.to_record") : t(`courses.stage.${stage}`);
  /** @type {Table<Session>} */
  const table = new Table({
    label: title,
    key: (courseSession) => courseSession.id ?? "",
    columns: columns(unit, stage),
    empty: stage === "unreported" ? nothing : empty(t(`courses.empty.${stage}`)),
  });
  return () => {
    if (stage === "unreported" && !list.error && !list.value?.items.length) return nothing;
    const rows = part(list, ({ items, more }) => table.view(items.filter(belongsHere), { more }));
    return card({ title }, rows);
  };
}

/** @type {Screen} */
export default function sessions({ unit }) {
  const unreported = loadStage(unit, "unreported");
  const stages = /** @type {const} */ (["unreported", "upcoming", "begun"]);
  const cards = stages.map((stage) => stageCard(unit, stage, unreported));
  const actions = button(t("courses.plan_session"), () => planSession(unit), { variant: "primary", icon: "plus" });
  return () => page({ title: t("courses.title"), actions }, html`${cards.map((draw) => draw())}`);
}
