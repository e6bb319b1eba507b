/** `/doors/results`: what a unit's conversations have given, which is the year's topics and the campaigns' progress. */

import { button } from "../../../ui/layout.js";
/** @import { Screen } from "../../../types.js" */
import { buildUrl } from "../../../ui/url.js";
import { createCampaign } from "../campaigns/campaign_form.js";
import { createCampaignsCard } from "../campaigns/list.js";
import { renderSectionPage } from "../sections.js";
import { t } from "../texts/index.js";
import { renderAddReportButton } from "./report_form.js";
import { createYearTopicsView } from "./topics.js";

/** @type {Screen} */
export default function results(context) {
  const unit = context.unit.code;
  const renderTopics = createYearTopicsView(context);
  const renderCampaigns = createCampaignsCard(unit);
  return () => {
    const menuItems = [
      button(t("reports.title"), buildUrl("/doors/reports")),
      button(t("results.title"), buildUrl("/doors/day")),
      button(t("campaigns.new"), () => createCampaign(unit)),
    ];
    return renderSectionPage({ actions: renderAddReportButton({ unit }), menuItems }, [
      renderTopics(),
      renderCampaigns(),
    ]);
  };
}
