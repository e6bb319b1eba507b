/**
 * What an activity's public page asks the server, and a signed-in member's own sign-up. The page may have been open for hours,
 * and it is the same for everybody, so it knows neither the activity's present state nor who the visitor is.
 *
 * The server renders these `data-` attributes on the form:
 *
 *     activity               the id of the activity
 *     starts, place, mode    the activity as the page shows it
 *     all-day, online        the words for an activity without hours, and for one without a place
 */

import {
  actions,
  callApi,
  fieldOf,
  findAll,
  findForm,
  forms,
  hasErrorCode,
  isChecked,
  pageData,
  Refusal,
  showTemplate,
  updateValues,
} from "./view.js";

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

/**
 * Returns null if nobody is signed in.
 *
 * @returns {Promise<Access["PersonToken"] | null>}
 */
const fetchGrant = () =>
  callApi("/access/me/token", { is_active: false }).catch((error) => {
    if (hasErrorCode(error, "unauthorized")) return null;
    throw error;
  });

/** @param {Access["PersonToken"]} grant */
const headersFor = ({ token }) => ({ Authorization: `Bearer ${token}` });

/** The id of the member whom the form "own" names. */
let shownMemberId = "";

/**
 * Returns the member's sign-up, if there is one and the calendar answers. Signing up twice does no harm.
 *
 * @param {Access["PersonToken"]} grant
 * @param {string} activityId
 */
async function fetchOwnSignup(grant, activityId) {
  let cursor = "";
  do {
    /** @type {Campaign["OwnActivityPage"] | null} */
    const page = await callApi(`/campaign/me/activities?limit=200${cursor}`, undefined, headersFor(grant)).catch(
      () => null,
    );
    const activity = page?.items.find(({ id }) => id === activityId);
    if (activity) return activity.signup;
    cursor = page?.next ? `&cursor=${encodeURIComponent(page.next)}` : "";
  } while (cursor);
  return null;
}

/**
 * Shows a signed-in member their sign-up, or else the form "own", which has no fields for contact details, in place of
 * the guest's form.
 *
 * @param {string} activityId
 */
export async function offerOwnSignup(activityId) {
  try {
    const grant = await fetchGrant();
    if (!grant) return;
    /** @type {Membership["MeResponse"]} */
    const { name } = await callApi("/membership/me", undefined, headersFor(grant));
    shownMemberId = grant.member_id;
    updateValues({ memberName: name });
    for (const link of findAll("a[data-signed-in]")) {
      link.textContent = link.dataset.signedIn ?? "";
      link.setAttribute("href", "/me");
    }
    const signup = await fetchOwnSignup(grant, activityId);
    updateValues({ hasOwnSignup: Boolean(signup), isWaiting: signup?.status === "waiting" });
  } catch (error) {
    // The guest's form stays, and does what it says.
    if (!(error instanceof Refusal)) throw error;
  }
}

forms.own = async (form) => {
  if ((await recheckActivity(form)) === "changed") return;
  const grant = await fetchGrant();
  if (grant?.member_id !== shownMemberId) return showTemplate(null, { memberName: null, isSignedOut: true });
  /** @type {Campaign["OwnSignupRequest"]} */
  const body = { activity_id: form.dataset.activity ?? "", series: isChecked(form, "series") };
  if (form.dataset.mode === "hybrid") body.remote = isChecked(form, "remote");
  /** @type {Campaign["OwnSignup"]} */
  const { status } = await callApi("/campaign/me/signups", body, headersFor(grant));
  showTemplate(status);
};

actions.signUpGuest = () => {
  updateValues({ memberName: null, isForGuest: true });
  fieldOf(findForm("interest"), "name")?.focus();
};
