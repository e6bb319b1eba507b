/** `/members/voting-roll`: the members on a chosen day, on paper, to tick off at a meeting that votes. */

/** @import { Content, Screen, Unit } from "../../types.js" */
import { get } from "../../api/client.js";
import { formatDay, formatNumber, today } from "../../texts/formats.js";
import { storedText } from "../../texts/stored/index.js";
import { Form } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, page } from "../../ui/layout.js";
import { loadStyles } from "../../ui/render.js";
import { unitName } from "../../ui/unit_name.js";
import { buildUrl } from "../../ui/url.js";
import { t } from "./texts/index.js";

await Promise.all(["../../ui/sheets.css", "voting_roll.css"].map((file) => loadStyles(new URL(file, import.meta.url))));

/** @param {Membership["Voter"]} voter */
function renderFeeCell({ has_paid, paid_until, is_fee_exempt }) {
  if (is_fee_exempt) return html`<b>${t("fees.list.exempt")}</b>`;
  if (has_paid) return html`<b>${t("roll.paid")}</b>`;
  return paid_until ? t("roll.paid_until", { day: formatDay(paid_until) }) : t("roll.no_payment");
}

/** @type {(roll: Membership["VotingRoll"], unit: Unit) => Content} */
function renderSheet({ day, voters, unnamed }, unit) {
  const paid = voters.filter((voter) => voter.has_paid).length;
  const rows = voters.map(
    (voter, index) => html`<tr>
      <td>${index + 1}</td>
      <th scope="row">${voter.name}${voter.is_confirmed ? nothing : ` (${t("roll.unconfirmed")})`}
        ${voter.unit === unit.code ? nothing : html`<small class="detail">${unitName(voter.unit)}</small>`}</th>
      <td>${renderFeeCell(voter)}</td><td></td></tr>`,
  );
  const headings = [t("roll.number"), t("calls.name"), t("roll.fee"), t("roll.present")];
  return html`<div class="sheets"><article class="sheet roll">
    <h2>${t("roll.heading", { unit: unit.name, day: formatDay(day) })}</h2>
    <p>${t("roll.counts", { members: formatNumber(voters.length), paid: formatNumber(paid), day: formatDay(today()) })}</p>
    ${unnamed ? html`<p>${t("roll.unnamed", { count: unnamed })}</p>` : nothing}
    <table><thead><tr>${headings.map((heading) => html`<th scope="col">${heading}</th>`)}</tr></thead>
      <tbody>${rows}</tbody></table>
  </article></div>`;
}

/** @type {Screen} */
export default function votingRoll({ unit, query }) {
  /** @type {Membership["VotingRoll"] | undefined} */
  let roll;
  const dayOptions = () => ({
    type: "date",
    value: roll?.day ?? query.get("day") ?? today(),
    errorMessage: t("roll.day_invalid"),
  });
  // Each export is reported to a chair, so opening the page must not cause one.
  const form = new Form({
    submitLabel: t("roll.make"),
    fields: (fields) => html`<p>${t("roll.about")}</p><p>${t("roll.is_export")}</p>
      <div class="roll-day">${fields.input("day", t("roll.day"), dayOptions())}</div>`,
    formatError: ({ errors }) => (errors.unit ? t("roll.too_large") : undefined),
    save: async (values) => {
      const selection = { unit: unit.code, day: values.text("day") };
      roll = await get("/membership/voting-roll", { query: selection, purpose: storedText("purpose.voting_roll") });
    },
  });
  const back = { label: t("members.title"), href: buildUrl("/members") };
  return () =>
    page(
      { title: t("roll.title"), back, actions: roll && button(t("letters.print"), () => print()) },
      html`${card({}, form.render())}${roll ? renderSheet(roll, unit) : nothing}`,
    );
}
