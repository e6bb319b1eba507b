/** Agreements on support: the open and the ended ones, and the form for a new one. */

/** @import { Session, Unit } from "../../../types.js" */
import { getAll, post } from "../../../api/client.js";
import { limits } from "../../../api/limits/membership.js";
import { addDays, formatDate, formatDay, today } from "../../../texts/formats.js";
import { openFormDialog } from "../../../ui/form.js";
import { html, nothing } from "../../../ui/html.js";
import { button, emptyState, tag } from "../../../ui/layout.js";
import { moreMenu } from "../../../ui/menus.js";
import { confirmAndMutate, runMutation } from "../../../ui/mutation.js";
import { createResource, renderResource } from "../../../ui/resource.js";
import { Table } from "../../../ui/table.js";
import { t } from "../texts/index.js";
import { renderFollowUpTag, unitUrl } from "./needs.js";

/** @typedef {Membership["ListedSupportAgreement"]} Agreement */

const FOLLOW_UP_DAYS = 30;

/**
 * @param {string} id
 * @param {string} day
 */
const endAgreement = (id, day) =>
  post("/membership/support-agreements/{agreement_id}/end", { path: { agreement_id: id }, body: { ended_on: day } });

/** @param {string} id */
const reopenAgreement = (id) =>
  post("/membership/support-agreements/{agreement_id}/reopen", { path: { agreement_id: id }, body: {} });

/** @param {string} id */
const voidAgreement = (id) =>
  post("/membership/support-agreements/{agreement_id}/void", { path: { agreement_id: id }, body: {} });

/** @param {Unit} unit */
export function addAgreement(unit) {
  const day = today();
  return openFormDialog({
    title: t("units.agree_with", { unit: unit.name }),
    limits: limits.SupportAgreementRequest,
    fields: (fields) => html`
      ${fields.textarea("text", t("units.what"), { rows: 4, hint: t("units.what_hint") })}
      ${fields.input("until", t("units.follow_up"), { type: "date", min: day, value: addDays(day, FOLLOW_UP_DAYS), errorMessage: t("units.until_invalid") })}`,
    save: async (values) => {
      const { id } = values;
      const body = { id, unit: unit.code, agreed_on: day, text: values.text("text"), until: values.text("until") };
      await post("/membership/support-agreements", { body });
      return { successMessage: t("units.agreed"), undo: () => voidAgreement(id) };
    },
  });
}

/**
 * Ends an open agreement, or reopens an ended one.
 * @param {Agreement} agreement
 */
const toggle = ({ id, ended_on }) =>
  runMutation(async () => {
    if (ended_on) {
      await reopenAgreement(id);
      return { successMessage: t("units.reopened"), undo: () => endAgreement(id, ended_on) };
    }
    await endAgreement(id, today());
    return { successMessage: t("units.ended"), undo: () => reopenAgreement(id) };
  });

/** @param {Agreement} agreement */
async function askAndDiscard({ id }) {
  const question = {
    title: t("units.discard_title"),
    message: t("units.discard_about"),
    confirmLabel: t("units.discard"),
  };
  await confirmAndMutate(question, async () => {
    await voidAgreement(id);
    return { successMessage: t("units.discarded") };
  });
}

/**
 * @param {Agreement} agreement
 * @param {Session} session
 */
function renderActions(agreement, session) {
  const ariaContext = agreement.text?.slice(0, 60) ?? formatDay(agreement.agreed_on);
  // An agreement can count towards a district's commitment (`counted_for`). The supported unit cannot then remove it.
  const canDiscard = !agreement.counted_for || agreement.unit !== session.unit.code;
  const discard = () => askAndDiscard(agreement);
  return html`
    ${
      agreement.ended_on
        ? button(t("units.reopen"), () => toggle(agreement), { variant: "tertiary", ariaContext })
        : button(t("units.end"), () => toggle(agreement), { icon: "check", ariaContext })
    }
    ${moreMenu([canDiscard && button(t("units.discard"), discard, { isDestructive: true })], ariaContext)}`;
}

/** @param {Agreement} agreement */
const renderState = ({ ended_on, until }) =>
  ended_on
    ? tag(html`<span class="nowrap">${t("units.ended_on", { day: formatDay(ended_on) })}</span>`, "success")
    : renderFollowUpTag(until, t("units.follow_up_on", { day: formatDate(until, { day: "numeric", month: "short" }) }));

/**
 * Orders the open ones first, by the day to follow them up.
 * @param {Agreement} agreement
 */
const sortKey = (agreement) => (agreement.ended_on ? Number.MAX_SAFE_INTEGER : Date.parse(agreement.until));

/**
 * Loads the agreements with a unit and the units below it, and returns the function that renders them.
 * @param {string} unit
 * @param {Session} session
 */
export function createAgreementList(unit, session) {
  const agreements = createResource(async () => {
    const all = await getAll("/membership/support-agreements", { query: { unit } });
    return all.sort((first, second) => sortKey(first) - sortKey(second));
  });
  /** @param {Agreement} agreement */
  const renderAgreementCell = (agreement) => html`
    ${agreement.unit === unit ? nothing : html`<a href=${unitUrl(agreement.unit)}>${agreement.unit_name}</a>`}
    <span class="prose">${agreement.text ?? "–"}</span>`;
  /** @type {Table<Agreement>} */
  const table = new Table({
    label: t("units.list.agreements"),
    key: (agreement) => agreement.id,
    empty: emptyState(t("units.no_agreements")),
    columns: [
      { label: t("units.agreement"), cell: renderAgreementCell },
      {
        label: t("units.agreed_on"),
        cell: (agreement) => html`<span class="nowrap">${formatDay(agreement.agreed_on)}</span>`,
        sortBy: (agreement) => agreement.agreed_on,
      },
      { label: t("units.state"), cell: renderState, sortBy: sortKey },
      { cell: (agreement) => renderActions(agreement, session) },
    ],
  });
  return () => renderResource(agreements, (all) => table.render(all));
}
