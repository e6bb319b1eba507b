/** Divides one target among the units below: a preview, changes by hand, and the remainder. */

/** @import { Content } from "../../../types.js" */
/** @import { Basis, Breakdown, Part } from "./draft.js" */
/** @import { View } from "../../../features/goals/target_links.js" */
import { get } from "../../../api/client.js";
import { ApiError } from "../../../api/requests.js";
import { renderCarriedNote } from "../../../features/goals/goal_card.js";
import { targetsUrl } from "../../../features/goals/target_links.js";
import { compareTexts, formatNumber } from "../../../texts/formats.js";
import { describeError } from "../../../ui/errors.js";
import { html, nothing } from "../../../ui/html.js";
import { button, card, emptyState, tag } from "../../../ui/layout.js";
import { runMutation } from "../../../ui/mutation.js";
import { rerender } from "../../../ui/render.js";
import { createResource, renderResource } from "../../../ui/resource.js";
import { Table } from "../../../ui/table.js";
import { t } from "../texts/index.js";
import { ADDRESS, Draft } from "./draft.js";

const BASES = /** @type {const} */ (["members", "population", "even"]);

/** @param {number | null} value */
const count = (value) => (value === null ? "" : formatNumber(value));

/**
 * A target, with a note if it was carried over from an earlier year.
 * @type {(target: number | null, year: number | null) => Content}
 */
const renderMarked = (target, year) => (year ? html`${count(target)}${renderCarriedNote(year)}` : count(target));

/**
 * @param {Draft} draft
 * @param {Part} row
 */
function renderTargetField(draft, row) {
  const type = (/** @type {Event & {target: HTMLInputElement}} */ event) => {
    draft.typed.set(row.unit, event.target.value);
    rerender();
  };
  const isInvalid = Number.isNaN(draft.targetOf(row));
  const note = isInvalid ? t("targets.whole_number") : draft.typed.has(row.unit) && t("targets.by_hand");
  return html`<input class="ds-input part" inputmode="numeric" autocomplete="off" aria-invalid=${isInvalid}
      aria-label="${t("targets.target")}: ${row.name}" .value=${draft.textOf(row)} @input=${type}>
    ${note ? html`<small class="detail">${note}</small>` : nothing}`;
}

/**
 * @param {View} view
 * @param {Draft} draft
 * @returns {Table<Part>}
 */
const partTable = (view, draft) =>
  new Table({
    label: t("targets.breakdown"),
    key: (row) => row.unit,
    empty: nothing,
    columns: [
      {
        label: t("units.unit"),
        cell: ({ unit, name, open }) =>
          html`<a href=${targetsUrl({ ...view, unit })}>${name}</a> ${open ? nothing : tag(t("targets.closed"))}`,
      },
      { label: t("units.members"), cell: (row) => count(row.members), isNumber: true },
      { label: t("targets.population"), cell: (row) => count(row.population), isNumber: true },
      {
        label: t("goals.local_target"),
        cell: (row) => renderMarked(row.local_target, row.local_carried_from),
        isNumber: true,
      },
      { label: t("targets.stored"), cell: (row) => renderMarked(row.target, row.carried_from), isNumber: true },
      { label: t("targets.target"), cell: (row) => renderTargetField(draft, row), isNumber: true },
    ],
  });

/**
 * Says what the draft is, and what in it may mislead.
 * @param {Draft} draft
 * @param {Breakdown} stored
 */
function renderExplanation(draft, { children, remainder }) {
  if (!draft.isChanged) {
    const isUneven = remainder && children.some((row) => row.target !== null);
    return t(isUneven ? "targets.uneven" : "targets.choose");
  }
  const zeros = children.filter((row) => draft.targetOf(row) === 0).length;
  const isRedone = children.some((row) => row.target !== null);
  return html`${draft.basis ? t(`targets.preview.${draft.basis}`) : nothing} ${t("targets.unsaved")}
    ${isRedone ? t("targets.redone") : nothing}
    ${zeros ? html`<b>${t("targets.zeros", { count: zeros })}</b>` : nothing}`;
}

/**
 * Says how many of a branch's members belong to none of its associations.
 * @param {Breakdown} stored
 * @param {number} members
 */
function renderDirectMembers({ children }, members) {
  const direct = children.reduce((rest, row) => rest - row.members, members);
  if (direct <= 0) return nothing;
  return html`<p class="ds-alert" data-color="info">${t("targets.direct_members", { count: direct, members })}</p>`;
}

/**
 * Says whether the parts add up to the target.
 * @param {number} remainder
 */
export function describeRemainder(remainder) {
  if (!remainder) return t("targets.divided");
  return t(remainder > 0 ? "targets.left" : "targets.over", { rest: formatNumber(Math.abs(remainder)) });
}

