/** The member's own proposals and those that their units show, with the answers. */

import { get, getAll, post, put } from "../../api/client.js";
import { newId } from "../../api/requests.js";
import { openDialog } from "../../parts/dialog.js";
import { Form } from "../../parts/form.js";
import { html, nothing } from "../../parts/html.js";
import { button, card } from "../../parts/layout.js";
import { loadOnce, loadPages, part } from "../../parts/loading.js";
import { act, askAndAct } from "../../parts/notice.js";
import { currentNoticeVersion, shownNotice } from "../../parts/privacy_notice.js";
import { audienceOf, inputFields, inputList } from "../../subjects/consultations/views.js";
import { t } from "../../texts/app/index.js";
import { formatDay } from "../../texts/formats.js";

function propose() {
  const id = newId();
  const privacy = shownNotice();
  const topics = loadOnce(() => getAll("/campaign/me/conversation-topics", {}));
  const form = new Form({
    submit: t("proposals.send"),
    fields: (fields) => html`${inputFields(fields, topics.value ?? [])}
      ${fields.checkbox("may_show", t("proposals.may_show"), { hint: t("proposals.may_show_hint") })}
      <p class="soft">${t("proposals.who_sees")} ${t("inputs.is_final")}</p>${privacy.link()}`,
    save: async (values) => {
      const consent = { may_show: values.isTicked("may_show"), notice_version: privacy.version() };
      await post("/campaign/me/policy-inputs", {
        body: { id, topic: values.text("topic"), text: values.text("text"), ...consent },
      });
      return { done: t("proposals.sent") };
    },
  });
  return openDialog(t("proposals.new"), (close) => part(topics, () => form.view(close)));
}

/** @param {Campaign["PolicyInputResponse"]} proposal */
function ownExtras(proposal) {
  const { id, text, may_show, shown_to, supporters, received_at } = proposal;
  const save = async (/** @type {boolean} */ may_show) => {
    const body = { may_show, notice_version: may_show ? await currentNoticeVersion() : null };
    return put("/campaign/me/policy-inputs/{input_id}/consent", { path: { input_id: id }, body });
  };
  const action = t(may_show ? "proposals.withdraw" : "proposals.consent");
  const isFinal = Boolean(shown_to || supporters);
  async function toggle() {
    await save(!may_show);
    const done = t(may_show ? "proposals.withdrawn" : "proposals.consented");
    return isFinal ? { done, rowId: id } : { done, rowId: id, undo: () => save(may_show) };
  }
  const question = { title: `${action}?`, consequence: t("proposals.withdraw_about"), action };
  const change = () => (isFinal ? askAndAct(question, toggle) : act(toggle));
  return {
    about: [formatDay(received_at), may_show && (audienceOf(proposal) ?? t("proposals.not_shown_yet"))],
    buttons: button(action, change, { variant: "tertiary", about: text.slice(0, 60) }),
  };
}

/** @param {Campaign["PublishedProposal"]} proposal */
function shownExtras({ id, text, supporters, is_supported }) {
  const save = (/** @type {boolean} */ is_supported) =>
    put("/campaign/me/published-proposals/{input_id}/support", { path: { input_id: id }, body: { is_supported } });
  const toggle = () =>
    act(
      async () => {
        await save(!is_supported);
        const done = t(is_supported ? "proposals.support_taken_back" : "proposals.supported");
        return { done, rowId: id, undo: () => save(is_supported) };
      },
      ({ code }) => (code === "not_found" ? t("inputs.hidden") : undefined),
    );
  const about = text.slice(0, 60);
  return {
    about: [t("inputs.supporters", { count: supporters }), is_supported && t("proposals.you_support")],
    buttons: is_supported
      ? button(t("proposals.take_back_support"), toggle, { about, variant: "tertiary" })
      : button(t("proposals.support"), toggle, { about }),
  };
}

export function shownProposalsCard() {
  const proposals = loadPages((cursor) => get("/campaign/me/published-proposals", { query: { cursor, limit: 3 } }));
  return () =>
    part(proposals, (list) =>
      list.items.length
        ? card(
            { title: t("proposals.shown") },
            html`<p class="soft">${t("proposals.shown_about")}</p>${inputList(list, shownExtras)}`,
          )
        : nothing,
    );
}

export function proposalsCard() {
  const proposals = loadPages((cursor) => get("/campaign/me/policy-inputs", { query: { cursor, limit: 10 } }));
  return () =>
    card(
      { title: t("proposals.title"), actions: button(t("proposals.new"), propose, { icon: "plus" }) },
      part(proposals, (list) =>
        list.items.length ? inputList(list, ownExtras) : html`<p class="soft">${t("proposals.none")}</p>`,
      ),
    );
}
