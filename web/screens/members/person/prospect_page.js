/**
 * The page on which an officer of the party sees one prospect: somebody who is not a member, but has agreed to be
 * contacted about joining.
 *
 * A prospect is registered (`registered_on`), and is then phoned and asked to join (`asked_on`). They may join, which
 * gives them the status "joined" and a member's page, or decline (`declined_on`), and must then not be contacted again.
 *
 * `interests` are topics, such as "housing", whose choices and labels come from the party's `vocabulary`.
 *
 * `to_call` is the prospect's entry on the list of people to phone. It is null for an officer who may not see contact
 * details. It has the name, phone number and e-mail address (`contact`), the latest `call`, whether mail to the address
 * bounces, and the prospect's "wishes", which are what they have asked for, such as to know more or to come to a meeting.
 */

/** @import { Screen, Session } from "../../../types.js" */
import { get, patch, post } from "../../../api/client.js";
import { limits } from "../../../api/limits/membership.js";
import { COLUMNS } from "../../../features/calls/cells.js";
import { voidAsk } from "../../../features/calls/notes.js";
import { readContactFields, renderContactFields } from "../../../features/members/contact_fields.js";
import { checkedInStoredOrder, Vocabulary } from "../../../features/members/vocabulary.js";
import { formatDay } from "../../../texts/formats.js";
import { openFormDialog } from "../../../ui/form.js";
import { html, nothing } from "../../../ui/html.js";
import { button, card, descriptionList, messagePage, page } from "../../../ui/layout.js";
import { confirmAndMutate } from "../../../ui/mutation.js";
import { createResource } from "../../../ui/resource.js";
import { unitName } from "../../../ui/unit_name.js";
import { buildUrl } from "../../../ui/url.js";
import { createPersonHistoryCard } from "../history.js";
import { t } from "../texts/index.js";
import { exportAndEraseActions } from "./actions.js";
import { renderBounceBanner } from "./bounce.js";
import { Shown, saveChanges } from "./changes.js";
import { buildStep } from "./journey.js";
import {
  headingButtons,
  mayChange,
  PERSON_PURPOSES,
  personName,
  renderBanner,
  renderContactFacts,
  renderPersonColumns,
  renderPersonPage,
  renderStepList,
  renderTextButton,
} from "./layout.js";

/** @typedef {Membership["ProspectProfile"]} Prospect */

/**
 * The server logs who reads a person's details, and why.
 * @param {string} prospect_id
 */
const fetchProspect = (prospect_id) =>
  get("/membership/prospects/{prospect_id}/profile", { path: { prospect_id }, purpose: PERSON_PURPOSES.read });

/**
 * @param {Prospect} prospect
 * @param {Vocabulary} vocabulary
 */
function openDetailsForm(prospect, vocabulary) {
  const shown = new Shown(prospect, () => fetchProspect(prospect.id));
  const path = { prospect_id: prospect.id };
  /** @param {import("../../../ui/fields.js").Values} values */
  const toBody = (values) => ({
    ...readContactFields(values),
    interests: checkedInStoredOrder(shown.person.interests, values.all("interests")),
  });
  /** @param {Membership["ProspectPatch"]} body */
  const sendPatch = (body) =>
    patch("/membership/prospects/{prospect_id}", { path, body, purpose: PERSON_PURPOSES.change });
  const question = {
    title: t("person.email_ask"),
    message: t("person.email_about"),
    confirmLabel: t("person.change_anyway"),
  };
  return openFormDialog({
    title: t("person.change_details"),
    limits: limits.ProspectPatch,
    fields: (fields) => html`${renderContactFields(fields, shown.person.to_call?.contact ?? {})}
      ${vocabulary.field(fields, "interests", shown.person.interests)}`,
    change: (values) => saveChanges(shown, values, toBody, sendPatch, [{ fields: ["email"], question }]),
  });
}

/**
 * @param {Prospect} prospect
 * @param {Vocabulary} vocabulary
 * @param {boolean} mayEdit
 */
