import { t } from "../../texts/app/index.js";

/**
 * `3 signed up, 1 guest`, or "" if nobody has. Guests take no seat, so the two are never added.
 * @param {number} members
 * @param {number} guests
 */
export function describeSignups(members, guests) {
  return [
    members && t("activities.member_count", { count: members }),
    guests && t("activities.guest_count", { count: guests }),
  ]
    .filter(Boolean)
    .join(", ");
}
