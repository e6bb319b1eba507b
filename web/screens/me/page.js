/** A member's first page, made for a phone: one main button, a list of what they can do now, and whom to ask. */

/** @import { Screen } from "../../types.js" */
/** @import { Card } from "./cards.js" */
import { get } from "../../api/client.js";
import { renderLockedRoles } from "../../features/roles/own_roles.js";
import { coverPage, coverTile } from "../../ui/cover.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, itemList } from "../../ui/layout.js";
import { loadStyles } from "../../ui/render.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { loadActivities, shortRow, standsForSeries } from "./activities.js";
import { renderBounceNotice } from "./bounce.js";
import { renderColumns } from "./cards.js";
import { createClosestContactCard } from "./contacts.js";
import { feeRows, renderPaymentCard } from "./fee.js";
import { askFriendRow } from "./friends.js";
import { hostRows, loadHosting } from "./hosting.js";
import { createPastWeekView, newAnswerRows } from "./impact.js";
import { createLeadingCard, fetchLedActivities } from "./leading.js";
import { isNew, nextStepRows } from "./next_step.js";
import { renderOwnReportButton } from "./report.js";
import { t } from "./texts/index.js";
import { renderUnconfirmedNotice } from "./unconfirmed.js";

await loadStyles(new URL("home.css", import.meta.url));

/** How many rows the consultations, answers and activities share. The next activity is shown even if they are taken. */
const COMING_ROWS = 2;

/** @param {Campaign["OwnQuestionResponse"]} consultation */
const questionRow = ({ id, question }) => ({
  leading: coverTile(question, "megaphone"),
  title: question,
  trailing: button(t("answer.title"), `/me/consultations/${id}`, { ariaContext: question }),
});

/**
 * Returns the function that renders the list. After its `first` rows come a consultation that waits for an answer,
 * a board's new answer, the next activities, the invitation to host, and something to share.
 * @param {{value: Campaign["LedActivity"][] | undefined}} led These activities have a card of their own.
 */
function createListCard(led) {
  const activities = loadActivities();
  const askFriend = askFriendRow();
  const answerRows = newAnswerRows();
  const hosting = loadHosting();
  const consultations = createResource(() => get("/campaign/me/consultations", {}));
  return (/** @type {Parameters<typeof itemList>[0]} */ first) => {
    const waiting = consultations.value?.items.find(
      (consultation) =>
        consultation.status === "open" && !consultation.has_answered && !consultation.has_imposed_address,
    );
    const answered = answerRows(consultations.value?.items ?? []);
    const ledIds = (led.value ?? [])
      .filter((activity) => activity.status === "planned" && activity.leader_answer !== "declined")
      .map((activity) => activity.id);
    const others = (activities.value ?? []).filter((activity) => !ledIds.includes(activity.id));
    const news = [...(waiting ? [questionRow(waiting)] : []), ...answered].slice(0, COMING_ROWS);
    const dates = others.filter((activity) => standsForSeries(activity, others));
    const coming = dates.slice(0, Math.max(1, COMING_ROWS - news.length)).map(shortRow);
    const host = hostRows(hosting.value);
    const none = renderResource(activities, (all) =>
      all.length || host.length ? nothing : html`<p class="soft">${t("own_activities.none")}</p>`,
    );
    return card({}, html`${itemList([...first, ...news, ...coming, ...host, askFriend()])}${none}`);
  };
}

/** @type {Screen} */
export default function home({ session }) {
  const own = createResource(() => get("/membership/me", {}));
  const picture = createResource(async () => {
    const { unit: code } = await get("/membership/me", {});
    return (await get("/membership/units/{code}/picture", { path: { code } })).picture;
  });
  const renderWeek = createPastWeekView();
  const fee = createResource(() => get("/membership/joining/fee", {}));
  const led = createResource(fetchLedActivities);
  const renderLeading = createLeadingCard(led);
  const renderList = createListCard(led);
  const nextStep = nextStepRows();
  const renderContact = createClosestContactCard();
  /** @type {Card} */
  function renderActions() {
    const me = own.value;
    const owesFirstFee = me?.is_asked_to_pay && !me.paid_until && isNew(me);
    const firstFee = owesFirstFee && fee.value?.payment_url ? fee.value : null;
    const first = [...(firstFee ? [] : feeRows(me, fee.value)), ...nextStep(me)];
    const isReportingMain = !firstFee;
    return html`${firstFee ? renderPaymentCard(firstFee) : nothing}${renderOwnReportButton(own, isReportingMain)}${renderLeading()}${renderList(first)}`;
  }
  return () => {
    const me = own.value;
    const name = me?.name?.split(" ")[0];
    const notice = me?.confirmed_at === null ? renderUnconfirmedNotice() : nothing;
    const heading = {
      title: name ? t("me.hello", { name }) : t("me.title"),
      tabTitle: t("me.title"),
      below: renderWeek() ?? me?.unit_name,
    };
    return coverPage(
      { ...heading, seed: "home", icon: "users", picture: picture.value },
      html`${renderLockedRoles(session)}${renderBounceNotice(me, session)}${notice}<div class="home">${renderColumns([renderActions], [renderContact])}</div>`,
    );
  };
}
