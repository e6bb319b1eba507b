/**
 * `/me`: a member's home page, made for a phone. From the top, it has:
 *
 * - notices, if the member holds a role that this sign-in gives no access to (a locked role), if mail to them bounces, or
 *   if the party has not yet verified their membership (`confirmed_at` is null);
 * - one primary button, which pays a new member's first fee, or else reports a conversation with a voter;
 * - the activities that the member leads, or is asked to lead;
 * - a list of what they can do now;
 * - whom to ask.
 *
 * The list has these rows, each only if it applies:
 *
 * 1. an unpaid fee, and the member's next step, such as a course;
 * 2. news: a consultation (a ballot among the members) that the member can answer, and a board's recent answer to a
 *    consultation or to the member's proposal;
 * 3. the next activities that the member has signed up for, the next of the others, and the member's next course;
 * 4. an invitation to host an activity of their own;
 * 5. something to share with a friend.
 */

/** @import { Content, Screen } from "../../types.js" */
/** @import { Activity } from "./activities.js" */
/** @import { Card } from "./cards.js" */
import { get } from "../../api/client.js";
import { renderLockedRoles } from "../../features/roles/own_roles.js";
import { coverPage, coverTile } from "../../ui/cover.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, itemList } from "../../ui/layout.js";
import { loadStyles } from "../../ui/render.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { isAlwaysListed, loadActivities, shortRow } from "./activities.js";
import { renderBounceNotice } from "./bounce.js";
import { renderColumns } from "./cards.js";
import { createClosestContactCard } from "./contacts.js";
import { createOwnSessionRowsBuilder } from "./courses.js";
import { feeRows, renderPaymentCard } from "./fee.js";
import { createShareRowBuilder } from "./friends.js";
import { hostRows, loadHosting } from "./hosting.js";
import { createAnswerRowsBuilder, createPastWeekView } from "./impact.js";
import { createLeadingCard, fetchLedActivities } from "./leading.js";
import { createNextStepRowsBuilder, isNew } from "./next_step.js";
import { renderOwnReportButton } from "./report.js";
import { t } from "./texts/index.js";
import { renderUnconfirmedNotice } from "./unconfirmed.js";

await loadStyles(new URL("home.css", import.meta.url));

/** @typedef {Campaign["OwnQuestionResponse"]} Consultation */
/** @typedef {Parameters<typeof itemList>[0][number]} Row */

/**
 * News and activities share this many rows. But the member's own sign-ups can always have as many, and there is always
 * room for one other activity.
 */
const SHARED_ROWS = 2;

/**
 * `has_imposed_address` means that somebody else, such as an officer, changed the member's e-mail address after the
 * consultation opened. That person could vote in the member's name, so the server would refuse the answer.
 *
 * @param {Consultation} consultation
 */
const canAnswer = ({ status, has_answered, has_imposed_address }) =>
  status === "open" && !has_answered && !has_imposed_address;

/**
 * Returns a row for the first consultation that the member can answer, or no row.
 *
 * @param {Consultation[]} consultations
 * @returns {Row[]}
 */
function consultationRows(consultations) {
  const consultation = consultations.find(canAnswer);
  if (!consultation) return [];
  const { id, question } = consultation;
  const answerButton = button(t("answer.title"), `/me/consultations/${id}`, { ariaContext: question });
  return [{ leading: coverTile(question, "megaphone"), title: question, trailing: answerButton }];
}

/**
 * Returns the activities that can get a row. It leaves out those that the member leads, which have their own card,
 * and most dates of a repeating activity.
 *
 * @param {Activity[]} activities
 * @param {Campaign["LedActivity"][]} ledActivities
 */
function selectActivities(activities, ledActivities) {
  const ledIds = ledActivities
    .filter((activity) => activity.status === "planned" && activity.leader_answer !== "declined")
    .map((activity) => activity.id);
  const notLed = activities.filter((activity) => !ledIds.includes(activity.id));
  return notLed.filter((activity) => isAlwaysListed(activity, notLed));
}

/**
 * Returns the activities that get a row, soonest first.
 *
 * @param {Activity[]} activities
 * @param {number} newsCount
 */
function fitActivities(activities, newsCount) {
  const own = activities.filter((activity) => activity.signup).slice(0, SHARED_ROWS);
  const roomForOthers = Math.max(1, SHARED_ROWS - newsCount - own.length);
  const others = activities.filter((activity) => !activity.signup).slice(0, roomForOthers);
  return activities.filter((activity) => own.includes(activity) || others.includes(activity));
}

