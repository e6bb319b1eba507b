/** The addresses with which a member's calendar app follows their meetings and their courses. */

/** @import { Card } from "./cards.js" */
import { get, post, remove } from "../../api/client.js";
import { html, nothing } from "../../parts/html.js";
import { button, card } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { act, askAndAct } from "../../parts/notice.js";
import { copyableLink } from "../../parts/share.js";
import { t } from "../../texts/app/index.js";
import { formatDay } from "../../texts/formats.js";

const PATHS = /** @type {const} */ ({ meetings: "/campaign/me/calendar", courses: "/training/me/calendar" });

/** @param {keyof PATHS} kind */
function subscription(kind) {
  const [path, about] = [PATHS[kind], t(`own_calendar.${kind}`)];
  const calendar = load(() => get(path, {}));
  /** The service shows an address only once. */
  let address = "";
  async function create() {
    address = `${location.origin}${(await post(path, { body: {} })).address}`;
    return { done: t("own_calendar.created"), undo: () => remove(path, {}) };
  }
  function end() {
    const action = t("own_calendar.end");
    return askAndAct(
      { title: t("own_calendar.end_title"), consequence: t("own_calendar.end_about"), action },
      async () => {
        await remove(path, {});
        return { done: t("own_calendar.ended") };
      },
    );
  }
  const newAddress = () => html`
    <div class="buttons">${button(t("own_calendar.open"), address.replace(/^https?/, "webcal"), { icon: "calendar-days", about })}</div>
    <p class="soft">${t("own_calendar.once")}</p>
    ${copyableLink(address)}`;
  /** @param {Campaign["OwnCalendar"]} state */
  const view = ({ made_at }) => html`
    <div class="heading">
      <p><b>${about}</b>${made_at ? html`<small class="detail">${t("own_calendar.since", { day: formatDay(made_at) })}</small>` : nothing}</p>
      ${made_at ? button(t("own_calendar.end"), end, { variant: "tertiary", about }) : button(t("own_calendar.create"), () => act(create), { about })}
    </div>
    ${made_at && address ? newAddress() : nothing}`;
  return () => part(calendar, view);
}

/** @returns {Card} */
export function subscriptionCard() {
  const [meetings, courses] = [subscription("meetings"), subscription("courses")];
  return () =>
    card(
      { title: t("own_calendar.title") },
      html`<p class="soft">${t("own_calendar.about")}</p>${meetings()}${courses()}`,
    );
}
