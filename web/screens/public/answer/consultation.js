/** A member answers a consultation. The link says who it is, and the browser stores nothing. */

/** @import { Ending } from "./ending.js" */
import { get, lookUp, post } from "../../../api/client.js";
import { ApiError, hasErrorCode } from "../../../api/requests.js";
import { Answering } from "../../../features/consultations/answering.js";
import { createResource, renderResource } from "../../../ui/resource.js";
import { renderEnding } from "./ending.js";

const TOKEN_PATH = "/access/consultation-links/token";

/**
 * Returns the consultation's path and a new access token for it.
 * @param {string} linkToken
 */
async function authorise(linkToken) {
  const { consultation_id, token } = await lookUp(TOKEN_PATH, { body: { token: linkToken }, token: null });
  return { path: { consultation_id }, token };
}

/**
 * @param {string} linkToken
 * @returns {Promise<Campaign["QuestionResponse"] | Ending>}
 */
async function fetchQuestion(linkToken) {
  try {
    return await get("/campaign/consultations/{consultation_id}/question", await authorise(linkToken));
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    if (hasErrorCode(error, "membership_ended", "access_ended")) return "former";
    return error.path === TOKEN_PATH ? "incomplete" : "not_asked";
  }
}

/** @param {string} linkToken */
export function createConsultationView(linkToken) {
  const question = createResource(() => fetchQuestion(linkToken));
  const answering = new Answering(async (body) => {
    const { path } = await authorise(linkToken);
    // An access token may expire while the answer waits to be repeated.
    const token = async () => (await authorise(linkToken)).token;
    return post("/campaign/consultations/{consultation_id}/answers", { path, token, body });
  });
  return () =>
    renderResource(question, (value) => (typeof value === "string" ? renderEnding(value) : answering.page(value)));
}
