/** The question whether a new holder of a role replaces a present one. */

/** @import { Fields, Values } from "../../parts/fields.js" */
/** @import { Holder, NamedUnit } from "./holders.js" */
import { getAll, post } from "../../api/client.js";
import { PARTY } from "../../api/session.js";
import { Invalid } from "../../parts/errors.js";
import { nothing } from "../../parts/html.js";
import { loadOnce, part } from "../../parts/loading.js";
import { today } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";
import { roleInSentence } from "../../texts/roles.js";
import { nameOf, PURPOSE, placeName } from "./holders.js";
import { t } from "./texts/index.js";

/** Create one for each choice of role and unit. */
export class Succession {
  /**
   * @param {string} memberId The new holder.
   * @param {string} role
   * @param {NamedUnit} unit
   */
  constructor(memberId, role, unit) {
    this.words = { role: roleInSentence(role), unit: placeName(unit) };
    this.isSingle = Boolean(programme.roles[role]?.single) && unit.code !== PARTY;
    this.holders = loadOnce(async () => {
      const known = /** @type {Membership["RoleRequest"]["role"]} */ (role);
      const query = { unit: unit.code, role: known, own: true, open: true };
      const all = await getAll("/membership/roles", { query, purpose: PURPOSE });
      // The service refuses a member who has the role already, and nobody else must lose it then.
      return all.some((holder) => holder.member_id === memberId) ? [] : all;
    });
  }

  /** @param {Fields} fields */
  view(fields) {
    return part(this.holders, (holders) => {
      if (!holders.length) return nothing;
      const replacements = holders.map((holder) => ({
        value: holder.id,
        label: t("roles.replace", { name: nameOf(holder) }),
        hint: t("roles.replace_about"),
      }));
      const addition = { value: "nobody", label: t("roles.add"), hint: t("roles.add_about") };
      const label = t("roles.held_by", { ...this.words, names: holders.map(nameOf).join(", ") });
      const hint = this.isSingle ? t("roles.only_one", this.words) : null;
      return fields.choices("replaces", label, this.isSingle ? replacements : [...replacements, addition], { hint });
    });
  }

  /**
   * Appoints, and ends the role of the holder whom the user chose. Returns that holder.
   * @param {Values} values
   * @param {() => Promise<unknown>} appoint
   */
  async save(values, appoint) {
    if (!this.holders.value) await this.holders.reload();
    const { value: holders, error } = this.holders;
    if (!holders) throw error;
    const choice = values.text("replaces");
    if (holders.length && !choice) throw new Invalid({ replaces: t("roles.choose_succession") });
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
    const words = { ...this.words, name: nameOf(holder) };
    const request = { path: { role_id: holder.id }, body: { ended_on: today() } };
    const end = () => post("/membership/roles/{role_id}/end", request);
    await (this.isSingle ? end() : appoint());
    try {
      await (this.isSingle ? appoint() : end());
    } catch {
      if (this.isSingle) this.holders.value = [];
      throw new Invalid({ halfway: t(this.isSingle ? "roles.only_ended" : "roles.only_appointed", words) });
    }
  }
}
