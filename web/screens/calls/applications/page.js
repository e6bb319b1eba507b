/** `/applications`: people who have confirmed the form for joining, and wait for a registrar. */

/** @import { Screen } from "../../../types.js" */
import { get, post } from "../../../api/client.js";
import { addressOf } from "../../../parts/address.js";
import { confirm } from "../../../parts/dialog.js";
import { html, nothing } from "../../../parts/html.js";
import { button, card, empty, mailLink, page, phoneLink } from "../../../parts/layout.js";
import { loadPages, part } from "../../../parts/loading.js";
import { act } from "../../../parts/notice.js";
import { Table } from "../../../parts/table.js";
import { formatDay } from "../../../texts/formats.js";
import { storedText } from "../../../texts/stored/index.js";
import { posterButton } from "../poster.js";
import { t } from "../texts/index.js";

/** @typedef {Membership["ApplicationResponse"]} Application */

const PURPOSE = storedText("purpose.applications");
const PAGE_ROWS = 25;

/**
 * @param {Application} application
 * @param {"approve" | "decline"} decision
 */
async function decide({ id, applicant, unit_name }, decision) {
  const name = applicant?.name ?? "";
  const isAgreed = await confirm({
    title: t(`applications.${decision}_title`, { name }),
    consequence: t(`applications.${decision}_about`, { unit: unit_name }),
    action: t(`applications.${decision}`),
    isDestructive: decision === "decline",
  });
  if (!isAgreed) return;
  await act(async () => {
    await post(`/membership/applications/{application_id}/${decision}`, { path: { application_id: id }, body: {} });
    return { done: t(`applications.${decision}_done`, { name }), rowId: id };
  });
}

/** The applicant's name, with links to the records that are `known` or `likely` to be related. @param {Application} application */
function nameCell({ applicant }) {
  const known = applicant?.known;
  const match =
    known && html`<a href=${addressOf(`/members/${known.member_id}`)}>${t(`applications.${known.relation}`)}</a>`;
  const likely = applicant?.likely.map(({ member_id, reasons }) => {
    const shared = reasons.map((reason) => t(`duplicates.${reason}`)).join(", ");
    const link = html`<a href=${addressOf(`/members/${member_id}`)}>${t("applications.likely")}</a>`;
    return html`<small class="detail">${link}: ${shared}</small>`;
  });
  return html`<b>${applicant?.name}</b>
    ${match ? html`<small class="detail">${match}</small>` : nothing}${likely}`;
}

/** @param {Application} application */
const contact = ({ applicant }) =>
  applicant && html`${mailLink(applicant.email)}${applicant.phone ? html`<br>${phoneLink(applicant.phone)}` : nothing}`;

/** @param {Application} application */
function actions(application) {
  const about = application.applicant?.name ?? "";
  return html`
    ${button(t("applications.approve"), () => decide(application, "approve"), { about })}
    ${button(t("applications.decline"), () => decide(application, "decline"), { variant: "tertiary", about })}`;
}

/** @type {Screen} */
export default function applications({ unit }) {
  /** @type {number | undefined} */
  let total;
  const waiting = loadPages(async (cursor) => {
    const query = { unit: unit.code, cursor, limit: PAGE_ROWS };
    const response = await get("/membership/applications", { query, purpose: PURPOSE });
    total = response.total;
    return response;
  });
  /** @type {Table<Application>} */
  const table = new Table({
    label: t("applications.title"),
    key: (application) => application.id,
    empty: empty(t("applications.none")),
    columns: [
      { label: t("meet.name"), cell: nameCell },
      { label: t("applications.contact"), cell: contact },
      { label: t("meet.municipality"), cell: (application) => application.unit_name },
      { label: t("applications.sent"), cell: (application) => formatDay(application.sent_on) },
      { cell: actions },
    ],
  });
  const heading = { title: t("calls.title"), more: [posterButton(unit)] };
  const list = () => part(waiting, ({ items, more }) => table.view(items, { total, more }));
  const kept = html`<p class="soft">${t("applications.kept")}</p>`;
  return () => page(heading, html`${card({ title: t("applications.waiting") }, list())}${kept}`);
}
