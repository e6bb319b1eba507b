/**
 * The officers' page for one area, which is a set of doors for one volunteer to knock on.
 *
 * Volunteers have no accounts, so an area is lent to a volunteer's phone. Such a loan is an `assignment`, and its
 * `assignee` identifies the phone. A round is one pass through the area, and can take several assignments. In the
 * current `round`, the area has one of three statuses:
 *
 *     free        it can be assigned to the next volunteer who asks
 *     assigned    a phone has it, until the time runs out or it is released
 *     done        a volunteer has marked it as finished, even if doors are left
 *
 * `door_count` is all the area's doors, and `doors_left` those to knock on or come back to in this round. Both are null
 * if nobody has counted the doors. Each of the `rounds` counts the `doors` knocked on, those `reached` (somebody opened),
 * and the `conversations`.
 */

/** @import { Screen } from "../../types.js" */
/** @import { Area } from "./status.js" */
import { get, getAll, remove } from "../../api/client.js";
import { hasErrorCode } from "../../api/requests.js";
import { renderOutline } from "../../canvass/outline.js";
import { formatInstant, formatNumber } from "../../texts/formats.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, descriptionList, emptyState, itemList, messagePage, page, tag } from "../../ui/layout.js";
import { confirmAndMutate } from "../../ui/mutation.js";
import { loadStyles } from "../../ui/render.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { Table } from "../../ui/table.js";
import { unitName } from "../../ui/unit_name.js";
import { buildUrl } from "../../ui/url.js";
import { changeArea } from "./area_form.js";
import { renderFigures } from "./figures.js";
import { describeFloors, MAX_AREA_DOORS } from "./floors.js";
import { openAddressForm } from "./import/addresses.js";
import { phoneName } from "./phone_name.js";
import { beginRound, formatShortInstant, renderAreaStatusTag, reopen, takeBack } from "./status.js";
import { t } from "./texts/index.js";

await loadStyles(new URL("doors.css", import.meta.url));

/** @typedef {Campaign["AreaWithRoundsResponse"]} AreaWithRounds */
/** @typedef {Campaign["AreaAssignmentResponse"]} Assignment */

/** @type {Screen} */
export default function areaPage({ path: { id = "" } }) {
  const path = { area_id: id };
  const areaResource = createResource(() => get("/campaign/areas/{area_id}", { path }));
  const assignments = createResource(() => getAll("/campaign/areas/{area_id}/assignments", { path }));
  const doorsToKnock = createResource(() =>
    get("/campaign/areas/{area_id}/next", { path, query: { limit: MAX_AREA_DOORS } }),
  );
  const back = { label: t("tab.doors"), href: buildUrl("/doors") };
  const assignmentTable = createAssignmentTable();

  /** @param {AreaWithRounds} area */
  function renderContent(area) {
    const history = renderResource(assignments, (rows) => assignmentTable.render(rows));
    return html`<div class="split">
      <div class="area-page">
        ${renderCurrentRoundCard(area)}
        ${card({ title: t("doors.history") }, history)}
      </div>
      <div class="area-page">${renderDoorsCard(area, doorsToKnock.value)}${renderEarlierRounds(area)}</div>
    </div>`;
  }

  return () => {
    const { value: area, error } = areaResource;
    if (hasErrorCode(error, "not_found", "invalid")) {
      const backButton = button(back.label, back.href, { variant: "primary" });
      return messagePage(t("doors.not_found"), t("refusal.not_found"), backButton);
    }
    // Reports refer to assignments, so the server only deletes an area that was never assigned.
    const canDelete = area && assignments.value?.length === 0;
    const heading = {
      title: area?.name ?? t("doors.area"),
      subtitle: area && unitName(area.unit),
      tabTitle: t("doors.area"),
      back,
      actions: area && renderEditButton(area, () => areaResource.value ?? area),
      menuItems: [canDelete && button(t("doors.delete"), () => deleteArea(area), { isDestructive: true })],
    };
    return page(heading, renderResource(areaResource, renderContent));
  };
}

/**
 * @param {Area} area
 * @param {() => Area} latestArea
 */
function renderEditButton(area, latestArea) {
  // A page has one primary button. Unless the area is free, it is among the status buttons.
  const variant = area.status === "free" ? "primary" : "secondary";
  return button(t("doors.change"), () => changeArea(latestArea), { icon: "pencil", variant });
}

/** @param {Area} area */
function describeStatus({ status, assignment, doors_left }) {
  if (assignment) {
    return t("doors.about.assigned", {
      phone: phoneName(assignment.assignee),
      time: formatShortInstant(assignment.until),
    });
  }
  if (status === "free") return t("doors.about.free");
  // The area is done.
  if (doors_left === null) return t("doors.about.uncounted");
  return doors_left ? t("doors.about.left", { count: doors_left }) : t("doors.about.done");
}

