/** One consultation: its turnout while it is open, and then its result. */

/** @import { Content, Screen, Unit } from "../../types.js" */
import { download, get, post } from "../../api/client.js";
import { ApiError } from "../../api/requests.js";
import { getUnit } from "../../api/session.js";
import { addressOf } from "../../parts/address.js";
import { openForm } from "../../parts/form.js";
import { html, nothing } from "../../parts/html.js";
import { bar, button, card, facts, page } from "../../parts/layout.js";
import { load, part, reloadAll } from "../../parts/loading.js";
import { act, askAndAct } from "../../parts/notice.js";
import { Table } from "../../parts/table.js";
import { formatMoment, nameOfUnit, resultBars } from "../../subjects/consultations/views.js";
import { t } from "../../texts/app/index.js";
import { compareTexts, formatNumber, formatShare } from "../../texts/formats.js";
import { statusTag } from "./status.js";

/** @typedef {Awaited<ReturnType<typeof readConsultation>>} Consultation */
/** @typedef {Consultation["children"][number]} Child */

const REFRESH_MS = 20_000;

/**
 * Returns the consultation, with the results of the lower of two units: the one that asks, and the chosen one.
 * @param {string} id
 * @param {Unit} chosen
 * @param {Unit} top The highest unit that the session reaches.
 */
async function readConsultation(id, chosen, top) {
  const path = { consultation_id: id };
  const consultation = await get("/campaign/consultations/{consultation_id}", { path });
  const asker = await getUnit(consultation.unit);
  const unit = asker.ancestors.includes(chosen.code) ? asker.code : chosen.code;
  const [results, counts, below] = await Promise.all([
    get("/campaign/consultations/{consultation_id}/results", { path, query: { unit } }),
    get("/membership/member-list/counts", { query: { unit } }).catch(() => null),
    get("/metrics/member-counts", { query: { unit } }).catch(() => null),
  ]);
  const isOwn = [asker.code, ...asker.ancestors].includes(top.code);
  const members = new Map(below?.children.map((child) => [child.unit, child.members]));
  const children = results.children.map((child) => {
    const count = members.get(child.unit);
    return { ...child, turnout: count ? Math.min((child.answers ?? 0) / count, 1) : null };
  });
  const askerName = nameOfUnit(asker.code, asker.name);
  return { ...consultation, askerName, results, children, members: counts?.all, isOwn };
}

/** The invitation has the consultation's id, so it is sent once. @param {string} id */
const wasMailed = (id) =>
  get("/mail/messages/{message_id}", { path: { message_id: id } }).then(
    () => true,
    (error) => (error instanceof ApiError ? error.code !== "not_found" : Promise.reject(error)),
  );

/** @param {Consultation} consultation */
function mail({ id, unit, askerName }) {
  const title = t("consultations.mail");
  const consequence = t("consultations.mail_about", { unit: askerName });
  return askAndAct({ title, consequence, action: title, isDestructive: false }, async () => {
    await post("/mail/invitations", { body: { id, unit, kind: "consultation", about_id: id } });
    return { done: t("invite.done") };
  });
}

/** @param {Consultation} consultation */
const withdraw = ({ id }) =>
  openForm({
    title: t("consultations.withdraw"),
    submit: t("consultations.withdraw"),
    fields: (fields) => html`<p>${t("consultations.withdraw_about")}</p>
      ${fields.input("reason", t("consultations.reason"), { maxLength: 200, invalid: t("consultations.impersonal") })}`,
    save: async (values) => {
      const body = { reason: values.text("reason") };
      await post("/campaign/consultations/{consultation_id}/withdraw", { path: { consultation_id: id }, body });
      return { done: t("consultations.withdrawn") };
    },
  });

/** @param {Consultation} consultation */
function closeEarly({ id, closes_at }) {
  const title = t("consultations.close");
  const consequence = t("consultations.close_about", { day: formatMoment(closes_at) });
  return askAndAct({ title, consequence, action: title }, async () => {
    await post("/campaign/consultations/{consultation_id}/close", { path: { consultation_id: id }, body: {} });
    return { done: t("consultations.closed") };
  });
}

/** @param {Consultation} consultation */
const isRunning = ({ status }) => status === "open" || status === "planned";