/**
 * Starts to load rows 2 to 5 of the list, and returns the function that renders it. The caller supplies the first rows.
 *
 * @param {{value: Campaign["LedActivity"][] | undefined}} ledActivities
 * @returns {(firstRows: Row[]) => Content}
 */
function createListCard(ledActivities) {
  const activities = loadActivities();
  const buildShareRow = createShareRowBuilder();
  const buildAnswerRows = createAnswerRowsBuilder();
  const buildOwnSessionRows = createOwnSessionRowsBuilder();
  const hosting = loadHosting();
  const consultations = createResource(() => get("/campaign/me/consultations", {}));
  return (firstRows) => {
    const allConsultations = consultations.value?.items ?? [];
    const allNewsRows = [...consultationRows(allConsultations), ...buildAnswerRows(allConsultations)];
    const newsRows = allNewsRows.slice(0, SHARED_ROWS);

    const nextActivities = selectActivities(activities.value ?? [], ledActivities.value ?? []);
    const activityRows = fitActivities(nextActivities, newsRows.length).map(shortRow);
    const hostingRows = hostRows(hosting.value);

    // Below the list comes "Loading", an error, or a note that there is no activity to attend or to host.
    const activitiesStatus = renderResource(activities, (all) => {
      const hasSomething = all.length > 0 || hostingRows.length > 0;
      return hasSomething ? nothing : html`<p class="soft">${t("own_activities.none")}</p>`;
    });
    const rows = [
      ...firstRows,
      ...newsRows,
      ...activityRows,
      ...buildOwnSessionRows(),
      ...hostingRows,
      buildShareRow(),
    ];
    return card({}, html`${itemList(rows)}${activitiesStatus}`);
  };
}

async function fetchUnitPicture() {
  // The page fetches `/membership/me` too, but the client joins identical requests into one.
  const me = await get("/membership/me", {});
  const { picture } = await get("/membership/units/{code}/picture", { path: { code: me.unit } });
  return picture;
}

/** @type {Screen} */
export default function home({ session }) {
  const meResource = createResource(() => get("/membership/me", {}));
  const picture = createResource(fetchUnitPicture);
  const renderPastWeek = createPastWeekView();
  const fee = createResource(() => get("/membership/joining/fee", {}));
  const ledActivities = createResource(fetchLedActivities);
  const renderLeadingCard = createLeadingCard(ledActivities);
  const renderListCard = createListCard(ledActivities);
  const buildNextStepRows = createNextStepRowsBuilder();
  const renderContactCard = createClosestContactCard();

  /** @type {Card} */
  function renderActions() {
    const me = meResource.value;
    // A new member's first fee gets a card with the primary button, if it can be paid online. Any other fee gets a row.
    const owesFirstFee = me?.is_asked_to_pay && !me.paid_until && isNew(me);
    const feeOnCard = owesFirstFee && fee.value?.payment_url ? fee.value : null;
    const paymentCard = feeOnCard ? renderPaymentCard(feeOnCard) : nothing;
    const unpaidFeeRows = feeOnCard ? [] : feeRows(me, fee.value);
    const isReportButtonPrimary = !feeOnCard;
    const reportButton = renderOwnReportButton(meResource, isReportButtonPrimary);
    const firstRows = [...unpaidFeeRows, ...buildNextStepRows(me)];
    return html`${paymentCard}${reportButton}${renderLeadingCard()}${renderListCard(firstRows)}`;
  }

  return () => {
    const me = meResource.value;
    const firstName = me?.name?.split(" ")[0];
    // The summary of what the member's branch did in the past week is null if there is nothing to tell.
    const subtitle = renderPastWeek() ?? me?.unit_name;
    const heading = {
      title: firstName ? t("me.hello", { name: firstName }) : t("me.title"),
      tabTitle: t("me.title"),
      below: subtitle,
    };
    const unconfirmedNotice = me?.confirmed_at === null ? renderUnconfirmedNotice() : nothing;
    const notices = html`${renderLockedRoles(session)}${renderBounceNotice(me, session)}${unconfirmedNotice}`;
    const columns = renderColumns([renderActions], [renderContactCard]);
    return coverPage(
      { ...heading, seed: "home", icon: "users", picture: picture.value },
      html`${notices}<div class="home">${columns}</div>`,
    );
  };
}
