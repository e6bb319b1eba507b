/** `/guides`: what each role, task and campaign method involves. Head office writes them. */

/** @import { Context, Screen } from "../../types.js" */
import { getAll, patch } from "../../api/client.js";
import { limits } from "../../api/limits/campaign.js";
import { PARTY } from "../../api/session.js";
import { compareTexts, formatDay } from "../../texts/formats.js";
import { translate } from "../../texts/language.js";
import { byLanguage, inLanguage } from "../../texts/names.js";
import { programme } from "../../texts/programme.js";
import { ROLES, responsibilitiesOf } from "../../texts/roles.js";
import { article } from "../../ui/article.js";
import { openFormDialog } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, itemList, page, tag } from "../../ui/layout.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { buildUrl } from "../../ui/url.js";
import { t } from "./texts/index.js";

/** @typedef {Campaign["GuideResponse"]} Guide */

const METHODS = ["door_knocking", "listen", "petition", "social_media", "mobilise"];

/** @param {Guide} guide */
const titleOf = (guide) => translate(guide.title);

/** @param {Guide} guide */
function changeGuide({ word, title, text }) {
  /** @param {Record<"title" | "text", Partial<Record<string, string>>>} body */
  const store = (body) =>
    patch("/campaign/guides/{word}", { path: { word }, body: /** @type {Campaign["GuideRequest"]} */ (body) });
  const titleOptions = limits.GuideRequest.title.items;
  const textOptions = { ...limits.GuideRequest.text.items, rows: 9, hint: t("formatting.article") };
  return openFormDialog({
    title: t("guides.change"),
    isWide: true,
    fields: (fields) => html`
      <p class="soft">${t("guides.change_about")}</p>
      ${programme.languages.map(
        (code) => html`
          ${fields.input(`title.${code}`, inLanguage(t("guides.heading"), code), { ...titleOptions, value: title[code] })}
          ${fields.textarea(`text.${code}`, inLanguage(t("guides.text"), code), { ...textOptions, value: text[code] })}`,
      )}`,
    async change(values) {
      const titles = values.diff((from) => byLanguage((code) => from.text(`title.${code}`)));
      const texts = values.diff((from) => byLanguage((code) => from.text(`text.${code}`)));
      await store({ title: titles.changes, text: texts.changes });
      return { successMessage: t("guides.saved"), undo: () => store({ title: titles.earlier, text: texts.earlier }) };
    },
  });
}

/**
 * @param {Context} context
 * @param {Guide} guide
 */
function renderGuidePage({ session }, guide) {
  const canChange = session.unit.code === PARTY && session.scopes.includes("campaign:write");
  return page(
    {
      title: titleOf(guide),
      subtitle: guide.changed_at ? t("guides.changed_on", { day: formatDay(guide.changed_at) }) : "",
      back: { label: t("guides.title"), href: buildUrl("/guides") },
      actions: canChange && button(t("guides.change"), () => changeGuide(guide), { icon: "pencil" }),
    },
    html`<div class="reading anywhere">${card({}, article(translate(guide.text)))}</div>`,
  );
}

/**
 * The guides of the user's own roles come first.
 * @param {Context} context
 * @param {Guide[]} guides
 */
function renderGuideLists({ session }, guides) {
  const isOwn = (/** @type {Guide} */ guide) => session.roles.some((role) => role.role === guide.word);
  const sorted = [...guides].sort(
    (a, b) => Number(isOwn(b)) - Number(isOwn(a)) || compareTexts(titleOf(a), titleOf(b)),
  );
  /** @param {Guide} guide */
  const guideEntry = (guide) => ({
    title: html`<a href=${buildUrl("/guides", { guide: guide.word })}>${titleOf(guide)}</a>`,
    trailing: isOwn(guide) && tag(t("guides.own"), "info"),
  });
  const methods = sorted.filter(({ word }) => METHODS.includes(word));
  const roles = sorted.filter((guide) => !methods.includes(guide));
  return html`<div class="split">
    ${roles.length ? card({ title: t("guides.roles", { count: roles.length }) }, itemList(roles.map(guideEntry))) : nothing}
    ${methods.length ? card({ title: t("guides.methods", { count: methods.length }) }, itemList(methods.map(guideEntry))) : nothing}</div>`;
}

/**
 * Returns the key of the guide that a link asks for. A link can name a responsibility, which has no guide of its own.
 * It then gets the guide of the most specialised role with that responsibility.
 * @param {string} name A responsibility, or a guide's key.
 */
function guideFor(name) {
  const responsibleRoles = ROLES.filter((role) => programme.roles[role]?.responsibilities.includes(name));
  const [mostSpecialised] = responsibleRoles.sort(
    (a, b) => responsibilitiesOf(a).length - responsibilitiesOf(b).length,
  );
  return mostSpecialised ?? name;
}

/** @type {Screen} */
export default function guidesScreen(context) {
  const guides = createResource(() => getAll("/campaign/guides", {}));
  const requestedKey = guideFor(context.query.get("guide") ?? "");
  return () => {
    const chosen = guides.value?.find(({ word }) => word === requestedKey);
    if (chosen) return renderGuidePage(context, chosen);
    const lists = renderResource(guides, (all) => renderGuideLists(context, all));
    return page({ title: t("guides.title"), subtitle: t("guides.about") }, lists);
  };
}
