/** `/doors/phones`: the volunteers' phones in a unit and below, and the way to withdraw a lost one. */

/** @import { Screen } from "../../types.js" */
/** @import { Resource } from "../../ui/resource.js" */
import { get, getAll } from "../../api/client.js";
import { formatInstant } from "../../texts/formats.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, emptyState, page } from "../../ui/layout.js";
import { createPagedResource, createResource, renderResource } from "../../ui/resource.js";
import { Table } from "../../ui/table.js";
import { unitName } from "../../ui/unit_name.js";
import { phoneName } from "./phone_name.js";
import { backTo } from "./sections.js";
import { t } from "./texts/index.js";
import { openWithdrawForm } from "./withdraw.js";

/** @typedef {Access["DeviceResponse"]} Device */

/** @type {Screen} */
export default function phones({ unit }) {
  const query = { unit: unit.code };
  // In an election week, the party has thousands of phones.
  const devices = createPagedResource((cursor) => get("/access/sessions", { query: { ...query, limit: 100, cursor } }));
  const table = deviceTable(
    createResource(() => getAll("/campaign/areas", { query: { ...query, status: "assigned" } })),
  );
  const back = backTo("doors");
  return () =>
    page(
      { title: t("phones.title"), back },
      card(
        {},
        html`<p>${t("phones.lost")}</p>${renderResource(devices, ({ items, loadMore }) => table.render(items, { loadMore }))}`,
      ),
    );
}

/** @param {Device} device */
function renderWithdrawButton(device) {
  const label = t(device.state === "revoked" ? "phones.clean_up" : "phones.withdraw");
  const ariaContext = `${phoneName(device.subject)}, ${unitName(device.unit)}`;
  return button(label, () => openWithdrawForm(device), { variant: "tertiary", ariaContext });
}

/**
 * @param {Resource<Campaign["AreaResponse"][]>} areas
 * @returns {Table<Device>}
 */
function deviceTable(areas) {
  /** @param {Device} device */
  function renderPlaceCell({ subject, unit }) {
    const held = areas.value?.filter((area) => area.assignment?.assignee === subject) ?? [];
    return html`${unitName(unit)}${held.map(({ name }) => html`<small class="detail">${name}</small>`)}`;
  }
  return new Table({
    label: t("phones.title"),
    key: (device) => device.id,
    empty: emptyState(t("phones.none")),
    columns: [
      {
        label: t("doors.phone"),
        cell: ({ subject, label }) =>
          html`${phoneName(subject)}${label ? html`<small class="detail">${label}</small>` : nothing}`,
      },
      { label: t("phones.place"), cell: renderPlaceCell },
      { label: t("phones.last_used"), cell: ({ used_at }) => formatInstant(used_at) },
      {
        label: t("phones.until"),
        cell: ({ state, until }) => (state === "open" ? formatInstant(until) : t(`phones.state.${state}`)),
      },
      { cell: renderWithdrawButton },
    ],
  });
}
