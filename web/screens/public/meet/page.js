/** The public page of a branch: join, ask for a call, or come to an open activity. */

/** @import { Content, PublicContext, Screen } from "../../../types.js" */
/** @import { Resource } from "../../../parts/loading.js" */
/** @import { Receipt, Wish } from "./interest.js" */
/** @import { Activity } from "./activities.js" */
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
import { activityFacts, activityList, invitation, readActivities, seriesButton, startOf } from "./activities.js";
import { branchCodeIn, readBranches } from "./branches.js";
import { answerInvitation, askForContact, idInLink, invitationToken, receipts } from "./interest.js";
import { removal } from "./removal.js";
import { subscription } from "./subscription.js";
import { withdrawal } from "./withdrawal.js";

await loadStyles(new URL("meet.css", import.meta.url));

/** @typedef {Access["Branch"]} Branch */

/** A link to an activity shows its invitation, although the tab has sent something before. */
const tokenAtStart = receipts()[0]?.token;

/** @param {Activity} activity */
const isSignedUp = ({ id }) =>
  receipts().some(({ activity }) => (activity?.dates ?? [activity]).some((each) => each?.id === id));

/**
 * @param {string} title
 * @param {Content} content
 */
const hero = (title, content) => html`<section class="hero"><h1 tabindex="-1">${title}</h1>${content}</section>`;

/**
 * @param {Branch} branch
 * @param {Wish} wish
 * @param {Activity} [activity]
 */
async function ask(branch, wish, activity) {
  const token = activity?.id === idInLink("a") && invitationToken();
  const needsForm = token && activity ? await answerInvitation(token, branch.code, activity) : true;
  if (needsForm && !(await askForContact(branch, wish, activity))) return;
  document.querySelector("h1")?.focus();
  scrollTo(0, 0);
}

/**
 * The top of the page: thanks for the latest request, else the activity that the link is about, else a welcome.
 * @param {Branch} branch
 * @param {Receipt[]} sent
 * @param {Activity | undefined} linked
 * @param {Activity[]} activities
 */
function greeting(branch, sent, linked, activities) {
  const [latest] = sent;
  const place = branch.name;
  const isInvited = linked && !isSignedUp(linked);
  const come = isInvited ? [button(t("meet.come"), () => ask(branch, "come", linked), { variant: "primary" })] : [];
  const comeToAll = isInvited ? seriesButton(linked, activities, (series) => ask(branch, "come", series)) : nothing;
  const join = button(t("meet.wish.join"), `${addresses.join}/${branch.code}${location.hash}`, {
    variant: isInvited ? "secondary" : "primary",
  });
  const isCalled = sent.some(({ wish }) => wish !== "come");
  const call = isCalled ? nothing : button(t("meet.wish.know_more"), () => ask(branch, "know_more"));
  const actions = html`<div class="buttons">${come}${comeToAll}${join}${call}</div>`;
  if (isInvited && latest?.token === tokenAtStart) return hero(linked.title, html`${invitation(linked)}${actions}`);
  if (!latest) return hero(t("meet.welcome", { place }), html`<p>${t("meet.welcome_about")}</p>${actions}`);
  const { activity } = latest;
  const count = programme.obligations.welcome_call?.within_days;
  const thanks = count ? t("meet.thanks", { place, count }) : t("meet.thanks_soon", { place });
  return hero(activity ? t("meet.see_you", { time: startOf(activity) }) : thanks, actions);
}

/** @param {Receipt} receipt */
function receiptCard({ token, unit, wish, activity, isInvited, wantsMail }) {
  if (activity && isInvited)
    return card(
      { title: t("meet.signed_up") },
      html`${activityFacts(activity)}<p class="soft">${t("meet.confirmation")}</p>`,
    );
  const address = `${location.origin}${addresses.meet}/${unit}#w=${token}`;
  return card(
    { title: t(`meet.sent.${wish}`) },
    html`${activity ? activityFacts(activity) : nothing}
      ${wantsMail ? html`<p>${t("meet.confirm_mail")}</p>` : nothing}
      <p class="soft">${t("meet.keep_link")}</p>
      ${copyableLink(address)}
      <p><a href=${address}>${t("meet.remove")}</a></p>`,
  );
}

/**
 * @param {Branch} branch
 * @param {Resource<Activity[]>} activities
 * @param {string | null | undefined} email The branch's contact address. It is undefined while unknown.
 */
function branchPage(branch, activities, email) {
  const sent = receipts().filter(({ unit }) => unit === branch.code);
  const linked = activities.value?.find(({ id }) => id === idInLink("a"));
  const isOver = idInLink("a") && activities.value && !linked;
  const none = empty(
    t("meet.no_activities"),
    button(t("meet.wish.come"), () => ask(branch, "come")),
  );
  const come = (/** @type {Activity} */ activity) => ask(branch, "come", activity);
  const list = part(activities, (all) => (all.length ? activityList(all, come, isSignedUp) : none));
  // The welcome must not turn into the invitation under the visitor's finger.
  if (idInLink("a") && !activities.value && !activities.error) return list;
  // The greeting shows the linked activity already.
  const isOnly = linked && activities.value?.length === 1 && !sent.length;
  return html`
    ${isOver ? html`<p class="ds-alert" data-color="info">${t("meet.activity_over")}</p>` : nothing}
    <div class="meet">
      <div class="stack">${greeting(branch, sent, linked, activities.value ?? [])}${sent.map(receiptCard)}</div>
      ${isOnly ? nothing : card({ title: t("meet.open_activities") }, list)}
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
  const subscriptionToken = linkValue("m");
  if (subscriptionToken !== null) return subscription(subscriptionToken);
  const code = path.unit && branchCodeIn(path.unit);
  const branches = load(async () => {
    const all = await readBranches(code);
    if (organisation.place) document.title = `${t("meet.title")} – ${nameIn(organisation.place)}`;
    return all;
  });
  const activities = load(async () => (code ? readActivities(code) : []));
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
      return branch ? branchPage(branch, activities, contact.value?.email) : chooseUnit();
    });
}
