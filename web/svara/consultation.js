/** The page with which a member answers a consultation. The link says who it is; nothing is stored here. */

import { NoCoverage, newId, send } from "../common/server.js";
import { formatEnd, textsOf } from "../common/words.js";
import { html, nothing } from "../lib/lit-html.js";
import { open, redraw } from "../office/public.js";

const text = textsOf({
  title: ["En fråga till dig som är medlem", "A question to you as a member"],
  loading: ["Hämtar …", "Loading …"],
  no_coverage: ["Ingen täckning. Sidan försöker igen av sig själv.", "No coverage. The page tries again by itself."],
  asks: ["Frågan kommer från {unit}. Svara senast {end}.", "The question comes from {unit}. Answer by {end}."],
  your_answer: ["Ditt svar:", "Your answer:"],
  is_final: ["Du kan inte ändra svaret när det är skickat.", "You cannot change the answer once it is sent."],
  send: ["Skicka svaret", "Send the answer"],
  back: ["Välj ett annat svar", "Choose another answer"],
  waiting: ["Stäng inte sidan. Svaret skickas när du har täckning.", "Keep this page open. The answer is sent when you have coverage."],
  who_sees: ["Vem kan se svaret?", "Who can see the answer?"],
  numbers_only: [
    "Resultatet visar hur många som valde varje alternativ, där minst fem har svarat. Om alla där svarar lika, syns det vad de svarade.",
    "The result shows how many chose each option, wherever at least five answered. If everyone there answers alike, it shows what they answered.",
  ],
  stored: [
    "Svaret sparas med ditt medlems-id, så att alla svarar en gång. Den som driver systemet kan läsa det i databasen.",
    "The answer is stored with your member id, so that everybody answers once. Whoever runs the system can read it in the database.",
  ],
  sender: ["Den som skickade länken kan se att du har svarat, men inte vad.", "Whoever sent the link can see that you have answered, but not what."],
  saved: ["Tack. Ditt svar är sparat.", "Thank you. Your answer is saved."],
  answered: ["Du har redan svarat. Det första svaret räknas.", "You have already answered. The first answer counts."],
  results_later: ["Resultatet visas här efter {end}. Spara länken.", "The results are shown here after {end}. Keep the link."],
  planned: ["Frågan öppnar {start}. Öppna länken igen då.", "The question opens {start}. Open the link again then."],
  withdrawn: ["Frågan är tillbakadragen, och alla svar är borttagna. Skälet: {reason}", "The question was withdrawn, and all answers are deleted. The reason: {reason}"],
  closed: ["Frågan är stängd.", "The question is closed."],
  late: ["Frågan hann stänga. Ditt svar kom för sent, och räknas inte.", "The question has closed. Your answer came too late, and does not count."],
  results_soon: ["Resultatet visas här om en stund.", "The results are shown here in a moment."],
  total: ["{answers} svarade.", "{answers} answered."],
  few: ["– Visas inte, eftersom färre än fem svarade.", "– Not shown, because fewer than five answered."],
  incomplete: ["Länken är ofullständig, eller äldre än ett år. Kopiera hela länken på nytt.", "The link is incomplete, or older than a year. Copy all of it again."],
  former: [
    "Länken gäller inte längre: den hör inte till någon som är medlem nu. Har du fått en annan länk, så använd den.",
    "The link no longer works: its owner is no longer a member. If you got another link, use that one.",
  ],
  not_asked: ["Frågan är inte till dig, kanske för att du har flyttat. Fråga den som skickade länken.", "The question is not for you, perhaps because you have moved. Ask whoever sent the link."],
});

const RETRY_SECONDS = 5;
const TOKEN_PATH = "/access/consultation-links/token";
const key = new URLSearchParams(location.hash.slice(1)).get("r");

/** `choice` is the option that waits for the confirmation. It is in no form, which browsers would restore. */
const shown = { question: null, refusal: null, choice: null, isSending: false, isWaiting: false, isSaved: false, isLate: false };

function show(changes) {
  Object.assign(shown, changes);
  redraw();
}

/** Calls campaign with a new token. Without coverage, it tries again until there is some. */
async function call(path, body) {
  for (;;) {
    try {
      const { consultation_id: id, token } = await send(TOKEN_PATH, { key });
      const answer = await send(`/campaign/consultations/${id}/${path}`, body, { Authorization: `Bearer ${token}` });
      shown.isWaiting = false;
      return answer;
    } catch (error) {
      if (!(error instanceof NoCoverage)) throw error;
      show({ isWaiting: true });
      await nextTry(error.seconds);
    }
  }
}

