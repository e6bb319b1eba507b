/** A member's first page, which fits on a phone's screen: the next step, what is coming, and whom to ask. */

/** @import { Screen } from "../../types.js" */
/** @import { Card } from "./cards.js" */
import { get } from "../../api/client.js";
import { coverPage, coverTile } from "../../parts/cover.js";
import { loadStyles } from "../../parts/drawing.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, rows } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { lockedRoles } from "../../subjects/roles/own_roles.js";
import { loadActivities, shortRow } from "./activities.js";
import { bounceNotice } from "./bounce.js";
import { columns } from "./cards.js";
import { closestContactCard } from "./contacts.js";
import { paymentCard } from "./fee.js";
import { askFriendRow } from "./friends.js";
import { hostRows, loadHosting } from "./hosting.js";
import { newAnswerRows, pastWeek } from "./impact.js";
import { leadingCard } from "./leading.js";
import { nextStepCard } from "./next_step.js";
import { t } from "./texts/index.js";
import { unconfirmedNotice } from "./unconfirmed.js";

await loadStyles(new URL("home.css", import.meta.url));

/** The rows above the one for sharing. The other tabs have the whole lists. */
const COMING_ROWS = 2;

/** @param {Campaign["OwnQuestionResponse"]} consultation */
const questionRow = ({ id, question }) => ({
  lead: coverTile(question, "megaphone"),
  title: question,
  end: button(t("answer.title"), `/me/consultations/${id}`, { about: question }),
});

/** A consultation that waits for an answer, a board's new answer, the next activities, and something to share. @returns {Card} */
function comingCard() {
  const [activities, askFriend] = [loadActivities(), askFriendRow()];
  const answerRows = newAnswerRows();
  const hosting = loadHosting();
  const consultations = load(() => get("/campaign/me/consultations", {}));
  return () => {
    const waiting = consultations.value?.items.find(
      (each) => each.status === "open" && !each.has_answered && !each.has_imposed_address,
    );
    const answered = answerRows(consultations.value?.items ?? []);
    const coming = [...(waiting ? [questionRow(waiting)] : []), ...answered, ...(activities.value ?? []).map(shortRow)];
    const host = hostRows(hosting.value);
    const none = part(activities, (all) =>
      all.length || host.length ? nothing : html`<p class="soft">${t("own_activities.none")}</p>`,
    );
    return card({}, html`${rows([...[...coming, ...host].slice(0, COMING_ROWS), askFriend()])}${none}`);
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
  const hasPayButton = () => own.value?.is_asked_to_pay && fee.value?.payment_url;
  /** @type {Card[]} */
  const first = [() => paymentCard(own.value, fee.value), leadingCard(), nextStepCard(() => !hasPayButton())];
  /** @type {Card[]} */
  const second = [comingCard(), closestContactCard()];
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
      html`${lockedRoles(session)}${bounceNotice(me, session)}${notice}<div class="home">${columns(first, second)}</div>`,
    );
  };
}
