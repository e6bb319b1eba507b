/** One consultation for a member who is signed in: the ballot while it is open, and then the result. */

/** @import { Screen } from "../../types.js" */
import { get, getAll } from "../../api/client.js";
import { button, messagePage, page } from "../../ui/layout.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { answeringOf } from "./questions.js";
import { t } from "./texts/index.js";

/** @type {Screen} */
export default function consultation({ path: { id } }) {
  const questions = createResource(() => get("/campaign/me/consultations", {}));
  const proposals = createResource(() => getAll("/campaign/me/proposals", {}));
  const renderContent = () =>
    renderResource(questions, ({ items }) => {
      const question = items.find((candidate) => candidate.id === id);
      if (!question) return messagePage(t("questions.gone"), t("questions.gone_about"), button(t("me.say"), "/me/say"));
      const ownIds = proposals.value?.map((proposal) => proposal.statement_id);
      return answeringOf(question.id).page(question, ownIds);
    });
  return () => (questions.value ? renderContent() : page({ title: t("consultations.title") }, renderContent()));
}
