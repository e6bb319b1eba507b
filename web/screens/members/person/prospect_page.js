/** A prospect's page. It has the same parts as a member's. */

/** @import { Content, Screen, Session } from "../../../types.js" */
import { get, patch, post } from "../../../api/client.js";
import { addressOf } from "../../../parts/address.js";
import { openForm } from "../../../parts/form.js";
import { html, nothing } from "../../../parts/html.js";
import { button, card, deadEnd, facts, page } from "../../../parts/layout.js";
import { load } from "../../../parts/loading.js";
import { askAndAct } from "../../../parts/notice.js";
import { unitName } from "../../../parts/unit_name.js";
import { COLUMNS } from "../../../subjects/calls/cells.js";
import { Vocabulary, wordsAfter } from "../../../subjects/members/vocabulary.js";
import { formatDay } from "../../../texts/formats.js";
import { historyCard } from "../history.js";
import { t } from "../texts/index.js";
import { rightsActions } from "./actions.js";
import { bounceBanner } from "./bounce.js";
import { contactFields, contactIn, saveChanges, shownContact } from "./changes.js";
import { step } from "./journey.js";
import {
  banner,
  columns,
  contactFacts,
  headingButtons,
  mayChange,
  nameOf,
  PURPOSES,
  personPage,
  stepList,
  textButton,
} from "./layout.js";

/** @typedef {Membership["ProspectProfile"]} Prospect */

/** @type {(prospect: Prospect, contact: Membership["ContactResponse"], vocabulary: Vocabulary) => unknown} */
function changeDetails(prospect, contact, vocabulary) {
  const { id, interests } = prospect;
  const before = { ...shownContact(contact), interests };
  return openForm({
    title: t("person.change_details"),
    fields: (fields) => html`${contactFields(fields, before)} ${vocabulary.field(fields, "interests", interests)}`,
    save: (values) => {
      const after = { ...contactIn(values), interests: wordsAfter(interests, values.all("interests")) };
      return saveChanges(prospect, before, after, (body) =>
        patch("/membership/prospects/{prospect_id}", { path: { prospect_id: id }, body, purpose: PURPOSES.change }),
      );
    },
  });
}

/** @type {(prospect: Prospect, vocabulary: Vocabulary, canChange: boolean) => Content} */
function detailsCard(prospect, vocabulary, canChange) {
  const { to_call: person } = prospect;
  const title = t("person.details");
  const contact = canChange ? person?.contact : null;
  const actions = contact && textButton(t("person.change"), () => changeDetails(prospect, contact, vocabulary), title);
  const list = facts([
    ...contactFacts(person),
    [COLUMNS.wishes.label, person && COLUMNS.wishes.cell(person)],
    [t("person.source"), t(`person.source.${prospect.source}`)],
    vocabulary.fact("interests", prospect.interests),
  ]);
  return card({ title, actions }, list);
}

/** Voids the call in which the prospect declined to join. @param {string} ask_id */
function reopen(ask_id) {
  const action = t("person.reopen");
  const question = { title: action, consequence: t("person.reopen_consequence"), action, isDestructive: false };
  return askAndAct(question, async () => {
    await post("/membership/asks/{ask_id}/void", { path: { ask_id }, body: {} });
    return { done: t("action.undone") };
  });
}

/** @type {(prospect: Prospect, canChange: boolean) => Content} */
function declinedBanner({ declined_on: day, to_call: person }, canChange) {
  if (!day) return nothing;
  const call = canChange && person?.call?.answer === "declined" ? person.call : null;
  const undo = call && button(t("person.reopen"), () => reopen(call.id));
  return banner("info", t("person.declined", { day: formatDay(day) }), undo);
}

/** @param {Prospect} prospect */
function joinedPage({ member_id: id }) {
  const open = id ? button(t("person.open_member"), addressOf(`/members/${id}`), { variant: "primary" }) : undefined;
  return deadEnd(t("person.has_joined"), t("person.has_joined_about"), open);
}

/** @type {(prospect: Prospect, session: Session) => Parameters<typeof page>[0]} */
function heading(prospect, session) {
  const name = nameOf(prospect);
  const actions = rightsActions({ kind: "prospect", id: prospect.id, name }, session);
  const back = { label: t("calls.title"), address: addressOf("/calls") };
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
  const profile = load(() => get("/membership/prospects/{prospect_id}/profile", { path, purpose: PURPOSES.read }));
  const vocabulary = new Vocabulary();
  const history = historyCard({ kind: "prospect", id });
  const canChange = mayChange(session.scopes);
  const removeBounce = () => post("/membership/prospects/{prospect_id}/bounce/remove", { path, body: {} });

  /** @param {Prospect} prospect */
  function view(prospect) {
    if (prospect.status === "joined") return joinedPage(prospect);
    const steps = [
      step(t("person.consented"), prospect.registered_on),
      step(t("person.asked"), prospect.asked_on),
      step(t("person.joined"), null),
    ];
    const details = detailsCard(prospect, vocabulary, canChange);
    const content = columns(stepList(steps, !prospect.declined_on), details, history());
    const bounce = bounceBanner(prospect.to_call, session.scopes, removeBounce);
    return page(heading(prospect, session), html`${declinedBanner(prospect, canChange)}${bounce}${content}`);
  }

  return () => personPage(profile, t("calls.status.prospect"), view);
}
