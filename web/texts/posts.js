/** The programme's posts. A role from history may no longer be among them. */

import { capitalise } from "./formats.js";
import { translate } from "./language.js";
import { programme } from "./programme.js";

/** The areas of responsibility. A post is best described by the first that it has. */
export const AREAS = /** @type {const} */ ([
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
export const areasOf = (role) => AREAS.filter((area) => programme.posts[role]?.areas.includes(area));

/** @param {string} role */
export const isLeader = (role) => areasOf(role).includes("leadership");

/** Every post, also those that give no right. */
export const POSTS = Object.keys(programme.posts);

/** The post that a unit without a leader lacks. */
export const FIRST_LEADER = POSTS.find(isLeader) ?? "";

/** A post's name inside a sentence. @param {string} role */
export const postName = (role) => translate(programme.posts[role]?.name) || role.replaceAll("_", " ");

/** A post's name by itself. @param {string} role */
export const postTitle = (role) => capitalise(postName(role));
