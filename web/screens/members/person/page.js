/** A member's page. The service leaves out what the officer's roles may not see. */

/** @import { Content, Screen, Session } from "../../../types.js" */
/** @import { Member } from "./membership.js" */
import { get, post } from "../../../api/client.js";
import { Vocabulary } from "../../../features/members/vocabulary.js";
import { formatDay, today } from "../../../texts/formats.js";
import { html, nothing } from "../../../ui/html.js";
import { button, messagePage, page } from "../../../ui/layout.js";
import { createResource, renderResource } from "../../../ui/resource.js";
import { unitName } from "../../../ui/unit_name.js";
import { buildUrl } from "../../../ui/url.js";
import { createPersonHistoryCard } from "../history.js";
import { t } from "../texts/index.js";
import { memberActions, voidMerge } from "./actions.js";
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
import { confirmMember, restore } from "./membership.js";
import { optOutActions } from "./opt_out.js";

/** @type {(member: Member, canWrite: boolean) => Content} */
function renderBanners(member, canWrite) {
  const { left_on: leftOn, erases_on: erasesOn, reason } = member;
  const all = member.has_code_name ? [renderBanner("info", t("person.has_code_name"))] : [];
  if (leftOn) {
    const text = t(`person.left.${reason ?? "unknown"}`, { day: formatDay(leftOn) });
    all.push(
      renderBanner("info", text, canWrite ? button(t("person.restore"), () => restore(member, leftOn)) : nothing),
    );
  }
  if (erasesOn) {
    // The person's own waiting application postpones the erasure beyond its day.
    const when = erasesOn < today() ? t("person.erases_soon") : t("person.erases_on", { day: formatDay(erasesOn) });
    all.push(renderBanner("warning", `${when} ${t("person.cancel_erasure")}`));
  }
  return all;
}

/** @type {(member: Member, canConfirm: boolean) => Content} */
function renderUnconfirmedBanner(member, canConfirm) {
  if (member.confirmed_at || member.left_on) return nothing;
  const action = canConfirm ? button(t("person.confirm"), () => confirmMember(member)) : nothing;
  return renderBanner("info", t("person.unconfirmed"), action);
}

/** @type {(member: Member, canWrite: boolean) => Content} */
function renderMergedPage(member, canWrite) {
  const open = button(t("person.open_member"), buildUrl(`/members/${member.merged_into}`), { variant: "primary" });
  const undo = canWrite ? button(t("person.unmerge"), () => voidMerge(member)) : nothing;
  return messagePage(t("person.merged"), t("person.merged_about"), html`${open}${undo}`);
}

/** @param {Member} member */
function subtitleKey({ left_on, joined_on, moved_on }) {
  if (left_on) return "person.former_in";
  if (!joined_on) return "person.member_of";
  return moved_on ? "person.moved_in" : "person.member_in";
}

/** @type {(member: Member, session: Session) => Parameters<typeof page>[0]} */
function heading(member, session) {
  const values = { unit: unitName(member.unit), day: member.joined_on ? formatDay(member.joined_on) : "" };
  const actions = [...memberActions(member, session), ...optOutActions(member, session.scopes)];
  return {
    title: personName(member),
    tabTitle: t("person.member"),
    subtitle: t(subtitleKey(member), values),
    back: { label: t("members.title"), href: buildUrl("/members") },
    ...headingButtons(session, actions, member.left_on ? null : member.to_call),
  };
}

/** @type {Screen} */
export default function memberScreen({ path: { id = "" }, session, unit }) {
  const { scopes } = session;
  const path = { member_id: id };
  const profile = createResource(() =>
    get("/membership/members/{member_id}/profile", { path, purpose: PERSON_PURPOSES.read }),
  );
  const journey = createResource(() => get("/membership/members/{member_id}/journey", { path }));
  const vocabulary = new Vocabulary();
  const renderCourses = scopes.includes("training:read") ? createCoursesCard(id) : () => nothing;
  const renderHistory = createPersonHistoryCard({ kind: "member", id });
  const canWrite = scopes.includes("membership:write");
  const removeBounce = () => post("/membership/members/{member_id}/bounce/remove", { path, body: {} });

  /** @param {Member} member */
  function view(member) {
    if (member.status === "merged") return renderMergedPage(member, canWrite);
    if (member.status === "erased") return messagePage(t("person.gone"), t("person.gone_about"));
    if (member.has_code_name) {
      const unit = unitName(member.unit);
      const year = member.joined_on;
      const subtitle = year ? t("person.joined_in_year", { unit, year }) : unit;
      return page({ ...heading({ ...member, to_call: null }, session), subtitle }, renderBanners(member, canWrite));
    }
    const steps = renderResource(journey, (value) => renderJourneySteps(value, member, scopes, unit));
    const cards = [
      renderDetailsCard(member, vocabulary, scopes),
      renderHeldRolesCard(member, scopes, unit),
      renderCourses(),
    ];
    const unconfirmed = renderUnconfirmedBanner(member, scopes.includes("membership:welcome"));
    const bounce = member.left_on ? nothing : renderBounceBanner(member.to_call, scopes, removeBounce);
    return page(
      heading(member, session),
      html`${unconfirmed}${bounce}${renderBanners(member, canWrite)}${renderPersonColumns(steps, cards, renderHistory())}`,
    );
  }

  return () => renderPersonPage(profile, t("person.member"), view);
}
