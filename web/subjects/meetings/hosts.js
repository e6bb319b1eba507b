/** Who leads a meeting, and who takes part in arranging it. */

import { post } from "../../api/client.js";
import { t } from "../../texts/common/index.js";
import { translate } from "../../texts/language.js";
import { programme } from "../../texts/programme.js";

/** @typedef {Membership["NamedLeader"]} Leader */

const MAX_MEETINGS = 100;

/**
 * Returns the leaders whose names the reader may see, by meeting.
 * @param {{id: string}[]} meetings
 * @returns {Promise<Map<string, Leader>>}
 */
export async function readLeaders(meetings, { isPublic = false } = {}) {
  const leaders = new Map();
  for (let first = 0; first < meetings.length; first += MAX_MEETINGS) {
    const body = { activity_ids: meetings.slice(first, first + MAX_MEETINGS).map(({ id }) => id) };
    const { items } = await (isPublic
      ? post("/membership/meeting-leaders/search", { body, token: null })
      : post("/membership/me/meeting-leaders/search", { body }));
    for (const leader of items) leaders.set(leader.activity_id, leader);
  }
  return leaders;
}

/**
 * Adds the leaders of the meetings that have one. The meetings are shown also while the register is down.
 * @template {{id: string}} T
 * @param {T[]} meetings
 * @param {(meeting: T) => boolean} hasLeader
 * @returns {Promise<(T & {leader?: Leader | undefined})[]>}
 */
export async function withLeaders(meetings, hasLeader, { isPublic = false } = {}) {
  const leaders = await readLeaders(meetings.filter(hasLeader), { isPublic }).catch(() => undefined);
  return meetings.map((meeting) => ({ ...meeting, leader: leaders?.get(meeting.id) }));
}

/** @param {{name: string, titles: string[]}} leader */
export const leaderName = ({ name, titles }) => [name, ...titles].join(", ");

/** @param {{partners?: string[], other_partners?: string[]}} meeting */
export const partnersOf = ({ partners = [], other_partners = [] }) =>
  [...partners.map((key) => translate(programme.partners[key])), ...other_partners].filter(Boolean).join(", ");

/** A line about the leader and one about the partners, if there are any. @param {Parameters<typeof partnersOf>[0] & {leader?: Leader | undefined}} meeting */
export const hostLines = (meeting) => [
  ...(meeting.leader ? [t("meetings.led_by", { name: leaderName(meeting.leader) })] : []),
  ...(partnersOf(meeting) ? [t("meetings.together_with", { names: partnersOf(meeting) })] : []),
];
