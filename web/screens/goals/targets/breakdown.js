/**
 * The card in which an officer divides a unit's target for one goal among its children, which are the units one level
 * down. Each child's share is its part, all the parts are the breakdown, and what they leave of the target is the
 * remainder. The officer types parts by hand, or lets the server propose them on a basis, such as by members.
 *
 * A child's row has three targets:
 *
 *     `local_target`   what the child has chosen to aim for by itself. It is only shown, and is not a part.
 *     `target`         the child's part in the `stored` breakdown, which is the one on the server
 *     the field        the child's part in the `draft`, which is not saved yet
 *
 * A target applies until it is changed. If it was set for an earlier year, that year is its `carried_from`.
 */

/** @import { Content } from "../../../types.js" */
/** @import { Fields, Values } from "../../../ui/fields.js" */
/** @import { MutationResult } from "../../../ui/mutation.js" */
/** @import { Basis, Breakdown, Child, Draft, Path } from "./draft.js" */
/** @import { UnitAndYear } from "../../../features/goals/target_links.js" */
import { get } from "../../../api/client.js";
import { ApiError, hasErrorCode } from "../../../api/requests.js";
import { renderCarriedNote } from "../../../features/goals/goal_card.js";
import { targetsUrl } from "../../../features/goals/target_links.js";
import { compareTexts, formatNumber } from "../../../texts/formats.js";
import { describeError, ValidationError } from "../../../ui/errors.js";
import { Form } from "../../../ui/form.js";
import { html, live, nothing } from "../../../ui/html.js";
import { button, card, emptyState, tag } from "../../../ui/layout.js";
import { rerender } from "../../../ui/render.js";
import { createResource, renderResource } from "../../../ui/resource.js";
import { Table } from "../../../ui/table.js";
import { t } from "../texts/index.js";
import {
  BREAKDOWN_ENDPOINT,
  EMPTY_DRAFT,
  fetchProposal,
  isChanged,
  isValid,
  remainderOf,
  saveDraft,
  targetOf,
  textOf,
} from "./draft.js";

/**
 * The form's state that holds the draft.
 * @typedef {{readonly value: Draft, set: (draft: Draft) => void}} DraftState
 */
/** @typedef {Child & {draft: DraftState}} Row */

const BASES = /** @type {const} */ (["members", "population", "even"]);

/** @param {number | null} value */
const formatOrBlank = (value) => (value === null ? "" : formatNumber(value));

/** @param {Child} child */
const hasStoredPart = (child) => child.target !== null;

/** @param {Child} child */
const hasClosedDown = (child) => !child.open;

/**
 * @param {number | null} target
 * @param {number | null} carriedFrom
 * @returns {Content}
 */
function renderTarget(target, carriedFrom) {
  if (!carriedFrom) return formatOrBlank(target);
  return html`${formatOrBlank(target)}${renderCarriedNote(carriedFrom)}`;
}

/** @param {Row} child */
function renderPartField(child) {
  const draft = child.draft.value;
  /** @param {Event & {target: HTMLInputElement}} event */
  const onInput = ({ target }) => child.draft.set({ ...draft, typed: { ...draft.typed, [child.unit]: target.value } });
  const isInvalid = Number.isNaN(targetOf(draft, child));
  let note = "";
  if (isInvalid) note = t("targets.whole_number");
  else if (child.unit in draft.typed) note = t("targets.by_hand");
  return html`<input class="ds-input part" inputmode="numeric" autocomplete="off" aria-invalid=${isInvalid}
      aria-label="${t("targets.target")}: ${child.name}" .value=${live(textOf(draft, child))} @input=${onInput}>
    ${note ? html`<small class="detail">${note}</small>` : nothing}`;
}

/**
 * @param {number} year
 * @param {Child} child
 */
function renderChildLink(year, child) {
  const closedTag = hasClosedDown(child) ? tag(t("targets.closed")) : nothing;
  return html`<a href=${targetsUrl({ unit: child.unit, year })}>${child.name}</a> ${closedTag}`;
}

/**
 * @param {number} year
 * @returns {Table<Row>}
 */
const createChildTable = (year) =>
  new Table({
    label: t("targets.breakdown"),
    key: (child) => child.unit,
    empty: nothing,
    columns: [
      { label: t("units.unit"), cell: (child) => renderChildLink(year, child) },
      { label: t("units.members"), cell: (child) => formatOrBlank(child.members), isNumber: true },
      { label: t("targets.population"), cell: (child) => formatOrBlank(child.population), isNumber: true },
      {
        label: t("goals.local_target"),
        cell: (child) => renderTarget(child.local_target, child.local_carried_from),
        isNumber: true,
      },
      { label: t("targets.stored"), cell: (child) => renderTarget(child.target, child.carried_from), isNumber: true },
      { label: t("targets.target"), cell: renderPartField, isNumber: true },
    ],
  });

