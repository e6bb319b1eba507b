/**
 * The page on which the officers of a unit, such as a branch, handle proposals. A proposal is a short suggestion about
 * policy, such as "run night buses at weekends", from a member, a meeting, or a voter whom volunteers met at the door.
 *
 * A proposal lies in the inbox of its `to_unit`, with the status "waiting", until an officer gives it an outcome:
 *
 *     answer, decline    The officer writes a reply, and the proposal is handled.
 *     pass up            It moves to the inbox of a unit above, which becomes its `to_unit`.
 *     include            It goes into the draft of a consultation, which is a ballot among the members. Its status is
 *                        then "included", but it stays in the inbox until the consultation opens.
 *
 * Proposals that say the same can be joined. One of them then lists the others as its `duplicates`, which share its outcome.
 */

/** @import { Content, Screen, Unit } from "../../../types.js" */
/** @import { Proposal } from "../../../features/proposals/views.js" */
import { get } from "../../../api/client.js";
import { limits } from "../../../api/limits/campaign.js";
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
import { fetchInboxCount } from "./count.js";
import {
  chooseProposalTopic,
  deleteProposals,
  includeInConsultation,
  joinDuplicates,
  passUp,
  replyToProposals,
  separateDuplicates,
} from "./outcomes.js";

/** The API's names for the two lists: the inbox, and the proposals that have left it. */
const VIEWS = /** @type {const} */ (["waiting", "handled"]);
const MAX_SELECTED = limits.ProposalSelection.ids.maxItems;

/**
 * The table remembers its ticked rows by key. An included proposal stays in the inbox, so the key has the status too, in
 * order to untick the row.
 *
 * @param {Proposal} proposal
 */
const rowKeyOf = ({ id, status }) => `${id}-${status}`;

/**
 * Only a proposal's `to_unit` can change it, but the unit that passed it up still lists it as handled.
 *
 * @param {Proposal} proposal
 * @param {Unit} unit
 */
const isPassedUp = (proposal, unit) => proposal.to_unit !== unit.code;

/**
 * @param {Proposal[]} proposals
 * @param {Unit} unit
 * @returns {Content[]}
 */
function renderOutcomeButtons(proposals, unit) {
  const hasUnitAbove = unit.code !== PARTY;
  return [
    button(t("proposals.include"), () => includeInConsultation(proposals, unit), { icon: "megaphone" }),
    hasUnitAbove ? button(t("proposals.pass"), () => passUp(proposals, unit), { icon: "arrow-up" }) : nothing,
    button(t("proposals.answer"), () => replyToProposals(proposals, "answer"), { icon: "reply" }),
    button(t("proposals.decline"), () => replyToProposals(proposals, "decline"), { icon: "x" }),
  ];
}

/** @param {Proposal[]} proposals */
const renderDeleteButton = (proposals) =>
  button(t("proposals.delete"), () => deleteProposals(proposals), { icon: "trash" });

/**
 * @param {Proposal} proposal
 * @param {Unit} unit
 */
function renderRowMenu(proposal, unit) {
  if (isPassedUp(proposal, unit)) return nothing;
  const { status, consultation_id, duplicates } = proposal;
  const isWaiting = status === "waiting";
  const canSeparate = isWaiting && duplicates.length > 0;
  const outcomeButtons = isWaiting ? renderOutcomeButtons([proposal], unit) : [];
  const menuItems = [
    ...outcomeButtons,
    consultation_id && button(t("proposals.see_consultation"), buildUrl(`/consultations/${consultation_id}`)),
    canSeparate && button(t("proposals.separate"), () => separateDuplicates(proposal), { icon: "split" }),
    // Without a topic, this button is in the topic's cell instead.
    proposal.topic && button(t("proposals.choose_topic"), () => chooseProposalTopic(proposal), { icon: "pencil" }),
    renderDeleteButton([proposal]),
  ];
  return moreMenu(menuItems, proposalExcerpt(proposal));
}

/**
 * Shows the topic, such as "Housing". A voter's proposal arrives without one, so the cell then offers to choose it.
 *
 * @param {Proposal} proposal
 * @param {Unit} unit
 */
