/**
 * The result of a consultation with statements, and the board's answer.
 * Only shares are published for a statement, so they are rendered as bars, and never as a dot for each person.
 *
 * If it can, the server sorts the ballots into two groups that tend to answer alike: group 0 is the larger, and 1 the
 * smaller. `groupSizes` is null if it found none. A statement's verdict is that it unites the members, or divides them.
 * Shares are whole percentages: `agree` among all, and `group_agree` in each group. They are null if too few answered.
 */

import { t } from "../../texts/common/index.js";
import { formatLongDay, formatPercent } from "../../texts/formats.js";
/** @import { Content } from "../../types.js" */
/** @import { Statement } from "./statements.js" */
import { bubble } from "../../ui/cover.js";
import { html, nothing } from "../../ui/html.js";
import { icon } from "../../ui/icon.js";
import { card, tag } from "../../ui/layout.js";
import { renderOriginLine } from "./statements.js";

/** @typedef {NonNullable<Campaign["QuestionResponse"]["statement_result"]>} StatementResult */
/** @typedef {{statements: Statement[], statement_result: StatementResult}} CountedStatements */
/** @typedef {Statement & StatementResult["shares"][number] & {verdict: "uniting" | "dividing" | null}} Row */
/** @typedef {ReturnType<typeof arrangeResult>} Result */

const SHOWN_FIRST = 5;
// A group's share is published only within these percentages, so that nobody can tell that a group was unanimous.
const MIN_GROUP_PERCENT = 5;
const MAX_GROUP_PERCENT = 95;

/** @param {number | null} value */
const formatWholePercent = (value) => formatPercent((value ?? 0) / 100);

/**
 * Joins each statement with its shares. `all` is ranked, and the other lists have their strongest case first.
 * @param {CountedStatements} counted
 */
export function arrangeResult({ statements, statement_result: { shares, uniting, dividing, group_sizes } }) {
  /** @type {(id: string) => Row["verdict"]} */
  function verdictOf(id) {
    if (uniting.includes(id)) return "uniting";
    return dividing.includes(id) ? "dividing" : null;
  }
  /** @type {Row[]} */
  const all = shares.flatMap((share) => {
    const statement = statements.find(({ id }) => id === share.statement_id);
    return statement ? [{ ...statement, ...share, verdict: verdictOf(statement.id) }] : [];
  });
  const pick = (/** @type {string[]} */ ids) => ids.flatMap((id) => all.filter((row) => row.id === id));
  const hasShares = all.some((row) => row.agree !== null);
  return { all, uniting: pick(uniting), dividing: pick(dividing), groupSizes: group_sizes, hasShares };
}

/** @param {Row} row */
function renderVotesBar({ agree, passed, disagree }) {
  if (agree === null) return html`<p class="soft">${t("answer.few")}</p>`;
  const parts = /** @type {const} */ ([
    ["agree", agree],
    ["pass", passed],
    ["disagree", disagree],
  ]);
  return html`<div class="votes">
    <div aria-hidden="true">${parts.map(([name, share]) => (share ? html`<i data-answer=${name} .style=${`flex: ${share}`}></i>` : nothing))}</div>
    <p>${parts.map(([name, share]) => html`<span data-answer=${name}><b>${formatWholePercent(share)}</b> ${t(`result.share.${name}`)}</span> `)}</p>
  </div>`;
}

/** @param {number} share */
function formatGroupShare(share) {
  if (share <= MIN_GROUP_PERCENT) return `≤ ${formatWholePercent(share)}`;
  return share >= MAX_GROUP_PERCENT ? `≥ ${formatWholePercent(share)}` : formatWholePercent(share);
}

/**
 * Where the two groups stand, on a line from nobody to everybody.
 * @param {Row} row
 */
