/** An elected representative's standing offer to lead activities, on certain topics or on any. */

/** @import { Card } from "./cards.js" */
import { get, getAll, put } from "../../api/client.js";
import { topicOptions } from "../../features/topics.js";
import { topicName } from "../../texts/names.js";
import { openDialog } from "../../ui/dialog.js";
import { Form } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { button } from "../../ui/layout.js";
import { runMutation } from "../../ui/mutation.js";
import { createResource, createStaticResource, renderResource } from "../../ui/resource.js";
import { t } from "./texts/index.js";

/**
 * With `earlier_topics`, the server applies only the difference, and keeps what has been ticked on another page.
 * @type {(is_offered: boolean, topics: string[], earlier_topics: string[]) => Promise<unknown>}
 */
const saveOffer = (is_offered, topics, earlier_topics) =>
  put("/campaign/me/leader-offer", { body: { is_offered, topics, earlier_topics } });

/** @param {Campaign["OwnOffer"]} stored */
function changeOffer(stored) {
  const topics = createStaticResource(async () => {
    const all = await getAll("/campaign/me/conversation-topics", {});
    const inUse = all.filter((topic) => !topic.alias_of && !topic.retired).map((topic) => topic.word);
    // A topic that the member has chosen stays among the choices, even if it has been retired since.
    return topicOptions([...new Set([...inUse, ...stored.topics])]);
  });
  const options = { values: stored.topics, isOptional: true, hint: t("leading.topics_hint") };
  const form = new Form({
    fields: (fields) =>
      html`<div class="many-choices">${fields.choices("topics", t("leading.topics"), topics.value ?? [], options)}</div>`,
    async change(values, first) {
      const chosen = values.all("topics");
      await saveOffer(true, chosen, first?.stored ?? stored.topics);
      const undo = () => saveOffer(stored.is_offered, stored.topics, chosen);
      return { successMessage: t("leading.offer_saved"), undo, stored: chosen };
    },
  });
  return openDialog(t("leading.offer"), (close) => renderResource(topics, () => form.render(close)));
}

/**
 * Only a member who holds a public office sees this.
 * @returns {Card}
 */
export function createLeaderOfferView() {
  const offer = createResource(() => get("/campaign/me/leader-offer", {}));
  /** @param {Campaign["OwnOffer"]} stored */
  const withdraw = (stored) =>
    runMutation(async () => {
      await saveOffer(false, [], stored.topics);
      return { successMessage: t("leading.offer_withdrawn"), undo: () => saveOffer(true, stored.topics, []) };
    });
  return () => {
    const stored = offer.value;
    if (!stored?.can_offer) return nothing;
    const topics = stored.topics.map(topicName).join(", ") || t("leaders.any_topic");
    return stored.is_offered
      ? html`<p>${t("leading.offered", { topics })}</p><div class="buttons">
          ${button(t("leading.change_topics"), () => changeOffer(stored))}
          ${button(t("leading.withdraw"), () => withdraw(stored), { variant: "tertiary" })}</div>`
      : html`<p>${t("leading.offer_about")}</p><div class="buttons">${button(t("leading.offer"), () => changeOffer(stored))}</div>`;
  };
}
