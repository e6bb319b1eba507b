/** Errors as sentences in the reader's language. */

import { PasskeyError } from "../api/passkeys.js";
import { ApiError, isAboutSession, Unreachable } from "../api/requests.js";
import { t } from "../texts/common/index.js";
import { html } from "./html.js";

/** @typedef {(error: ApiError) => string | undefined} Explain A screen's own sentence for an error, if it has one. */

/** An error that the page finds itself. `fields` has a sentence for each field's name. */
export class Invalid extends Error {
  /** @param {Record<string, string>} fields */
  constructor(fields) {
    super("invalid");
    this.fields = fields;
  }
}

/**
 * Returns what a failed read means for the reader. A fault in the page is also reported to the console.
 * @param {unknown} error
 */
export function describeError(error) {
  if (error instanceof Unreachable) return t("error.unreachable");
  if (error instanceof PasskeyError) return t(`passkey.${error.reason}`);
  if (!(error instanceof ApiError)) {
    reportError(error);
    return t("error.refused");
  }
  if (isAboutSession(error, 401))
    return html`${t("error.signed_out")} <a href="/start" target="_blank">${t("error.sign_in")}</a>`;
  if (error.more.needs === "confirmation") return t("error.unconfirmed");
  if (error.more.undecided_match) return t("error.undecided_match");
  if (error.status === 403) return t("error.forbidden");
  if (error.status === 404) return t("error.gone");
  // The service's English sentence often has the remedy.
  const detail = Object.values(error.errors).flat().join(" ") || error.message;
  return html`${t(error.status === 409 ? "error.conflict" : "error.refused")}
    <small class="detail"><span lang="en">${detail}</span> ${t("error.request", { id: error.requestId ?? "–" })}</small>`;
}

/**
 * As `describeError`, for a change that failed.
 * @param {unknown} error
 * @param {Explain} [explain]
 */
export function describeFailedChange(error, explain) {
  if (error instanceof Unreachable) return t("error.not_saved");
  return (error instanceof ApiError && explain?.(error)) || describeError(error);
}
