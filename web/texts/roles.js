/** The programme's roles. A role from history may no longer be among them. */

import { capitalise } from "./formats.js";
import { translate } from "./language.js";
import { programme } from "./programme.js";

/** The responsibilities. A role is best described by the first that it has. */
export const RESPONSIBILITIES = /** @type {const} */ ([
  "leadership",
  "register",
  "welcome",
  "campaigns",
  "union",
  "training",
  "activities",
  "fees",
  "nominations",
  "mailings",
]);

/** @param {string} role */
export const responsibilitiesOf = (role) =>
  RESPONSIBILITIES.filter((responsibility) => programme.roles[role]?.responsibilities.includes(responsibility));

/** @param {string} role */
export const isLeader = (role) => responsibilitiesOf(role).includes("leadership");

/** Every role, also those that give no right. */
export const ROLES = Object.keys(programme.roles);

/** The role that a unit without a leader lacks. */
export const FIRST_LEADER = ROLES.find(isLeader) ?? "";

/**
 * A role's name inside a sentence.
 * @param {string} role
 */
export const roleInSentence = (role) => translate(programme.roles[role]?.name) || role.replaceAll("_", " ");

/**
 * A role's name by itself.
 * @param {string} role
 */
export const roleTitle = (role) => capitalise(roleInSentence(role));