/** @param {Area} area */
function renderStatusButtons(area) {
  if (area.assignment) return button(t("doors.take_back"), () => takeBack(area), { variant: "primary" });
  const isDone = area.status === "done";
  const mayHaveDoorsLeft = area.doors_left !== 0;
  // Reopening makes the area free again within the same round.
  const canReopen = isDone && mayHaveDoorsLeft;
  const nextRoundVariant = isDone && !mayHaveDoorsLeft ? "primary" : "secondary";
  return [
    canReopen ? button(t("doors.reopen"), () => reopen(area), { variant: "primary" }) : nothing,
    button(t("doors.next_round"), () => beginRound(area), { variant: nextRoundVariant }),
  ];
}

/** @param {AreaWithRounds} area */
function renderCurrentRoundCard(area) {
  const currentRound = area.rounds.find(({ round }) => round === area.round);
  const figures = renderFigures({ ...area, doors: currentRound?.doors ?? 0 });
  return card(
    { title: t("doors.round_number", { round: area.round }), actions: renderAreaStatusTag(area) },
    html`${figures}<p>${describeStatus(area)}</p><div class="buttons">${renderStatusButtons(area)}</div>`,
  );
}

/**
 * Counts the doors at one entrance. A door's id such as "2.3.1" means entrance 2, floor 3, door 1.
 *
 * @param {Campaign["DoorResponse"][]} doors
 * @param {number} entranceNumber The first entrance is 1.
 */
const countDoorsAt = (doors, entranceNumber) =>
  doors.filter(({ door: doorId }) => doorId.startsWith(`${entranceNumber}.`)).length;

/**
 * Shows the area's border on the map (`polygon`), and its addresses, each of which is an entrance of a building.
 *
 * @param {Area} area
 * @param {Campaign["DoorsResponse"] | undefined} toKnock The doors that are left in this round, once they have loaded.
 */
function renderDoorsCard(area, toKnock) {
  const { entrances, door_count, mode, polygon } = area;
  // In the mode "visits", volunteers report each door. In "tally" they report only totals, which do not say where.
  const showsDoorsLeft = toKnock && mode === "visits";
  const addressRows = entrances.map((entrance, index) => ({
    title: entrance.label,
    description: describeFloors(entrance),
    trailing: showsDoorsLeft ? tag(t("doors.to_knock", { count: countDoorsAt(toKnock.doors, index + 1) })) : null,
  }));
  const details = descriptionList([
    [t("doors.door_count"), door_count ? formatNumber(door_count) : t("doors.unknown")],
    [t("doors.mode"), t(`doors.mode.${mode}`)],
  ]);
  const border = polygon ? renderOutline([polygon], t("doors.border")) : nothing;
  const addresses = addressRows.length ? itemList(addressRows) : renderOfferToAddAddresses(area);
  return card({ title: t("doors.doors") }, html`${details}${border}${addresses}`);
}

/** @param {Area} area */
function renderOfferToAddAddresses(area) {
  // The server refuses new addresses while a volunteer has the area.
  if (area.assignment) return nothing;
  const addButton = button(t("addresses.title"), () => openAddressForm(area.unit, { area }));
  return html`<p class="soft">${t("addresses.missing")}</p><div class="buttons">${addButton}</div>`;
}

/** @param {AreaWithRounds} area */
function renderEarlierRounds(area) {
  const earlierRounds = area.rounds.filter(({ round }) => round < area.round);
  if (!earlierRounds.length) return nothing;
  const newestFirst = earlierRounds.reverse();
  const rows = newestFirst.map(({ round, doors, reached, conversations }) => ({
    title: t("doors.round_number", { round }),
    description: t("doors.round_result", { doors, reached, conversations }),
  }));
  return card({ title: t("doors.earlier_rounds") }, itemList(rows));
}

/**
 * Says how an assignment ended, or that it still lasts. "Released" means that it was ended before its time ran out.
 *
 * @param {Assignment} assignment
 */
function describeEnd({ end_reason, release_reason, until }) {
  if (end_reason === "released") return t(`doors.end.${release_reason ?? "released"}`);
  const stillLasts = Date.parse(until) > Date.now();
  return t(stillLasts ? "doors.status.assigned" : "doors.end.expired");
}

/** @returns {Table<Assignment>} */
const createAssignmentTable = () =>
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
    return { successMessage: t("doors.deleted"), goTo: buildUrl("/doors") };
  });
}
