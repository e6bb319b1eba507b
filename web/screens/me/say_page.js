/** "Have your say": the consultations that ask the member, and the member's own proposals with their outcomes. */

/** @import { Screen } from "../../types.js" */
/** @import { Proposal } from "../../subjects/proposals/views.js" */
import { get, post, remove } from "../../api/client.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, empty, page } from "../../parts/layout.js";
import { load, loadPages, part } from "../../parts/loading.js";
import { askAndAct } from "../../parts/notice.js";
import { propose } from "../../subjects/proposals/form.js";
import { nameOf, outcomeOf } from "../../subjects/proposals/views.js";
import { columns } from "./cards.js";
import { questionsCard } from "./questions.js";
import { t } from "./texts/index.js";
import { unconfirmedNotice } from "./unconfirmed.js";

const makeProposal = () =>
  propose((body) => post("/campaign/me/proposals", { body }), {
    about: t("proposals.who_sees"),
    done: t("proposals.sent"),
  });

/** @param {Proposal} proposal */
function deleteProposal({ id }) {
  const question = { title: t("proposals.delete_own"), consequence: t("proposals.delete_own_about") };
  return askAndAct({ ...question, action: t("proposals.delete") }, async () => {
    await remove("/campaign/me/proposals/{proposal_id}", { path: { proposal_id: id } });
    return { done: t("proposals.deleted", { count: 1 }) };
  });
}

/** @type {(proposal: Proposal, listed: string[]) => unknown} */
function actionOf(proposal, listed) {
  const { status, consultation_id } = proposal;
  const look = /** @type {const} */ ({ variant: "tertiary", about: nameOf(proposal) });
  if (status !== "included")
    return button(t("proposals.delete"), () => deleteProposal(proposal), { ...look, icon: "trash" });
  if (!consultation_id || !listed.includes(consultation_id)) return null;
  return button(t("proposals.see_consultation"), `/me/consultations/${consultation_id}`, look);
}

function ownProposals() {
  const proposals = loadPages((cursor) => get("/campaign/me/proposals", { query: { cursor, limit: 20 } }));
  const consultations = load(() => get("/campaign/me/consultations", {}));
  /** @param {Proposal} proposal */
  const entry = (proposal) => {
    const action = actionOf(proposal, consultations.value?.items.map(({ id }) => id) ?? []);
    return card(
      {},
      html`<div class="proposal"><h3>${proposal.text}</h3>${outcomeOf(proposal)}
        ${action ? html`<div class="buttons">${action}</div>` : nothing}</div>`,
    );
  };
  return () => html`<div class="heading"><h2>${t("proposals.own")}</h2>
      <div class="buttons">${button(t("proposals.new"), makeProposal, { icon: "plus" })}</div></div>
    ${part(proposals, ({ items, more }) =>
      items.length
        ? html`${items.map(entry)}${more ? button(t("table.more"), more, { variant: "tertiary" }) : nothing}`
        : card({}, empty(t("proposals.none"))),
    )}`;
}

/** @type {Screen} */
export default function say() {
  const own = load(() => get("/membership/me", {}));
  const questions = questionsCard();
  const proposals = ownProposals();
  return () =>
    page(
      { title: t("me.say") },
      own.value?.confirmed_at === null ? unconfirmedNotice() : columns([questions], [proposals]),
    );
}
