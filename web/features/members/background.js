/** Date of birth, gender and union, which both members and registrars can set. They feed only the statistics. */

import { limits } from "../../api/limits/membership.js";
import { t } from "../../texts/app/index.js";
import { formatDay } from "../../texts/formats.js";
import { isInUse } from "../../texts/programme.js";
/** @import { Content } from "../../types.js" */
/** @import { Fields, Values } from "../../ui/fields.js" */
import { ValidationError } from "../../ui/errors.js";
import { html, nothing } from "../../ui/html.js";

/** @typedef {Pick<Membership["PersonalResponse"], "birth_date" | "gender" | "union">} Background */

const GENDERS = /** @type {const} */ (["woman", "man", "other"]);

/** @type {(background: Background) => [string, Content][]} */
export function backgroundFacts({ birth_date: born, gender, union }) {
  const office = union?.official ? `, ${t("background.official").toLowerCase()}` : "";
  return [
    [t("person.birth_date"), born && formatDay(born)],
    [t("background.gender"), gender && t(`background.gender.${gender}`)],
    [t("background.union"), union && `${union.organisation}${office}`],
  ];
}

/** @type {(fields: Fields, background: Background, consent: string) => Content} */
export function renderBackgroundFields(fields, { birth_date: born, gender, union }, consent) {
  const genders = GENDERS.map((value) => ({ value, label: t(`background.gender.${value}`) }));
  const choices = [{ value: "", label: t("background.not_stated") }, ...genders];
  const renderUnionFields = () => html`
    ${fields.input("union", t("background.union"), { ...limits.UnionRequest.organisation, isOptional: true, value: union?.organisation })}
    ${fields.checkbox("union_official", t("background.official"), { value: union?.official })}
    ${fields.checkbox("union_consent", consent, { value: Boolean(union), hint: t("background.consent_hint") })}`;
  return html`
    ${fields.partialDate("birth_date", t("person.birth_date"), { value: born })}
    ${fields.select("gender", t("background.gender"), choices, { isOptional: true, value: gender })}
    ${isInUse("union") ? renderUnionFields() : nothing}`;
}

/**
 * An unchanged union keeps the time of its consent.
 * @type {(values: Values, before: Background["union"]) => Background["union"]}
 */
function unionIn(values, before) {
  const organisation = values.text("union");
  const official = values.isChecked("union_official");
  if (!organisation) {
    if (official && !before) throw new ValidationError({ union: t("background.no_union") });
    return null;
  }
  if (!values.isChecked("union_consent")) throw new ValidationError({ union_consent: t("background.no_consent") });
  const isSame = before?.organisation === organisation && before.official === official;
  return isSame ? before : { organisation, official, consent_at: new Date().toISOString() };
}

/** @type {(values: Values, before: Background) => Background} */
export const readBackgroundFields = (values, before) => ({
  birth_date: values.optional("birth_date"),
  gender: GENDERS.find((gender) => gender === values.text("gender")) ?? null,
  union: isInUse("union") ? unionIn(values, before.union) : before.union,
});
