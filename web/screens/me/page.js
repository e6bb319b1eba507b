/** A member's first page, made for a phone: one main button, a list of what they can do now, and whom to ask. */

/** @import { Screen } from "../../types.js" */
/** @import { Card } from "./cards.js" */
import { get } from "../../api/client.js";
import { coverPage, coverTile } from "../../parts/cover.js";
import { loadStyles } from "../../parts/drawing.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, rows } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { lockedRoles } from "../../subjects/roles/own_roles.js";
import { loadActivities, shortRow, standsForSeries } from "./activities.js";
import { bounceNotice } from "./bounce.js";
import { columns } from "./cards.js";
import { closestContactCard } from "./contacts.js";
import { feeRows, paymentCard } from "./fee.js";
import { askFriendRow } from "./friends.js";
import { hostRows, loadHosting } from "./hosting.js";
import { newAnswerRows, pastWeek } from "./impact.js";
import { leadingCard, readLedActivities } from "./leading.js";
import { isNew, nextStepRows } from "./next_step.js";
import { reportButton } from "./report.js";
import { t } from "./texts/index.js";
import { unconfirmedNotice } from "./unconfirmed.js";

await loadStyles(new URL("home.css", import.meta.url));

/** How many rows the consultations, answers and activities share. The next activity is shown even if they are taken. */
const COMING_ROWS = 2;

/** @param {Campaign["OwnQuestionResponse"]} consultation */
const questionRow = ({ id, question }) => ({
  lead: coverTile(question, "megaphone"),
  title: question,
  end: button(t("answer.title"), `/me/consultations/${id}`, { about: question }),
});

/**
 * Returns the function that draws the list. After its `first` rows come a consultation that waits for an answer,
 * a board's new answer, the next activities, the invitation to host, and something to share.
 * @param {{value: Campaign["LedActivity"][] | undefined}} led These activities have a card of their own.
 */
function listCard(led) {
  const activities = loadActivities();
  const askFriend = askFriendRow();
  const answerRows = newAnswerRows();
  const hosting = loadHosting();
  const consultations = load(() => get("/campaign/me/consultations", {}));
  return (/** @type {Parameters<typeof rows>[0]} */ first) => {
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
    const none = part(activities, (all) =>
      all.length || host.length ? nothing : html`<p class="soft">${t("own_activities.none")}</p>`,
    );
    return card({}, html`${rows([...first, ...news, ...coming, ...host, askFriend()])}${none}`);
  };
}

/** @type {Screen} */
export default function home({ session }) {
  const own = load(() => get("/membership/me", {}));
  const picture = load(async () => {
    const { unit: code } = await get("/membership/me", {});
    return (await get("/membership/units/{code}/picture", { path: { code } })).picture;
  });
  const week = pastWeek();
  const fee = load(() => get("/membership/joining/fee", {}));
  const led = load(readLedActivities);
  const leading = leadingCard(led);
  const list = listCard(led);
  const nextStep = nextStepRows();
  const contact = closestContactCard();
  /** @type {Card} */
  function actions() {
    const me = own.value;
    const owesFirstFee = me?.is_asked_to_pay && !me.paid_until && isNew(me);
    const firstFee = owesFirstFee && fee.value?.payment_url ? fee.value : null;
    const first = [...(firstFee ? [] : feeRows(me, fee.value)), ...nextStep(me)];
    const isReportingMain = !firstFee;
    return html`${firstFee ? paymentCard(firstFee) : nothing}${reportButton(own, isReportingMain)}${leading()}${list(first)}`;
  }
  return () => {
    const me = own.value;
    const name = me?.name?.split(" ")[0];
    const notice = me?.confirmed_at === null ? unconfirmedNotice() : nothing;
    const heading = {
      title: name ? t("me.hello", { name }) : t("me.title"),
      tabTitle: t("me.title"),
      below: week() ?? me?.unit_name,
    };
    return coverPage(
      { ...heading, seed: "home", icon: "users", picture: picture.value },
      html`${lockedRoles(session)}${bounceNotice(me, session)}${notice}<div class="home">${columns([actions], [contact])}</div>`,
    );
  };
}