const nextTry = (seconds) =>
  new Promise((resolve) => {
    addEventListener("online", resolve, { once: true });
    setTimeout(resolve, 1000 * Math.max(seconds, RETRY_SECONDS));
  });

async function load() {
  try {
    show({ question: await call("question") });
  } catch (error) {
    refuse(error);
  }
}

function refuse(error) {
  const { path, status } = error;
  if (status === undefined) throw error;
  if (status === 403 && !path.endsWith("/answers")) show({ refusal: "former" });
  else show({ refusal: path === TOKEN_PATH ? "incomplete" : "not_asked" });
}

async function answer() {
  if (shown.isSending) return;
  // The same id each time: an answer whose response was lost counts once.
  const body = { id: newId(), option: shown.choice };
  show({ isSending: true });
  try {
    await call("answers", body);
    shown.question.has_answered = shown.isSaved = true;
  } catch (error) {
    if (error.status !== 409) return refuse(error);
    // Answered on another phone, or closed meanwhile: the question says which.
    shown.isLate = true;
    await load();
  }
  show({ isSending: false, choice: null });
  focusTitle();
}

function choose(choice) {
  show({ choice });
  focusTitle();
}

/** The button that had the focus is gone. */
const focusTitle = () => document.querySelector("h1").focus();

function view() {
  const { question, refusal, isWaiting } = shown;
  if (refusal) return html`<h1>${text(refusal)}</h1>`;
  if (!question) return html`<h1>${text("title")}</h1><p role="status">${text(isWaiting ? "no_coverage" : "loading")}</p>`;
  return html`<h1 tabindex="-1">${question.question}</h1>${stateOf(question)}`;
}

function stateOf(question) {
  const { status, has_answered: hasAnswered, opens_at: start, closes_at: end, withdrawal_reason: reason } = question;
  if (status === "withdrawn") return html`<p>${text("withdrawn", { reason })}</p>`;
  if (status === "planned") return html`<p>${text("planned", { start: formatEnd(start) })}</p>`;
  if (status === "closed") return results(question);
  if (shown.choice !== null) return confirmation(question);
  if (!hasAnswered) return choices(question);
  return html`<p class="notice" role="status">${text(shown.isSaved ? "saved" : "answered")}</p><p>${text("results_later", { end: formatEnd(end) })}</p>`;
}

const choices = ({ unit_name: unit, closes_at: end, options }) => html`
  <p>${text("asks", { unit, end: formatEnd(end) })}</p>
  <section>${options.map((option, index) => html`<button @click=${() => choose(index)}>${option}</button>`)}</section>
  ${privacy()}`;

const confirmation = ({ options }) => html`
  <p>${text("your_answer")} <strong>${options[shown.choice]}</strong></p>
  <p>${text("is_final")}</p>
  <section>
    <button class="primary" ?disabled=${shown.isSending} @click=${answer}>${text("send")}</button>
    ${shown.isSending ? nothing : html`<button @click=${() => choose(null)}>${text("back")}</button>`}
  </section>
  <p class=${shown.isWaiting ? "notice" : ""} role="status">${shown.isWaiting ? text("waiting") : nothing}</p>
  ${privacy()}`;

const privacy = () => html`<section>
  <h2>${text("who_sees")}</h2>
  ${["numbers_only", "stored", "sender"].map((name) => html`<p>${text(name)}</p>`)}
</section>`;

function results({ options, answers, counts, has_answered: hasAnswered }) {
  const isLate = shown.isLate && !hasAnswered;
  return html`<p>${text(isLate ? "late" : "closed")} ${counts ? text("total", { answers }) : text("results_soon")}</p>
    ${counts ? html`<ul class="rows">${options.map((option, index) => resultRow(option, counts[index], answers))}</ul>` : nothing}
    ${counts?.includes(null) ? html`<p class="soft">${text("few")}</p>` : nothing}`;
}

const resultRow = (option, count, answers) => html`<li class="head">
  <div>${option}</div>
  <strong>${count === null ? "–" : `${count} (${Math.round((100 * count) / answers)} %)`}</strong>
</li>`;

open(view);
if (key) await load();
else show({ refusal: "incomplete" });
