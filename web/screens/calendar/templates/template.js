/** One template: its material, and what the units that tried it say. */

/** @import { Screen, Unit } from "../../../types.js" */
/** @import { Template } from "./material.js" */
import { get, getAll, post, put } from "../../../api/client.js";
import { planFromTemplate } from "../../../features/activities/activity_form.js";
import { gradeOf } from "../../../features/activities/details.js";
import { renderMaterial } from "../../../features/activities/material.js";
import { USAGE_COLUMNS } from "../../../features/activities/template_usage.js";
import { renderTakedownButton } from "../../../features/takedown.js";
import { formatDay } from "../../../texts/formats.js";
import { html } from "../../../ui/html.js";
import { button, card, descriptionList, emptyState, itemList, page, tag } from "../../../ui/layout.js";
import { runMutation } from "../../../ui/mutation.js";
import { createResource, renderResource } from "../../../ui/resource.js";
import { unitName } from "../../../ui/unit_name.js";
import { buildUrl } from "../../../ui/url.js";
import { t } from "../texts/index.js";
import { changeTemplate, reviewTemplate } from "./material.js";

/** @param {Template} template */
async function toggleSharing({ id, shared_at }) {
  const request = { path: { template_id: id }, body: {} };
  const share = () => post("/campaign/templates/{template_id}/share", request);
  const unshare = () => post("/campaign/templates/{template_id}/unshare", request);
  await (shared_at ? unshare() : share());
  return {
    successMessage: t(shared_at ? "activities.template.unshared" : "activities.template.shared"),
    undo: shared_at ? share : unshare,
  };
}

/** @param {Template} template */
function renderHostingButton({ id, members_may_host: wasAllowed }) {
  const toggle = async () => {
    const request = { path: { template_id: id }, body: { members_may_host: !wasAllowed } };
    await put("/campaign/templates/{template_id}/hosting", request);
    return { successMessage: t(wasAllowed ? "hosting.template.stopped" : "hosting.template.allowed") };
  };
  return button(t(wasAllowed ? "hosting.template.stop" : "hosting.template.allow"), () =>
    runMutation(toggle, ({ code }) => (code === "invalid" ? t("hosting.template.invalid") : undefined)),
  );
}

/**
 * @param {Template} template
 * @param {Unit} unit
 */
function actionsOf(template, unit) {
  const sharing = t(template.shared_at ? "activities.template.unshare" : "activities.template.share");
  // All units see the party's templates anyway.
  const canShare = unit.kind !== "party";
  const own = [
    button(t("activities.change"), () => changeTemplate(template), { icon: "pencil" }),
    canShare && button(sharing, () => runMutation(() => toggleSharing(template))),
    renderHostingButton(template),
    renderTakedownButton(t("takedown.template"), [["reviews", t("takedown.reviews")]], (body) =>
      post("/campaign/templates/{template_id}/take-down", { path: { template_id: template.id }, body }),
    ),
  ];
  const actions = button(t("activities.plan"), () => planFromTemplate(unit, template), {
    variant: "primary",
    icon: "plus",
  });
  return { actions, menuItems: template.unit === unit.code ? own : [] };
}

/** @param {Campaign["ReviewResponse"][]} reviews */
function renderReviewList(reviews) {
  if (!reviews.length) return emptyState(t("activities.template.no_reviews"));
  return itemList(
    reviews.map((review) => ({
      title: unitName(review.unit),
      description: [formatDay(review.tried_on), review.text].filter(Boolean).join(" · "),
      trailing: tag(gradeOf(review)),
    })),
  );
}

/** @param {Template} template */
const renderUsageCard = (template) =>
  card(
    { title: t("usage.title") },
    html`${descriptionList(USAGE_COLUMNS.map(({ label, cell }) => [label, cell(template)]))}
      <small class="soft">${t("usage.about")}</small>`,
  );

/** @type {Screen} */
export default function templateScreen({ path: { id = "" }, unit }) {
  const path = { template_id: id.toLowerCase() };
  const template = createResource(() => get("/campaign/templates/{template_id}", { path, query: {} }));
  const reviews = createResource(() => getAll("/campaign/templates/{template_id}/reviews", { path }));
  const back = { label: t("activities.templates"), href: buildUrl("/activities/templates") };
  /** @param {Template} loaded */
  const renderCards = (loaded) => {
    const title = t("activities.template.reviews", { count: loaded.reviews });
    const actions = button(t("activities.template.review"), () => reviewTemplate(loaded, unit.code));
    const mark = loaded.members_may_host ? tag(t("hosting.template.marked")) : null;
    return html`<div class="split">${card({ title: t("activities.material"), actions: mark }, renderMaterial(loaded))}
      <div class="stack">${renderUsageCard(loaded)}${card({ title, actions }, renderResource(reviews, renderReviewList))}</div></div>`;
  };
  return () => {
    const { value } = template;
    const heading = value && { title: value.title, subtitle: unitName(value.unit), ...actionsOf(value, unit) };
    return page({ title: t("activities.template"), ...heading, back }, renderResource(template, renderCards));
  };
}
