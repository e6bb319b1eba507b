/** The canvasses that go on in a member's branch. */

/** @import { ErrorFormatter } from "../../ui/errors.js" */
import { post } from "../../api/client.js";
import { dayOf, formatInstant, formatTime, today } from "../../texts/formats.js";
import { icon } from "../../ui/icon.js";
import { button } from "../../ui/layout.js";
import { runMutation } from "../../ui/mutation.js";
import { showErrorToast } from "../../ui/toast.js";
import { t } from "./texts/index.js";

/** @typedef {Access["OwnCanvass"]} Canvass */

/** @type {ErrorFormatter} */
const formatCanvassError = ({ code }) => (code === "not_found" ? t("refusal.canvass_link_ended") : undefined);

/**
 * Opens the volunteer's page, unless the reports of an earlier canvass are in the way.
 * @param {Canvass} canvass
 */
async function join({ link_id }) {
  let obstacle = "";
  await runMutation(async () => {
    const [entry, { fetchLink }] = await Promise.all([
      import("../../canvass/entry.js"),
      import("../../canvass/link.js"),
    ]);
    const [, last] = await fetchLink();
    const open = (/** @type {string} */ device_id) =>
      post("/access/me/canvasses/join", { body: { link_id, device_id } });
    obstacle = (await entry.enterCanvass(open, last)).text;
  }, formatCanvassError);
  if (obstacle) showErrorToast(obstacle);
}

/** @param {Canvass} canvass */
function row(canvass) {
  const { unit_name, until } = canvass;
  const description = t("own_canvass.until", {
    time: dayOf(until) === today() ? formatTime(until) : formatInstant(until),
  });
  const trailing = button(t("own_canvass.join"), () => join(canvass), { ariaContext: unit_name });
  return { leading: icon("door-open"), title: t("own_canvass.title", { unit: unit_name }), description, trailing };
}

/**
 * A canvass can have several links, which end at the same time, and gets one row.
 * @param {Canvass[]} links
 */
export function canvassRows(links) {
  const fullFirst = [...links].sort((a, b) => Number(b.is_full) - Number(a.is_full));
  return [...new Map(fullFirst.map((link) => [link.unit_name + link.until, link])).values()].map(row);
}
