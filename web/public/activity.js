/**
 * What an activity's public page asks the server before it sends a guest's form. The page may have been open for hours,
 * and it is the same for everybody, so it knows neither the activity's present state nor who the visitor is.
 *
 * The server renders these `data-` attributes on the form:
 *
 *     activity               the id of the activity
 *     starts, place, mode    the activity as the page shows it
 *     all-day, online        the words for an activity without hours, and for one without a place
 */

import { callApi, ERROR_CODE, findAll, hasErrorCode, isChecked, pageData, showTemplate, updateValues } from "./view.js";

/**
 * Reads the activity again, and tells the visitor if it is cancelled, over or moved.
 *
 * @param {HTMLFormElement} form
 * @returns {Promise<"unchanged" | "changed" | "unknown">} After "changed", the form must not be sent.
 */
export async function recheckActivity(form) {
  /** @type {Campaign["OpenActivity"]} */
  let activity;
  try {
    activity = await callApi(`/campaign/activities/open/${form.dataset.activity}`);
  } catch (error) {
    // A guest's form can be stored while the calendar is down.
    if (!hasErrorCode(error, "not_found")) return "unknown";
    showTemplate("gone");
    return "changed";
  }
  const { starts = "", place, mode } = form.dataset;
  const hasSameStart = Date.parse(activity.starts_at) === Date.parse(starts);
  if (activity.stage !== "upcoming") showTemplate(activity.stage);
  else if (hasSameStart && (activity.place ?? "") === place && activity.mode === mode) return "unchanged";
  else showMove(form, activity);
  return "changed";
}

/**
 * @param {HTMLFormElement} form
 * @param {Campaign["OpenActivity"]} activity
 */
function showMove(form, { title, starts_at, all_day, place, mode }) {
  const start = new Date(starts_at);
  const { timeZone } = pageData;
  const language = document.documentElement.lang;
  const locale = language === "en" ? "en-GB" : language;
  const day = start.toLocaleDateString(locale, { timeZone, dateStyle: "full" });
  const time = start.toLocaleTimeString(locale, { timeZone, hour: "2-digit", minute: "2-digit" });
  const when = `${day.charAt(0).toUpperCase()}${day.slice(1)}, ${all_day ? form.dataset.allDay : time}`;
  const where = (mode === "remote" ? form.dataset.online : place) ?? "";
  const shown = { starts: starts_at, place: place ?? "", mode, about: `${title}. ${when}. ${where}` };
  for (const anyForm of findAll("[data-activity]")) Object.assign(anyForm.dataset, shown);
  updateValues({ isMoved: true, when, where });
  findAll("#moved")[0]?.focus();
}

/** @param {string | null} text */
const wordsOf = (text) => (text ?? "").normalize("NFKC").toLowerCase().trim().split(/\s+/);

/**
 * Whether a form names this member, and not a friend or a relative who shares their e-mail address.
 *
 * @param {{name: string, email: string | null, phone: string | null}} typed
 * @param {Membership["MeResponse"]} member
 */
function namesMember({ name, email, phone }, member) {
  const [typedWords, ownWords] = [wordsOf(name), wordsOf(member.name)];
  if (typedWords[0] !== ownWords[0]) return false;
  // The stored number has a country code in place of the leading zero.
  const digits = (phone ?? "").replace(/\D/g, "").replace(/^0+/, "");
  const hasOwnPhone = Boolean(digits && member.phone?.endsWith(digits));
  const hasOwnEmail = Boolean(email) && email?.toLowerCase() === member.email?.toLowerCase();
  return hasOwnEmail || hasOwnPhone || typedWords.every((word) => ownWords.includes(word));
}

/**
 * If the form names the member who is signed in, this makes their own sign-up and shows it. Returns whether it did.
 *
 * @param {HTMLFormElement} form
 * @param {Parameters<typeof namesMember>[0]} typed
 */
export async function signUpIfOwn(form, typed) {
  let headers;
  try {
    /** @type {Access["PersonToken"]} */
    const { token } = await callApi("/access/me/token", {});
    headers = { Authorization: `Bearer ${token}` };
    if (!namesMember(typed, await callApi("/membership/me", undefined, headers))) return false;
  } catch (error) {
    if (hasErrorCode(error, ERROR_CODE.noResponse)) throw error;
    return false; // Nobody is signed in.
  }
  /** @type {Campaign["OwnSignupRequest"]} */
  const body = { activity_id: form.dataset.activity ?? "", series: isChecked(form, "series") };
  /** @type {Campaign["OwnSignup"]} */
  const { status } = await callApi("/campaign/me/signups", body, headers);
  showTemplate(status);
  return true;
}