function renderDetailsCard(prospect, vocabulary, mayEdit) {
  const callListEntry = prospect.to_call;
  const contact = callListEntry?.contact;
  const title = t("person.details");
  let editButton = null;
  if (mayEdit && contact) {
    editButton = renderTextButton(t("person.change"), () => openDetailsForm(prospect, vocabulary), title);
  }
  const wishesColumn = COLUMNS.wishes; // The wishes look the same here as in the list of people to phone.
  const facts = descriptionList([
    ...renderContactFacts(callListEntry),
    [wishesColumn.label, callListEntry && wishesColumn.cell(callListEntry)],
    [t("person.source"), t(`person.source.${prospect.source}`)], // How they came to the party, such as by the web.
    vocabulary.fact("interests", prospect.interests),
  ]);
  return card({ title, actions: editButton }, facts);
}

/**
 * Takes back a refusal that was recorded by mistake, by voiding the call in which the prospect declined. The API's
 * name for such a call, in which somebody is asked to join, is an "ask".
 *
 * @param {string} callId
 */
function undoRefusal(callId) {
  const confirmLabel = t("person.reopen");
  const question = { title: confirmLabel, message: t("person.reopen_consequence"), confirmLabel, isDestructive: false };
  return confirmAndMutate(question, async () => {
    await voidAsk(callId);
    return { successMessage: t("action.undone") };
  });
}

/**
 * @param {Prospect} prospect
 * @param {boolean} mayEdit
 */
function renderDeclinedBanner(prospect, mayEdit) {
  if (!prospect.declined_on) return nothing;
  const latestCall = prospect.to_call?.call;
  const canUndo = mayEdit && latestCall?.answer === "declined";
  const undoButton = canUndo ? button(t("person.reopen"), () => undoRefusal(latestCall.id)) : null;
  return renderBanner("info", t("person.declined", { day: formatDay(prospect.declined_on) }), undoButton);
}

/** @param {Prospect} prospect */
function renderStepsToJoining(prospect) {
  const steps = [
    buildStep(t("person.consented"), prospect.registered_on),
    buildStep(t("person.asked"), prospect.asked_on),
    buildStep(t("person.joined"), null), // Never done here, since a prospect who has joined gets another page.
  ];
  const highlightsNextStep = !prospect.declined_on;
  return renderStepList(steps, highlightsNextStep);
}

/**
 * Links to the page of the member whom the prospect became. `member_id` is null if the officer may not see that member.
 *
 * @param {Prospect} prospect
 */
function renderJoinedPage({ member_id: id }) {
  const link = id ? button(t("person.open_member"), buildUrl(`/members/${id}`), { variant: "primary" }) : undefined;
  return messagePage(t("person.has_joined"), t("person.has_joined_about"), link);
}

/**
 * @param {Prospect} prospect
 * @param {Session} session
 */
function buildHeading(prospect, session) {
  const name = personName(prospect);
  const menuActions = exportAndEraseActions({ kind: "prospect", id: prospect.id, name }, session);
  const personToContact = prospect.declined_on ? null : prospect.to_call;
  /** @type {Parameters<typeof page>[0]} */
  const heading = {
    title: name,
    tabTitle: t("calls.status.prospect"),
    subtitle: t("person.prospect_in", { unit: unitName(prospect.unit), day: formatDay(prospect.registered_on) }),
    ...headingButtons(session, menuActions, personToContact),
  };
  const mayOpenCallList = session.scopes.includes("membership:welcome");
  if (mayOpenCallList) heading.back = { label: t("calls.title"), href: buildUrl("/calls") };
  return heading;
}

/** @type {Screen} */
export default function prospectScreen({ path: { id = "" }, session }) {
  const path = { prospect_id: id };
  const profile = createResource(() => fetchProspect(id));
  const vocabulary = new Vocabulary();
  const renderHistory = createPersonHistoryCard({ kind: "prospect", id });
  const mayEdit = mayChange(session.scopes);
  const removeBounceFlag = () => post("/membership/prospects/{prospect_id}/bounce/remove", { path, body: {} });

  /** @param {Prospect} prospect */
  function renderProspect(prospect) {
    if (prospect.status === "joined") return renderJoinedPage(prospect);
    const declinedBanner = renderDeclinedBanner(prospect, mayEdit);
    const bounceBanner = renderBounceBanner(prospect.to_call, session.scopes, removeBounceFlag);
    const details = renderDetailsCard(prospect, vocabulary, mayEdit);
    const columns = renderPersonColumns(renderStepsToJoining(prospect), details, renderHistory());
    return page(buildHeading(prospect, session), html`${declinedBanner}${bounceBanner}${columns}`);
  }

  return () => renderPersonPage(profile, t("calls.status.prospect"), renderProspect);
}
