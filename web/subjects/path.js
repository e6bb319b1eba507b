/** The steps from prospect to active member. */

import { programme } from "../texts/programme.js";

/** The steps that the programme has. It may promise neither a welcome call nor a course. */
export const PATH_STEPS = /** @type {const} */ ([
  "prospects",
  "joined",
  "welcomed",
  "attended",
  "educated",
  "took_task",
]).filter(
  (step) =>
    (step !== "welcomed" || programme.obligations.welcome_call) &&
    (step !== "educated" || programme.obligations.member_education),
);
