/** What officers and members both see of a proposal: where it came from, and its outcome. */

import { t } from "../../texts/app/index.js";
import { formatDay } from "../../texts/formats.js";
import { bubble } from "../../ui/cover.js";
import { html, nothing } from "../../ui/html.js";
import { tag } from "../../ui/layout.js";
import { loadStyles } from "../../ui/render.js";
import { nameOfUnit } from "../consultations/views.js";

await loadStyles(new URL("proposals.css", import.meta.url));

/** @typedef {Campaign["ProposalResponse"]} Proposal */

/** @param {Campaign["ProposalSummary"]} proposal */
export function sourceOf({ source, unit: code, unit_name, week, meeting_on }) {
  const unit = nameOfUnit(code, unit_name);
  const when = meeting_on ? formatDay(meeting_on) : t("proposals.week", { day: formatDay(week) });
  return `${t(`proposals.source.${source}`, { unit })} · ${when}`;
}

/** @param {Proposal} proposal */
function renderStatusTag({ status, unit: origin, to_unit, to_unit_name, handled_on }) {
  const unit = nameOfUnit(to_unit, to_unit_name);
  if (status === "answered") return tag(t("proposals.status.answered", { unit }), "success", "check");
  if (status === "declined") return tag(t("proposals.status.declined", { unit }), "violet", "x");
  if (status === "included")
    return tag(t(handled_on ? "proposals.status.included" : "proposals.status.drafted", { unit }), "info", "megaphone");
  return to_unit === origin
    ? tag(t("proposals.status.waiting", { unit }), "neutral", "clock")
    : tag(t("proposals.status.passed", { unit }), "neutral", "arrow-up");
}

/**
 * The status, the wording in the consultation if an officer edited it, and the answer.
 * @param {Proposal} proposal
 */
export function renderOutcome(proposal) {
  const { text, wording, answer, handled_on } = proposal;
  const signed = handled_on ? t("proposals.signed", { day: formatDay(handled_on) }) : "";
  return html`<div>${renderStatusTag(proposal)}</div>
    ${wording && wording !== text ? html`<p><span class="soft">${t("proposals.worded_as")}</span> ${wording}</p>` : nothing}
    ${answer ? bubble(html`<p class="prose">${answer}</p><p class="soft">${signed}</p>`) : nothing}`;
}

/**
 * The beginning of a proposal, to name it in a label.
 * @param {{text: string}} proposal
 */
export const proposalExcerpt = ({ text }) => (text.length > 60 ? `${text.slice(0, 60)}…` : text);
