/** Addresses with which a calendar program follows a unit's open activities and its annual plan. */

/** @import { Unit } from "../../types.js" */
import { getAll, post } from "../../api/client.js";
import { newId } from "../../api/requests.js";
import { formatInstant } from "../../texts/formats.js";
import { openDialog } from "../../ui/dialog.js";
import { html, nothing } from "../../ui/html.js";
import { button, itemList } from "../../ui/layout.js";
import { confirmAndMutate, runMutation } from "../../ui/mutation.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { copyableLink } from "../../ui/share.js";
import { t } from "./texts/index.js";

/**
 * The service shows an address only once.
 * @type {Map<string, string>}
 */
const addresses = new Map();

/** @param {string} id */
const postRevoke = (id) => post("/campaign/calendars/{calendar_id}/revoke", { path: { calendar_id: id }, body: {} });

/** @param {Unit} unit */
async function create(unit) {
  const id = newId();
  const { address } = await post("/campaign/units/{code}/calendar", { path: { code: unit.code }, body: { id } });
  // The answer to a repeated request has no address, because the service has only its hash.
  if (!address)
    return { successMessage: t("activities.calendar_lost"), undo: () => postRevoke(id), isIncomplete: true };
  addresses.set(id, `${location.origin}${address}`);
  return { successMessage: t("activities.calendar_created"), undo: () => postRevoke(id) };
}

/** @param {string} id */
async function revoke(id) {
  const confirmLabel = t("activities.calendar_revoke");
  await confirmAndMutate(
    { title: `${confirmLabel}?`, message: t("activities.calendar_revoke_about"), confirmLabel },
    async () => {
      await postRevoke(id);
      return { successMessage: t("activities.calendar_revoked") };
    },
  );
}

/** @param {Campaign["CalendarTokenResponse"]} token */
function row({ id, made_at }) {
  const url = addresses.get(id);
  const title = t("activities.calendar_address", { time: formatInstant(made_at) });
  return {
    title,
    description: url && html`${t("activities.calendar_once")}${copyableLink(url)}`,
    trailing: button(t("activities.calendar_revoke"), () => revoke(id), { variant: "tertiary", ariaContext: title }),
  };
}

/** @param {Unit} unit */
export function openSubscription(unit) {
  const tokens = createResource(async () => {
    const all = await getAll("/campaign/calendars", { query: { unit: unit.code } });
    return all.filter((token) => token.unit === unit.code && !token.revoked_at);
  });
  return openDialog(
    t("activities.calendar"),
    () => html`<p>${t("activities.calendar_about")}</p>
      ${renderResource(tokens, (active) => (active.length ? itemList(active.map(row)) : nothing))}
      <div class="buttons">${button(t("activities.calendar_create"), () => runMutation(() => create(unit)), { variant: "primary" })}</div>`,
  );
}
