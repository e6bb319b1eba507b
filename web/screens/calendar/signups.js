/** Who has signed up for an activity, and who waits for a seat. */

/** @import { Activity } from "../../features/activities/activity_form.js" */
/** @import { Participant } from "./people.js" */
/** @import { Resource } from "../../ui/resource.js" */
import { post } from "../../api/client.js";
import { newId } from "../../api/requests.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, emptyState, itemList } from "../../ui/layout.js";
import { confirmAndMutate, runMutation } from "../../ui/mutation.js";
import { openPicker } from "../../ui/pickers.js";
import { renderResource } from "../../ui/resource.js";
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
  const member = await openPicker({
    title: t("activities.sign_up"),
    label: t("activities.member_name"),
    search: findMembers,
    name: (candidate) => candidate.name,
    description: (candidate) => candidate.unit_name,
  });
  if (!member) return;
  await runMutation(async () => {
    const request = { path: { activity_id: activity.id }, body: { id: newId(), member_id: member.id } };
    const signup = await post("/campaign/activities/{activity_id}/signups", request);
    const successMessage = t(signup.status === "waiting" ? "activities.is_waiting" : "activities.is_signed_up", {
      name: member.name,
    });
    return { successMessage, undo: () => postCancel(signup) };
  });
}

/** @typedef {{name: string, isMember: boolean, signup: Campaign["SignupResponse"]}} Entry */

/**
 * @param {Activity} activity
 * @param {Entry} entry
 */
function cancel({ capacity, mode, starts_at }, { name, signup }) {
  const needsSeat = !signup.public && !(mode === "hybrid" && signup.remote);
  const hasSeat = capacity && needsSeat && signup.status === "signed_up" && Date.parse(starts_at) > Date.now();
  const confirmLabel = t("activities.cancel_signup");
  return confirmAndMutate(
    {
      title: `${confirmLabel}?`,
      message: t(hasSeat ? "activities.cancel_seat_about" : "activities.cancel_signup_about", { name }),
      confirmLabel,
      cancelLabel: t("action.keep"),
    },
    async () => {
      await postCancel(signup);
      return { successMessage: t("activities.signup_cancelled") };
    },
  );
}

/**
 * @param {Activity} activity
 * @param {Entry[]} entries
 * @param {boolean} canChange
 */
function renderLists(activity, entries, canChange) {
  if (!entries.length) return emptyState(t(activity.open ? "activities.no_signups" : "activities.no_signups_closed"));
  const row = (/** @type {Entry} */ entry) => {
    const isRemote = activity.mode === "hybrid" && entry.signup.remote;
    const notes = [!entry.isMember && t("activities.prospect"), isRemote && t("activities.mode.remote")];
    const options = /** @type {const} */ ({ variant: "tertiary", ariaContext: entry.name });
    return {
      title: entry.name,
      description: notes.filter(Boolean).join(" · "),
      trailing: canChange && button(t("activities.cancel_signup"), () => cancel(activity, entry), options),
    };
  };
  const guests = entries.filter(({ signup }) => signup.public);
  const waiting = entries.filter(({ signup }) => signup.status === "waiting");
  const others = entries.filter((entry) => !guests.includes(entry) && !waiting.includes(entry));
  const queue = html`<h3>${t("activities.waiting", { count: waiting.length })}</h3>${itemList(waiting.map(row))}`;
  const guestList = html`<h3>${t("activities.public_guests", { count: guests.length })}</h3>
    <p class="soft">${t("activities.guests_take_no_seat")}</p>${itemList(guests.map(row))}`;
  return html`${itemList(others.map(row))}${waiting.length ? queue : nothing}${guests.length ? guestList : nothing}`;
}

/**
 * @param {Activity} activity
 * @param {Resource<(Participant & {name: string})[]>} people
 * @param {boolean} canChange
 */
export function renderSignupsCard(activity, people, canChange) {
  const guestCount = people.value?.filter(({ signup }) => signup?.public).length ?? 0;
  const count = activity.signed_up_members + activity.signed_up_prospects - guestCount;
  const title = t(guestCount ? "activities.signups_and_guests" : "activities.signups", { count, guests: guestCount });
  const actions = canChange && button(t("activities.sign_up"), () => add(activity), { icon: "plus" });
  const content = renderResource(people, (all) => {
    const entries = all.flatMap(({ signup, ...person }) => (signup ? { ...person, signup } : []));
    return renderLists(activity, entries, canChange);
  });
  return card({ title, actions }, content);
}
