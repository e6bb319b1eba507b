/**
 * The part of the appointment dialog that asks whether the new holder of a role replaces somebody who holds it now.
 *
 * Several members can hold most roles, so the user chooses between replacing a holder and adding one more. If the
 * organisation's configuration (`programme`) marks a role as `single`, a unit can have only one holder, who must be replaced.
 */

/** @import { Fields, Values } from "../../ui/fields.js" */
/** @import { Holder, NamedUnit } from "./holders.js" */
import { getAll, post } from "../../api/client.js";
import { hasErrorCode } from "../../api/requests.js";
import { PARTY } from "../../api/session.js";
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
    this.role = role;
    this.unit = unit;
    this.textParams = { role: roleInSentence(role), unit: placeName(unit) };
    // The server exempts head office (`PARTY`), which may have several holders even of a `single` role.
    this.isSingle = Boolean(programme.roles[role]?.single) && unit.code !== PARTY;
    this.holders = createStaticResource(async () => {
      const knownRole = /** @type {Membership["RoleRequest"]["role"]} */ (role);
      const query = { unit: unit.code, role: knownRole, own: true, open: true };
      const all = await getAll("/membership/roles", { query, purpose: ROLES_PURPOSE });
      // If the member has the role already, the server will refuse the appointment. Offer nobody to replace then.
      const hasRoleAlready = all.some((holder) => holder.member_id === memberId);
      return hasRoleAlready ? [] : all;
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
   * Returns the holder whom the user chose to replace, if any. Throws ValidationError if she has yet to choose.
   * @param {Values} values
   */
  async findPredecessor(values) {
    if (!this.holders.value) await this.holders.refetch();
    const { value: holders, error } = this.holders;
    if (!holders) throw error;
    const choice = values.text("replaces");
    if (holders.length && !choice) throw new ValidationError({ replaces: t("roles.choose_succession") });
    return holders.find(({ id }) => id === choice);
  }

  /**
   * Appoints the new holder and ends the predecessor's role, in one request.
   * @param {Membership["RoleRequest"]} appointment
   * @param {Holder | undefined} predecessor
   */
  async save(appointment, predecessor) {
    try {
      if (predecessor) await post("/membership/successions", { body: { ...appointment, replaces: predecessor.id } });
      else await post("/membership/roles", { body: appointment });
    } catch (error) {
      // Somebody else has changed who holds the role, so show the present holders with the refusal.
      if (hasErrorCode(error, "stale_revision", "role_taken")) await this.holders.refetch();
      throw error;
    }
  }
}
