/** What a meeting is about. */

import { translate } from "../../texts/language.js";
import { programme } from "../../texts/programme.js";

/** The programme's description of a kind of meeting, or an empty text. @param {string} kind */
export const aboutKind = (kind) => translate(programme.meeting_kinds[kind]?.about);

/** @param {{kind: string, description?: string | null}} meeting */
export const descriptionOf = ({ kind, description }) => description || aboutKind(kind);
