/**
 * `/doors/campaigns/{id}`: the page on which officers follow a *campaign*, a period of conversations with voters. A
 * campaign's stage is "planned" before its first day, then "open", and finally "over".
 *
 * The party's units form a tree: the party, its districts, their branches, and the parts of a branch. Each unit can set
 * a *goal* in the campaign, which is a number of conversations (`target`). `share` is the fraction of the goal reached.
 *
 * The page deals with four units:
 *
 *     campaign.unit            owns the campaign
 *     roleUnit                 is where the user holds the role that they are acting in
 *     chosenUnit               is chosen in the menu, and is `roleUnit` or a unit below it
 *     campaign.progress.unit   is the unit whose figures are shown: the lower of `chosenUnit` and the owner
 *
 * For example, with a district chosen, a campaign of the whole party shows the district's figures, whereas a campaign
 * of one of its branches shows that branch's figures.
 */

/** @import { Screen } from "../../../types.js" */
/** @import { Row as CampaignWithProgress } from "./list.js" */
import { get, post } from "../../../api/client.js";
import { fetchStartedFilter } from "../../../features/started.js";
import { capitalise, compareTexts, formatDay, formatPercent, today } from "../../../texts/formats.js";
import { topicName } from "../../../texts/names.js";
import { html, nothing } from "../../../ui/html.js";
import { button, card, descriptionList, page } from "../../../ui/layout.js";
import { confirmAndMutate } from "../../../ui/mutation.js";
import { createResource, renderResource } from "../../../ui/resource.js";
import { Table } from "../../../ui/table.js";
import { unitName } from "../../../ui/unit_name.js";
import { currentUrlWith } from "../../../ui/url.js";
import { renderNumbers } from "../figures.js";
import { openReportForm, renderAddReportButton } from "../results/report_form.js";
import { backTo, isWithin } from "../sections.js";
import { t } from "../texts/index.js";
import { chooseAreas } from "./area_choice.js";
import { changeCampaign, changeOnlineTexts, deleteCampaign, setGoal } from "./campaign_form.js";
import { withProgress } from "./list.js";
import { NextStep } from "./next_step.js";
import {
  campaignStage,
  formatCampaignPeriod,
  paceOf,
  renderCampaignBar,
  renderCountCell,
  renderShareCell,
  renderStageTag,
} from "./progress.js";

/**
 * @typedef {object} PageFacts
 * @property {boolean} mayChange Whether the campaign's owner is `roleUnit` or below it, so that the user may change it.
 * @property {boolean} isLocal Whether the figures are those of a branch, or of a part of one.
 * @property {Campaign["SilentResponse"][]} silent The branches that have members, but no conversations for two weeks.
 */
/** @typedef {CampaignWithProgress & PageFacts} ShownCampaign */
/**
 * The progress of a unit directly below the one whose figures are shown.
 * @typedef {Campaign["CampaignChildResponse"] & {campaign: CampaignWithProgress}} ChildUnitRow
 */

/**
 * @param {string} campaign_id
 * @param {string} chosenUnit
 * @param {string} roleUnit
 * @returns {Promise<ShownCampaign>}
 */
async function fetchCampaign(campaign_id, chosenUnit, roleUnit) {
  const path = { campaign_id };
  const campaign = await withProgress(await get("/campaign/campaigns/{campaign_id}", { path }), chosenUnit);
  const query = { unit: campaign.progress.unit };
  // A branch counts as started once it has members, so `fetchStartedFilter` returns a test for having members.
  const [mayChange, { kind }, silent, hasMembers] = await Promise.all([
    isWithin(campaign.unit, roleUnit),
    get("/access/unit-tree/{code}", { path: { code: query.unit } }),
    get("/campaign/campaigns/{campaign_id}/silent", { path, query }),
    fetchStartedFilter(query.unit),
  ]);
  const isLocal = kind !== "party" && kind !== "district";
  const listsSilent = !isLocal && campaignStage(campaign) === "open";
  return { ...campaign, mayChange, isLocal, silent: listsSilent ? silent.items.filter(hasMembers) : [] };
}

