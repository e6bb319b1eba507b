/** The member panel: six questions, answered once, and not connected to the member. */

/** @import { Fields, Values } from "../../../ui/fields.js" */
/** @import { Ending } from "./ending.js" */
import { lookUp, post } from "../../../api/client.js";
import { hasErrorCode } from "../../../api/requests.js";
import { t } from "../../../texts/public/index.js";
import { Form } from "../../../ui/form.js";
import { html, nothing } from "../../../ui/html.js";
import { card, page } from "../../../ui/layout.js";
import { createStaticResource, renderResource } from "../../../ui/resource.js";
import { renderEnding } from "./ending.js";

const GRADED = /** @type {const} */ (["voice_matters", "influence_local", "influence_regional", "influence_national"]);
const GRADES = ["1", "2", "3", "4", "5"].map((grade) => ({ value: grade, label: grade }));

/** @param {Fields} fields */
function renderQuestions(fields) {
  const graded = (/** @type {(typeof GRADED)[number] | "rewarding"} */ name) =>
    fields.choices(name, t(`answer.panel.${name}`), GRADES, { hint: t("answer.panel.scale") });
  const yesOrNo = /** @type {const} */ (["yes", "no"]).map((value) => ({ value, label: t(`answer.panel.${value}`) }));
  return html`${fields.choices("participated", t("answer.panel.participated"), yesOrNo)}
    ${fields.values.text("participated") === "yes" ? graded("rewarding") : nothing} ${GRADED.map(graded)}`;
}

/**
 * @param {string} token
 * @param {Values} values
 * @returns {Promise<Ending>}
 */
async function sendAnswers(token, values) {
  const body = {
    token,
    participated: values.text("participated") === "yes",
    rewarding: values.number("rewarding") || null,
    voice_matters: values.number("voice_matters"),
    influence_local: values.number("influence_local"),
    influence_regional: values.number("influence_regional"),
    influence_national: values.number("influence_national"),
  };
  try {
    await post("/membership/panel/answers", { body, token: null });
    return "thanks";
  } catch (error) {
    if (hasErrorCode(error, "panel_token_unusable")) return "used";
    if (hasErrorCode(error, "not_found")) return "incomplete";
    throw error;
  }
}

/**
 * Returns why the link cannot be used, or null if it can.
 * @param {string} token
 * @returns {Promise<{ending: Ending | null}>}
 */
async function checkLink(token) {
  try {
    const { is_usable } = await lookUp("/membership/panel/answers/lookup", { body: { token }, token: null });
    return { ending: is_usable ? null : "used" };
  } catch (error) {
    if (hasErrorCode(error, "not_found")) return { ending: "incomplete" };
    throw error;
  }
}

/** @param {string} token */
export function createPanelView(token) {
  const link = createStaticResource(() => checkLink(token));
  /** @type {Ending | undefined} */
  let end;
  const save = async (/** @type {Values} */ values) => {
    end = await sendAnswers(token, values);
  };
  const form = new Form({ submitLabel: t("meet.send"), fields: renderQuestions, save });
  const heading = { title: t("answer.panel.title"), subtitle: t("answer.panel.about") };
  const renderForm = () => html`<div class="panel">${card({}, form.render())}</div>`;
  return () => {
    const ending = end ?? link.value?.ending;
    return ending ? renderEnding(ending) : page(heading, renderResource(link, renderForm));
  };
}
