/**
 * The card "History" on the page of a member, or of a prospect (somebody who is thinking of joining the party).
 *
 * The entries come from several backend services. The membership service collects them, since only it knows who may see
 * the person, and lists the services that did not answer as `missing`.
 *
 * An entry's `kind` says what happened, `on` when, and `by` which officer made a call. An entry can also have a `title`,
 * which is ready to show, and a `word`, which is an enum value that must be translated:
 *
 *     kind            what happened                        word                      the word is shown
 *     called          an officer phoned the member         the member's answer       on the second line
 *     asked           a prospect was asked to join         the prospect's answer     on the second line
 *     joined          the person became a member           how they were recruited   on the second line
 *     role_started    the member took on a role            the role                  in the sentence, unless there is a title
 *     offered         the member was offered training      the kind of training      in the sentence, unless there is a title
 */

/** @import { IconName } from "../../types.js" */
import { get } from "../../api/client.js";
import { wordFor } from "../../texts/export/index.js";
import { formatDay } from "../../texts/formats.js";
import { language } from "../../texts/language.js";
import { storedText } from "../../texts/stored/index.js";
import { html, nothing } from "../../ui/html.js";
import { icon } from "../../ui/icon.js";
import { button, card, emptyState, itemList } from "../../ui/layout.js";
import { rerender } from "../../ui/render.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { isTextKey, t } from "./texts/index.js";

const INITIALLY_SHOWN_ENTRIES = 8;
const KINDS_WITH_WORD_ON_SECOND_LINE = ["asked", "called", "joined"];

/** @type {Record<string, IconName>} */
const ICONS = {
  asked: "phone",
  attended: "calendar-days",
  called: "phone",
  completed: "check",
  declined: "x",
  enrolled: "list-checks",
  got_mentor: "users",
  joined: "plus",
  left: "log-out",
  mailed: "mail",
  moved: "map-pin",
  offered: "list-checks",
  registered: "messages-square",
  signed_up: "calendar-days",
  waiting: "list-checks",
};

/**
 * Returns undefined if there is no such text. The services can send values that this screen has no text for.
 *
 * @param {string} key
 */
const optionalText = (key, values = {}) => (isTextKey(key) ? t(key, values) : undefined);

/**
 * The answers to a call have their own texts. Other words share their translations with the export of a person's data.
 *
 * @param {string} word
 */
const translateWord = (word) => optionalText(`calls.answer.${word}`) ?? wordFor(word, language) ?? word;

/** @param {Membership["HistoryEntry"]} entry */
function toListItem({ on, kind, word, title, by }) {
  const translatedWord = word ? translateWord(word) : "";
  const sentence = optionalText(`history.kind.${kind}`, { title: title ?? translatedWord }); // "Took on: {title}"
  const secondLine = [on ? formatDay(on) : t("person.unknown_day")];
  if (translatedWord && KINDS_WITH_WORD_ON_SECOND_LINE.includes(kind)) secondLine.push(translatedWord);
  if (by) secondLine.push(by);
  return {
    leading: icon(ICONS[kind] ?? "circle-user"),
    title: sentence ?? kind,
    description: secondLine.join(" · "),
  };
}

/**
 * Says which parts of the history are missing, such as "courses" if the training service did not answer.
 *
 * @param {string[]} missingServices
 */
function renderMissingWarning(missingServices) {
  if (!missingServices.length) return nothing;
  const parts = missingServices.map((service) => optionalText(`history.part.${service}`) ?? service).join(", ");
  return html`<p class="ds-alert failure" data-color="warning" role="alert">${t("history.missing", { parts })}</p>`;
}

/**
 * Starts to load the history, and returns the function that renders the card.
 *
 * @param {{kind: "member" | "prospect", id: string}} person
 */
export function createPersonHistoryCard(person) {
  const purpose = storedText("purpose.history"); // The person sees this in the log of who has read their details.
  const history = createResource(() =>
    person.kind === "member"
      ? get("/membership/members/{member_id}/history", { path: { member_id: person.id }, purpose })
      : get("/membership/prospects/{prospect_id}/history", { path: { prospect_id: person.id }, purpose }),
  );
  let maxShown = INITIALLY_SHOWN_ENTRIES;

  function showAll() {
    maxShown = Infinity;
    rerender();
  }

  /** @param {Membership["HistoryResponse"]} response */
  function renderHistory({ entries, missing }) {
    const items = entries.slice(0, maxShown).map(toListItem);
    const showAllButton = button(t("history.all", { count: entries.length }), showAll);
    return html`
    ${renderMissingWarning(missing)}
    ${items.length ? itemList(items) : emptyState(t("history.none"))}
    ${entries.length > maxShown ? html`<div class="buttons">${showAllButton}</div>` : nothing}`;
  }

  return () => card({ title: t("history.title") }, renderResource(history, renderHistory));
}