function renderGroupsLine({ agree, group_agree }) {
  if (!group_agree) return agree === null ? nothing : html`<p class="soft">${t("result.few_in_group")}</p>`;
  const low = Math.min(...group_agree);
  const high = Math.max(...group_agree);
  const marks = group_agree.map((share, group) => ({ share, group })).sort((a, b) => a.share - b.share);
  return html`<div class="groups">
    <div aria-hidden="true"><span .style=${`left: ${low}%; width: ${high - low}%`}></span>
      ${marks.map(({ share, group }) => html`<i data-group=${group} .style=${`left: ${share}%`}></i>`)}</div>
    <p>${marks.map(
      ({ share, group }) => html`<b><i data-group=${group}></i>
        <span class="ds-sr-only">${t(group ? "result.in_smaller" : "result.in_larger")}</span> ${formatGroupShare(share)}</b> `,
    )}</p>
  </div>`;
}

/** @param {Result} result */
const renderGroupLegend = ({ groupSizes }) =>
  groupSizes
    ? html`<p class="group-key soft"><b>${t("result.groups")}</b>
        ${groupSizes.map((count, group) => html`<span><i data-group=${group}></i> ${t("result.people", { count })}</span> `)}</p>`
    : nothing;

/**
 * A statement's shares, in all and in each group.
 * @type {(row: Row, result: Result) => Content}
 */
const renderShareCharts = (row, { groupSizes }) =>
  html`${renderVotesBar(row)}${groupSizes ? renderGroupsLine(row) : nothing}`;

/**
 * As `renderShareCharts`, for a statement that stands alone.
 * @type {(row: Row, result: Result) => Content}
 */
export const renderSharesWithLegend = (row, result) =>
  html`${renderVotesBar(row)}${result.groupSizes ? html`<div>${renderGroupLegend(result)}${renderGroupsLine(row)}</div>` : nothing}`;

/** @type {(rows: Row[], result: Result, note?: (row: Row) => Content) => Content} */
const renderShareList = (rows, result, note = () => nothing) => html`
  <ul class="statement-rows" ?data-groups=${result.groupSizes}>
    ${rows.map((row) => html`<li><div><b class="statement">${row.text}</b>${renderOriginLine(row)} ${note(row)}</div>${renderShareCharts(row, result)}</li>`)}
  </ul>`;

/**
 * The statements with only the share that agrees.
 * @type {(rows: Row[], note?: (row: Row) => Content) => Content}
 */
export const renderAgreementList = (rows, note = () => nothing) => html`
  <ul class="agreements">
    ${rows.map((row) => html`<li><p><b>${formatWholePercent(row.agree)}</b> <span class="soft">${t("result.share.agree")}</span></p><div><p>${row.text}</p>${note(row)}</div></li>`)}
  </ul>`;

/**
 * Without groups, nobody can tell whether a minority agrees too, so the title says only that most agree.
 * @type {(name: "uniting" | "dividing", result: Result) => string}
 */
export const verdictTitle = (name, { groupSizes }) =>
  t(name === "uniting" && !groupSizes ? "result.most_agree" : `result.${name}`);

/**
 * Says what it takes to unite or to divide, or that no statement does.
 * @type {(name: "uniting" | "dividing", result: Result) => string}
 */
export function verdictText(name, result) {
  const basis = result.groupSizes ? "groups" : "plain";
  return t(result[name].length ? `result.${name}.${basis}` : `result.none_${name}.${basis}`);
}

/** @param {Row[]} rows */
const renderRestNote = ({ length }) =>
  length > SHOWN_FIRST ? html`<p class="soft">${t("result.more", { count: length - SHOWN_FIRST })}</p>` : nothing;

/** @type {(title: string, about: Content, content: Content) => Content} */
const renderFolded = (title, about, content) => html`
  <details class="card result-fold">
    <summary><span><b>${title}</b> <span class="soft">${about}</span></span>${icon("chevron-down")}</summary>
    <div class="stack">${content}</div>
  </details>`;

/** @type {(row: Row, result: Result) => Content} */
function renderVerdictTag({ verdict }, { groupSizes }) {
  if (verdict === "uniting") return tag(t(groupSizes ? "result.uniting_tag" : "result.most_agree"), "success");
  return verdict ? tag(t("result.dividing_tag"), "neutral") : nothing;
}

