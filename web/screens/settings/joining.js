/** The settings for those who join by themselves: the fee, and whether a registrar approves. */

import { get, put } from "../../api/client.js";
import { publicPaths } from "../../texts/programme.js";
import { Form } from "../../ui/form.js";
import { html, keyed } from "../../ui/html.js";
import { card } from "../../ui/layout.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { t } from "./texts/index.js";

/** @param {Membership["JoiningRule"]} body */
const store = (body) => put("/membership/joining/rule", { body });

/** @param {Membership["JoiningRule"]} stored */
function ruleForm(stored) {
  const choices = /** @type {const} */ (["at_once", "approval"]).map((value) => ({
    value,
    label: t(`join.rule.${value}`),
    hint: t(`join.rule.${value}_hint`),
  }));
  return new Form({
    fields: (fields) => html`
      ${fields.textarea("fee_text", t("join.rule.fee"), { value: stored.fee_text, isOptional: true, maxLength: 300, rows: 2, hint: t("join.rule.fee_hint") })}
      ${fields.input("payment_url", t("join.rule.payment"), { value: stored.payment_url, isOptional: true, maxLength: 500, hint: t("join.rule.payment_hint"), errorMessage: t("join.rule.payment_invalid") })}
      ${fields.choices("rule", t("join.rule.question"), choices, { value: stored.needs_approval ? "approval" : "at_once" })}`,
    save: async (values) => {
      await store({
        needs_approval: values.text("rule") === "approval",
        fee_text: values.optional("fee_text"),
        payment_url: values.optional("payment_url"),
      });
      return { successMessage: t("settings.saved"), undo: () => store(stored) };
    },
  });
}

/** Starts to load the rule, and returns the function that renders its card. */
export function createJoiningCard() {
  const form = createResource(async () => ruleForm(await get("/membership/joining/rule", {})));
  return () =>
    card(
      { title: t("join.rule.title"), actions: html`<a href=${publicPaths.join}>${t("join.rule.open")}</a>` },
      renderResource(form, (current) => keyed(current, current.render())),
    );
}
