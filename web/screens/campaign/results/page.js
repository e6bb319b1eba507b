/** `/doors/results`: what a unit's conversations have given, which is the year's topics and the campaigns' progress. */

/** @import { Screen } from "../../../types.js" */
import { addressOf } from "../../../parts/address.js";
import { button } from "../../../parts/layout.js";
import { createCampaign } from "../campaigns/campaign_form.js";
import { campaignsCard } from "../campaigns/list.js";
import { sectionPage } from "../sections.js";
import { t } from "../texts/index.js";
import { reportButton } from "./report_form.js";
import { yearTopics } from "./topics.js";

/** @type {Screen} */
export default function results(context) {
  const unit = context.unit.code;
  const topics = yearTopics(context);
  const campaigns = campaignsCard(unit);
  return () => {
    const more = [
      button(t("reports.title"), addressOf("/doors/reports")),
      button(t("results.title"), addressOf("/doors/day")),
      button(t("campaigns.new"), () => createCampaign(unit)),
    ];
    return sectionPage({ actions: reportButton({ unit }), more }, [topics(), campaigns()]);
  };
}