/**
 * Before the officer has changed anything, says how to begin, or that the stored parts do not add up to the target.
 * @param {Breakdown} stored
 */
function describeStoredBreakdown({ children, remainder }) {
  const partsDoNotAddUp = children.some(hasStoredPart) && Boolean(remainder);
  return t(partsDoNotAddUp ? "targets.uneven" : "targets.choose");
}

/**
 * Says that the draft is not saved, and warns of what saving it will do.
 * @param {Draft} draft
 * @param {Breakdown} stored
 */
function renderDraftNotes(draft, { children }) {
  const basisNote = draft.proposal ? t(`targets.preview.${draft.proposal.basis}`) : nothing;
  // A child that has divided its stored part among its own children must divide it again once the part has changed.
  const divideAgainNote = children.some(hasStoredPart) ? t("targets.redone") : nothing;
  const zeroCount = children.filter((child) => targetOf(draft, child) === 0).length;
  const zeroWarning = zeroCount ? html`<b>${t("targets.zeros", { count: zeroCount })}</b>` : nothing;
  return html`${basisNote} ${t("targets.unsaved")}
    ${divideAgainNote}
    ${zeroWarning}`;
}

/**
 * Warns if some of the unit's members belong to none of its children, since a proposal keeps no share for them. That
 * happens in a branch, which has members of its own besides those in the associations below it.
 * @param {Breakdown} stored
 * @param {number} members All members of the unit, including those of its children.
 */
function renderDirectMembersNote({ children }, members) {
  const membersOfChildren = children.reduce((sum, child) => sum + child.members, 0);
  const directMembers = members - membersOfChildren;
  if (directMembers <= 0) return nothing;
  const text = t("targets.direct_members", { count: directMembers, members });
  return html`<p class="ds-alert" data-color="info">${text}</p>`;
}

/**
 * Returns "Fully divided", "40 left to divide" or "40 too many".
 * @param {number} remainder
 */
export function describeRemainder(remainder) {
  if (!remainder) return t("targets.divided");
  return t(remainder > 0 ? "targets.left" : "targets.over", { rest: formatNumber(Math.abs(remainder)) });
}

/** @param {number} remainder */
function renderRemainderTag(remainder) {
  const text = describeRemainder(remainder);
  if (!remainder) return tag(text, "success");
  return tag(text, remainder > 0 ? "warning" : "danger");
}

/**
 * Warns if the member register seems incomplete, because dividing by members would then mislead.
 * @param {Metrics["RegisterResponse"]} register Its numbers cover the unit and the units below it.
 */
function renderRegisterWarning({ members, branches, branches_without_members: emptyBranches }) {
  if (members && !emptyBranches) return nothing;
  const text = members ? t("targets.incomplete", { count: emptyBranches, branches }) : t("targets.no_members");
  return html`<p class="ds-alert" data-color="warning">${text}</p>`;
}

/**
 * Says why the server refused to make a proposal. Its errors are keyed by the request's fields.
 * @param {unknown} error
 * @param {Basis} basis
 */
function describeRefusal(error, basis) {
  const { by: lacksNumbersForBasis, fixed: typedPartsExceedTarget } = error instanceof ApiError ? error.errors : {};
  if (lacksNumbersForBasis) return t(basis === "members" ? "targets.import_first" : "targets.no_population");
  if (typedPartsExceedTarget) return t("targets.exceeds");
  return describeError(error);
}

/** @param {ApiError} error */
function describeFailedSave({ code }) {
  if (code === "stale_revision") return t("targets.parts_changed");
  return code === "parts_exceed_target" ? t("targets.exceeds_with_newer") : undefined;
}

class BreakdownEditor {
  /**
   * Why the last proposal was refused.
   * @type {Content}
   */
  #problem = null;
  /** Rises with each request for a proposal and with each discard, so that an outdated response can be ignored. */
  #requestNumber = 0;

  /** @param {Path} path */
  constructor(path) {
    this.path = path;
    this.breakdown = createResource(() => get(BREAKDOWN_ENDPOINT, { path }));
    this.table = createChildTable(path.year);
    this.form = new Form({
      fields: (fields) => this.breakdown.value && this.#renderFields(fields, this.breakdown.value),
      change: (values, first) => this.#save(values, first),
      formatError: describeFailedSave,
      rendersOwnButtons: true,
    });
  }

