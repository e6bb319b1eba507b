/** Errors as sentences in the user's language. */

import { PasskeyError } from "../api/passkeys.js";
import { ApiError, isTokenRefusal, ServiceUnavailableError } from "../api/requests.js";
import { isTextKey, t } from "../texts/common/index.js";
import { html } from "./html.js";

/**
 * A sentence that fits the screen better than the code's own text.
 * @typedef {(error: ApiError) => string | undefined} ErrorFormatter
 */

/** An error that the page finds itself. `fields` has a sentence for each field's name. */
export class ValidationError extends Error {
  /** @param {Record<string, string>} fields */
  constructor(fields) {
    super("invalid");
    this.fields = fields;
  }
}

/** A rate limit that asks for this long a wait is taken to be a daily limit. */
const LONG_WAIT_SECONDS = 3600;

/** @param {ServiceUnavailableError} error */
const describeLimit = ({ seconds }) =>
  t(seconds < LONG_WAIT_SECONDS ? "refusal.too_many_requests" : "error.daily_limit");

/**
 * Quotes the part of a refused text that is at fault, and says why. Returns undefined for any other kind of refusal.
 * @param {ApiError} error
 * @param {string} [name] The API's name for the text. By default, it is the first one that was refused.
 */
export function describeFaultyPart(error, name = Object.keys(error.errors)[0] ?? "") {
  const part = error.quotes.get(name);
  const key = `faulty_part.${part?.reason}`;
  return part && isTextKey(key) ? t(key, { quote: part.quote }) : undefined;
}

/**
 * Returns what a failed read means for the user. A fault in the page is also reported to the console.
 * @param {unknown} error
 */
export function describeError(error) {
  if (error instanceof ServiceUnavailableError)
    return error.isRateLimited ? describeLimit(error) : t("error.unreachable");
  if (error instanceof PasskeyError) return t(`passkey.${error.reason}`);
  if (!(error instanceof ApiError)) {
    reportError(error);
    return t("error.refused");
  }
  if (isTokenRefusal(error, "unauthorized"))
    return html`${t("error.signed_out")} <a href="/start" target="_blank">${t("error.sign_in")}</a>`;
  const key = `refusal.${error.code}`;
  if (error.code !== "invalid" && isTextKey(key)) return t(key);
  const aboutPart = describeFaultyPart(error);
  if (aboutPart) return aboutPart;
  // Only the English sentence says which value is invalid, or what a code means that is newer than this page.
  const detail = Object.values(error.errors).flat().join(" ") || error.message;
  return html`${t(isTextKey(key) ? key : "error.refused")}
    <small class="detail"><span lang="en">${detail}</span> ${t("error.request", { id: error.requestId ?? "–" })}</small>`;
}

/**
 * As `describeError`, for a change that failed.
 * @param {unknown} error
 * @param {ErrorFormatter} [formatError]
 */
export function describeFailedChange(error, formatError) {
  if (error instanceof ServiceUnavailableError)
    return error.isRateLimited ? describeLimit(error) : t("error.not_saved");
  if (error instanceof ValidationError) return Object.values(error.fields).join(" ");
  return (error instanceof ApiError && formatError?.(error)) || describeError(error);
}

/** The user said no to a question that a form asked while saving. The form stays as it is, and shows no error. */
export class CancelledError extends Error {}
