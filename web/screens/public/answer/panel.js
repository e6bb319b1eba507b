/** The member panel: six questions, answered once, and not connected to the member. */

/** @import { Fields, Values } from "../../../parts/fields.js" */
/** @import { Ending } from "./ending.js" */
import { post } from "../../../api/client.js";
import { hasCode } from "../../../api/requests.js";
import { redraw } from "../../../parts/drawing.js";
import { Form } from "../../../parts/form.js";
import { html, nothing } from "../../../parts/html.js";
import { card, page } from "../../../parts/layout.js";
import { t } from "../../../texts/public/index.js";
import { ending } from "./ending.js";

const GRADED = /** @type {const} */ (["voice_matters", "influence_local", "influence_regional", "influence_national"]);
const GRADES = ["1", "2", "3", "4", "5"].map((grade) => ({ value: grade, label: grade }));

let hasParticipated = false;

/** @param {Fields} fields */
function questions(fields) {
  const graded = (/** @type {(typeof GRADED)[number] | "rewarding"} */ name) =>
    fields.choices(name, t(`answer.panel.${name}`), GRADES, { hint: t("answer.panel.scale") });
  const yesOrNo = /** @type {const} */ (["yes", "no"]).map((value) => ({ value, label: t(`answer.panel.${value}`) }));
  const onChange = (/** @type {string} */ value) => {
    hasParticipated = value === "yes";
    redraw();
  };
  return html`${fields.choices("participated", t("answer.panel.participated"), yesOrNo, { onChange })}
    ${hasParticipated ? graded("rewarding") : nothing} ${GRADED.map(graded)}`;
}

/**
 * @param {string} token
 * @param {Values} values
 * @returns {Promise<Ending>}
 */
async function send(token, values) {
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
    if (hasCode(error, "panel_token_unusable")) return "used";
    if (hasCode(error, "not_found")) return "incomplete";
    throw error;
  }
}

/** @param {string} token */
export function panel(token) {
  /** @type {Ending | undefined} */
  let end;
  const save = async (/** @type {Values} */ values) => {
    end = await send(token, values);
  };
  const form = new Form({ submit: t("meet.send"), fields: questions, save });
  const heading = { title: t("answer.panel.title"), subtitle: t("answer.panel.about") };
  return () => (end ? ending(end) : page(heading, html`<div class="panel">${card({}, form.view())}</div>`));
}
