/** A member answers a consultation. The link says who it is, and the browser stores nothing. */

/** @import { Ending } from "./ending.js" */
import { get, post } from "../../../api/client.js";
import { ApiError, hasCode } from "../../../api/requests.js";
import { load, part } from "../../../parts/loading.js";
import { Answering } from "../../../subjects/consultations/answering.js";
import { ending } from "./ending.js";

const TOKEN_PATH = "/access/consultation-links/token";

/** Returns the consultation's path and a new access token for it. @param {string} linkToken */
async function authorise(linkToken) {
  const { consultation_id, token } = await post(TOKEN_PATH, { body: { token: linkToken }, token: null });
  return { path: { consultation_id }, token };
}

/**
 * @param {string} linkToken
 * @returns {Promise<Campaign["QuestionResponse"] | Ending>}
 */
async function readQuestion(linkToken) {
  try {
    return await get("/campaign/consultations/{consultation_id}/question", await authorise(linkToken));
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    if (hasCode(error, "membership_ended", "access_ended")) return "former";
    return error.path === TOKEN_PATH ? "incomplete" : "not_asked";
  }
}

/** @param {string} linkToken */
export function consultation(linkToken) {
  const question = load(() => readQuestion(linkToken));
  const answering = new Answering(async (body) =>
    post("/campaign/consultations/{consultation_id}/answers", { ...(await authorise(linkToken)), body }),
  );
  return () => part(question, (value) => (typeof value === "string" ? ending(value) : answering.page(value)));
}