/**
 * Every statement, and the method.
 * @type {(result: Result, note?: (row: Row) => Content) => Content}
 */
function renderAppendix(result, note = () => nothing) {
  const steps = /** @type {const} */ (["sums", "groups", "conditions", "verdicts", "margin", "hidden"]);
  const all = renderShareList(result.all, result, (row) => [renderVerdictTag(row, result), note(row)]);
  const method = steps.map((step) => html`<p class="reading">${t(`result.method.${step}`)}</p>`);
  return html`${renderFolded(t("result.all", { count: result.all.length }), nothing, [renderGroupLegend(result), all])}
    ${renderFolded(t("result.method"), nothing, method)}
    <p class="soft">${icon("lock")} ${t(result.groupSizes ? "result.groups_about" : "result.no_groups")} ${t("result.self_selected")}</p>`;
}

export const renderTooFew = () => card({ title: t("result.too_few") }, html`<p>${t("result.too_few_about")}</p>`);

/**
 * What officers see: each statement with its shares, in all and in each group.
 * @param {CountedStatements} counted
 */
export function renderFullResult(counted) {
  const result = arrangeResult(counted);
  const renderSection = (/** @type {"uniting" | "dividing"} */ name) => html`
    <section class="card verdict" data-verdict=${name}>
      <header><div><h2>${verdictTitle(name, result)}</h2><p class="soft">${verdictText(name, result)}</p></div>
        ${result[name].length ? renderGroupLegend(result) : nothing}</header>
      ${result[name].length ? renderShareList(result[name].slice(0, SHOWN_FIRST), result) : nothing}${renderRestNote(result[name])}
    </section>`;
  return result.hasShares
    ? [renderSection("uniting"), renderSection("dividing"), renderAppendix(result)]
    : [renderTooFew(), renderAppendix(result)];
}

/**
 * What members see: first what unites and the board's answer, and the rest folded away.
 * @param {CountedStatements} counted
 * @param {Content} reply The board's answer.
 * @param {(string | null)[]} ownIds The statements that the user proposed.
 */
export function renderMemberResult(counted, reply, ownIds) {
  const result = arrangeResult(counted);
  const { uniting, dividing } = result;
  const renderOwnTag = (/** @type {Row} */ { id }) =>
    ownIds.includes(id) ? tag(t("result.yours"), "success", "sparkles") : nothing;
  if (!result.hasShares) return [renderTooFew(), reply, renderAppendix(result, renderOwnTag)];
  const unites = html`<p class="soft">${verdictText("uniting", result)}</p>
    ${uniting.length ? renderAgreementList(uniting.slice(0, SHOWN_FIRST), renderOwnTag) : nothing}${renderRestNote(uniting)}`;
  const divides = html`<p class="soft">${verdictText("dividing", result)}</p>
    ${dividing.length ? [renderGroupLegend(result), renderShareList(dividing, result, renderOwnTag)] : nothing}`;
  return [
    card({ title: verdictTitle("uniting", result) }, unites),
    reply,
    renderFolded(t("result.dividing"), `· ${t("result.statements", { count: dividing.length })}`, divides),
    renderAppendix(result, renderOwnTag),
  ];
}

/**
 * The board's answer, or the day by which it is due.
 * @param {Pick<Campaign["QuestionResponse"], "board_answer" | "answer_due_on">} consultation
 * @param {string} unit The name of the unit that asked.
 */
export function renderBoardAnswer({ board_answer, answer_due_on }, unit) {
  const title = html`<h2>${t("result.board_answer")}</h2>`;
  if (!board_answer) {
    return answer_due_on
      ? bubble(html`${title}<p>${t("result.due", { day: formatLongDay(answer_due_on) })}</p>`)
      : nothing;
  }
  return html`<div class="board-answer">${bubble(html`${title}<p class="prose">${board_answer.text}</p>`, "good")}
    <p><b>${t("result.board_of", { unit })}</b> <span class="soft">${formatLongDay(board_answer.answered_on)}</span></p></div>`;
}
