/** The public page of a branch: join, ask for a call, or come to an open meeting. */

/** @import { Content, PublicContext, Screen } from "../../../types.js" */
/** @import { Resource } from "../../../parts/loading.js" */
/** @import { Receipt, Wish } from "./interest.js" */
/** @import { Meeting } from "./meetings.js" */
import { get } from "../../../api/client.js";
import { linkValue } from "../../../parts/address.js";
import { loadStyles } from "../../../parts/drawing.js";
import { Form } from "../../../parts/form.js";
import { html, nothing } from "../../../parts/html.js";
import { button, card, empty, mailLink } from "../../../parts/layout.js";
import { load, part } from "../../../parts/loading.js";
import { nameIn, organisation } from "../../../parts/organisation.js";
import { copyableLink } from "../../../parts/share.js";
import { addresses, programme } from "../../../texts/programme.js";
import { t } from "../../../texts/public/index.js";
import { branchCodeIn, readBranches } from "./branches.js";
import { answerInvitation, askForContact, idInLink, invitationToken, receipts } from "./interest.js";
import { invitation, meetingFacts, meetingList, readMeetings, seriesButton, startOf } from "./meetings.js";
import { removal } from "./removal.js";
import { withdrawal } from "./withdrawal.js";

await loadStyles(new URL("meet.css", import.meta.url));

/** @typedef {Access["Branch"]} Branch */

/** A link to a meeting shows its invitation, although the tab has sent something before. */
const tokenAtStart = receipts()[0]?.token;

/** @param {Meeting} meeting */
const isSignedUp = ({ id }) =>
  receipts().some(({ meeting }) => (meeting?.dates ?? [meeting]).some((each) => each?.id === id));

/**
 * @param {string} title
 * @param {Content} content
 */
const hero = (title, content) => html`<section class="hero"><h1 tabindex="-1">${title}</h1>${content}</section>`;

/**
 * @param {Branch} branch
 * @param {Wish} wish
 * @param {Meeting} [meeting]
 */
async function ask(branch, wish, meeting) {
  const token = meeting?.id === idInLink("a") && invitationToken();
  const needsForm = token && meeting ? await answerInvitation(token, branch.code, meeting) : true;
  if (needsForm && !(await askForContact(branch, wish, meeting))) return;
  document.querySelector("h1")?.focus();
  scrollTo(0, 0);
}

/**
 * The top of the page: thanks for the latest request, else the meeting that the link is about, else a welcome.
 * @param {Branch} branch
 * @param {Receipt[]} sent
 * @param {Meeting | undefined} linked
 * @param {Meeting[]} meetings
 */
function greeting(branch, sent, linked, meetings) {
  const [latest] = sent;
  const place = branch.name;
  const isInvited = linked && !isSignedUp(linked);
  const come = isInvited ? [button(t("meet.come"), () => ask(branch, "come", linked), { variant: "primary" })] : [];
  const comeToAll = isInvited ? seriesButton(linked, meetings, (series) => ask(branch, "come", series)) : nothing;
  const join = button(t("meet.wish.join"), `${addresses.join}/${branch.code}${location.hash}`, {
    variant: isInvited ? "secondary" : "primary",
  });
  const isCalled = sent.some(({ wish }) => wish !== "come");
  const call = isCalled ? nothing : button(t("meet.wish.know_more"), () => ask(branch, "know_more"));
  const actions = html`<div class="buttons">${come}${comeToAll}${join}${call}</div>`;
  if (isInvited && latest?.token === tokenAtStart) return hero(linked.title, html`${invitation(linked)}${actions}`);
  if (!latest) return hero(t("meet.welcome", { place }), html`<p>${t("meet.welcome_about")}</p>${actions}`);
  const { meeting } = latest;
  const count = programme.obligations.welcome_call?.within_days;
  const thanks = count ? t("meet.thanks", { place, count }) : t("meet.thanks_soon", { place });
  return hero(meeting ? t("meet.see_you", { time: startOf(meeting) }) : thanks, actions);
}

