/** An area's own page: its progress, its addresses, and who has had it. */

/** @import { Screen } from "../../types.js" */
/** @import { Area } from "./status.js" */
import { get, getAll, remove } from "../../api/client.js";
import { hasErrorCode } from "../../api/requests.js";
import { renderOutline } from "../../canvass/outline.js";
import { formatInstant, formatNumber } from "../../texts/formats.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, descriptionList, emptyState, itemList, messagePage, page, tag } from "../../ui/layout.js";
import { confirmAndMutate, navigateWithToast } from "../../ui/mutation.js";
import { loadStyles } from "../../ui/render.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { Table } from "../../ui/table.js";
import { unitName } from "../../ui/unit_name.js";
import { buildUrl } from "../../ui/url.js";
import { openAreaForm } from "./area_form.js";
import { renderFigures } from "./figures.js";
import { describeFloors } from "./floors.js";
import { openAddressForm } from "./import/addresses.js";
import { phoneName } from "./phone_name.js";
import { beginRound, formatNear, renderAreaStatusTag, reopen, takeBack } from "./status.js";
import { t } from "./texts/index.js";

await loadStyles(new URL("doors.css", import.meta.url));

const MAX_DOORS = 1000;

/** @type {Screen} */
export default function areaPage({ path: { id = "" } }) {
  const path = { area_id: id };
  const resource = createResource(() => get("/campaign/areas/{area_id}", { path }));
  const history = createResource(() => getAll("/campaign/areas/{area_id}/assignments", { path }));
  const doorsToKnock = createResource(() =>
    get("/campaign/areas/{area_id}/next", { path, query: { limit: MAX_DOORS } }),
  );
  const back = { label: t("tab.doors"), href: buildUrl("/doors") };
  const assignments = assignmentTable();

  /** @param {Campaign["AreaWithRoundsResponse"]} area */
  const renderContent = (area) => html`<div class="split">
    <div class="area-page">
      ${renderRoundCard(area)}
      ${card(
        { title: t("doors.history") },
        renderResource(history, (list) => assignments.render(list)),
      )}
    </div>
    <div class="area-page">${renderDoorsCard(area, doorsToKnock.value)}${renderEarlierRounds(area)}</div>
  </div>`;

  return () => {
    const { value: area, error } = resource;
    if (hasErrorCode(error, "not_found", "invalid")) {
      return messagePage(
        t("doors.not_found"),
        t("refusal.not_found"),
        button(back.label, back.href, { variant: "primary" }),
      );
    }
    const variant = area?.status === "free" ? "primary" : "secondary";
    const actions = area && button(t("doors.change"), () => openAreaForm(area.unit, area), { icon: "pencil", variant });
    const isUnused = area && history.value?.length === 0;
    const menuItems = [isUnused && button(t("doors.delete"), () => deleteArea(area), { isDestructive: true })];
    const heading = { title: area?.name ?? t("doors.area"), subtitle: area && unitName(area.unit), back, actions };
    return page({ ...heading, menuItems, tabTitle: t("doors.area") }, renderResource(resource, renderContent));
  };
}

/** @param {Area} area */
function describeStatus({ status, assignment, doors_left }) {
  if (assignment)
    return t("doors.about.assigned", { phone: phoneName(assignment.assignee), time: formatNear(assignment.until) });
  if (status === "free") return t("doors.about.free");
  if (doors_left === null) return t("doors.about.uncounted");
  return doors_left ? t("doors.about.left", { count: doors_left }) : t("doors.about.done");
}

/** @param {Area} area */
function renderStatusButtons(area) {
  if (area.assignment) return button(t("doors.take_back"), () => takeBack(area), { variant: "primary" });
  // An area can be marked done although doors are left, or uncounted (null).
  const canReopen = area.status === "done" && area.doors_left !== 0;
  const variant = area.status === "done" && !canReopen ? "primary" : "secondary";
  return [
    canReopen ? button(t("doors.reopen"), () => reopen(area), { variant: "primary" }) : nothing,
    button(t("doors.next_round"), () => beginRound(area), { variant }),
  ];
}