function renderTopicCell(proposal, unit) {
  const needsTopic = !proposal.topic && !isPassedUp(proposal, unit);
  if (!needsTopic) return capitalise(topicName(proposal.topic));
  return button(t("proposals.choose_topic"), () => chooseProposalTopic(proposal), {
    ariaContext: proposalExcerpt(proposal),
  });
}

/**
 * @param {Proposal} proposal
 * @param {boolean} isInbox
 */
function renderTextCell(proposal, isInbox) {
  const duplicates = proposal.duplicates.map(
    (duplicate) => html`<p class="duplicate">${duplicate.text}<small class="detail">${sourceOf(duplicate)}</small></p>`,
  );
  const awaitsOutcome = isInbox && proposal.status === "waiting";
  return html`<div class="proposal">
    <p><b>${proposal.text}</b><small class="detail">${sourceOf(proposal)}</small></p>
    ${duplicates}
    ${awaitsOutcome ? nothing : renderOutcome(proposal)}</div>`;
}

/**
 * Renders the buttons for the inbox's ticked proposals, or says why there are none.
 *
 * @param {Proposal[]} selected
 * @param {Unit} unit
 */
function renderSelectionBar(selected, unit) {
  if (!selected.length) return html`<p class="soft">${t("proposals.select")}</p>`;
  if (selected.length > MAX_SELECTED) {
    return html`<p class="soft">${t("proposals.too_many", { count: MAX_SELECTED })}</p>`;
  }
  const someAreInDraft = selected.some(({ status }) => status !== "waiting");
  if (someAreInDraft) return html`<p class="soft">${t("proposals.in_draft")}</p>`;
  const canJoin = selected.length > 1;
  return html`${renderOutcomeButtons(selected, unit)}
    ${canJoin ? button(t("proposals.join"), () => joinDuplicates(selected), { icon: "link" }) : nothing}
    ${moreMenu([renderDeleteButton(selected)])}`;
}

/**
 * @param {(typeof VIEWS)[number]} currentView
 * @param {number | undefined} inboxCount
 */
function renderViewMenu(currentView, inboxCount) {
  const links = VIEWS.map((view) => ({
    label: t(`proposals.list.${view}`),
    href: buildUrl("/consultations/proposals", { list: view }),
    isCurrent: view === currentView,
    count: view === "waiting" ? inboxCount : undefined,
  }));
  return listMenu(t("shell.list"), links);
}

/** @type {Screen} */
export default function proposalsScreen({ unit, query }) {
  const view = query.get("list") === "handled" ? "handled" : "waiting";
  const isInbox = view === "waiting";
  const proposals = createPagedResource((cursor) =>
    get("/campaign/proposals", { query: { unit: unit.code, view, cursor } }),
  );
  const inboxCount = createResource(() => fetchInboxCount(unit));
  // A table that is given a `checkboxLabel` has a checkbox in each row.
  const checkboxOptions = isInbox ? { checkboxLabel: proposalExcerpt } : {};
  /** @type {Table<Proposal>} */
  const table = new Table({
    label: t(`proposals.list.${view}`),
    key: rowKeyOf,
    ...checkboxOptions,
    empty: emptyState(t(`proposals.none.${view}`)),
    columns: [
      { label: t("proposals.text"), cell: (proposal) => renderTextCell(proposal, isInbox) },
      {
        label: t("proposals.topic"),
        cell: (proposal) => renderTopicCell(proposal, unit),
        sortBy: ({ topic }) => topicName(topic),
      },
      { cell: (proposal) => renderRowMenu(proposal, unit) },
    ],
  });
  return () => {
    const listed = proposals.value?.items ?? [];
    const selected = listed.filter((proposal) => table.selected.has(rowKeyOf(proposal)));
    const total = isInbox ? inboxCount.value : undefined;
    const rows = renderResource(proposals, ({ items, loadMore }) => table.render(items, { loadMore, total }));
    const selectionBar = isInbox && listed.length ? renderSelectionBar(selected, unit) : nothing;
    return page(
      { title: t("consultations.title"), tabTitle: t("tab.proposals") },
      html`<div class="toolbar ${selected.length ? "has-selection" : ""}">${renderViewMenu(view, inboxCount.value)}
        ${selectionBar}</div>${card({}, rows)}`,
    );
  };
}
