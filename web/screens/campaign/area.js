/** An area's own page: its progress, its addresses, and who has had it. */

/** @import { Screen } from "../../types.js" */
/** @import { Area } from "./status.js" */
import { get, getAll, remove } from "../../api/client.js";
import { hasCode } from "../../api/requests.js";
import { outline } from "../../canvass/outline.js";
import { addressOf } from "../../parts/address.js";
import { loadStyles } from "../../parts/drawing.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, deadEnd, empty, facts, page, rows, tag } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { askAndAct, leaveFor } from "../../parts/notice.js";
import { Table } from "../../parts/table.js";
import { unitName } from "../../parts/unit_name.js";
import { formatInstant, formatNumber } from "../../texts/formats.js";
import { openAreaForm } from "./area_form.js";
import { figures } from "./figures.js";
import { describeFloors } from "./floors.js";
import { openAddressForm } from "./import/addresses.js";
import { phoneName } from "./phone_name.js";
import { beginRound, formatNear, reopen, statusTag, takeBack } from "./status.js";
import { t } from "./texts/index.js";

await loadStyles(new URL("doors.css", import.meta.url));

const MAX_DOORS = 1000;

/** @type {Screen} */
export default function areaPage({ path: { id = "" } }) {
  const path = { area_id: id };
  const resource = load(() => get("/campaign/areas/{area_id}", { path }));
  const history = load(() => getAll("/campaign/areas/{area_id}/assignments", { path }));
  const doorsToKnock = load(() => get("/campaign/areas/{area_id}/next", { path, query: { limit: MAX_DOORS } }));
  const back = { label: t("tab.doors"), address: addressOf("/doors") };
  const assignments = assignmentTable();

  /** @param {Campaign["AreaWithRoundsResponse"]} area */
  const content = (area) => html`<div class="split">
    <div class="area-page">
      ${roundCard(area)}
      ${card(
        { title: t("doors.history") },
        part(history, (list) => assignments.view(list)),
      )}
    </div>
    <div class="area-page">${doorsCard(area, doorsToKnock.value)}${earlierRounds(area)}</div>
  </div>`;

  return () => {
    const { value: area, error } = resource;
    if (hasCode(error, "not_found", "invalid")) {
      return deadEnd(
        t("doors.not_found"),
        t("refusal.not_found"),
        button(back.label, back.address, { variant: "primary" }),
      );
    }
    const variant = area?.status === "free" ? "primary" : "secondary";
    const actions = area && button(t("doors.change"), () => openAreaForm(area.unit, area), { icon: "pencil", variant });
    const isUnused = area && history.value?.length === 0;
    const more = [isUnused && button(t("doors.delete"), () => deleteArea(area), { isDestructive: true })];
    const heading = { title: area?.name ?? t("doors.area"), subtitle: area && unitName(area.unit), back, actions };
    return page({ ...heading, more, tabTitle: t("doors.area") }, part(resource, content));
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
function statusButtons(area) {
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
function roundCard(area) {
  const doors = area.rounds.find(({ round }) => round === area.round)?.doors ?? 0;
  return card(
    { title: t("doors.round_number", { round: area.round }), actions: statusTag(area) },
    html`${figures({ ...area, doors })}<p>${describeStatus(area)}</p><div class="buttons">${statusButtons(area)}</div>`,
  );
}

/**
 * @param {Area} area
 * @param {Campaign["DoorsResponse"] | undefined} toKnock The doors that are left in this round, once they have loaded.
 */
function doorsCard(area, toKnock) {
  const { entrances, door_count, mode, polygon } = area;
  /** Counts an entrance's doors that are left. A door's id begins with its entrance's number. @param {number} index */
  const left = (index) => toKnock?.doors.filter(({ door }) => door.startsWith(`${index + 1}.`)).length ?? 0;
  const addresses = entrances.map((entrance, index) => ({
    title: entrance.label,
    about: describeFloors(entrance),
    end: toKnock && mode === "visits" ? tag(t("doors.to_knock", { count: left(index) })) : null,
  }));
  const details = facts([
    [t("doors.door_count"), door_count ? formatNumber(door_count) : t("doors.unknown")],
    [t("doors.mode"), t(`doors.mode.${mode}`)],
  ]);
  const importButton = button(t("addresses.title"), () => openAddressForm(area.unit, { area }));
  const withoutAddresses = area.assignment
    ? nothing
    : html`<p class="soft">${t("addresses.missing")}</p><div class="buttons">${importButton}</div>`;
  const border = polygon ? outline([polygon], t("doors.border")) : nothing;
  return card(
    { title: t("doors.doors") },
    html`${details}${border}${addresses.length ? rows(addresses) : withoutAddresses}`,
  );
}

/** @param {Campaign["AreaWithRoundsResponse"]} area */
function earlierRounds(area) {
  const entries = area.rounds
    .filter(({ round }) => round < area.round)
    .map(({ round, doors, reached, conversations }) => ({
      title: t("doors.round_number", { round }),
      about: t("doors.round_result", { doors, reached, conversations }),
    }));
  return entries.length ? card({ title: t("doors.earlier_rounds") }, rows(entries.reverse())) : nothing;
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
    empty: empty(t("doors.no_history")),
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
    consequence: t("doors.delete_about"),
    action: t("doors.delete"),
  };
  await askAndAct(question, async () => {
    await remove("/campaign/areas/{area_id}", { path: { area_id: id } });
    await leaveFor(addressOf("/doors"), t("doors.deleted"));
  });
}
