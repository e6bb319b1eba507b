/** A prospect's page. It has the same parts as a member's. */

/** @import { Content, Screen, Session } from "../../../types.js" */
import { get, patch, post } from "../../../api/client.js";
import { COLUMNS } from "../../../features/calls/cells.js";
import { Vocabulary, wordsAfter } from "../../../features/members/vocabulary.js";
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
import { rightsActions } from "./actions.js";
import { renderBounceBanner } from "./bounce.js";
import { contactIn, renderContactFields, saveChanges, shownContact } from "./changes.js";
import { step } from "./journey.js";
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

/** @type {(prospect: Prospect, contact: Membership["ContactResponse"], vocabulary: Vocabulary) => unknown} */
function changeDetails(prospect, contact, vocabulary) {
  const { id, interests } = prospect;
  const before = { ...shownContact(contact), interests };
  return openFormDialog({
    title: t("person.change_details"),
    fields: (fields) =>
      html`${renderContactFields(fields, before)} ${vocabulary.field(fields, "interests", interests)}`,
    save: (values) => {
      const after = { ...contactIn(values), interests: wordsAfter(interests, values.all("interests")) };
      return saveChanges(prospect, before, after, (body) =>
        patch("/membership/prospects/{prospect_id}", {
          path: { prospect_id: id },
          body,
          purpose: PERSON_PURPOSES.change,
        }),
      );
    },
  });
}

/** @type {(prospect: Prospect, vocabulary: Vocabulary, canChange: boolean) => Content} */
function renderDetailsCard(prospect, vocabulary, canChange) {
  const { to_call: person } = prospect;
  const title = t("person.details");
  const contact = canChange ? person?.contact : null;
  const actions =
    contact && renderTextButton(t("person.change"), () => changeDetails(prospect, contact, vocabulary), title);
  const list = descriptionList([
    ...renderContactFacts(person),
    [COLUMNS.wishes.label, person && COLUMNS.wishes.cell(person)],
    [t("person.source"), t(`person.source.${prospect.source}`)],
    vocabulary.fact("interests", prospect.interests),
  ]);
  return card({ title, actions }, list);
}

/**
 * Voids the call in which the prospect declined to join.
 * @param {string} ask_id
 */
function reopen(ask_id) {
  const confirmLabel = t("person.reopen");
  const question = { title: confirmLabel, message: t("person.reopen_consequence"), confirmLabel, isDestructive: false };
  return confirmAndMutate(question, async () => {
    await post("/membership/asks/{ask_id}/void", { path: { ask_id }, body: {} });
    return { successMessage: t("action.undone") };
  });
}

/** @type {(prospect: Prospect, canChange: boolean) => Content} */
function renderDeclinedBanner({ declined_on: day, to_call: person }, canChange) {
  if (!day) return nothing;
  const call = canChange && person?.call?.answer === "declined" ? person.call : null;
  const undo = call && button(t("person.reopen"), () => reopen(call.id));
  return renderBanner("info", t("person.declined", { day: formatDay(day) }), undo);
}

/** @param {Prospect} prospect */
function renderJoinedPage({ member_id: id }) {
  const open = id ? button(t("person.open_member"), buildUrl(`/members/${id}`), { variant: "primary" }) : undefined;
  return messagePage(t("person.has_joined"), t("person.has_joined_about"), open);
}

/** @type {(prospect: Prospect, session: Session) => Parameters<typeof page>[0]} */
function heading(prospect, session) {
  const name = personName(prospect);
  const actions = rightsActions({ kind: "prospect", id: prospect.id, name }, session);
  const back = { label: t("calls.title"), href: buildUrl("/calls") };
  return {
    title: name,
    tabTitle: t("calls.status.prospect"),
    subtitle: t("person.prospect_in", { unit: unitName(prospect.unit), day: formatDay(prospect.registered_on) }),
    ...headingButtons(session, actions, prospect.declined_on ? null : prospect.to_call),
    ...(session.scopes.includes("membership:welcome") ? { back } : {}),
  };
}

/** @type {Screen} */
export default function prospectScreen({ path: { id = "" }, session }) {
  const path = { prospect_id: id };
  const profile = createResource(() =>
    get("/membership/prospects/{prospect_id}/profile", { path, purpose: PERSON_PURPOSES.read }),
  );
  const vocabulary = new Vocabulary();
  const renderHistory = createPersonHistoryCard({ kind: "prospect", id });
  const canChange = mayChange(session.scopes);
  const removeBounce = () => post("/membership/prospects/{prospect_id}/bounce/remove", { path, body: {} });

  /** @param {Prospect} prospect */
  function view(prospect) {
    if (prospect.status === "joined") return renderJoinedPage(prospect);
    const steps = [
      step(t("person.consented"), prospect.registered_on),
      step(t("person.asked"), prospect.asked_on),
      step(t("person.joined"), null),
    ];
    const details = renderDetailsCard(prospect, vocabulary, canChange);
    const content = renderPersonColumns(renderStepList(steps, !prospect.declined_on), details, renderHistory());
    const bounce = renderBounceBanner(prospect.to_call, session.scopes, removeBounce);
    return page(heading(prospect, session), html`${renderDeclinedBanner(prospect, canChange)}${bounce}${content}`);
  }

  return () => renderPersonPage(profile, t("calls.status.prospect"), view);
}
