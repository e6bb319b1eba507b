/** The page of the member panel: six questions, answered once, and not connected to the member. */

import { send } from "../common/server.js";
import { textsOf } from "../common/words.js";
import { html, nothing } from "../lib/lit-html.js";
import { act, open, redraw, state } from "../office/public.js";

const text = textsOf({
  title: ["Medlemspanelen", "The member panel"],
  about: ["Några korta frågor, en minut. Ingen kan se vem som har svarat vad.", "A few short questions, one minute. Nobody can see who answered what."],
  participated: ["Har du deltagit i något lokalt de senaste 30 dagarna?", "Have you taken part in anything local in the last 30 days?"],
  yes: ["Ja", "Yes"],
  no: ["Nej", "No"],
  rewarding: ["Gav det ett givande samtal?", "Was the conversation rewarding?"],
  voice_matters: ["Min röst gör skillnad", "My voice matters"],
  influence_local: ["Jag kan påverka politiken lokalt", "I can influence policy locally"],
  influence_regional: ["Jag kan påverka politiken regionalt", "I can influence policy regionally"],
  influence_national: ["Jag kan påverka politiken nationellt", "I can influence policy nationally"],
  scale: ["1 = inte alls, 5 = helt och hållet", "1 = not at all, 5 = completely"],
  send: ["Skicka", "Send"],
  thanks: ["Tack. Svaret kan inte kopplas till dig.", "Thank you. The answer cannot be connected to you."],
  used: ["Länken är använd, eller omgången är stängd.", "The link has been used, or the survey is closed."],
  incomplete: ["Länken är ofullständig. Kopiera den på nytt.", "The link is incomplete. Copy it again."],
});

const GRADED = ["voice_matters", "influence_local", "influence_regional", "influence_national"];
const token = new URLSearchParams(location.hash.slice(1)).get("p");
const shown = { isSent: false, participated: null };

function view() {
  if (!token) return html`<h1 role="alert">${text("incomplete")}</h1>`;
  if (shown.isSent) return html`<h1>${text("thanks")}</h1>`;
  return html`<h1>${text("title")}</h1><p>${text("about")}</p>
    <form @submit=${answer}>
      <fieldset>
        <legend>${text("participated")}</legend>
        <div class="row">${["yes", "no"].map((value) => choice("participated", value, text(value), () => chooseParticipated(value)))}</div>
      </fieldset>
      ${shown.participated === "yes" ? graded("rewarding") : nothing}
      ${GRADED.map(graded)}
      <button class="primary" ?disabled=${state.isBusy}>${text("send")}</button>
    </form>`;
}

function chooseParticipated(value) {
  shown.participated = value;
  redraw();
}

const graded = (name) => html`<fieldset>
  <legend>${text(name)} <span class="soft">${text("scale")}</span></legend>
  <div class="row grades">${[1, 2, 3, 4, 5].map((grade) => choice(name, grade, grade))}</div>
</fieldset>`;

const choice = (name, value, label, onChange = () => {}) =>
  html`<label class="check"><input type="radio" name=${name} value=${value} required @change=${onChange}>${label}</label>`;

function answer(event) {
  event.preventDefault();
  const { participated, ...grades } = Object.fromEntries(new FormData(event.target));
  const body = Object.fromEntries(Object.entries(grades).map(([name, grade]) => [name, Number(grade)]));
  return act(async () => {
    await send("/membership/panel/answers", { token, participated: participated === "yes", ...body });
    shown.isSent = true;
  }, ({ status }) => (status === 409 ? text("used") : status === 404 ? text("incomplete") : undefined));
}

open(view);
