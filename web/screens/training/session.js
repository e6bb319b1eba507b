/** `/courses/sessions/{id}`: one session, with its participants. */

/** @import { Screen } from "../../types.js" */
/** @import { Session } from "../../features/courses/session_form.js" */
import { download, get } from "../../api/client.js";
import { cancelSession } from "../../features/courses/cancellation.js";
import { changeSession } from "../../features/courses/session_form.js";
import { whenOf } from "../../features/courses/words.js";
import { dayOf, formatInstant, formatNumber, formatTime } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, descriptionList, page } from "../../ui/layout.js";
import { runMutation } from "../../ui/mutation.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { unitName } from "../../ui/unit_name.js";
import { buildUrl } from "../../ui/url.js";
import { addParticipant, createParticipantCards } from "./participants.js";
import { t } from "./texts/index.js";

/** @type {Screen} */
export default function sessionScreen({ path }) {
  const session_id = path.id ?? "";
  const session = createResource(async () => ({
    ...(await get("/training/sessions/{session_id}", { path: { session_id } })),
    id: session_id,
  }));
  /** @type {ReturnType<typeof createParticipantCards> | undefined} */
  let participants;
  /** @param {Session} shown */
  const renderContent = (shown) => {
    if (shown.cancel_reason) {
      const reason = t(`courses.reason.${shown.cancel_reason}`);
      return html`<p class="ds-alert" data-color="warning">${t("courses.cancelled_because", { reason })}</p>${card({}, renderDetails(shown))}`;
    }
    participants ??= createParticipantCards(shown);
    return html`${card({}, html`<div class="stack">${renderDetails(shown)}${renderInviteButton(shown)}</div>`)}${participants(shown)}`;
  };
  return () => {
    const shown = session.value;
    const add =
      shown?.status === "planned" &&
      button(t("courses.add_participant"), () => addParticipant(shown), { variant: "primary", icon: "plus" });
    const back = { label: t("tab.sessions"), href: buildUrl("/courses/sessions") };
    const heading = { title: shown?.title ?? t("courses.session"), subtitle: shown && unitName(shown.unit) };
    const menuItems = shown && !shown.cancel_reason ? renderMoreButtons(shown) : [];
    return page({ ...heading, back, actions: add, menuItems }, renderResource(session, renderContent));
  };
}

/** @param {Session} session */
function timesOf(session) {
  const { starts_on, ends_at } = session;
  if (!ends_at) return whenOf(session);
  return `${whenOf(session)}–${dayOf(ends_at) === starts_on ? formatTime(ends_at) : formatInstant(ends_at)}`;
}

/** @param {Session} session */
function renderDetails(session) {
  const { mode, address, municipality, link, capacity, enrolled, open } = session;
  const seats = capacity ? t("goals.part_of", { part: enrolled, whole: capacity }) : formatNumber(enrolled);
  return descriptionList([
    [t("courses.when"), timesOf(session)],
    [
      t("courses.where"),
      [t(`courses.mode.${mode}`), address, municipality && unitName(municipality)].filter(Boolean).join(", "),
    ],
    [t("courses.link"), link && html`<a class="anywhere" href=${link} rel="noreferrer">${link}</a>`],
    [t("courses.list.enrolled"), seats],
    [t("courses.has_completed"), session.nobody_completed && !session.completed ? t("courses.nobody_completed") : null],
    [t("courses.open_to"), t(open ? "courses.open_to_all" : "courses.open_to_own")],
  ]);
}

/** @param {Session} session */
function renderInviteButton({ kind, completed, ends_at }) {
  if (completed || Date.parse(ends_at ?? "") < Date.now()) return nothing;
  const url = kind in programme.obligations ? buildUrl("/courses", { kind }) : buildUrl("/members");
  return html`<div class="buttons">${button(t("courses.choose_invited"), url, { icon: "mail" })}</div>`;
}

/** @param {Session} session */
function renderMoreButtons(session) {
  const { id, completed } = session;
  const saveCalendar = async () => {
    await download(
      "/training/sessions/{session_id}/calendar.ics",
      { path: { session_id: id } },
      t("courses.calendar_file"),
    );
    return { successMessage: t("members.exported") };
  };
  return [
    button(t("courses.change"), () => changeSession(session), { icon: "pencil" }),
    button(t("courses.calendar"), () => runMutation(saveCalendar), { icon: "download" }),
    !completed && button(t("courses.cancel"), () => cancelSession(id), { isDestructive: true }),
  ];
}
