/** The settings for those who join by themselves: the fee, and whether a registrar approves. */

/** @import { Fields, Values } from "../../ui/fields.js" */
import { get, patch } from "../../api/client.js";
import { limits } from "../../api/limits/membership.js";
import { publicPaths } from "../../texts/programme.js";
import { Form } from "../../ui/form.js";
import { html } from "../../ui/html.js";
import { card } from "../../ui/layout.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { t } from "./texts/index.js";

/** @param {Membership["JoiningRulePatch"]} body */
const store = (body) => patch("/membership/joining/rule", { body });

/** @param {Values} values */
const ruleOf = (values) => ({
  needs_approval: values.text("rule") === "approval",
  fee_text: values.optional("fee_text"),
  payment_url: values.optional("payment_url"),
});

/** @type {(fields: Fields, stored: Membership["JoiningRule"]) => unknown} */
function renderFields(fields, stored) {
  const choices = /** @type {const} */ (["at_once", "approval"]).map((value) => ({
    value,
    label: t(`join.rule.${value}`),
    hint: t(`join.rule.${value}_hint`),
  }));
  return html`
    ${fields.textarea("fee_text", t("join.rule.fee"), { value: stored.fee_text, isOptional: true, rows: 2, hint: t("join.rule.fee_hint") })}
    ${fields.input("payment_url", t("join.rule.payment"), { value: stored.payment_url, isOptional: true, hint: t("join.rule.payment_hint"), errorMessage: t("join.rule.payment_invalid") })}
    ${fields.choices("rule", t("join.rule.question"), choices, { value: stored.needs_approval ? "approval" : "at_once" })}`;
}

/** Starts to load the rule, and returns the function that renders its card. */
export function createJoiningCard() {
  const rule = createResource(() => get("/membership/joining/rule", {}));
  const form = new Form({
    limits: limits.JoiningRulePatch,
    fields: (fields) => rule.value && renderFields(fields, rule.value),
    change: async (values) => {
      const { changes, earlier } = values.diff(ruleOf);
      await store(changes);
      return { successMessage: t("settings.saved"), undo: () => store(earlier) };
    },
  });
  return () =>
    card(
      { title: t("join.rule.title"), actions: html`<a href=${publicPaths.join}>${t("join.rule.open")}</a>` },
      renderResource(rule, () => form.render()),
    );
}
