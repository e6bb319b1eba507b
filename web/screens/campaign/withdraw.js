/** Withdraws a volunteer's phone. It can also free its areas and void its reports. */

/** @import { Values } from "../../ui/fields.js" */
/** @import { Device } from "./phones.js" */
import { getAll, post } from "../../api/client.js";
import { addDays, dayOf, formatDay, today } from "../../texts/formats.js";
import { openFormDialog } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { runMutation } from "../../ui/mutation.js";
import { phoneName } from "./phone_name.js";
import { t } from "./texts/index.js";

/** @param {Device} device */
const revoke = ({ id }) => post("/access/sessions/{session_id}/revoke", { path: { session_id: id }, body: {} });

/**
 * Returns the phones of a device's link by subject. Each has the browser that opened it first, which is listed last.
 * @param {Device} device
 */
async function fetchPhones({ unit, link_id }) {
  const devices = await getAll("/access/sessions", { query: { unit, link_id } });
  return new Map(devices.map((device) => [device.subject, device]));
}

/** @param {Device} device */
export const withdrawPhone = (device) =>
  runMutation(async () => {
    const phones = await fetchPhones(device);
    const day = formatDay((phones.get(device.subject) ?? device).opened_at);
    openFormDialog({
      title: t("phones.withdraw_title", { name: phoneName(device.subject) }),
      submitLabel: t("phones.confirm"),
      fields: (f) => html`
        <p>${t("phones.consequence")}</p>
        ${f.checkbox("areas", t("phones.free_areas"), { value: true })}
        ${f.checkbox("reports", t("phones.void_reports", { day }))}
        ${phones.size > 1 ? f.checkbox("link", t("phones.whole_link", { count: phones.size })) : nothing}`,
      save: (values) => withdrawPhones(device, values),
    });
  });

/**
 * Each step can be repeated, so the form stays until all are done.
 * @param {Device} device
 * @param {Values} values
 */
async function withdrawPhones(device, values) {
  const isWholeLink = values.isChecked("link");
  if (isWholeLink)
    await post("/access/canvass-links/{link_id}/revoke", { path: { link_id: device.link_id }, body: {} });
  else await revoke(device);
  // More phones may have opened the link since the form was opened.
  const phones = await fetchPhones(device);
  const result = { reports: 0, areas: 0 };
  for (const phone of isWholeLink ? phones.values() : [phones.get(device.subject) ?? device]) {
    if (values.isChecked("reports")) result.reports += await voidReports(phone);
    if (values.isChecked("areas")) result.areas += await freeAreas(phone, values.isChecked("reports"));
  }
  return { successMessage: t("phones.result", result) };
}

/** @param {Device} phone */
async function voidReports({ unit, subject, opened_at }) {
  let count = 0;
  for (let day = dayOf(opened_at); day <= today(); day = addDays(day, 1)) {
    const { visits, tallies, conversations } = await post("/campaign/conversations/void", {
      body: { unit, logged_by: subject, reported_on: day, reason: "withdrawn" },
    });
    count += visits + tallies + conversations;
  }
  return count;
}

/**
 * Without its reports, the areas that the phone has marked as done are not done.
 * @param {Device} phone
 * @param {boolean} isVoided
 */
async function freeAreas({ unit, subject, opened_at }, isVoided) {
  const body = { unit, assignee: subject, done_since: isVoided ? opened_at : null };
  const { released, reopened } = await post("/campaign/areas/take-back", { body });
  return released + reopened;
}