/** @type {(consultation: Consultation, isMailed: boolean | undefined) => {actions?: Content, more?: Content[]}} */
function actionsOf(consultation, isMailed) {
  const { id, status, isOwn, results } = consultation;
  if (status === "closed") {
    const options = { path: { consultation_id: id }, query: { unit: results.unit } };
    const save = () =>
      download("/campaign/consultations/{consultation_id}/results.xlsx", options, t("consultations.file"));
    return { actions: button(t("consultations.download"), () => act(save), { icon: "download" }) };
  }
  if (!isOwn || !isRunning(consultation)) return {};
  const send = button(t("consultations.mail"), () => mail(consultation), { variant: "primary", icon: "mail" });
  return {
    actions: isMailed ? button(t("consultations.see_mail"), addressOf(`/mailings/${id}`)) : isMailed === false && send,
    more: [
      status === "open" && button(t("consultations.close"), () => closeEarly(consultation)),
      button(t("consultations.withdraw"), () => withdraw(consultation), { isDestructive: true }),
    ],
  };
}

/** @param {Consultation} consultation */
function turnoutCard(consultation) {
  const { members, results, status, askerName, opens_at, closes_at } = consultation;
  const count = results.answers ?? 0;
  const share = members
    ? html`${bar(count / members)}
      <p class="soft">${t("consultations.share", { share: formatShare(Math.min(count / members, 1)), count: members })}</p>`
    : nothing;
  return card(
    {
      title: t("consultations.turnout", { unit: nameOfUnit(results.unit, results.name) }),
      actions: statusTag(consultation),
    },
    html`<p class="turnout"><b>${formatNumber(count)}</b> ${t("consultations.have_answered")}</p>${share}
      ${facts([
        [t("consultations.asked_by"), askerName],
        [t("consultations.opens"), status === "planned" ? formatMoment(opens_at) : null],
        [t("consultations.last_day"), formatMoment(closes_at)],
      ])}`,
  );
}

/** @param {Consultation} consultation */
function resultCard({ status, options, results, withdrawal_reason }) {
  const title = t("answer.results");
  if (status === "withdrawn")
    return card({ title }, html`<p>${t("answer.withdrawn", { reason: withdrawal_reason ?? "" })}</p>`);
  if (status === "closed" && results.is_final)
    return card({ title }, resultBars(options, results.counts, results.answers));
  return card(
    { title },
    html`<p class="soft">${t(status === "closed" ? "answer.results_soon" : "consultations.secret")}</p>
      ${resultBars(options, [], null)}`,
  );
}

/** @param {number | null} share */
const shareOrDash = (share) => (share === null ? "–" : formatShare(share));

/** @param {Consultation} consultation */
function unitTable({ options, results }) {
  /** @type {import("../../parts/table.js").Column<Child>[]} */
  const counts = options.map((label, index) => {
    const shareOf = (/** @type {Child} */ { counts: all, answers }) =>
      typeof all[index] === "number" && answers ? all[index] / answers : null;
    return { label, cell: (unit) => shareOrDash(shareOf(unit)), sortBy: shareOf, isNumber: true };
  });
  return new Table({
    label: t("consultations.by_unit"),
    key: (unit) => unit.unit,
    empty: nothing,
    columns: [
      { label: t("roles.unit"), cell: (unit) => unit.name, sortBy: (unit) => unit.name },
      {
        label: t("consultations.answers"),
        cell: (unit) => formatNumber(unit.answers ?? 0),
        sortBy: (unit) => unit.answers,
        isNumber: true,
      },
      {
        label: t("consultations.turnout_share"),
        cell: (unit) => shareOrDash(unit.turnout),
        sortBy: (unit) => unit.turnout,
        isNumber: true,
      },
      ...(results.is_final ? counts : []),
    ],
  });
}

/** @type {Screen} */
export default function consultationScreen({ path: { id = "" }, unit, session }) {
  const consultation = load(() => readConsultation(id, unit, session.unit));
  const isMailed = load(() => wasMailed(id));
  setInterval(() => document.hidden || consultation.value?.results.is_final || reloadAll(), REFRESH_MS);
  /** @type {Map<boolean, ReturnType<typeof unitTable>>} */
  const tables = new Map();

  /** @param {Consultation} value */
  function content(value) {
    const [{ children }, { is_final }] = [value, value.results];
    const isHidden = is_final && children.some((child) => child.counts.includes(null));
    const note = isHidden ? html`<p class="soft">${t("consultations.dash")}</p>` : nothing;
    const table = tables.get(is_final) ?? unitTable(value);
    tables.set(is_final, table);
    if (value.status === "withdrawn") return resultCard(value);
    return html`<div class="columns wide">${turnoutCard(value)}${resultCard(value)}</div>
      ${children.length ? card({ title: t("consultations.by_unit") }, html`${note}${table.view([...children].sort((a, b) => compareTexts(a.name, b.name)))}`) : nothing}`;
  }
  return () => {
    const { value } = consultation;
    const tabTitle = t("consultations.title");
    const back = { label: tabTitle, address: addressOf("/consultations") };
    const actions = value && actionsOf(value, isMailed.value);
    return page({ title: value?.question ?? tabTitle, tabTitle, back, ...actions }, part(consultation, content));
  };
}
