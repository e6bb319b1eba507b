/** The consultations that ask the member, and their results. */

import { get, post } from "../../api/client.js";
import { openDialog } from "../../parts/dialog.js";
import { openForm } from "../../parts/form.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, rows, tag } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { formatMoment, nameOfUnit, resultBars } from "../../subjects/consultations/views.js";
import { t } from "../../texts/app/index.js";
import { formatLongDay } from "../../texts/formats.js";

/** @typedef {Campaign["OwnQuestionResponse"]} Question */

/** @param {Question} question */
function answer({ id: consultation_id, question, options }) {
  const choices = options.map((label, index) => ({ value: String(index), label }));
  return openForm({
    title: question,
    submit: t("answer.send"),
    fields: (fields) => html`${fields.choices("option", t("questions.your_answer"), choices)}
      <p>${t("answer.is_final")}</p>
      <details><summary>${t("answer.who_sees")}</summary>
        <p class="soft">${t("answer.privacy.numbers_only")} ${t("answer.privacy.stored")}</p></details>`,
    save: async (values) => {
      await post("/campaign/me/consultation-answers", {
        body: { consultation_id, option: values.number("option") },
      });
      return { done: t("answer.saved") };
    },
  });
}

/** @param {Question} question */
const showResult = ({ question, options, counts, answers }) =>
  openDialog(question, () =>
    counts
      ? html`<p>${t("answer.total", { count: answers ?? 0 })}</p>${resultBars(options, counts, answers)}`
      : html`<p>${t("answer.results_soon")}</p>`,
  );

/** @param {Question} question */
function entry(question) {
  const { question: title, status, has_answered, closes_at } = question;
  const row = (/** @type {string} */ state, /** @type {unknown} */ end) => ({
    title,
    about: `${nameOfUnit(question.unit, question.unit_name)} · ${state}`,
    end,
  });
  if (status === "closed") {
    const result = button(t("answer.results"), () => showResult(question), { variant: "tertiary", about: title });
    return row(t("consultations.status.closed"), result);
  }
  if (has_answered)
    return row(t("questions.result_after", { day: formatLongDay(closes_at) }), tag(t("questions.answered"), "success"));
  if (question.has_imposed_address) return row(t("refusal.email_changed_after_opening"), nothing);
  const reply = button(t("answer.title"), () => answer(question), { about: title });
  return row(t("answer.by", { end: formatMoment(closes_at) }), reply);
}

export function questionsCard() {
  const questions = load(() => get("/campaign/me/consultations", {}));
  return () =>
    card(
      { title: t("questions.title") },
      part(questions, ({ items }) =>
        items.length ? rows(items.map(entry)) : html`<p class="soft">${t("questions.none")}</p>`,
      ),
    );
}
