/** The harassment reports that the signed-in member has received. */

/** @import { Screen } from "../../types.js" */
import { getAll } from "../../api/client.js";
import { ApiError } from "../../api/requests.js";
import { html } from "../../parts/html.js";
import { button, card, empty, page, tag } from "../../parts/layout.js";
import { load, part, reloadAll } from "../../parts/loading.js";
import { t } from "../../texts/app/index.js";
import { formatInstant } from "../../texts/formats.js";

/** Returns the reports, the latest first, or null if the sign-in does not open them. */
async function readReports() {
  try {
    const reports = await getAll("/membership/me/harassment-reports", {});
    return reports.sort((a, b) => Date.parse(b.reported_at) - Date.parse(a.reported_at));
  } catch (error) {
    if (error instanceof ApiError && error.status === 403) return null;
    throw error;
  }
}

/** @param {Membership["HarassmentReportResponse"][] | null} reports */
function content(reports) {
  if (!reports) return card({}, empty(t("harassment.locked"), button(t("action.retry"), reloadAll)));
  if (!reports.length) return card({}, empty(t("harassment.none")));
  const cards = reports.map(({ reported_at, unit_name, text }) =>
    card({ title: formatInstant(reported_at), actions: tag(unit_name) }, html`<p class="letter">${text}</p>`),
  );
  return html`${cards}<p class="soft">${t("table.total", { count: reports.length })}</p>`;
}

/** @type {Screen} */
export default function harassment() {
  const reports = load(readReports);
  const back = { label: t("me.details"), address: "/me/details" };
  return () => page({ title: t("harassment.title"), subtitle: t("harassment.subtitle"), back }, part(reports, content));
}
