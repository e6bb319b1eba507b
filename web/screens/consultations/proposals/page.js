/** The unit's inbox of proposals, and those that it has handled. */

/** @import { Content, Screen, Unit } from "../../../types.js" */
/** @import { Proposal } from "../../../features/proposals/views.js" */
import { get } from "../../../api/client.js";
import { PARTY } from "../../../api/session.js";
import { proposalExcerpt, renderOutcome, sourceOf } from "../../../features/proposals/views.js";
import { capitalise } from "../../../texts/formats.js";
import { topicName } from "../../../texts/names.js";
import { html, nothing } from "../../../ui/html.js";
import { button, card, emptyState, page } from "../../../ui/layout.js";
import { listMenu, moreMenu } from "../../../ui/menus.js";
import { createPagedResource, createResource, renderResource } from "../../../ui/resource.js";
import { Table } from "../../../ui/table.js";
import { buildUrl } from "../../../ui/url.js";
import { t } from "../texts/index.js";
import { count } from "./count.js";
import { answer, chooseProposalTopic, deleteProposals, include, join, passUp, separate } from "./outcomes.js";

const VIEWS = /** @type {const} */ (["waiting", "handled"]);
const MAX_SELECTED = 100;

/**
 * The key changes when a proposal is put in a draft, which unticks its row.
 * @param {Proposal} proposal
 */
const keyOf = ({ id, status }) => `${id}-${status}`;

/**
 * Returns the buttons for the four outcomes.
 * @type {(proposals: Proposal[], unit: Unit) => Content[]}
 */
const renderOutcomeButtons = (proposals, unit) => [
  button(t("proposals.include"), () => include(proposals, unit), { icon: "megaphone" }),
  unit.code !== PARTY ? button(t("proposals.pass"), () => passUp(proposals, unit), { icon: "arrow-up" }) : nothing,
  button(t("proposals.answer"), () => answer(proposals, "answer"), { icon: "reply" }),
  button(t("proposals.decline"), () => answer(proposals, "decline"), { icon: "x" }),
];

/** @param {Proposal[]} proposals */
const renderDeleteButton = (proposals) =>
  button(t("proposals.delete"), () => deleteProposals(proposals), { icon: "trash" });

/** @type {(proposal: Proposal, unit: Unit) => Content} */
function renderRowMenu(proposal, unit) {
  const { to_unit, status, consultation_id, duplicates } = proposal;
  if (to_unit !== unit.code) return nothing;
  const isWaiting = status === "waiting";
  const canSeparate = isWaiting && duplicates.length > 0;
  const entries = [
    ...(isWaiting ? renderOutcomeButtons([proposal], unit) : []),
    consultation_id && button(t("proposals.see_consultation"), buildUrl(`/consultations/${consultation_id}`)),
    canSeparate && button(t("proposals.separate"), () => separate(proposal), { icon: "split" }),
    proposal.topic && button(t("proposals.choose_topic"), () => chooseProposalTopic(proposal), { icon: "pencil" }),
    renderDeleteButton([proposal]),
  ];
  return moreMenu(entries, proposalExcerpt(proposal));
}

/**
 * A proposal from the doors arrives without a topic.
 * @type {(proposal: Proposal, unit: Unit) => Content}
 */
function renderTopicCell(proposal, unit) {
  if (proposal.topic || proposal.to_unit !== unit.code) return capitalise(topicName(proposal.topic));
  return button(t("proposals.choose_topic"), () => chooseProposalTopic(proposal), {
    ariaContext: proposalExcerpt(proposal),
  });
}

/** @type {(selected: Proposal[], unit: Unit) => Content} */
function renderSelectionBar(selected, unit) {
  if (!selected.length) return html`<p class="soft">${t("proposals.select")}</p>`;
  if (selected.length > MAX_SELECTED)
    return html`<p class="soft">${t("proposals.too_many", { count: MAX_SELECTED })}</p>`;
  if (selected.some(({ status }) => status !== "waiting")) return html`<p class="soft">${t("proposals.in_draft")}</p>`;
  return html`${renderOutcomeButtons(selected, unit)}
    ${selected.length > 1 ? button(t("proposals.join"), () => join(selected), { icon: "link" }) : nothing}
    ${moreMenu([renderDeleteButton(selected)])}`;
}

/** @type {(proposal: Proposal, isInbox: boolean) => Content} */
const describe = (proposal, isInbox) => html`<div class="proposal">
  <p><b>${proposal.text}</b><small class="detail">${sourceOf(proposal)}</small></p>
  ${proposal.duplicates.map((duplicate) => html`<p class="duplicate">${duplicate.text}<small class="detail">${sourceOf(duplicate)}</small></p>`)}
  ${isInbox && proposal.status === "waiting" ? nothing : renderOutcome(proposal)}</div>`;

/** @type {Screen} */
export default function proposals({ unit, query }) {
  const view = query.get("list") === "handled" ? "handled" : "waiting";
  const isInbox = view === "waiting";
  const list = createPagedResource((cursor) =>
    get("/campaign/proposals", { query: { unit: unit.code, view, cursor } }),
  );
  const waiting = createResource(() => count(unit));
  /** @type {Table<Proposal>} */
  const table = new Table({
    label: t(`proposals.list.${view}`),
    key: keyOf,
    // `checkboxLabel` gives each row a checkbox.
    ...(isInbox && { checkboxLabel: (/** @type {Proposal} */ proposal) => proposalExcerpt(proposal) }),
    empty: emptyState(t(`proposals.none.${view}`)),
    columns: [
      { label: t("proposals.text"), cell: (proposal) => describe(proposal, isInbox) },
      {
        label: t("proposals.topic"),
        cell: (proposal) => renderTopicCell(proposal, unit),
        sortBy: ({ topic }) => topicName(topic),
      },
      { cell: (proposal) => renderRowMenu(proposal, unit) },
    ],
  });
  return () => {
    const lists = VIEWS.map((name) => ({
      label: t(`proposals.list.${name}`),
      href: buildUrl("/consultations/proposals", { list: name }),
      isCurrent: name === view,
      count: name === "waiting" ? waiting.value : undefined,
    }));
    const shown = list.value?.items ?? [];
    const selected = shown.filter((proposal) => table.selected.has(keyOf(proposal)));
    const rows = renderResource(list, ({ items, loadMore }) =>
      table.render(items, { loadMore, total: isInbox ? waiting.value : undefined }),
    );
    return page(
      { title: t("consultations.title"), tabTitle: t("tab.proposals") },
      html`<div class="toolbar ${selected.length ? "has-selection" : ""}">${listMenu(t("shell.list"), lists)}
        ${isInbox && shown.length ? renderSelectionBar(selected, unit) : nothing}</div>${card({}, rows)}`,
    );
  };
}
