/** `/doors/reports`: all reports of conversations, to correct, void or export. */

/** @import { Screen } from "../../../types.js" */
import { download } from "../../../api/client.js";
import { button, card, page } from "../../../ui/layout.js";
import { runMutation } from "../../../ui/mutation.js";
import { backTo } from "../sections.js";
import { t } from "../texts/index.js";
import { renderAddReportButton } from "./report_form.js";
import { createReportList } from "./report_list.js";

/** @type {Screen} */
export default function reports({ unit }) {
  const renderList = createReportList(unit.code);
  const query = { unit: unit.code };
  const save = () =>
    runMutation(() => download("/campaign/conversations.xlsx", { query }, `${t("reports.title")}.xlsx`));
  return () => {
    const menuItems = [button(t("reports.export"), save, { icon: "download" })];
    const heading = {
      title: t("reports.title"),
      back: backTo("results"),
      actions: renderAddReportButton(query),
      menuItems,
    };
    return page(heading, card({}, renderList()));
  };
}
