/** What an activity is about. */

import { translate } from "../../texts/language.js";
import { programme } from "../../texts/programme.js";

/**
 * The programme's description of a kind of activity, or an empty text.
 * @param {string} kind
 */
export const aboutKind = (kind) => translate(programme.activity_kinds[kind]?.about);

/** @param {{kind: string, description?: string | null}} activity */
export const descriptionOf = ({ kind, description }) => description || aboutKind(kind);