/** @type {Screen} */
export default function campaignScreen({ path, unit, session }) {
  const campaignResource = createResource(() => fetchCampaign(path.id ?? "", unit.code, session.unit.code));
  const childUnitsTable = createChildUnitsTable();
  const silentTable = createSilentTable();
  /** @type {NextStep | undefined} */
  let nextStep;
  /** @param {ShownCampaign} campaign */
  function renderContent(campaign) {
    const { progress, silent } = campaign;
    const rows = progress.children.map((child) => ({ ...child, campaign }));
    rows.sort((a, b) => compareTexts(a.name, b.name));
    return html`${nextStep?.renderCanvass()}<div class="split">${renderProgressCard(campaign)}${renderAboutCard(campaign)}</div>
      ${renderOnlineCard(campaign)}
      ${rows.length ? card({ title: t("campaigns.below") }, childUnitsTable.render(rows)) : nothing}
      ${silent.length ? card({ title: t("campaigns.silent") }, silentTable.render(silent)) : nothing}`;
  }
  return () => {
    const { value } = campaignResource;
    if (value?.isLocal && isForCanvasses(value)) nextStep ??= new NextStep(value.progress.unit, value.id);
    const heading = { title: value?.name ?? t("campaigns.campaign"), subtitle: value?.progress.name };
    return page(
      { ...heading, back: backTo("results"), ...(value && buildButtonOptions(value, nextStep)) },
      renderResource(campaignResource, renderContent),
    );
  };
}

/** @param {ShownCampaign} campaign */
const isForCanvasses = (campaign) => campaign.method === "door_knocking" && campaignStage(campaign) !== "over";

/**
 * Returns the options of `page` for its menu and its main button, which takes the next step towards a canvass, or else
 * reports conversations.
 * @param {ShownCampaign} campaign
 * @param {NextStep | undefined} nextStep
 */
function buildButtonOptions(campaign, nextStep) {
  const { id, mayChange, isLocal, progress } = campaign;
  const isOpen = campaignStage(campaign) === "open";
  const menuItems = [
    isOpen && isLocal && button(t("campaigns.choose_areas"), () => chooseAreas(id, progress.unit)),
    mayChange && button(t("doors.change"), () => changeCampaign(campaign)),
    mayChange && isOpen && button(t("campaigns.end"), () => confirmAndEnd(campaign), { isDestructive: true }),
    mayChange &&
      !progress.conversations &&
      button(t("doors.delete"), () => confirmAndDelete(campaign), { isDestructive: true }),
  ];
  const preset = { unit: progress.unit, campaign_id: id };
  if (!nextStep || !isForCanvasses(campaign)) return { actions: isOpen && renderAddReportButton(preset), menuItems };
  const addReport = isOpen ? button(t("reports.add"), () => openReportForm(preset), { icon: "plus" }) : nothing;
  return { actions: html`${nextStep.renderButton(isOpen)}${addReport}`, menuItems };
}

/** @param {{target: number | null}} progress */
const goalLabel = ({ target }) => t(target ? "campaigns.change_goal" : "campaigns.set_goal");

/** @param {ShownCampaign} campaign */
function renderProgressCard(campaign) {
  const { progress } = campaign;
  const actions = button(goalLabel(progress), () => setGoal(campaign.id, progress), { ariaContext: progress.name });
  // The *pace* is the fraction of the campaign's days that have passed, and only an open campaign with a last day has
  // one. The bar draws it as a line, which the text "campaigns.pace" explains.
  const hasPaceLine = paceOf(campaign) !== undefined;
  const goal =
    progress.share === null
      ? html`<p class="soft">${t("campaigns.no_goal")}</p>`
      : html`<p>${t("campaigns.reached", { share: formatPercent(progress.share), count: progress.target ?? 0 })}</p>
          ${renderCampaignBar(campaign, progress.share)}
          ${hasPaceLine ? html`<small class="soft">${t("campaigns.pace")}</small>` : nothing}`;
  const counts = renderNumbers([
    [t("campaigns.conversations"), progress.conversations],
    [t("campaigns.volunteers"), progress.volunteers],
    [t("doors.section.workplaces"), progress.workplaces],
  ]);
  return card(
    { title: t("campaigns.progress"), actions },
    html`<p class="soft">${formatCampaignPeriod(campaign)}</p>${counts}${goal}${renderCanvassHint(campaign)}`,
  );
}

/**
 * Says where or when a canvass can be started, if that is not here and now.
 * @param {ShownCampaign} campaign
 */
