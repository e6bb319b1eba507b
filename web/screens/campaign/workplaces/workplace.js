/**
 * `/doors/workplaces/{id}`: the officers' page for a workplace that the party visits in order to talk to voters. It lists
 * the activities that are held there, such as meetings, and the reports of how many conversations took place.
 *
 * The party's units form a tree, with branches below districts. A workplace belongs to the unit that added it, but the
 * units above and below that unit see it too. So a branch sees its district's workplaces, and the district its branches'.
 */

/** @import { Screen, Unit } from "../../../types.js" */
import { get, remove } from "../../../api/client.js";
import { planActivity } from "../../../features/activities/activity_form.js";
import { FIRST_KIND, kindWith } from "../../../features/activities/details.js";
import { formatInstant } from "../../../texts/formats.js";
import { html } from "../../../ui/html.js";
import { button, card, dateBadge, emptyState, itemList, page } from "../../../ui/layout.js";
import { confirmAndMutate } from "../../../ui/mutation.js";
import { createResource, renderResource } from "../../../ui/resource.js";
import { unitName } from "../../../ui/unit_name.js";
import { buildUrl } from "../../../ui/url.js";
import { renderAddReportButton } from "../results/report_form.js";
import { createReportList } from "../results/report_list.js";
import { backTo, isWithin } from "../sections.js";
import { t } from "../texts/index.js";
import { renameWorkplace } from "./name_form.js";

/**
 * @typedef {object} Rights
 * @property {boolean} canEdit Whether the officer may rename and delete the workplace.
 * @property {string} actingUnit The code of the unit to which new reports and activities will belong.
 */
/** @typedef {Campaign["WorkplaceResponse"] & Rights} Workplace */

/** @param {string} id */
const fetchWorkplace = (id) => get("/campaign/workplaces/{workplace_id}", { path: { workplace_id: id } });

/**
 * @param {string} id
 * @param {Unit} roleUnit The unit in which the officer holds a role. The role also applies to the units below it.
 * @param {Unit} chosenUnit The unit that the officer has chosen in the menu.
 * @returns {Promise<Workplace>}
 */
async function fetchWorkplaceWithRights(id, roleUnit, chosenUnit) {
  const workplace = await fetchWorkplace(id);
  // `isWithin(a, b)` says whether a is b, or lies below b.
  const [canEdit, isWithinChosenUnit] = await Promise.all([
    isWithin(workplace.unit, roleUnit.code),
    isWithin(workplace.unit, chosenUnit.code),
  ]);
  // The lower unit acts. That is the branch, both when a district visits a branch's workplace and the other way round.
  const actingUnit = isWithinChosenUnit ? workplace.unit : chosenUnit.code;
  return { ...workplace, canEdit, actingUnit };
}

/** @type {Screen} */
export default function workplaceScreen({ path: { id = "" }, unit, session }) {
  const resource = createResource(() => fetchWorkplaceWithRights(id, session.unit, unit));
  // Reports refer to a workplace by its name, and a rename updates them. So the list fetches the current name each time.
  const fetchName = async () => (await fetchWorkplace(id)).name;
  const renderReports = createReportList(unit.code, fetchName);

  /** @param {Workplace} workplace */
  const renderContent = (workplace) =>
    html`${renderActivitiesCard(workplace)}${card({ title: t("doors.conversations") }, renderReports())}`;

  return () => {
    const workplace = resource.value;
    const heading = {
      title: workplace?.name ?? t("workplaces.workplace"),
      subtitle: workplace && unitName(workplace.unit),
      back: backTo("workplaces"),
    };
    const buttons = workplace ? buildHeadingButtons(workplace) : {};
    return page({ ...heading, ...buttons }, renderResource(resource, renderContent));
  };
}

/**
 * Returns the buttons of the page's heading: the main one (`actions`), and those in its menu.
 *
 * @param {Workplace} workplace
 */
const buildHeadingButtons = (workplace) => ({
  // A report's `arena` is the kind of place where the conversations were held.
  actions: renderAddReportButton({ unit: workplace.actingUnit, arena: "workplace", workplace: workplace.name }),
  menuItems: [
    workplace.canEdit && button(t("workplaces.rename"), () => renameWorkplace(workplace)),
    workplace.canEdit && button(t("doors.delete"), () => deleteWorkplace(workplace), { isDestructive: true }),
  ],
});

/**
 * Opens the form for a new activity, filled in for the workplace.
 *
 * @param {Workplace} workplace
 */
function planActivityAt({ name, actingUnit }) {
  const preset = {
    // The installation may have a kind of activity for workplaces. Otherwise the form starts with its usual kind.
    kind: kindWith("at_workplace") ?? FIRST_KIND,
    place: name,
    // An activity that is open to the public would put the workplace's name on the unit's public page.
    open: false,
    closed_reason: t("workplaces.closed_reason"),
  };
  return planActivity({ code: actingUnit }, preset);
}

/** @param {Workplace} workplace */
function renderActivitiesCard(workplace) {
  const planButton = button(t("workplaces.plan"), () => planActivityAt(workplace), { icon: "calendar-days" });
  const rows = workplace.activities.map(({ id, title, starts_at }) => ({
    leading: dateBadge(starts_at),
    title: html`<a href=${buildUrl(`/activities/${id}`)}>${title}</a>`,
    description: formatInstant(starts_at),
  }));
  return card(
    { title: t("activities.title"), actions: planButton },
    rows.length ? itemList(rows) : emptyState(t("workplaces.no_activities")),
  );
}

/** @param {Workplace} workplace */
function deleteWorkplace({ id, name }) {
  const question = {
    title: t("doors.delete_title", { name }),
    message: t("workplaces.delete_about"),
    confirmLabel: t("doors.delete"),
  };
  return confirmAndMutate(question, async () => {
    await remove("/campaign/workplaces/{workplace_id}", { path: { workplace_id: id } });
    return { successMessage: t("workplaces.deleted"), goTo: backTo("workplaces").href };
  });
}
