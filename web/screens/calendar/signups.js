/** Who has signed up for an activity, and who waits for a seat. */

/** @import { Activity } from "../../subjects/activities/activity_form.js" */
/** @import { Participant } from "./people.js" */
/** @import { Resource } from "../../parts/loading.js" */
import { post } from "../../api/client.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, empty, rows } from "../../parts/layout.js";
import { part } from "../../parts/loading.js";
import { act, askAndAct } from "../../parts/notice.js";
import { pick } from "../../parts/pickers.js";
import { findMembers } from "./people.js";
import { t } from "./texts/index.js";

/** @param {Campaign["SignupResponse"]} signup */
const postCancel = ({ activity_id, id }) =>
  post("/campaign/activities/{activity_id}/signups/{signup_id}/cancel", {
    path: { activity_id, signup_id: id },
    body: {},
  });

/** @param {Activity} activity */
async function add(activity) {
  const member = await pick({
    title: t("activities.sign_up"),
    label: t("activities.member_name"),
    search: findMembers,
    name: (candidate) => candidate.name,
    about: (candidate) => candidate.unit_name,
  });
  if (!member) return;
  const request = { path: { activity_id: activity.id }, body: { member_id: member.id } };
  await act(async () => {
    const signup = await post("/campaign/activities/{activity_id}/signups", request);
    const done = t(signup.status === "waiting" ? "activities.is_waiting" : "activities.is_signed_up", {
      name: member.name,
    });
    return { done, undo: () => postCancel(signup) };
  });
}

/** @typedef {{name: string, isMember: boolean, signup: Campaign["SignupResponse"]}} Entry */

/** @param {Entry} entry */
function cancel({ name, signup }) {
  const action = t("activities.cancel_signup");
  return askAndAct(
    {
      title: `${action}?`,
      consequence: t("activities.cancel_signup_about", { name }),
      action,
      dismiss: t("action.keep"),
    },
    async () => {
      await postCancel(signup);
      return { done: t("activities.signup_cancelled") };
    },
  );
}

/**
 * @param {Activity} activity
 * @param {Entry[]} entries
 * @param {boolean} canChange
 */
function lists(activity, entries, canChange) {
  if (!entries.length) return empty(t(activity.open ? "activities.no_signups" : "activities.no_signups_closed"));
  const row = (/** @type {Entry} */ entry) => {
    const isRemote = activity.mode === "hybrid" && entry.signup.remote;
    const about = [!entry.isMember && t("activities.prospect"), isRemote && t("activities.mode.remote")];
    const look = /** @type {const} */ ({ variant: "tertiary", about: entry.name });
    return {
      title: entry.name,
      about: about.filter(Boolean).join(" · "),
      end: canChange && button(t("activities.cancel_signup"), () => cancel(entry), look),
    };
  };
  const waiting = entries.filter(({ signup }) => signup.status === "waiting");
  const queue = html`<h3>${t("activities.waiting", { count: waiting.length })}</h3>${rows(waiting.map(row))}`;
  return html`${rows(entries.filter((entry) => !waiting.includes(entry)).map(row))}${waiting.length ? queue : nothing}`;
}

/**
 * @param {Activity} activity
 * @param {Resource<(Participant & {name: string})[]>} people
 * @param {boolean} canChange
 */
export function signupsCard(activity, people, canChange) {
  const count = activity.signed_up_members + activity.signed_up_prospects;
  const actions = canChange && button(t("activities.sign_up"), () => add(activity), { icon: "plus" });
  const content = part(people, (all) => {
    const entries = all.flatMap(({ signup, ...person }) => (signup ? { ...person, signup } : []));
    return lists(activity, entries, canChange);
  });
  return card({ title: t("activities.signups", { count }), actions }, content);
}