  /**
   * @param {Content} problem Null clears it.
   */
  #setProblem(problem) {
    this.#problem = problem;
    rerender();
  }

  /**
   * @param {DraftState} draft
   * @param {Basis} basis
   */
  async #propose(draft, basis) {
    if (!isValid(draft.value)) return this.#setProblem(t("targets.invalid"));
    const requestNumber = ++this.#requestNumber;
    try {
      const proposal = await fetchProposal(this.path, draft.value, basis);
      if (requestNumber === this.#requestNumber) draft.set({ ...draft.value, proposal });
      this.#setProblem(null);
    } catch (error) {
      this.#setProblem(describeRefusal(error, basis));
    }
  }

  /** @param {DraftState} draft */
  #discard(draft) {
    this.#requestNumber += 1;
    this.#problem = null;
    draft.set(EMPTY_DRAFT);
  }

  /** @type {(values: Values, first?: MutationResult) => Promise<MutationResult | void>} */
  async #save(values, first) {
    const stored = this.breakdown.value;
    const draft = values.get("draft");
    this.#requestNumber += 1;
    this.#problem = null;
    if (!stored) return;
    if (!isValid(draft)) throw new ValidationError({ draft: t("targets.invalid") });
    if (remainderOf(draft, stored) < 0) throw new ValidationError({ draft: t("targets.exceeds") });
    return saveDraft(this.path, stored.children, values, first).catch(async (error) => {
      // These parts fit the target, so somebody else has raised another part, or lowered the target.
      if (hasErrorCode(error, "parts_exceed_target")) await this.breakdown.refetch();
      throw error;
    });
  }

  /**
   * Renders the target, the remainder and the buttons, which stay in sight above a long table.
   * @param {DraftState} draft
   * @param {Breakdown} stored
   */
  #renderToolbar(draft, stored) {
    const basis = draft.value.proposal?.basis;
    const remainder = remainderOf(draft.value, stored);
    const targetText = t("targets.to_divide", { target: formatNumber(stored.target ?? 0) });
    const hasChanges = isChanged(draft.value);
    // Parts that were set for an earlier year can be saved unchanged, which confirms them for this year.
    const canSave = hasChanges || stored.children.some((child) => child.carried_from);
    return html`<div class="buttons list-actions chosen">
      <p role="status"><b>${targetText}</b> ${renderRemainderTag(remainder)}${renderCarriedNote(stored.carried_from)}</p>
      ${basis && remainder ? button(t("targets.divide_rest"), () => this.#propose(draft, basis)) : nothing}
      ${hasChanges ? button(t("targets.discard"), () => this.#discard(draft), { variant: "tertiary" }) : nothing}
      ${canSave ? html`<button class="ds-button">${t("action.save")}</button>` : nothing}
      ${this.#problem ? html`<p class="ds-validation-message problem" role="alert">${this.#problem}</p>` : nothing}
    </div>`;
  }

  /**
   * @param {DraftState} draft
   * @param {Breakdown} stored
   */
  #renderBasisButtons(draft, { children }) {
    // A proposal gives nothing to a child that has closed down, so that child needs no population.
    const arePopulationsKnown = children.every((child) => child.population || hasClosedDown(child));
    const bases = BASES.filter((basis) => basis !== "population" || arePopulationsKnown);
    return bases.map((basis) => button(t(`targets.by.${basis}`), () => this.#propose(draft, basis)));
  }

  /**
   * @param {Fields} fields
   * @param {Breakdown} stored
   */
  #renderFields(fields, stored) {
    const draft = fields.state("draft", EMPTY_DRAFT);
    const explanation = isChanged(draft.value)
      ? renderDraftNotes(draft.value, stored)
      : describeStoredBreakdown(stored);
    const rows = stored.children.map((child) => ({ ...child, draft }));
    rows.sort((a, b) => compareTexts(a.name, b.name));
    return html`
      <div class="buttons">${this.#renderBasisButtons(draft, stored)}</div>
      <p aria-live="polite">${explanation}</p>
      ${this.#renderToolbar(draft, stored)}${this.table.render(rows)}`;
  }

  /** @param {number} members */
  render(members) {
    return renderResource(this.breakdown, (stored) => {
      if (!stored.children.length) return emptyState(t("units.none"));
      if (stored.target === null) return emptyState(t("targets.nothing_to_divide"));
      return html`${renderDirectMembersNote(stored, members)}${this.form.render()}`;
    });
  }
}

/**
 * Starts to load the stored breakdown, and returns the function that renders the card.
 * @param {UnitAndYear} unitAndYear
 * @param {string} goalKey
 * @returns {(targets: Metrics["TargetsResponse"]) => Content}
 */
export function createBreakdownCard(unitAndYear, goalKey) {
  const editor = new BreakdownEditor({ ...unitAndYear, key: goalKey });
  return ({ register }) => card({}, html`${renderRegisterWarning(register)}${editor.render(register.members)}`);
}
