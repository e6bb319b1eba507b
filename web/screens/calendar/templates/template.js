/**
 * `/activities/templates/{id}`: the page on which an officer reads one template, and can plan an activity from it.
 *
 * A template is a reusable description of an activity, such as a study evening. The page shows its material, which says
 * how to hold the activity, how much it has been used, and the reviews of the units that have tried it.
 *
 * The unit that owns the template also gets a menu, in which it can:
 *
 * - edit the template;
 * - share it (`shared_at`), so that all units can use it, and not only the units above and below the owner;
 * - let members host it (`members_may_host`), so that a member who is no officer can offer to arrange the activity;
 * - take it down, which overwrites unsuitable texts with "Removed".
 */

/** @import { Screen, Unit } from "../../../types.js" */
/** @import { ErrorFormatter } from "../../../ui/errors.js" */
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
  if (shared_at) {
    await unshare();
    return { successMessage: t("activities.template.unshared"), undo: share };
  }
  await share();
  return { successMessage: t("activities.template.shared"), undo: unshare };
}

/** @param {Template} template */
async function toggleHosting({ id, members_may_host: wasAllowed }) {
  const request = { path: { template_id: id }, body: { members_may_host: !wasAllowed } };
  await put("/campaign/templates/{template_id}/hosting", request);
  return { successMessage: t(wasAllowed ? "hosting.template.stopped" : "hosting.template.allowed") };
}

/**
 * Members can only host a local kind of activity that is open to the public. For any other, the request is "invalid".
 *
 * @type {ErrorFormatter}
 */
const formatHostingError = ({ code }) => (code === "invalid" ? t("hosting.template.invalid") : undefined);

/**
 * @param {Template} template
 * @param {Unit} owner
 */
function renderOwnerMenuItems(template, owner) {
  // All units lie below the party, so they can use its templates anyway.
  const canShare = owner.kind !== "party";
  const sharingLabel = t(template.shared_at ? "activities.template.unshare" : "activities.template.share");
  const hostingLabel = t(template.members_may_host ? "hosting.template.stop" : "hosting.template.allow");
  /**
   * Besides the whole template, these parts can be taken down on their own. Each has its key and its label.
   *
   * @type {[string, string][]}
   */
  const takedownParts = [["reviews", t("takedown.reviews")]];
  /** @param {{part: string}} body */
  const takeDown = (body) =>
    post("/campaign/templates/{template_id}/take-down", { path: { template_id: template.id }, body });
  return [
    button(t("activities.change"), () => changeTemplate(template), { icon: "pencil" }),
    canShare && button(sharingLabel, () => runMutation(() => toggleSharing(template))),
    button(hostingLabel, () => runMutation(() => toggleHosting(template), formatHostingError)),
    renderTakedownButton(t("takedown.template"), takedownParts, takeDown),
  ];
}

/**
 * @param {Template} template
 * @param {Unit} unit
 */
function buildHeading(template, unit) {
  const plan = () => planFromTemplate(unit, template);
  const isOwner = template.unit === unit.code;
  return {
    title: template.title,
    subtitle: unitName(template.unit),
    actions: button(t("activities.plan"), plan, { variant: "primary", icon: "plus" }),
    menuItems: isOwner ? renderOwnerMenuItems(template, unit) : [],
  };
}

/** @param {Template} template */
function renderMaterialCard(template) {
  const hostingTag = template.members_may_host ? tag(t("hosting.template.marked")) : null;
  return card({ title: t("activities.material"), actions: hostingTag }, renderMaterial(template));
}

/** @param {Template} template */
function renderUsageCard(template) {
  const figures = descriptionList(USAGE_COLUMNS.map(({ label, cell }) => [label, cell(template)]));
  return card(
    { title: t("usage.title") },
    html`${figures}
      <small class="soft">${t("usage.about")}</small>`,
  );
}

/** @param {Campaign["ReviewResponse"][]} reviews */
function renderReviewList(reviews) {
  if (!reviews.length) return emptyState(t("activities.template.no_reviews"));
  const rows = reviews.map((review) => ({
    title: unitName(review.unit),
    description: [formatDay(review.tried_on), review.text].filter(Boolean).join(" · "),
    trailing: tag(gradeOf(review)),
  }));
  return itemList(rows);
}

/** @type {Screen} */
export default function templateScreen({ path: { id = "" }, unit }) {
  const path = { template_id: id.toLowerCase() }; // The API writes UUIDs in lower case, but a typed URL may not.
  const templateResource = createResource(() => get("/campaign/templates/{template_id}", { path, query: {} }));
  const reviewsResource = createResource(() => getAll("/campaign/templates/{template_id}/reviews", { path }));
  const back = { label: t("activities.templates"), href: buildUrl("/activities/templates") };

  /** @param {Template} template */
  function renderReviewsCard(template) {
    const title = t("activities.template.reviews", { count: template.reviews });
    const reviewButton = button(t("activities.template.review"), () => reviewTemplate(template, unit.code));
    return card({ title, actions: reviewButton }, renderResource(reviewsResource, renderReviewList));
  }

  /** @param {Template} template */
  const renderCards = (template) => html`<div class="split">${renderMaterialCard(template)}
      <div class="stack">${renderUsageCard(template)}${renderReviewsCard(template)}</div></div>`;

  return () => {
    const template = templateResource.value;
    const heading = template ? buildHeading(template, unit) : { title: t("activities.template") };
    return page({ ...heading, back }, renderResource(templateResource, renderCards));
  };
}
