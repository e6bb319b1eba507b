/** `/doors/campaigns/{id}`: a campaign's progress, and the goals of the unit and those below it. */

/** @import { Screen } from "../../../types.js" */
/** @import { Row } from "./list.js" */
import { get, post } from "../../../api/client.js";
import { fetchStartedFilter } from "../../../features/started.js";
import { capitalise, compareTexts, formatDay, formatPercent, today } from "../../../texts/formats.js";
import { topicName } from "../../../texts/names.js";
import { html, nothing } from "../../../ui/html.js";
import { button, card, descriptionList, page } from "../../../ui/layout.js";
import { confirmAndMutate, navigateWithToast } from "../../../ui/mutation.js";
import { createResource, renderResource } from "../../../ui/resource.js";
import { Table } from "../../../ui/table.js";
import { unitName } from "../../../ui/unit_name.js";
import { currentUrlWith } from "../../../ui/url.js";
import { renderNumbers } from "../figures.js";
import { renderAddReportButton } from "../results/report_form.js";
import { backTo, isWithin } from "../sections.js";
import { t } from "../texts/index.js";
import { chooseAreas } from "./area_choice.js";
import { changeCampaign, changeOnlineTexts, deleteCampaign, setGoal } from "./campaign_form.js";
import { withProgress } from "./list.js";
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
 * @typedef {object} Details
 * @property {boolean} mayChange Whether the campaign belongs to a unit within reach, so that the user may change it.
 * @property {boolean} isLocal Whether the unit on screen is a branch, or a part of one.
 * @property {Campaign["SilentResponse"][]} silent The branches that have members, but no conversations for two weeks.
 */
/**
 * A campaign, with the `progress` of the unit on screen. A goal here is a number of conversations.
 * @typedef {Row & Details} Shown
 */
/** @typedef {Campaign["CampaignChildResponse"] & {campaign: Row}} Child */

/**
 * @param {string} campaign_id
 * @param {string} unitOnScreen
 * @param {string} roleUnit
 * @returns {Promise<Shown>}
 */
async function fetchCampaign(campaign_id, unitOnScreen, roleUnit) {
  const path = { campaign_id };
  const campaign = await withProgress(await get("/campaign/campaigns/{campaign_id}", { path }), unitOnScreen);
  const query = { unit: campaign.progress.unit };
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
  const shown = createResource(() => fetchCampaign(path.id ?? "", unit.code, session.unit.code));
  const tableOfChildren = childTable();
  const tableOfSilent = silentTable();
  /** @param {Shown} campaign */
  function renderContent(campaign) {
    const rows = campaign.progress.children.map((child) => ({ ...child, campaign }));
    rows.sort((a, b) => compareTexts(a.name, b.name));
    return html`<div class="split">${renderProgressCard(campaign)}${renderAboutCard(campaign)}</div>
      ${renderOnlineCard(campaign)}
      ${rows.length ? card({ title: t("campaigns.below") }, tableOfChildren.render(rows)) : nothing}
      ${campaign.silent.length ? card({ title: t("campaigns.silent") }, tableOfSilent.render(campaign.silent)) : nothing}`;
  }
  return () => {
    const { value } = shown;
    const heading = { title: value?.name ?? t("campaigns.campaign"), subtitle: value?.progress.name };
    return page(
      { ...heading, back: backTo("results"), ...(value && buttonsOf(value)) },
      renderResource(shown, renderContent),
    );
  };
}

/** @param {Shown} campaign */
function buttonsOf(campaign) {
  const { id, mayChange, isLocal, progress } = campaign;
  const isOpen = campaignStage(campaign) === "open";
  const menuItems = [
    isOpen && isLocal && button(t("campaigns.choose_areas"), () => chooseAreas(id, progress.unit)),
    mayChange && button(t("doors.change"), () => changeCampaign(campaign)),
    mayChange && isOpen && button(t("campaigns.end"), () => end(campaign), { isDestructive: true }),
    mayChange && !progress.conversations && button(t("doors.delete"), () => discard(campaign), { isDestructive: true }),
  ];
  return { actions: isOpen && renderAddReportButton({ unit: progress.unit, campaign_id: id }), menuItems };
}

/** @param {Shown} campaign */
function renderProgressCard(campaign) {
  const { progress } = campaign;
  const actions = button(t("campaigns.set_goal"), () => setGoal(campaign.id, progress), { ariaContext: progress.name });
  const goal =
    progress.share === null
      ? html`<p class="soft">${t("campaigns.no_goal")}</p>`
      : html`<p>${t("campaigns.reached", { share: formatPercent(progress.share), count: progress.target ?? 0 })}</p>
          ${renderCampaignBar(campaign, progress.share)}
          ${paceOf(campaign) === undefined ? nothing : html`<small class="soft">${t("campaigns.pace")}</small>`}`;
  const counts = renderNumbers([
    [t("campaigns.conversations"), progress.conversations],
    [t("campaigns.volunteers"), progress.volunteers],
    [t("doors.section.workplaces"), progress.workplaces],
  ]);
  return card(
    { title: t("campaigns.progress"), actions },
    html`<p class="soft">${formatCampaignPeriod(campaign)}</p>${counts}${goal}`,
  );
}

/** @param {Shown} campaign */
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

/** @param {Shown} campaign */
function renderOnlineCard(campaign) {
  const hasTexts = campaign.share_texts.length + campaign.arguments.length > 0;
  const canWrite = campaign.mayChange && (hasTexts || campaignStage(campaign) !== "over");
  if (!canWrite && !hasTexts) return nothing;
  /** @type {(title: string, texts: string[]) => unknown} */
  const renderList = (title, texts) =>
    texts.length ? html`<h3>${title}</h3>${texts.map((text) => html`<p class="text-panel">${text}</p>`)}` : nothing;
  const actions = canWrite && button(t("online.write"), () => changeOnlineTexts(campaign));
  return card(
    { title: t("online.title"), actions },
    html`<p class="soft">${t("online.about")}</p>
      ${renderList(t("online.texts"), campaign.share_texts)}${renderList(t("online.arguments"), campaign.arguments)}`,
  );
}

/** @param {Shown} campaign */
function end({ id, name }) {
  const question = { title: t("campaigns.end_title", { name }), message: t("campaigns.end_about") };
  return confirmAndMutate({ ...question, confirmLabel: t("campaigns.end") }, async () => {
    await post("/campaign/campaigns/{campaign_id}/end", { path: { campaign_id: id }, body: { ended_on: today() } });
    return { successMessage: t("campaigns.ended") };
  });
}

/** @param {Shown} campaign */
function discard({ id, name }) {
  const question = { title: t("doors.delete_title", { name }), message: t("campaigns.delete_about") };
  return confirmAndMutate({ ...question, confirmLabel: t("doors.delete") }, async () => {
    await deleteCampaign(id);
    return navigateWithToast(backTo("results").href, t("campaigns.deleted"));
  });
}

/** @param {{unit: string, name: string}} row */
const renderUnitLink = ({ unit, name }) => html`<a href=${currentUrlWith({ unit })}>${name}</a>`;

/** @returns {Table<Child>} */
function childTable() {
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
          button(t("campaigns.set_goal"), () => setGoal(row.campaign.id, row), {
            variant: "tertiary",
            ariaContext: row.name,
          }),
      },
    ],
  });
}

/** @returns {Table<Campaign["SilentResponse"]>} */
function silentTable() {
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
