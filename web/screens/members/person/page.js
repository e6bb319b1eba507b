/**
 * `/members/{id}`: the page on which an officer of the party sees one member. The server leaves out what the officer's
 * `scopes` (permissions) do not cover.
 *
 * The usual page has banners, a few cards, the history, and the "journey": a new member's steps from joining, through a
 * welcome call and courses, to a first task. A former member (`left_on` is set) has the same page. Three kinds of record
 * get a shorter page instead:
 *
 *     status "merged"    a duplicate, which has been merged into the record `merged_into`
 *     status "erased"    the person's data has been deleted
 *     has_code_name      the person's identity is protected, so the record has a code name and no personal details
 *
 * `member.to_call` has the phone number and e-mail address, and whether they may be used. For example, it says whether
 * mail to the address bounces. It is null for an officer who may not see contact details.
 */

/** @import { Screen, Session } from "../../../types.js" */
/** @import { Member } from "./membership.js" */
import { get, post } from "../../../api/client.js";
import { Vocabulary } from "../../../features/members/vocabulary.js";
import { formatDay, today } from "../../../texts/formats.js";
import { html, nothing } from "../../../ui/html.js";
import { button, card, itemList, messagePage, page } from "../../../ui/layout.js";
import { createResource, renderResource } from "../../../ui/resource.js";
import { unitName } from "../../../ui/unit_name.js";
import { buildUrl } from "../../../ui/url.js";
import { createPersonHistoryCard } from "../history.js";
import { t } from "../texts/index.js";
import { memberActions, unmerge } from "./actions.js";
import { renderBounceBanner } from "./bounce.js";
import { createCoursesCard, renderHeldRolesCard } from "./cards.js";
import { renderDetailsCard } from "./details.js";
import { renderJourneySteps } from "./journey.js";
import {
  headingButtons,
  PERSON_PURPOSES,
  personName,
  renderBanner,
  renderPersonColumns,
  renderPersonPage,
} from "./layout.js";
import { confirmMember, restoreMembership } from "./membership.js";
import { optOutActions } from "./opt_out.js";

/**
 * Editing the member register is the registrar's job.
 *
 * @param {string[]} scopes
 */
const isRegistrar = (scopes) => scopes.includes("membership:write");

/**
 * Says when and why a former member left. A registrar can restore the membership, if the departure was a mistake.
 *
 * @param {Member} member
 * @param {string[]} scopes
 */
function renderDepartureBanner(member, scopes) {
  const leftOn = member.left_on;
  if (!leftOn) return nothing;
  const text = t(`person.left.${member.reason ?? "unknown"}`, { day: formatDay(leftOn) });
  const restoreButton = button(t("person.restore"), () => restoreMembership(member, leftOn));
  return renderBanner("info", text, isRegistrar(scopes) ? restoreButton : nothing);
}

/**
 * Warns that a former member's data is scheduled to be erased.
 *
 * @param {Member} member
 */
function renderErasureBanner({ erases_on: scheduledDay }) {
  if (!scheduledDay) return nothing;
  // The day can have passed, because the server erases nobody while their application to rejoin awaits a decision.
  const isOverdue = scheduledDay < today();
  const when = isOverdue ? t("person.erases_soon") : t("person.erases_on", { day: formatDay(scheduledDay) });
  return renderBanner("warning", `${when} ${t("person.cancel_erasure")}`);
}

/**
 * Anybody can join through the public form, so such a member is unconfirmed until the party has verified who they are.
 * The officers who phone new members to welcome them ("membership:welcome") can confirm it.
 *
 * @param {Member} member
 * @param {string[]} scopes
 */
function renderUnconfirmedBanner(member, scopes) {
  if (member.confirmed_at || member.left_on) return nothing;
  const confirmButton = button(t("person.confirm"), () => confirmMember(member));
  return renderBanner("info", t("person.unconfirmed"), scopes.includes("membership:welcome") ? confirmButton : nothing);
}

/**
 * Names the member's unit, which is their local part of the party.
 *
 * @param {Member} member
 */
