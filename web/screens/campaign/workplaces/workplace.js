/** `/doors/workplaces/{id}`: a workplace, with its activities and conversations. */

/** @import { Screen } from "../../../types.js" */
import { get, patch, remove } from "../../../api/client.js";
import { planActivity } from "../../../features/activities/activity_form.js";
import { FIRST_KIND, kindWith } from "../../../features/activities/details.js";
import { formatInstant } from "../../../texts/formats.js";
import { html } from "../../../ui/html.js";
import { button, card, dateBadge, emptyState, itemList, page } from "../../../ui/layout.js";
import { confirmAndMutate, navigateWithToast } from "../../../ui/mutation.js";
import { createResource, renderResource } from "../../../ui/resource.js";
import { unitName } from "../../../ui/unit_name.js";
import { buildUrl } from "../../../ui/url.js";
import { renderAddReportButton } from "../results/report_form.js";
import { createReportList } from "../results/report_list.js";
import { backTo, isWithin } from "../sections.js";
import { t } from "../texts/index.js";
import { openNameForm } from "./name_form.js";

/**
 * `isOwn` says that the workplace is within the user's reach. `actingUnit` gets the new reports and activities.
 * @typedef {Campaign["WorkplaceResponse"] & {isOwn: boolean, actingUnit: string}} Workplace
 */

/** @type {Screen} */
export default function workplaceScreen({ path, unit, session }) {
  const fetchWorkplace = () => get("/campaign/workplaces/{workplace_id}", { path: { workplace_id: path.id ?? "" } });
  const workplace = createResource(async () => {
    const stored = await fetchWorkplace();
    const [isOwn, isBelow] = await Promise.all([
      isWithin(stored.unit, session.unit.code),
      isWithin(stored.unit, unit.code),
    ]);
    // A district that reports from a branch's workplace reports for that branch.
    return { ...stored, isOwn: Boolean(isOwn), actingUnit: isBelow ? stored.unit : unit.code };
  });
  const renderReports = createReportList(unit.code, async () => (await fetchWorkplace()).name);
  /** @param {Workplace} value */
  const view = (value) =>
    html`${renderActivitiesCard(value)}${card({ title: t("doors.conversations") }, renderReports())}`;
  return () => {
    const { value } = workplace;
    const heading = { title: value?.name ?? t("workplaces.workplace"), subtitle: value && unitName(value.unit) };
    return page(
      { ...heading, back: backTo("workplaces"), ...(value && buttonsOf(value)) },
      renderResource(workplace, view),
    );
  };
}

/** @param {Workplace} workplace */
const buttonsOf = (workplace) => ({
  actions: renderAddReportButton({ unit: workplace.actingUnit, arena: "workplace", workplace: workplace.name }),
  menuItems: [
    workplace.isOwn && button(t("workplaces.rename"), () => rename(workplace)),
    workplace.isOwn && button(t("doors.delete"), () => discard(workplace), { isDestructive: true }),
  ],
});

/** @param {Workplace} workplace */
function renderActivitiesCard({ name, activities, actingUnit }) {
  // An open activity would put the workplace on the public page.
  const preset = {
    kind: kindWith("at_workplace") ?? FIRST_KIND,
    place: name,
    open: false,
    closed_reason: t("workplaces.closed_reason"),
  };
  const plan = () => planActivity({ code: actingUnit }, preset);
  const entries = activities.map(({ id, title, starts_at }) => ({
    leading: dateBadge(starts_at),
    title: html`<a href=${buildUrl(`/activities/${id}`)}>${title}</a>`,
    description: formatInstant(starts_at),
  }));
  return card(
    { title: t("activities.title"), actions: button(t("workplaces.plan"), plan, { icon: "calendar-days" }) },
    entries.length ? itemList(entries) : emptyState(t("workplaces.no_activities")),
  );
}

/** @param {Workplace} workplace */
function rename({ id, name: before }) {
  /** @param {string} name */
  const save = (name) => patch("/campaign/workplaces/{workplace_id}", { path: { workplace_id: id }, body: { name } });
  return openNameForm(t("workplaces.rename"), before, async (name) => {
    await save(name);
    return { successMessage: t("workplaces.saved"), undo: () => save(before) };
  });
}

/** @param {Workplace} workplace */
function discard({ id, name }) {
  const question = { title: t("doors.delete_title", { name }), message: t("workplaces.delete_about") };
  return confirmAndMutate({ ...question, confirmLabel: t("doors.delete") }, async () => {
    await remove("/campaign/workplaces/{workplace_id}", { path: { workplace_id: id } });
    return navigateWithToast(backTo("workplaces").href, t("workplaces.deleted"));
  });
}
