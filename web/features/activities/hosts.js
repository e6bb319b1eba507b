/** Who leads an activity, and who takes part in arranging it. */

import { lookUp } from "../../api/client.js";
import { t } from "../../texts/common/index.js";
import { translate } from "../../texts/language.js";
import { programme } from "../../texts/programme.js";

/** @typedef {Membership["NamedLeader"]} Leader */

const MAX_ACTIVITIES = 100;

/**
 * Returns the leaders whose names the user may see, by activity.
 * @param {{id: string}[]} activities
 * @returns {Promise<Map<string, Leader>>}
 */
export async function fetchLeaders(activities) {
  const leaders = new Map();
  for (let first = 0; first < activities.length; first += MAX_ACTIVITIES) {
    const body = { activity_ids: activities.slice(first, first + MAX_ACTIVITIES).map(({ id }) => id) };
    const { items } = await lookUp("/membership/me/activity-leaders/search", { body });
    for (const leader of items) leaders.set(leader.activity_id, leader);
  }
  return leaders;
}

/**
 * Adds the leaders of the activities that have one. The activities are shown also while the register is down.
 * @template {{id: string}} T
 * @param {T[]} activities
 * @param {(activity: T) => boolean} hasLeader
 * @returns {Promise<(T & {leader?: Leader | undefined})[]>}
 */
export async function withLeaders(activities, hasLeader) {
  const leaders = await fetchLeaders(activities.filter(hasLeader)).catch(() => undefined);
  return activities.map((activity) => ({ ...activity, leader: leaders?.get(activity.id) }));
}

/** @param {{name: string, titles: string[]}} leader */
export const leaderName = ({ name, titles }) => [name, ...titles].join(", ");

/** @param {{partners?: string[], other_partners?: string[]}} activity */
export const partnersOf = ({ partners = [], other_partners = [] }) =>
  [...partners.map((key) => translate(programme.partners[key])), ...other_partners].filter(Boolean).join(", ");

/**
 * A line about the leader and one about the partners, if there are any.
 * @param {Parameters<typeof partnersOf>[0] & {leader?: Leader | undefined}} activity
 */
export const leaderAndPartnerLines = (activity) => [
  ...(activity.leader ? [t("activities.led_by", { name: leaderName(activity.leader) })] : []),
  ...(partnersOf(activity) ? [t("activities.together_with", { names: partnersOf(activity) })] : []),
];
