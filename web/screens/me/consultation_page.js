/** One consultation for a member who is signed in: the ballot while it is open, and then the result. */

/** @import { Screen } from "../../types.js" */
import { get, getAll } from "../../api/client.js";
import { button, deadEnd, page } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { answeringOf } from "./questions.js";
import { t } from "./texts/index.js";

/** @type {Screen} */
export default function consultation({ path: { id } }) {
  const questions = load(() => get("/campaign/me/consultations", {}));
  const proposals = load(() => getAll("/campaign/me/proposals", {}));
  const content = () =>
    part(questions, ({ items }) => {
      const question = items.find((candidate) => candidate.id === id);
      if (!question) return deadEnd(t("questions.gone"), t("questions.gone_about"), button(t("me.say"), "/me/say"));
      const ownIds = proposals.value?.map((proposal) => proposal.statement_id);
      return answeringOf(question.id).page(question, ownIds);
    });
  return () => (questions.value ? content() : page({ title: t("consultations.title") }, content()));
}
