/** `/applications`: people who have confirmed the form for joining, and wait for a registrar. */

/** @import { Screen } from "../../../types.js" */
import { get, post } from "../../../api/client.js";
import { formatDay } from "../../../texts/formats.js";
import { isInUse } from "../../../texts/programme.js";
import { storedText } from "../../../texts/stored/index.js";
import { confirm } from "../../../ui/dialog.js";
import { html, nothing } from "../../../ui/html.js";
import { button, card, emptyState, mailLink, page, phoneLink } from "../../../ui/layout.js";
import { runMutation } from "../../../ui/mutation.js";
import { createPagedResource, renderResource } from "../../../ui/resource.js";
import { Table } from "../../../ui/table.js";
import { buildUrl } from "../../../ui/url.js";
import { renderPosterButton } from "../poster.js";
import { t } from "../texts/index.js";

/** @typedef {Membership["ApplicationResponse"]} Application */

const PURPOSE = storedText("purpose.applications");
const PAGE_ROWS = 25;

/**
 * Whether another record has the applicant's personal number, so that the application cannot be approved.
 * @param {Application["applicant"]} applicant
 */
const hasNumberInUse = (applicant) => applicant?.known?.relation === "same_number";

/**
 * @param {Application} application
 * @param {"approve" | "decline"} decision
 */
async function decide({ id, applicant, unit_name }, decision) {
  const name = applicant?.name ?? "";
  const isMember = applicant?.known?.relation === "member";
  const isAgreed = await confirm({
    title: t(`applications.${decision}_title`, { name }),
    message: t(isMember ? `applications.${decision}_member` : `applications.${decision}_about`, { unit: unit_name }),
    confirmLabel: t(`applications.${decision}`),
    isDestructive: decision === "decline",
  });
  if (!isAgreed) return;
  await runMutation(async () => {
    await post(`/membership/applications/{application_id}/${decision}`, { path: { application_id: id }, body: {} });
    return { successMessage: t(`applications.${decision}_done`, { name }), rowId: id };
  });
}

/**
 * The applicant's name, with links to the records that are `known` or `likely` to be related.
 * @param {Application} application
 */
function renderNameCell({ applicant }) {
  const knownMember = applicant?.known;
  const knownMemberLink =
    knownMember &&
    html`<a href=${buildUrl(`/members/${knownMember.member_id}`)}>${t(`applications.${knownMember.relation}`)}</a>`;
  const likelyMemberLinks = applicant?.likely.map(({ member_id, reasons }) => {
    const shared = reasons.map((reason) => t(`duplicates.${reason}`)).join(", ");
    const link = html`<a href=${buildUrl(`/members/${member_id}`)}>${t("applications.likely")}</a>`;
    return html`<small class="detail">${link}: ${shared}</small>`;
  });
  const help = hasNumberInUse(applicant) && t("applications.same_number_help");
  const details = [knownMemberLink, help].filter(Boolean);
  return html`<b>${applicant?.name}</b>
    ${details.map((detail) => html`<small class="detail">${detail}</small>`)}${likelyMemberLinks}`;
}

/** @param {Application} application */
const renderContact = ({ applicant }) =>
  applicant && html`${mailLink(applicant.email)}${applicant.phone ? html`<br>${phoneLink(applicant.phone)}` : nothing}`;

/** @param {Application} application */
function renderActions(application) {
  const ariaContext = application.applicant?.name ?? "";
  const approveButton = button(t("applications.approve"), () => decide(application, "approve"), { ariaContext });
  return html`
    ${hasNumberInUse(application.applicant) ? nothing : approveButton}
    ${button(t("applications.decline"), () => decide(application, "decline"), { variant: "tertiary", ariaContext })}`;
}

/** @type {Screen} */
export default function applications({ unit }) {
  /** @type {number | undefined} */
  let total;
  const waiting = createPagedResource(async (cursor) => {
    const query = { unit: unit.code, cursor, limit: PAGE_ROWS };
    const response = await get("/membership/applications", { query, purpose: PURPOSE });
    total = response.total;
    return response;
  });
  /** @type {Table<Application>} */
  const table = new Table({
    label: t("applications.title"),
    key: (application) => application.id,
    empty: emptyState(t(isInUse("personal_number") ? "applications.none" : "applications.none_without_numbers")),
    columns: [
      { label: t("meet.name"), cell: renderNameCell },
      { label: t("applications.contact"), cell: renderContact },
      { label: t("meet.municipality"), cell: (application) => application.unit_name },
      { label: t("applications.sent"), cell: (application) => formatDay(application.sent_on) },
      { cell: renderActions },
    ],
  });
  const heading = { title: t("calls.title"), menuItems: [renderPosterButton(unit)] };
  const renderList = () => renderResource(waiting, ({ items, loadMore }) => table.render(items, { total, loadMore }));
  const retentionNote = html`<p class="soft">${t("applications.kept")}</p>`;
  return () => page(heading, html`${card({ title: t("applications.waiting") }, renderList())}${retentionNote}`);
}