function formatSubtitle(member) {
  const unit = unitName(member.unit);
  if (member.has_code_name) {
    const year = member.joined_on; // Such a record stores only the year, since the day could identify the person.
    return year ? t("person.joined_in_year", { unit, year }) : unit;
  }
  if (member.left_on) return t("person.former_in", { unit }); // "Former member in Lund"
  if (!member.joined_on) return t("person.member_of", { unit }); // "Member in Lund"
  const day = formatDay(member.joined_on);
  if (member.moved_on) return t("person.moved_in", { unit, day }); // "Member in Lund, and in the party since 3 May 2020"
  return t("person.member_in", { unit, day }); // "Member in Lund since 3 May 2020"
}

/**
 * @param {Member} member
 * @param {Session} session
 * @returns {Parameters<typeof page>[0]}
 */
function buildHeading(member, session) {
  const menuActions = [...memberActions(member, session), ...optOutActions(member, session.scopes)];
  const canBeContacted = !member.left_on && !member.has_code_name;
  return {
    title: personName(member),
    tabTitle: t("person.member"),
    subtitle: formatSubtitle(member),
    back: { label: t("members.title"), href: buildUrl("/members") },
    ...headingButtons(session, menuActions, canBeContacted ? member.to_call : null),
  };
}

/**
 * Lists the records that were merged into this one, for as long as they can be separated again.
 *
 * @param {Member} member
 */
function renderMergesCard(member) {
  if (!member.undoable_merges.length) return nothing;
  const entries = member.undoable_merges.map(({ id, name, merged_on, undoable_until }) => ({
    title: name,
    description: t("person.merged_on", { day: formatDay(merged_on), until: formatDay(undoable_until) }),
    trailing: button(t("person.unmerge"), () => unmerge(id, member.id), { ariaContext: name }),
  }));
  return card({ title: t("person.merges") }, itemList(entries));
}

/**
 * @param {Member} member
 * @param {string[]} scopes
 */
function renderMergedPage(member, scopes) {
  const link = button(t("person.open_member"), buildUrl(`/members/${member.merged_into}`), { variant: "primary" });
  const separate = () => unmerge(member.id, member.merged_into ?? "");
  const unmergeButton = isRegistrar(scopes) ? button(t("person.unmerge"), separate) : nothing;
  return messagePage(t("person.merged"), t("person.merged_about"), html`${link}${unmergeButton}`);
}

/**
 * @param {Member} member
 * @param {Session} session
 */
function renderCodeNamePage(member, session) {
  const banners = [
    renderBanner("info", t("person.has_code_name")),
    renderDepartureBanner(member, session.scopes),
    renderErasureBanner(member),
  ];
  return page(buildHeading(member, session), banners);
}

/** @type {Screen} */
export default function memberScreen({ path: { id = "" }, session, unit }) {
  const { scopes } = session;
  const path = { member_id: id };
  const purpose = PERSON_PURPOSES.read; // The member sees this in the log of who has read their details.
  const profile = createResource(() => get("/membership/members/{member_id}/profile", { path, purpose }));
  const journey = createResource(() => get("/membership/members/{member_id}/journey", { path }));
  const vocabulary = new Vocabulary(); // Loads the labels of the member's interests and competences.
  const renderCourses = scopes.includes("training:read") ? createCoursesCard(id) : () => nothing;
  const renderHistory = createPersonHistoryCard({ kind: "member", id });
  const removeBounceFlag = () => post("/membership/members/{member_id}/bounce/remove", { path, body: {} });

  /** @param {Member} member */
  function renderUsualPage(member) {
    const banners = [
      renderUnconfirmedBanner(member, scopes),
      member.left_on ? nothing : renderBounceBanner(member.to_call, scopes, removeBounceFlag),
      renderDepartureBanner(member, scopes),
      renderErasureBanner(member),
    ];
    const steps = renderResource(journey, (loadedJourney) => renderJourneySteps(loadedJourney, member, scopes, unit));
    const cards = [
      renderDetailsCard(member, vocabulary, scopes),
      renderHeldRolesCard(member, session, unit),
      renderCourses(),
      renderMergesCard(member),
    ];
    return page(buildHeading(member, session), html`${banners}${renderPersonColumns(steps, cards, renderHistory())}`);
  }

  /** @param {Member} member */
  function renderMember(member) {
    if (member.status === "merged") return renderMergedPage(member, scopes);
    if (member.status === "erased") return messagePage(t("person.gone"), t("person.gone_about"));
    if (member.has_code_name) return renderCodeNamePage(member, session);
    return renderUsualPage(member);
  }

  return () => renderPersonPage(profile, t("person.member"), renderMember);
}