/** @param {Receipt} receipt */
function receiptCard({ token, unit, wish, meeting, isInvited }) {
  if (meeting && isInvited)
    return card(
      { title: t("meet.signed_up") },
      html`${meetingFacts(meeting)}<p class="soft">${t("meet.confirmation")}</p>`,
    );
  const address = `${location.origin}${addresses.meet}/${unit}#w=${token}`;
  return card(
    { title: t(`meet.sent.${wish}`) },
    html`${meeting ? meetingFacts(meeting) : nothing}
      <p class="soft">${t("meet.keep_link")}</p>
      ${copyableLink(address)}
      <p><a href=${address}>${t("meet.remove")}</a></p>`,
  );
}

/**
 * @param {Branch} branch
 * @param {Resource<Meeting[]>} meetings
 * @param {string | null | undefined} email The branch's contact address. It is undefined while unknown.
 */
function branchPage(branch, meetings, email) {
  const sent = receipts().filter(({ unit }) => unit === branch.code);
  const linked = meetings.value?.find(({ id }) => id === idInLink("a"));
  const isOver = idInLink("a") && meetings.value && !linked;
  const none = empty(
    t("meet.no_meetings"),
    button(t("meet.wish.come"), () => ask(branch, "come")),
  );
  const come = (/** @type {Meeting} */ meeting) => ask(branch, "come", meeting);
  const list = part(meetings, (all) => (all.length ? meetingList(all, come, isSignedUp) : none));
  // The welcome must not turn into the invitation under the visitor's finger.
  if (idInLink("a") && !meetings.value && !meetings.error) return list;
  // The greeting shows the linked meeting already.
  const isOnly = linked && meetings.value?.length === 1 && !sent.length;
  return html`
    ${isOver ? html`<p class="ds-alert" data-color="info">${t("meet.meeting_over")}</p>` : nothing}
    <div class="meet">
      <div class="stack">${greeting(branch, sent, linked, meetings.value ?? [])}${sent.map(receiptCard)}</div>
      ${isOnly ? nothing : card({ title: t("meet.open_meetings") }, list)}
    </div>
    ${email ? html`<p class="elsewhere anywhere">${t("meet.write")} ${mailLink(email)}</p>` : nothing}
    ${email === null ? html`<p class="elsewhere anywhere">${t("meet.no_address")}</p>` : nothing}
    <p class="elsewhere"><a href=${addresses.meet}>${t("meet.other_unit")}</a></p>`;
}

/** @param {Resource<Branch[]>} branches */
const unitForm = (branches) =>
  new Form({
    submit: t("meet.next"),
    fields: (fields) => {
      const choices = (branches.value ?? []).map(({ code, name }) => ({ value: code, label: name }));
      return fields.select("unit", t("meet.municipality"), [{ value: "", label: "" }, ...choices]);
    },
    save: async (values) => location.assign(`${addresses.meet}/${values.text("unit")}${location.hash}`),
  });

/** @type {Screen<PublicContext>} */
export default function meet({ path }) {
  addEventListener("hashchange", () => location.reload());
  if (linkValue("w") !== null) return removal();
  const guestToken = linkValue("s");
  if (guestToken !== null) return withdrawal(guestToken);
  const code = path.unit && branchCodeIn(path.unit);
  const branches = load(async () => {
    const all = await readBranches(code);
    if (organisation.place) document.title = `${t("meet.title")} – ${nameIn(organisation.place)}`;
    return all;
  });
  const meetings = load(async () => (code ? readMeetings(code) : []));
  const contact = load(async () =>
    code ? get("/membership/units/{code}/contact-address", { path: { code }, token: null }) : null,
  );
  const form = unitForm(branches);
  const chooseUnit = () => html`<div class="meet">
    ${hero(t("meet.welcome_anywhere"), html`<p>${t("meet.welcome_about")}</p>`)}
    ${card({ title: t(code ? "meet.unknown_unit" : "meet.which_unit") }, html`<p class="soft">${t("meet.why_unit")}</p>${form.view()}`)}
  </div>`;
  return () =>
    part(branches, (all) => {
      const branch = all.find((each) => each.code === code);
      return branch ? branchPage(branch, meetings, contact.value?.email) : chooseUnit();
    });
}
