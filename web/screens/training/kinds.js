import { programme } from "../../texts/programme.js";

/** The kinds of training that the programme promises. */
export const OWED_KINDS = /** @type {const} */ ([
  "member_education",
  "digital_introduction",
  "leader_education",
]).filter((kind) => kind in programme.obligations);
