/** `/doors/workplaces/{id}`: a workplace, with its activities and conversations. */

/** @import { Screen } from "../../../types.js" */
import { get, patch, remove } from "../../../api/client.js";
import { addressOf } from "../../../parts/address.js";
import { html } from "../../../parts/html.js";
import { button, card, dateBadge, empty, page, rows } from "../../../parts/layout.js";
import { load, part } from "../../../parts/loading.js";
import { askAndAct, leaveFor } from "../../../parts/notice.js";
import { unitName } from "../../../parts/unit_name.js";
import { planActivity } from "../../../subjects/activities/activity_form.js";
import { FIRST_KIND, kindWith } from "../../../subjects/activities/details.js";
import { formatInstant } from "../../../texts/formats.js";
import { reportButton } from "../results/report_form.js";
import { reportList } from "../results/report_list.js";
import { backTo, isWithin } from "../sections.js";
import { t } from "../texts/index.js";
import { openNameForm } from "./name_form.js";

/**
 * `isOwn` says that the workplace is within the reader's reach. `actingUnit` gets the new reports and activities.
 * @typedef {Campaign["WorkplaceResponse"] & {isOwn: boolean, actingUnit: string}} Workplace
 */

/** @type {Screen} */
export default function workplaceScreen({ path, unit, session }) {
  const read = () => get("/campaign/workplaces/{workplace_id}", { path: { workplace_id: path.id ?? "" } });
  const workplace = load(async () => {
    const stored = await read();
    const [isOwn, isBelow] = await Promise.all([
      isWithin(stored.unit, session.unit.code),
      isWithin(stored.unit, unit.code),
    ]);
    // A district that reports from a branch's workplace reports for that branch.
    return { ...stored, isOwn: Boolean(isOwn), actingUnit: isBelow ? stored.unit : unit.code };
  });
  const reports = reportList(unit.code, async () => (await read()).name);
  /** @param {Workplace} value */
  const view = (value) => html`${activitiesCard(value)}${card({ title: t("doors.conversations") }, reports())}`;
  return () => {
    const { value } = workplace;
    const heading = { title: value?.name ?? t("workplaces.workplace"), subtitle: value && unitName(value.unit) };
    return page({ ...heading, back: backTo("workplaces"), ...(value && buttonsOf(value)) }, part(workplace, view));
  };
}

/** @param {Workplace} workplace */
const buttonsOf = (workplace) => ({
  actions: reportButton({ unit: workplace.actingUnit, arena: "workplace", workplace: workplace.name }),
  more: [
    workplace.isOwn && button(t("workplaces.rename"), () => rename(workplace)),
    workplace.isOwn && button(t("doors.delete"), () => discard(workplace), { isDestructive: true }),
  ],
});

/** @param {Workplace} workplace */
function activitiesCard({ name, activities, actingUnit }) {
  // An open activity would put the workplace on the public page.
  const preset = {
    kind: kindWith("at_workplace") ?? FIRST_KIND,
    place: name,
    open: false,
    closed_reason: t("workplaces.closed_reason"),
  };
  const plan = () => planActivity({ code: actingUnit }, preset);
  const entries = activities.map(({ id, title, starts_at }) => ({
    lead: dateBadge(starts_at),
    title: html`<a href=${addressOf(`/activities/${id}`)}>${title}</a>`,
    about: formatInstant(starts_at),
  }));
  return card(
    { title: t("activities.title"), actions: button(t("workplaces.plan"), plan, { icon: "calendar-days" }) },
    entries.length ? rows(entries) : empty(t("workplaces.no_activities")),
  );
}

/** @param {Workplace} workplace */
function rename({ id, name: before }) {
  /** @param {string} name */
  const save = (name) => patch("/campaign/workplaces/{workplace_id}", { path: { workplace_id: id }, body: { name } });
  return openNameForm(t("workplaces.rename"), before, async (name) => {
    await save(name);
    return { done: t("workplaces.saved"), undo: () => save(before) };
  });
}

/** @param {Workplace} workplace */
function discard({ id, name }) {
  const question = { title: t("doors.delete_title", { name }), consequence: t("workplaces.delete_about") };
  return askAndAct({ ...question, action: t("doors.delete") }, async () => {
    await remove("/campaign/workplaces/{workplace_id}", { path: { workplace_id: id } });
    return leaveFor(backTo("workplaces").address, t("workplaces.deleted"));
  });
}
