/** `/courses/sessions`: the sessions that wait to be recorded, and then the coming and the held ones. */

/** @import { Screen, Unit } from "../../types.js" */
/** @import { Column } from "../../ui/table.js" */
import { get } from "../../api/client.js";
import { openCompletionsDialog } from "../../features/courses/completions.js";
import { planSession } from "../../features/courses/session_form.js";
import { whenOf } from "../../features/courses/words.js";
import { withUnit } from "../../features/roles/cells.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, emptyState, page, tag } from "../../ui/layout.js";
import { createPagedResource, renderResource } from "../../ui/resource.js";
import { Table } from "../../ui/table.js";
import { buildUrl } from "../../ui/url.js";
import { t } from "./texts/index.js";

/** @typedef {Training["SessionResponse"]} Session */

/** @typedef {"unreported" | "upcoming" | "begun"} Stage */

/** @param {Session} session */
function renderSeats({ status, enrolled, capacity, waiting }) {
  if (status === "cancelled") return tag(t("courses.is_cancelled"));
  return html`${capacity ? t("goals.part_of", { part: enrolled, whole: capacity }) : enrolled}
    ${waiting ? tag(t("courses.waiting", { count: waiting }), "warning") : nothing}`;
}

/** @param {Session} session */
const renderRecordButton = ({ id, title }) =>
  button(t("courses.record"), () => openCompletionsDialog(id ?? ""), { ariaContext: title });

/** @type {Record<Stage, Column<Session>[]>} */
const LAST_COLUMNS = {
  unreported: [{ cell: renderRecordButton }],
  upcoming: [],
  begun: [{ label: t("courses.has_completed"), cell: (courseSession) => courseSession.completed }],
};

/** @type {(unit: Unit, stage: Stage) => Column<Session>[]} */
const columns = (unit, stage) => [
  {
    label: t("invite.which.course"),
    cell: (courseSession) =>
      withUnit(
        html`<a href=${buildUrl(`/courses/sessions/${courseSession.id}`)}>${courseSession.title}</a>`,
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
  { label: t("courses.list.enrolled"), cell: renderSeats },
  ...LAST_COLUMNS[stage],
];

/**
 * @param {Unit} unit
 * @param {Stage} stage
 */
const loadStage = (unit, stage) =>
  createPagedResource((cursor) => get("/training/sessions", { query: { unit: unit.code, stage, cursor, limit: 100 } }));

/**
 * Returns the function that renders the sessions of a stage.
 * @param {Unit} unit
 * @param {Stage} stage
 * @param {ReturnType<typeof loadStage>} unreported These have begun too, but are listed only in their own card.
 */
function createStageCard(unit, stage, unreported) {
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
    empty: stage === "unreported" ? nothing : emptyState(t(`courses.empty.${stage}`)),
  });
  return () => {
    if (stage === "unreported" && !list.error && !list.value?.items.length) return nothing;
    const rows = renderResource(list, ({ items, loadMore }) => table.render(items.filter(belongsHere), { loadMore }));
    return card({ title }, rows);
  };
}

/** @type {Screen} */
export default function sessions({ unit }) {
  const unreported = loadStage(unit, "unreported");
  const stages = /** @type {const} */ (["unreported", "upcoming", "begun"]);
  const cards = stages.map((stage) => createStageCard(unit, stage, unreported));
  const actions = button(t("courses.plan_session"), () => planSession(unit), { variant: "primary", icon: "plus" });
  return () => page({ title: t("courses.title"), actions }, html`${cards.map((renderCard) => renderCard())}`);
}
