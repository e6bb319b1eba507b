/** One template: its material, and what the units that tried it say. */

/** @import { Screen, Unit } from "../../../types.js" */
/** @import { Template } from "./material.js" */
import { get, getAll, post, put } from "../../../api/client.js";
import { addressOf } from "../../../parts/address.js";
import { html } from "../../../parts/html.js";
import { button, card, empty, facts, page, rows, tag } from "../../../parts/layout.js";
import { load, part } from "../../../parts/loading.js";
import { act } from "../../../parts/notice.js";
import { unitName } from "../../../parts/unit_name.js";
import { planFromTemplate } from "../../../subjects/activities/activity_form.js";
import { gradeOf } from "../../../subjects/activities/details.js";
import { materialOf } from "../../../subjects/activities/material.js";
import { USAGE_COLUMNS } from "../../../subjects/activities/template_usage.js";
import { takedownButton } from "../../../subjects/takedown.js";
import { formatDay } from "../../../texts/formats.js";
import { t } from "../texts/index.js";
import { changeTemplate, reviewTemplate } from "./material.js";

/** @param {Template} template */
async function toggleSharing({ id, shared_at }) {
  const request = { path: { template_id: id }, body: {} };
  const share = () => post("/campaign/templates/{template_id}/share", request);
  const unshare = () => post("/campaign/templates/{template_id}/unshare", request);
  await (shared_at ? unshare() : share());
  return {
    done: t(shared_at ? "activities.template.unshared" : "activities.template.shared"),
    undo: shared_at ? share : unshare,
  };
}

/** @param {Template} template */
function hostingButton({ id, members_may_host: wasAllowed }) {
  const toggle = async () => {
    const request = { path: { template_id: id }, body: { members_may_host: !wasAllowed } };
    await put("/campaign/templates/{template_id}/hosting", request);
    return { done: t(wasAllowed ? "hosting.template.stopped" : "hosting.template.allowed") };
  };
  return button(t(wasAllowed ? "hosting.template.stop" : "hosting.template.allow"), () =>
    act(toggle, ({ code }) => (code === "invalid" ? t("hosting.template.invalid") : undefined)),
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
    canShare && button(sharing, () => act(() => toggleSharing(template))),
    hostingButton(template),
    takedownButton(t("takedown.template"), [["reviews", t("takedown.reviews")]], (body) =>
      post("/campaign/templates/{template_id}/take-down", { path: { template_id: template.id }, body }),
    ),
  ];
  const actions = button(t("activities.plan"), () => planFromTemplate(unit, template), {
    variant: "primary",
    icon: "plus",
  });
  return { actions, more: template.unit === unit.code ? own : [] };
}

/** @param {Campaign["ReviewResponse"][]} reviews */
function reviewList(reviews) {
  if (!reviews.length) return empty(t("activities.template.no_reviews"));
  return rows(
    reviews.map((review) => ({
      title: unitName(review.unit),
      about: [formatDay(review.tried_on), review.text].filter(Boolean).join(" · "),
      end: tag(gradeOf(review)),
    })),
  );
}

/** @param {Template} template */
const usageCard = (template) =>
  card(
    { title: t("usage.title") },
    html`${facts(USAGE_COLUMNS.map(({ label, cell }) => [label, cell(template)]))}
      <small class="soft">${t("usage.about")}</small>`,
  );

/** @type {Screen} */
export default function templateScreen({ path: { id = "" }, unit }) {
  const path = { template_id: id.toLowerCase() };
  const template = load(() => get("/campaign/templates/{template_id}", { path, query: {} }));
  const reviews = load(() => getAll("/campaign/templates/{template_id}/reviews", { path }));
  const back = { label: t("activities.templates"), address: addressOf("/activities/templates") };
  /** @param {Template} loaded */
  const cards = (loaded) => {
    const title = t("activities.template.reviews", { count: loaded.reviews });
    const actions = button(t("activities.template.review"), () => reviewTemplate(loaded, unit.code));
    const mark = loaded.members_may_host ? tag(t("hosting.template.marked")) : null;
    return html`<div class="split">${card({ title: t("activities.material"), actions: mark }, materialOf(loaded))}
      <div class="stack">${usageCard(loaded)}${card({ title, actions }, part(reviews, reviewList))}</div></div>`;
  };
  return () => {
    const { value } = template;
    const heading = value && { title: value.title, subtitle: unitName(value.unit), ...actionsOf(value, unit) };
    return page({ title: t("activities.template"), ...heading, back }, part(template, cards));
  };
}
