/** The question whether a new holder of a role replaces a present one. */

/** @import { Fields, Values } from "../../ui/fields.js" */
/** @import { Holder, NamedUnit } from "./holders.js" */
import { getAll, post } from "../../api/client.js";
import { PARTY } from "../../api/session.js";
import { today } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";
import { roleInSentence } from "../../texts/roles.js";
import { ValidationError } from "../../ui/errors.js";
import { nothing } from "../../ui/html.js";
import { createStaticResource, renderResource } from "../../ui/resource.js";
import { holderName, placeName, ROLES_PURPOSE } from "./holders.js";
import { t } from "./texts/index.js";

/** Create one for each choice of role and unit. */
export class Succession {
  /**
   * @param {string} memberId The new holder.
   * @param {string} role
   * @param {NamedUnit} unit
   */
  constructor(memberId, role, unit) {
    this.textParams = { role: roleInSentence(role), unit: placeName(unit) };
    this.isSingle = Boolean(programme.roles[role]?.single) && unit.code !== PARTY;
    this.holders = createStaticResource(async () => {
      const knownRole = /** @type {Membership["RoleRequest"]["role"]} */ (role);
      const query = { unit: unit.code, role: knownRole, own: true, open: true };
      const all = await getAll("/membership/roles", { query, purpose: ROLES_PURPOSE });
      // The service refuses a member who has the role already, and nobody else must lose it then.
      return all.some((holder) => holder.member_id === memberId) ? [] : all;
    });
  }

  /** @param {Fields} fields */
  render(fields) {
    return renderResource(this.holders, (holders) => {
      if (!holders.length) return nothing;
      const replacements = holders.map((holder) => ({
        value: holder.id,
        label: t("roles.replace", { name: holderName(holder) }),
        hint: t("roles.replace_about"),
      }));
      const addition = { value: "nobody", label: t("roles.add"), hint: t("roles.add_about") };
      const label = t("roles.held_by", { ...this.textParams, names: holders.map(holderName).join(", ") });
      const hint = this.isSingle ? t("roles.only_one", this.textParams) : null;
      return fields.choices("replaces", label, this.isSingle ? replacements : [...replacements, addition], { hint });
    });
  }

  /**
   * Appoints, and ends the role of the holder whom the user chose. Returns that holder.
   * @param {Values} values
   * @param {() => Promise<unknown>} appoint
   */
  async save(values, appoint) {
    if (!this.holders.value) await this.holders.refetch();
    const { value: holders, error } = this.holders;
    if (!holders) throw error;
    const choice = values.text("replaces");
    if (holders.length && !choice) throw new ValidationError({ replaces: t("roles.choose_succession") });
    const replaced = holders.find(({ id }) => id === choice);
    if (replaced) await this.#replace(replaced, appoint);
    else await appoint();
    return replaced;
  }

  /**
   * The appointment comes first if it can, so that a refusal leaves the role filled.
   * @param {Holder} holder
   * @param {() => Promise<unknown>} appoint
   */
  async #replace(holder, appoint) {
    const params = { ...this.textParams, name: holderName(holder) };
    const request = { path: { role_id: holder.id }, body: { ended_on: today() } };
    const end = () => post("/membership/roles/{role_id}/end", request);
    await (this.isSingle ? end() : appoint());
    try {
      await (this.isSingle ? appoint() : end());
    } catch {
      if (this.isSingle) this.holders.value = [];
      throw new ValidationError({ halfway: t(this.isSingle ? "roles.only_ended" : "roles.only_appointed", params) });
    }
  }
}
