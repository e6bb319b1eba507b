/** A frozen follow-up report, for reading and for print. */

/** @import { Screen } from "../../../types.js" */
import { get } from "../../../api/client.js";
import { addressOf } from "../../../parts/address.js";
import { button, page } from "../../../parts/layout.js";
import { load, part } from "../../../parts/loading.js";
import { t } from "../../../texts/app/index.js";
import { reportDocument } from "./document.js";
import { yearsOf } from "./period.js";

/** @type {Screen} */
export default function frozenScreen({ path, session }) {
  const snapshot = load(() => get("/metrics/snapshots/{snapshot_id}", { path: { snapshot_id: path.id ?? "" } }));
  return () => {
    const report = snapshot.value?.content;
    const back = { label: t("report.all"), address: addressOf("/report") };
    return page(
      {
        title: t("report.frozen_title"),
        // The browser suggests the tab's title as the name of the PDF.
        tabTitle: report ? `${t("report.heading", { year: yearsOf(report) })}, ${report.name}` : t("report.title"),
        subtitle: t("report.print_about"),
        ...(session.scopes.includes("metrics:targets") && { back }),
        actions: report && button(t("report.print"), () => print(), { variant: "primary" }),
      },
      part(snapshot, (frozen) => reportDocument(frozen.content, frozen)),
    );
  };
}
