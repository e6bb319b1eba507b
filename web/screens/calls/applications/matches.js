/** People who joined by themselves and may already be in the register, each beside the earlier record. */

/** @import { Unit } from "../../../types.js" */
import { get, post } from "../../../api/client.js";
import { addressOf } from "../../../parts/address.js";
import { confirm } from "../../../parts/dialog.js";
import { html, nothing } from "../../../parts/html.js";
import { button, card, mailLink, phoneLink, tag } from "../../../parts/layout.js";
import { loadPages, part } from "../../../parts/loading.js";
import { act } from "../../../parts/notice.js";
import { Table } from "../../../parts/table.js";
import { t } from "../../../texts/app/index.js";
import { formatDay } from "../../../texts/formats.js";
import { storedText } from "../../../texts/stored/index.js";

/** @typedef {Membership["MatchResponse"]} Match */

const PURPOSE = storedText("purpose.matches");
const PAGE_ROWS = 25;

/** @param {Match} match */
async function merge({ id, member, earlier }) {
  const name = earlier?.name ?? "";
  const isFormer = Boolean(earlier?.left_on);
  const unit = (isFormer ? member : earlier)?.unit_name ?? "";
  const consequence = [
    t("matches.merge_about", { name, email: member?.email ?? "" }),
    t(isFormer ? "matches.merge_former" : "matches.merge_present", { unit }),
  ].join(" ");
  const action = t("matches.merge_action");
  if (!(await confirm({ title: t("matches.merge_title"), consequence, action, isDestructive: false }))) return;
  await act(async () => {
    await post("/membership/matches/{match_id}/merge", { path: { match_id: id }, body: {} });
    return { done: t("duplicates.merged"), rowId: id };
  });
}

/** @param {Match} match */
async function dismiss({ id, member }) {
  const consequence = t("matches.dismiss_about", { name: member?.name ?? "" });
  const action = t("matches.dismiss");
  if (!(await confirm({ title: t("matches.dismiss_title"), consequence, action, isDestructive: false }))) return;
  await act(async () => {
    await post("/membership/matches/{match_id}/dismiss", { path: { match_id: id }, body: {} });
    return { done: t("duplicates.dismissed"), rowId: id };
  });
}

/** @param {Match["member"]} record */
const nameLink = (record) => record && html`<a href=${addressOf(`/members/${record.id}`)}>${record.name}</a>`;

/** @param {Match["member"]} record */
function describe(record) {
  if (!record) return nothing;
  const { birth_date, email, phone, street, postal_code, city, unit_name, left_on, reason } = record;
  const lines = [
    birth_date && t("matches.born", { day: formatDay(birth_date) }),
    email && mailLink(email),
    phone && phoneLink(phone),
    [street, [postal_code, city].filter(Boolean).join(" ")].filter(Boolean).join(", "),
    unit_name,
    left_on &&
      reason &&
      html`<b>${t("duplicates.left", { day: formatDay(left_on) })}: ${t(`members.reason.${reason}`)}</b>`,
  ];
  return html`<div>${lines.filter(Boolean).map((line) => html`<div>${line}</div>`)}</div>`;
}

/** @param {Match} match */
function actions(match) {
  const about = match.member?.name ?? "";
  return html`<div class="buttons">
    ${button(t("matches.merge"), () => merge(match), { about })}
    ${button(t("matches.dismiss"), () => dismiss(match), { about })}</div>`;
}

/** Starts to load the matches, and returns the function that draws their card, if there are any. @param {Unit} unit */
export function matchesCard(unit) {
  /** @type {number | undefined} */
  let total;
  const matches = loadPages(async (cursor) => {
    const query = { unit: unit.code, cursor, limit: PAGE_ROWS };
    const response = await get("/membership/matches", { query, purpose: PURPOSE });
    total = response.total;
    return response;
  });
  /** @type {Table<Match>} */
  const table = new Table({
    label: t("matches.title"),
    key: (match) => match.id,
    empty: nothing,
    columns: [
      { label: t("matches.new"), cell: (match) => nameLink(match.member) },
      { label: t("matches.typed"), cell: (match) => describe(match.member) },
      { label: t("matches.earlier"), cell: ({ earlier }) => html`<div>${nameLink(earlier)}${describe(earlier)}</div>` },
      {
        label: t("matches.reasons"),
        cell: ({ reasons }) =>
          html`<div class="buttons">${reasons.map((each) => tag(t(`matches.reason.${each}`), "info"))}</div>`,
      },
      // With a label, a phone shows the buttons after both records.
      { label: t("matches.decision"), cell: actions },
    ],
  });
  return () =>
    part(matches, ({ items, more }) =>
      items.length
        ? card({ title: t("matches.title") }, html`<p>${t("matches.about")}</p>${table.view(items, { total, more })}`)
        : nothing,
    );
}
