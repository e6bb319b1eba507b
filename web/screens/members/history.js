/** One history of a member or prospect. Membership collects it, since only it knows who may see the person. */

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

const FIRST_ENTRIES = 8;
const WITH_OUTCOME = ["asked", "called", "joined"];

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

/** @param {string} key */
const textOf = (key, values = {}) => (isTextKey(key) ? t(key, values) : undefined);

/** @param {Membership["HistoryEntry"]} entry */
function row({ on, kind, word, title, by }) {
  const variant = word ? (textOf(`calls.answer.${word}`) ?? wordFor(word, language) ?? word) : "";
  return {
    leading: icon(ICONS[kind] ?? "circle-user"),
    title: textOf(`history.kind.${kind}`, { title: title ?? variant }) ?? kind,
    description: [on ? formatDay(on) : t("person.unknown_day"), WITH_OUTCOME.includes(kind) ? variant : "", by]
      .filter(Boolean)
      .join(" · "),
  };
}

/** @param {string[]} services */
function renderMissingParts(services) {
  const parts = services.map((name) => textOf(`history.part.${name}`) ?? name).join(", ");
  return html`<p class="ds-alert failure" data-color="warning" role="alert">${t("history.missing", { parts })}</p>`;
}

/**
 * Starts to load the history, and returns the function that renders it.
 * @param {{kind: "member" | "prospect", id: string}} person
 */
export function createPersonHistoryCard({ kind, id }) {
  const purpose = storedText("purpose.history");
  const history = createResource(() =>
    kind === "member"
      ? get("/membership/members/{member_id}/history", { path: { member_id: id }, purpose })
      : get("/membership/prospects/{prospect_id}/history", { path: { prospect_id: id }, purpose }),
  );
  let limit = FIRST_ENTRIES;
  const showAll = () => {
    limit = Infinity;
    rerender();
  };
  /** @param {Membership["HistoryResponse"]} response */
  const view = ({ entries, missing }) => html`
    ${missing.length ? renderMissingParts(missing) : nothing}
    ${entries.length ? itemList(entries.slice(0, limit).map(row)) : emptyState(t("history.none"))}
    ${entries.length > limit ? html`<div class="buttons">${button(t("history.all", { count: entries.length }), showAll)}</div>` : nothing}`;
  return () => card({ title: t("history.title") }, renderResource(history, view));
}