function renderCanvassHint(campaign) {
  if (!isForCanvasses(campaign)) return nothing;
  if (!campaign.isLocal) return html`<p class="soft">${t("campaigns.canvass_below")}</p>`;
  if (campaignStage(campaign) === "open") return nothing;
  return html`<p class="soft">${t("campaigns.canvass_from", { day: formatDay(campaign.starts_on) })}</p>`;
}

/** @param {ShownCampaign} campaign */
function renderAboutCard(campaign) {
  const pairs = descriptionList([
    [t("doors.status"), renderStageTag(campaign)],
    [t("campaigns.owner"), unitName(campaign.unit)],
    [t("campaigns.method"), t(`campaigns.method.${campaign.method}`)],
    [t("doors.section.topics"), capitalise(campaign.topics.map(topicName).join(", "))],
  ]);
  return card(
    { title: t("campaigns.about") },
    html`${pairs}${campaign.text ? html`<p class="prose">${campaign.text}</p>` : nothing}`,
  );
}

/**
 * Renders what officers have written for members who campaign online: `share_texts` to post, for example on social
 * media, and `arguments` to use in discussions. Members see these texts on their own pages while the campaign is open.
 * @param {ShownCampaign} campaign
 */
function renderOnlineCard(campaign) {
  const hasTexts = campaign.share_texts.length + campaign.arguments.length > 0;
  // Once the campaign is over, no member would see new texts, so only existing texts can still be edited.
  const canWrite = campaign.mayChange && (hasTexts || campaignStage(campaign) !== "over");
  if (!canWrite && !hasTexts) return nothing;
  /**
   * @param {string} title
   * @param {string[]} texts
   */
  const renderList = (title, texts) =>
    texts.length ? html`<h3>${title}</h3>${texts.map((text) => html`<p class="text-panel">${text}</p>`)}` : nothing;
  const actions = canWrite && button(t("online.write"), () => changeOnlineTexts(campaign));
  return card(
    { title: t("online.title"), actions },
    html`<p class="soft">${t("online.about")}</p>
      ${renderList(t("online.texts"), campaign.share_texts)}${renderList(t("online.arguments"), campaign.arguments)}`,
  );
}

/** @param {ShownCampaign} campaign */
function confirmAndEnd({ id, name }) {
  const question = { title: t("campaigns.end_title", { name }), message: t("campaigns.end_about") };
  return confirmAndMutate({ ...question, confirmLabel: t("campaigns.end") }, async () => {
    await post("/campaign/campaigns/{campaign_id}/end", { path: { campaign_id: id }, body: { ended_on: today() } });
    return { successMessage: t("campaigns.ended") };
  });
}

/** @param {ShownCampaign} campaign */
function confirmAndDelete({ id, name }) {
  const question = { title: t("doors.delete_title", { name }), message: t("campaigns.delete_about") };
  return confirmAndMutate({ ...question, confirmLabel: t("doors.delete") }, async () => {
    await deleteCampaign(id);
    return { successMessage: t("campaigns.deleted"), goTo: backTo("results").href };
  });
}

/** @param {{unit: string, name: string}} row */
const renderUnitLink = ({ unit, name }) => html`<a href=${currentUrlWith({ unit })}>${name}</a>`;

/** @returns {Table<ChildUnitRow>} */
function createChildUnitsTable() {
  return new Table({
    label: t("campaigns.below"),
    key: (row) => row.unit,
    empty: nothing,
    columns: [
      { label: t("campaigns.unit"), cell: (row) => renderUnitLink(row), sortBy: (row) => row.name },
      {
        label: t("campaigns.conversations"),
        cell: (row) => renderCountCell(row),
        sortBy: (row) => row.conversations,
        isNumber: true,
      },
      { label: t("campaigns.of_goal"), cell: (row) => renderShareCell(row.campaign, row), sortBy: (row) => row.share },
      {
        cell: (row) =>
          button(goalLabel(row), () => setGoal(row.campaign.id, row), {
            variant: "tertiary",
            ariaContext: row.name,
          }),
      },
    ],
  });
}

/** @returns {Table<Campaign["SilentResponse"]>} */
function createSilentTable() {
  return new Table({
    label: t("campaigns.silent"),
    key: (row) => row.unit,
    empty: nothing,
    columns: [
      { label: t("campaigns.unit"), cell: (row) => renderUnitLink(row) },
      { label: t("workplaces.latest"), cell: ({ since }) => (since ? formatDay(since) : t("campaigns.never")) },
    ],
  });
}
