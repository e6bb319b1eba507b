/** What an officer has started, and what goes on working without the post. */

/** @import { Holder } from "../../subjects/posts/holders.js" */
import { getAll, post } from "../../api/client.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, rows } from "../../parts/layout.js";
import { load } from "../../parts/loading.js";
import { askAndAct } from "../../parts/notice.js";
import { unitName } from "../../parts/unit_name.js";
import { nameOf, PURPOSE, readHolders } from "../../subjects/posts/holders.js";
import { t } from "../../texts/app/index.js";
import { formatInstant } from "../../texts/formats.js";

/** @typedef {{kind: keyof typeof KINDS, id: string, unit: string, creator: string, time: string}} Leftover */

/** The posts that can manage links and calendar addresses. */
const MANAGERS = ["chair", "programme_officer", "union_leader"];

/** How to list each kind, and how to end one. */
const KINDS = {
  link: {
    /** @param {string} unit */
    async read(unit) {
      const links = await getAll("/access/links", { query: { unit, open: true } });
      return links.map((link) => ({ ...link, time: link.until }));
    },
    /** @param {string} id */
    end: (id) => post("/access/links/{link_id}/revoke", { path: { link_id: id }, body: {} }),
  },
  calendar: {
    /** @param {string} unit */
    async read(unit) {
      const keys = await getAll("/campaign/calendars", { query: { unit } });
      return keys.filter((key) => !key.revoked_at).map((key) => ({ ...key, time: key.made_at }));
    },
    /** @param {string} id */
    end: (id) => post("/campaign/calendars/{calendar_id}/revoke", { path: { calendar_id: id }, body: {} }),
  },
  mailing: {
    /** @param {string} unit */
    async read(unit) {
      const messages = await getAll("/mail/messages", { query: { unit, finished: false } });
      return messages.map((message) => ({ ...message, time: message.created_at }));
    },
    /** @param {string} id */
    end: (id) => post("/mail/messages/{message_id}/stop", { path: { message_id: id }, body: {} }),
  },
};

/**
 * Returns what these members have left in a unit and below. `failed` has the kinds whose service is down.
 * @param {string} unit
 * @param {string[]} memberIds
 */
export async function readLeftovers(unit, memberIds) {
  /** @type {{items: Leftover[], failed: Leftover["kind"][]}} */
  const result = { items: [], failed: [] };
  const kinds = /** @type {Leftover["kind"][]} */ (memberIds.length ? Object.keys(KINDS) : []);
  const lists = await Promise.all(kinds.map((kind) => KINDS[kind].read(unit).catch(() => null)));
  kinds.forEach((kind, index) => {
    if (!lists[index]) result.failed.push(kind);
    for (const { id, unit, creator, time } of lists[index] ?? []) {
      if (creator && memberIds.includes(creator)) result.items.push({ kind, id, unit, creator, time });
    }
  });
  return result;
}

/** @param {Leftover} leftover */
export const endLeftover = ({ kind, id }) => KINDS[kind].end(id);

/** @param {Leftover} leftover */
export const describeLeftover = ({ kind, unit, time }) =>
  t(`posts.left.${kind}`, { unit: unitName(unit), time: formatInstant(time) });

/** @param {Leftover["kind"][]} kinds */
export const unknownKinds = (kinds) =>
  kinds.map((kind) => html`<p class="ds-alert" data-color="warning">${t(`posts.left.${kind}_unknown`)}</p>`);

/** Names are read only of those who have left something. @param {string} unit */
async function readAbandoned(unit) {
  /** @param {boolean} open */
  const read = async (open) =>
    (await Promise.all([readHolders("own", { unit, open }), readHolders("children", { unit, open })])).flat();
  const [ended, held] = await Promise.all([read(false), read(true)]);
  const staying = new Set(held.filter((each) => MANAGERS.includes(each.role)).map((each) => each.member_id));
  const former = ended.map((each) => each.member_id).filter((id) => !staying.has(id));
  const { items, failed } = await readLeftovers(unit, former);
  const names = [...new Set(items.map((each) => each.creator))].map(async (member_id) => {
    const query = { unit, member_id, posts: true };
    const [holder] = /** @type {Holder[]} */ (await getAll("/membership/assignments", { query, purpose: PURPOSE }));
    return /** @type {const} */ ([member_id, holder ? nameOf(holder) : t("posts.hidden_name")]);
  });
  return { items, failed, names: new Map(await Promise.all(names)) };
}

/** @param {Leftover} leftover */
function askAndEnd(leftover) {
  const action = t("posts.left.end");
  const question = { title: describeLeftover(leftover), consequence: t(`posts.left.${leftover.kind}_ends`), action };
  return askAndAct(question, async () => {
    await endLeftover(leftover);
    return { done: t("posts.left.ended") };
  });
}

/** Starts to load what former officers have left, and returns the function that draws it. @param {string} unit */
export function abandonedCard(unit) {
  const abandoned = load(() => readAbandoned(unit));
  return () => {
    const { items = [], failed = [], names } = abandoned.value ?? {};
    if (!items.length && !failed.length) return nothing;
    const entries = items.map((leftover) => {
      const title = describeLeftover(leftover);
      return {
        title,
        about: t("posts.left.by", { name: names?.get(leftover.creator) ?? "" }),
        end: button(t("posts.left.end"), () => askAndEnd(leftover), { variant: "tertiary", about: title }),
      };
    });
    return card(
      { title: t("posts.left.title") },
      html`${unknownKinds(failed)}${items.length ? rows(entries) : nothing}`,
    );
  };
}
