/** The form for a new proposal, from a member or from a meeting. */

/** @import { Content } from "../../types.js" */
import { getAll } from "../../api/client.js";
import { limits } from "../../api/limits/campaign.js";
import { t } from "../../texts/app/index.js";
import { openDialog } from "../../ui/dialog.js";
import { Form } from "../../ui/form.js";
import { html } from "../../ui/html.js";
import { button, card } from "../../ui/layout.js";
import { createStaticResource, renderResource } from "../../ui/resource.js";
import { topicOptions } from "../topics.js";

/** @typedef {(body: {retry_id: string, topic: string, text: string}) => Promise<unknown>} Send */

/**
 * @param {Send} send
 * @param {{about: Content, successMessage: string}} texts `about` says who will read the proposal.
 */
export function propose(send, { about, successMessage }) {
  const topics = createStaticResource(() => getAll("/campaign/me/conversation-topics", {}));
  const text = { hint: t("proposals.text_hint") };
  const form = new Form({
    submitLabel: t("proposals.send"),
    limits: limits.ProposalRequest,
    fields: (fields) => {
      const words = (topics.value ?? []).filter((topic) => !topic.alias_of && !topic.retired).map(({ word }) => word);
      return html`${fields.textarea("text", t("proposals.text"), text)}
        ${fields.select("topic", t("proposals.topic"), [{ value: "", label: "–" }, ...topicOptions(words)])}
        <p class="soft">${about}</p>`;
    },
    save: async (values) => {
      await send({ retry_id: values.randomId, topic: values.text("topic"), text: values.text("text") });
      return { successMessage };
    },
  });
  return openDialog(t("proposals.new"), (close) => renderResource(topics, () => form.render(close)));
}

/**
 * For the page of a meeting that has begun, as its leader or an officer sees it.
 * @param {Send} send
 */
export function renderProposalFormCard(send) {
  const texts = { about: t("proposals.meeting.who_sees"), successMessage: t("proposals.meeting.sent") };
  return card(
    { title: t("proposals.meeting.title") },
    html`<p class="soft">${t("proposals.meeting.about")}</p>
      <div class="buttons">${button(t("proposals.meeting.add"), () => propose(send, texts), { icon: "plus" })}</div>`,
  );
}