/** @param {Campaign["AreaWithRoundsResponse"]} area */
function renderRoundCard(area) {
  const doors = area.rounds.find(({ round }) => round === area.round)?.doors ?? 0;
  return card(
    { title: t("doors.round_number", { round: area.round }), actions: renderAreaStatusTag(area) },
    html`${renderFigures({ ...area, doors })}<p>${describeStatus(area)}</p><div class="buttons">${renderStatusButtons(area)}</div>`,
  );
}

/**
 * @param {Area} area
 * @param {Campaign["DoorsResponse"] | undefined} toKnock The doors that are left in this round, once they have loaded.
 */
function renderDoorsCard(area, toKnock) {
  const { entrances, door_count, mode, polygon } = area;
  /**
   * Counts an entrance's doors that are left. A door's id begins with its entrance's number.
   * @param {number} index
   */
  const left = (index) => toKnock?.doors.filter(({ door }) => door.startsWith(`${index + 1}.`)).length ?? 0;
  const addresses = entrances.map((entrance, index) => ({
    title: entrance.label,
    description: describeFloors(entrance),
    trailing: toKnock && mode === "visits" ? tag(t("doors.to_knock", { count: left(index) })) : null,
  }));
  const details = descriptionList([
    [t("doors.door_count"), door_count ? formatNumber(door_count) : t("doors.unknown")],
    [t("doors.mode"), t(`doors.mode.${mode}`)],
  ]);
  const importButton = button(t("addresses.title"), () => openAddressForm(area.unit, { area }));
  const withoutAddresses = area.assignment
    ? nothing
    : html`<p class="soft">${t("addresses.missing")}</p><div class="buttons">${importButton}</div>`;
  const border = polygon ? renderOutline([polygon], t("doors.border")) : nothing;
  return card(
    { title: t("doors.doors") },
    html`${details}${border}${addresses.length ? itemList(addresses) : withoutAddresses}`,
  );
}

/** @param {Campaign["AreaWithRoundsResponse"]} area */
function renderEarlierRounds(area) {
  const entries = area.rounds
    .filter(({ round }) => round < area.round)
    .map(({ round, doors, reached, conversations }) => ({
      title: t("doors.round_number", { round }),
      description: t("doors.round_result", { doors, reached, conversations }),
    }));
  return entries.length ? card({ title: t("doors.earlier_rounds") }, itemList(entries.reverse())) : nothing;
}

/** @param {Campaign["AreaAssignmentResponse"]} assignment */
function describeEnd({ end_reason, release_reason, until }) {
  if (end_reason === "released") return t(`doors.end.${release_reason ?? "released"}`);
  return t(Date.parse(until) > Date.now() ? "doors.status.assigned" : "doors.end.expired");
}

/** @returns {Table<Campaign["AreaAssignmentResponse"]>} */
const assignmentTable = () =>
  new Table({
    label: t("doors.history"),
    key: (assignment) => assignment.id,
    empty: emptyState(t("doors.no_history")),
    columns: [
      { label: t("doors.phone"), cell: ({ assignee }) => phoneName(assignee) },
      { label: t("doors.assigned_at"), cell: ({ assigned_at }) => formatInstant(assigned_at) },
      { label: t("doors.round"), cell: ({ round }) => round },
      { label: t("doors.result"), cell: describeEnd },
    ],
  });

/** @param {Area} area */
async function deleteArea({ id, name }) {
  const question = {
    title: t("doors.delete_title", { name }),
    message: t("doors.delete_about"),
    confirmLabel: t("doors.delete"),
  };
  await confirmAndMutate(question, async () => {
    await remove("/campaign/areas/{area_id}", { path: { area_id: id } });
    await navigateWithToast(buildUrl("/doors"), t("doors.deleted"));
  });
}
