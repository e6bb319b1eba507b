/** The setting for whether a registrar approves those who join by themselves. */

import { get, put } from "../../api/client.js";
import { Form } from "../../parts/form.js";
import { html, keyed } from "../../parts/html.js";
import { card } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { t } from "../../texts/app/index.js";
import { addresses } from "../../texts/programme.js";

/** @param {boolean} needs_approval */
const store = (needs_approval) => put("/membership/joining/rule", { body: { needs_approval } });

/** @param {Membership["JoiningRule"]} stored */
function ruleForm(stored) {
  const choices = /** @type {const} */ (["at_once", "approval"]).map((value) => ({
    value,
    label: t(`join.rule.${value}`),
    hint: t(`join.rule.${value}_hint`),
  }));
  return new Form({
    fields: (fields) =>
      fields.choices("rule", t("join.rule.question"), choices, {
        value: stored.needs_approval ? "approval" : "at_once",
      }),
    save: async (values) => {
      await store(values.text("rule") === "approval");
      return { done: t("settings.saved"), undo: () => store(stored.needs_approval) };
    },
  });
}

/** Starts to load the rule, and returns the function that draws its card. */
export function joiningCard() {
  const form = load(async () => ruleForm(await get("/membership/joining/rule", {})));
  return () =>
    card(
      { title: t("join.rule.title"), actions: html`<a href=${addresses.join}>${t("join.rule.open")}</a>` },
      part(form, (current) => keyed(current, current.view())),
    );
}