/** @param {number} remainder */
const renderRemainderTag = (remainder) =>
  tag(describeRemainder(remainder), remainder ? (remainder > 0 ? "warning" : "danger") : "success");

/**
 * A breakdown by members misleads while some of them are missing.
 * @param {Metrics["RegisterResponse"]} register
 */
function renderRegisterWarning({ members, branches, branches_without_members: count }) {
  if (members && !count) return nothing;
  const text = members ? t("targets.incomplete", { count, branches }) : t("targets.no_members");
  return html`<p class="ds-alert" data-color="warning">${text}</p>`;
}

class Editor {
  /**
   * Why the last preview or save was refused.
   * @type {Content}
   */
  #problem = null;

  /**
   * @param {View} view
   * @param {string} key
   */
  constructor(view, key) {
    this.draft = new Draft({ ...view, key });
    this.table = partTable(view, this.draft);
  }

  /** @param {Content} problem */
  #show(problem) {
    this.#problem = problem;
    rerender();
  }

  /** @param {Basis} basis */
  async #propose(basis) {
    if (!this.draft.isValid) return this.#show(t("targets.invalid"));
    try {
      await this.draft.propose(basis);
      this.#show(null);
    } catch (error) {
      // The API refuses `by` if it lacks the numbers to divide by, and `fixed` if the parts set by hand exceed the target.
      const { by, fixed } = error instanceof ApiError ? error.errors : {};
      if (by) this.#show(t(basis === "members" ? "targets.import_first" : "targets.no_population"));
      else this.#show(fixed ? t("targets.exceeds") : describeError(error));
    }
  }

  /** @param {Breakdown} stored */
  async #save(stored) {
    if (!this.draft.isValid) return this.#show(t("targets.invalid"));
    if (this.draft.remainder(stored) < 0) return this.#show(t("targets.exceeds"));
    this.#show(null);
    await runMutation(async () => ({ successMessage: t("targets.broken_down"), undo: await this.draft.save(stored) }));
  }

  /**
   * The sum and the buttons, which stay in sight above a long list.
   * @param {Breakdown} stored
   */
  #renderBar(stored) {
    const { draft } = this;
    const { basis } = draft;
    const remainder = draft.remainder(stored);
    const discard = () => {
      draft.discard();
      this.#show(null);
    };
    const total = t("targets.to_divide", { target: formatNumber(stored.target ?? 0) });
    // Parts that were set for an earlier year can be saved unchanged, which confirms them for this year.
    const canSave = draft.isChanged || stored.children.some((row) => row.carried_from);
    return html`<div class="buttons list-actions chosen" ?data-unsaved=${draft.typed.size > 0}>
      <p role="status"><b>${total}</b> ${renderRemainderTag(remainder)}${renderCarriedNote(stored.carried_from)}</p>
      ${basis && remainder ? button(t("targets.divide_rest"), () => this.#propose(basis)) : nothing}
      ${draft.isChanged ? button(t("targets.discard"), discard, { variant: "tertiary" }) : nothing}
      ${canSave ? button(t("action.save"), () => this.#save(stored), { variant: "primary" }) : nothing}
      ${this.#problem ? html`<p class="ds-validation-message problem" role="alert">${this.#problem}</p>` : nothing}
    </div>`;
  }

  /**
   * @param {Breakdown} stored
   * @param {number} members
   */
  render(stored, members) {
    if (!stored.children.length) return emptyState(t("units.none"));
    if (stored.target === null) return emptyState(t("targets.nothing_to_divide"));
    const hasPopulation = stored.children.every((row) => row.population || !row.open);
    const bases = BASES.filter((basis) => basis !== "population" || hasPopulation);
    const rows = [...stored.children].sort((a, b) => compareTexts(a.name, b.name));
    return html`
      ${renderDirectMembers(stored, members)}
      <div class="buttons">${bases.map((basis) => button(t(`targets.by.${basis}`), () => this.#propose(basis)))}</div>
      <p aria-live="polite">${renderExplanation(this.draft, stored)}</p>
      ${this.#renderBar(stored)}${this.table.render(rows)}`;
  }
}

/**
 * Loads a target's parts, and returns the function that renders them.
 * @param {View} view
 * @param {string} key
 */
export function createBreakdownCard(view, key) {
  const editor = new Editor(view, key);
  const stored = createResource(() => get(ADDRESS, { path: editor.draft.path }));
  return (/** @type {Metrics["TargetsResponse"]} */ { register }) =>
    card(
      {},
      html`${renderRegisterWarning(register)}${renderResource(stored, (shown) => editor.render(shown, register.members))}`,
    );
}
