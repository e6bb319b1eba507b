/** "Have your say": the consultations that ask the member, and the member's own proposals with their outcomes. */

/** @import { Screen } from "../../types.js" */
/** @import { Proposal } from "../../features/proposals/views.js" */
import { get, post, remove } from "../../api/client.js";
import { propose } from "../../features/proposals/form.js";
import { proposalExcerpt, renderOutcome } from "../../features/proposals/views.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, emptyState, page } from "../../ui/layout.js";
import { confirmAndMutate } from "../../ui/mutation.js";
import { createPagedResource, createResource, renderResource } from "../../ui/resource.js";
import { renderColumns } from "./cards.js";
import { createQuestionsCard } from "./questions.js";
import { t } from "./texts/index.js";
import { renderUnconfirmedNotice } from "./unconfirmed.js";

const makeProposal = () =>
  propose((body) => post("/campaign/me/proposals", { body }), {
    about: t("proposals.who_sees"),
    successMessage: t("proposals.sent"),
  });

/** @param {Proposal} proposal */
function deleteProposal({ id }) {
  const question = { title: t("proposals.delete_own"), message: t("proposals.delete_own_about") };
  return confirmAndMutate({ ...question, confirmLabel: t("proposals.delete") }, async () => {
    await remove("/campaign/me/proposals/{proposal_id}", { path: { proposal_id: id } });
    return { successMessage: t("proposals.deleted", { count: 1 }) };
  });
}

/** @type {(proposal: Proposal, listed: string[]) => unknown} */
function renderAction(proposal, listed) {
  const { status, consultation_id } = proposal;
  const options = /** @type {const} */ ({ variant: "tertiary", ariaContext: proposalExcerpt(proposal) });
  if (status !== "included")
    return button(t("proposals.delete"), () => deleteProposal(proposal), { ...options, icon: "trash" });
  if (!consultation_id || !listed.includes(consultation_id)) return null;
  return button(t("proposals.see_consultation"), `/me/consultations/${consultation_id}`, options);
}

function createOwnProposalsView() {
  const proposals = createPagedResource((cursor) => get("/campaign/me/proposals", { query: { cursor, limit: 20 } }));
  const consultations = createResource(() => get("/campaign/me/consultations", {}));
  /** @param {Proposal} proposal */
  const renderEntry = (proposal) => {
    const action = renderAction(proposal, consultations.value?.items.map(({ id }) => id) ?? []);
    return card(
      {},
      html`<div class="proposal"><h3>${proposal.text}</h3>${renderOutcome(proposal)}
        ${action ? html`<div class="buttons">${action}</div>` : nothing}</div>`,
    );
  };
  return () => html`<div class="heading"><h2>${t("proposals.own")}</h2>
      <div class="buttons">${button(t("proposals.new"), makeProposal, { icon: "plus" })}</div></div>
    ${renderResource(proposals, ({ items, loadMore }) =>
      items.length
        ? html`${items.map(renderEntry)}${loadMore ? button(t("table.more"), loadMore, { variant: "tertiary" }) : nothing}`
        : card({}, emptyState(t("proposals.none"))),
    )}`;
}

/** @type {Screen} */
export default function say() {
  const meResource = createResource(() => get("/membership/me", {}));
  const renderQuestions = createQuestionsCard();
  const renderProposals = createOwnProposalsView();
  return () =>
    page(
      { title: t("me.say") },
      meResource.value?.confirmed_at === null
        ? renderUnconfirmedNotice()
        : renderColumns([renderQuestions], [renderProposals]),
    );
}
