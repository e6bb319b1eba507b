/**
 * The part of the appointment dialog that asks whether the new holder of a role replaces somebody who holds it now.
 *
 * Several members can hold most roles, so the user chooses between replacing a holder and adding one more. If the
 * organisation's configuration (`programme`) marks a role as `single`, a unit can have only one holder, who must be replaced.
 *
 * Replacing takes two requests: one appoints the new holder, and one ends the old holder's role. If only the first
 * request succeeds, the form says what has been done and what remains.
 */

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

/**
 * An error that is shown at the top of the form, because no field is named `wholeForm`.
 * @param {string} message
 */
const formError = (message) => new ValidationError({ wholeForm: message });

/** @param {Holder} holder */
const endRole = ({ id }) =>
  post("/membership/roles/{role_id}/end", { path: { role_id: id }, body: { ended_on: today() } });

/** Create one for each choice of role and unit. */
export class Succession {
  /**
   * @param {string} memberId The new holder.
   * @param {string} role
   * @param {NamedUnit} unit
   */
  constructor(memberId, role, unit) {
    this.textParams = { role: roleInSentence(role), unit: placeName(unit) };
    // The server exempts head office (`PARTY`), which may have several holders even of a `single` role.
    this.isSingle = Boolean(programme.roles[role]?.single) && unit.code !== PARTY;
    this.holders = createStaticResource(async () => {
      const knownRole = /** @type {Membership["RoleRequest"]["role"]} */ (role);
      const query = { unit: unit.code, role: knownRole, own: true, open: true };
      const all = await getAll("/membership/roles", { query, purpose: ROLES_PURPOSE });
      // If the member has the role already, the server will refuse the appointment. Offer nobody to replace then,
      // because that holder could lose the role for nothing.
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
   * Appoints the new holder, and ends the role of the holder whom the user chose to replace, if any. Returns that holder.
   * @param {Values} values
   * @param {() => Promise<unknown>} appoint Sends the appointment. It has a fixed id, so it is safe to send again.
   */
  async save(values, appoint) {
    if (!this.holders.value) await this.holders.refetch();
    const { value: holders, error } = this.holders;
    if (!holders) throw error;
    const choice = values.text("replaces");
    if (holders.length && !choice) throw new ValidationError({ replaces: t("roles.choose_succession") });
    const replaced = holders.find(({ id }) => id === choice);
    if (!replaced) await appoint();
    else if (this.isSingle) await this.#endThenAppoint(replaced, appoint);
    else await this.#appointThenEnd(replaced, appoint);
    return replaced;
  }

  /**
   * The order for a `single` role, to which the server appoints nobody until it is vacant.
   * @param {Holder} holder
   * @param {() => Promise<unknown>} appoint
   */
  async #endThenAppoint(holder, appoint) {
    await endRole(holder);
    try {
      await appoint();
    } catch {
      // The role is now vacant. So the next attempt only appoints, and shows the server's reason if it fails too.
      this.holders.value = [];
      throw formError(t("roles.only_ended", { ...this.textParams, name: holderName(holder) }));
    }
  }

  /**
   * The order for any other role. If the appointment is refused, the old holder still has the role.
   * @param {Holder} holder
   * @param {() => Promise<unknown>} appoint
   */
  async #appointThenEnd(holder, appoint) {
    await appoint();
    try {
      await endRole(holder);
    } catch {
      throw formError(t("roles.only_appointed", { ...this.textParams, name: holderName(holder) }));
    }
  }
}
