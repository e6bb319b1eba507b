/** How the forms about a person save. Each change names the revision that the officer saw, and so does its undo. */

/** @import { Values } from "../../../ui/fields.js" */
/** @import { Question } from "../../../ui/dialog.js" */
/** @import { MutationResult } from "../../../ui/mutation.js" */
import { get } from "../../../api/client.js";
import { hasErrorCode } from "../../../api/requests.js";
import { confirm } from "../../../ui/dialog.js";
import { CancelledError } from "../../../ui/errors.js";
import { t } from "../texts/index.js";
import { PERSON_PURPOSES } from "./layout.js";

/**
 * The record that a form shows. It is replaced only when the server refuses its revision, so that the form never sends
 * the revision of values that the officer has not seen.
 * @template {{revision: string}} Person
 */
export class Shown {
  #fetchLatest;

  /**
   * @param {Person} person
   * @param {() => Promise<Person | undefined>} fetchLatest
   */
  constructor(person, fetchLatest) {
    this.person = person;
    this.revision = person.revision;
    this.#fetchLatest = fetchLatest;
  }

  /**
   * Sends a request with the revision, and keeps the answer's revision for the form's next request.
   * @template {{revision: string}} Answer
   * @param {(revision: string) => Promise<Answer>} request
   */
  async send(request) {
    try {
      const answer = await request(this.revision);
      this.revision = answer.revision;
      return answer;
    } catch (error) {
      const latest = hasErrorCode(error, "stale_revision") && (await this.#fetchLatest().catch(() => undefined));
      if (latest) Object.assign(this, { person: latest, revision: latest.revision });
      throw error;
    }
  }
}

/** @param {Membership["MemberProfile"]} member */
export function shownMember(member) {
  const options = { path: { member_id: member.id }, purpose: PERSON_PURPOSES.read };
  return new Shown(member, () => get("/membership/members/{member_id}/profile", options));
}

/**
 * Sends the values that the officer has changed. The undo sends back the earlier ones.
 * @template {Record<string, unknown>} T
 * @param {Shown<any>} shown
 * @param {Values} values
 * @param {(values: Values) => T} toBody
 * @param {(body: Partial<T> & {revision: string}) => Promise<{revision: string}>} send
 * @param {{fields: string[], question: Question}[]} [finals] A change of these fields has no undo, and so is asked about.
 * @returns {Promise<MutationResult | undefined>}
 */
export async function saveChanges(shown, values, toBody, send, finals = []) {
  const { changes, earlier } = values.diff(toBody);
  /** @param {object} changed */
  const finalsIn = (changed) => finals.filter(({ fields }) => fields.some((name) => name in changed));
  for (const { question } of finalsIn(changes)) if (!(await confirm(question))) throw new CancelledError();
  if (Object.keys(changes).length) await shown.send((revision) => send({ ...changes, revision }));
  if (!Object.keys(earlier).length) return;
  if (finalsIn(earlier).length) return { successMessage: t("person.saved") };
  return { successMessage: t("person.saved"), undo: () => send({ ...earlier, revision: shown.revision }) };
}
