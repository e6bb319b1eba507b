/** The member's own proposals, with where they are and what was answered. */

import { get, getAll, post } from "../../api/client.js";
import { newId } from "../../api/requests.js";
import { openDialog } from "../../parts/dialog.js";
import { Form } from "../../parts/form.js";
import { html } from "../../parts/html.js";
import { button, card } from "../../parts/layout.js";
import { loadOnce, loadPages, part } from "../../parts/loading.js";
import { inputFields, inputList } from "../../subjects/consultations/views.js";
import { t } from "../../texts/app/index.js";

function propose() {
  const id = newId();
  const topics = loadOnce(() => getAll("/campaign/me/conversation-topics", {}));
  const form = new Form({
    submit: t("proposals.send"),
    fields: (fields) => html`${inputFields(fields, topics.value ?? [])}
      <p class="soft">${t("proposals.who_sees")} ${t("inputs.is_final")}</p>`,
    save: async (values) => {
      await post("/campaign/me/policy-inputs", {
        body: { id, topic: values.text("topic"), text: values.text("text") },
      });
      return { done: t("proposals.sent") };
    },
  });
  return openDialog(t("proposals.new"), (close) => part(topics, () => form.view(close)));
}

export function proposalsCard() {
  const proposals = loadPages((cursor) => get("/campaign/me/policy-inputs", { query: { cursor, limit: 10 } }));
  return () =>
    card(
      { title: t("proposals.title"), actions: button(t("proposals.new"), propose, { icon: "plus" }) },
      part(proposals, (list) =>
        list.items.length ? inputList(list) : html`<p class="soft">${t("proposals.none")}</p>`,
      ),
    );
}
