/**
 * `/roles/new-board`: one form for everybody whom a unit's annual meeting elected.
 *
 * The form has a row for each seat, which is one person's place in either a role or an elected office:
 *
 *                       example     `role`              `title`      `sphere`       can grant permissions
 *     role              treasurer   "treasurer"         null         null           yes
 *     elected office    auditor     "elected_office"    "Auditor"    "off_board"    no
 *
 * The roles are listed in the organisation's configuration (`programme`), whereas a unit names its offices freely.
 * A leader is anybody whose role may appoint others, such as the chair and the vice chair. `FIRST_LEADER` is the chair's role.
 *
 * The officer records a decision for each seat, and one request saves them all:
 *
 *     "same"      The holder was re-elected. They keep their appointment, and only its term is renewed.
 *     "new"       The holder's appointment ends, and a successor's starts. If the role grants permissions, the access
 *                 service mails the successor an invitation to sign in.
 *     "vacant"    The holder's appointment ends.
 *
 * The form holds the decisions, the successors and the added seats. `rowsOf` joins them with the stored seats.
 */

/** @import { Content, Screen } from "../../types.js" */
/** @import { Fields, Values } from "../../ui/fields.js" */
/** @import { MutationResult } from "../../ui/mutation.js" */
/** @import { Holder, NamedUnit, Seat } from "../../features/roles/holders.js" */
import { post } from "../../api/client.js";
import { limits } from "../../api/limits/membership.js";
import { ApiError } from "../../api/requests.js";
import { isSelf } from "../../api/session.js";
import { loadEmailAddress, renderAddressFacts } from "../../features/roles/address.js";
import { displayName } from "../../features/roles/cells.js";
import { fetchOwnSeats, holderName, ROLES_PURPOSE } from "../../features/roles/holders.js";
import { stepDown } from "../../features/roles/stepping_down.js";
import { addDays, today } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";
import { FIRST_LEADER, ROLES, responsibilitiesOf, roleInSentence, roleTitle } from "../../texts/roles.js";
import { describeFaultyPart, ValidationError } from "../../ui/errors.js";
import { Form, openFormDialog } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { icon } from "../../ui/icon.js";
import { button, card, page } from "../../ui/layout.js";
import { loadStyles } from "../../ui/render.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { buildUrl } from "../../ui/url.js";
import { chooseMember } from "./held_roles.js";
import { isTextKey, t } from "./texts/index.js";

await loadStyles(new URL("roles.css", import.meta.url));

/**
 * A seat, and what the meeting decided about it.
 * @typedef {object} Row
 * @property {string} key Ends the names of the row's fields, as in `decision-treasurer`.
 * @property {string} role
 * @property {string | null} title Only an elected office has one.
 * @property {Membership["Mandate"]["sphere"]} sphere Where an elected office is: "party" (on the unit's board),
 *   "off_board" (such as auditor) or "public" (such as councillor).
 * @property {Holder | undefined} holder Who had the seat before the meeting.
 * @property {string} decision "same", "new" or "vacant".
 * @property {{id: string, name: string} | null} [successor]
 */

/**
 * The e-mail addresses for the successors' invitations, by member id. They are loaded only for a role that grants permissions.
 * @type {Map<string, ReturnType<typeof loadEmailAddress>>}
 */
const addresses = new Map();

/** A term with more days than this left at the meeting was not up for election, so its last day is kept. */
const RUNNING_TERM_DAYS = 183;
/** If a role started more days ago than this, the access service sends no automatic invitation. */
const INVITATION_DAYS = 30;

/** @param {Row} row */
const titleOf = ({ role, title }) => title ?? roleTitle(role);
/** @param {Row} row */
const roleTextParams = ({ role, title }) => ({ role: title ?? roleInSentence(role) });
/** @param {Row} row */
const givesRights = ({ role }) => responsibilitiesOf(role).length > 0;
/**
 * The id of the member who has the seat after the meeting, if any.
 * @param {Row} row
 */
function electedId({ decision, holder, successor }) {
  if (decision === "same") return holder?.member_id;
  return decision === "new" ? successor?.id : undefined;
}

/** @param {Row} row */
const addressOf = (row) => (row.successor && givesRights(row) ? addresses.get(row.successor.id) : undefined);

/**
 * Whether the successor has no e-mail address that can take an invitation.
 * @param {Row} row
 */
function lacksAddress(row) {
  const address = addressOf(row)?.value;
  return Boolean(address && (!address.email || address.is_shared || address.has_bounced));
}

/** @param {string} electedOn */
const sendsInvitations = (electedOn) => electedOn >= addDays(today(), -INVITATION_DAYS);

/**
 * Whether the annual meeting fills the seat. It fills every office but public ones, such as councillor. Of the roles, it
 * fills the chair's, those that the programme calls elected, and any whose holder has a term of office.
 * @param {Seat} seat
 */
function isUpForElection({ role, holder }) {
  const isElectedOffice = Boolean(holder?.title);
  if (isElectedOffice) return holder?.sphere !== "public";
  const hasTerm = Boolean(holder?.mandate_until);
  return role === FIRST_LEADER || programme.roles[role]?.elected || hasTerm;
}

/**
 * Returns a seat's row before the user has decided anything. The key of a role's only seat is the role, so that the
 * user's input stays if somebody else changes the holder meanwhile.
 * @type {(seat: Seat, seats: Seat[]) => Row}
 */
function undecidedRow({ role, holder }, seats) {
  const isOnlySeat = !holder?.title && seats.filter((seat) => seat.role === role).length === 1;
  return {
    key: holder && !isOnlySeat ? holder.id : role,
    role,
    title: holder?.title ?? null,
    sphere: holder?.sphere ?? null,
    holder,
    decision: holder ? "same" : "vacant",
  };
}

/**
 * Returns the rows of the stored seats that are up for election, and then those that the user has added.
 * @type {(seats: Seat[], values: Values) => Row[]}
 */
const undecidedRows = (seats, values) => [
  ...seats.filter(isUpForElection).map((seat) => undecidedRow(seat, seats)),
  ...values.get("added_seats"),
];

/** @type {(row: Row, values: Values) => Row} */
function withDecision(row, values) {
  const decision = values.text(`decision-${row.key}`);
  return { ...row, decision, successor: decision === "new" ? values.get(`member_id-${row.key}`) : null };
}

/** @type {(seats: Seat[], values: Values) => Row[]} */
const rowsOf = (seats, values) => undecidedRows(seats, values).map((row) => withDecision(row, values));

/**
 * Returns the last day of the meeting's month in the following year, unless the holder's term runs on.
 * @param {Row} row
 * @param {string} electedOn
 */
function suggestedEnd({ decision, holder }, electedOn) {
  const meetingDay = electedOn || today(); // The field is empty while a date is half typed.
  const currentEnd = decision === "same" ? holder?.mandate_until : null;
  if (currentEnd && currentEnd > addDays(meetingDay, RUNNING_TERM_DAYS)) return currentEnd;
  const year = Number(meetingDay.slice(0, 4));
  const month = Number(meetingDay.slice(5, 7));
  return lastDayOfMonth(year + 1, month);
}

/**
 * For example, 2028 and 2 give "2028-02-29".
 * @type {(year: number, month: number) => string}
 */
function lastDayOfMonth(year, month) {
  // `Date.UTC` counts months from 0, so it takes `month` for the following month.
  const firstOfNextMonth = new Date(Date.UTC(year, month, 1)).toISOString().slice(0, 10);
  return addDays(firstOfNextMonth, -1);
}

/** @type {(fields: Fields, row: Row, unit: NamedUnit) => Content} */
function renderSuccessorField(fields, row, unit) {
  const label = t("board.successor", roleTextParams(row));
  const field = fields.declare(`member_id-${row.key}`, label, {});
  const successor = fields.state(`member_id-${row.key}`, /** @type {Row["successor"]} */ (null));
  const choose = async () => {
    const member = await chooseMember(label, unit, ROLES_PURPOSE);
    if (!member) return;
    if (givesRights(row)) addresses.set(member.id, loadEmailAddress(member.id));
    successor.set({ id: member.id, name: displayName(member.contact.name) });
  };
  const { id, name = t("board.choose") } = row.successor ?? {};
  const address = addressOf(row);
  // The link opens the member's page in another tab. Read the e-mail address again when the officer comes back.
  const rereadOnReturn = () => addEventListener("focus", () => address?.refetch(), { once: true });
  const remedy = html`<a href=${buildUrl(`/members/${id}`)} target="_blank" @click=${rereadOnReturn}>${t("board.add_address")}</a>`;
  return html`<div class="successor stack">
    <div class="buttons"><span class="soft">${label}</span><button class="ds-button" type="button" data-variant="secondary" id=${field.id}
      aria-label="${name}: ${titleOf(row)}" aria-describedby=${field.describedBy} @click=${choose}>${icon("search")}${name}</button></div>
    ${field.error}${address ? renderResource(address, renderAddressFacts) : nothing}${lacksAddress(row) ? remedy : nothing}</div>`;
}

/** @type {(fields: Fields, undecided: Row, unit: NamedUnit) => Content} */
function renderSeat(fields, undecided, unit) {
  const { key, holder } = undecided;
  const choices = [
    ...(holder ? [{ value: "same", label: t("board.reelected") }] : []),
    { value: "new", label: t(holder ? "board.replace" : "board.fill") },
    { value: "vacant", label: t("roles.vacant") },
  ];
  const textParams = roleTextParams(undecided);
  const label = t("board.decision_of", textParams);
  const decisionField = fields.choices(`decision-${key}`, label, choices, { value: undecided.decision });
  const row = withDecision(undecided, fields.values);
  const term = () =>
    fields.input(`mandate_until-${key}`, t("board.until_of", textParams), {
      type: "date",
      value: suggestedEnd(row, fields.values.text("elected_on")),
    });
  return html`<li>
    <div><b>${titleOf(row)}</b>${holder ? html`<small class="detail">${holderName(holder)}</small>` : nothing}</div>
    ${decisionField}
    ${row.decision === "new" ? renderSuccessorField(fields, row, unit) : nothing}
    ${row.decision === "vacant" ? nothing : html`<div class="term">${term()}</div>`}
  </li>`;
}

/**
 * An option in the menu of seats to add.
 * @typedef {Pick<Row, "role" | "sphere"> & {value: string, label: string}} SeatChoice
 */

/** @type {(sphere: "party" | "off_board") => SeatChoice} */
const officeChoice = (sphere) => ({ value: sphere, label: t(`board.title.${sphere}`), role: "elected_office", sphere });
/** @type {(role: string) => SeatChoice} */
const roleChoice = (role) => ({ value: `role:${role}`, label: roleTitle(role), role, sphere: null });

/**
 * Adds a row for a further holder of a role, or for an elected office such as auditor.
 * @param {{value: Row[], set: (rows: Row[]) => void}} added The rows that the user has added so far.
 */
function addSeat(added) {
  const officeOnBoard = officeChoice("party");
  const choices = [officeOnBoard, officeChoice("off_board"), ...ROLES.map(roleChoice)];
  const chosenIn = (/** @type {Values} */ values) =>
    choices.find((choice) => choice.value === values.text("role")) ?? officeOnBoard;
  return openFormDialog({
    title: t("board.add"),
    submitLabel: t("board.add_submit"),
    limits: limits.BoardSeat,
    fields: (f) => html`${f.select("role", t("roles.role"), choices)}
      ${chosenIn(f.values).sphere ? f.input("title", t("board.title"), { hint: t("board.title_hint") }) : nothing}`,
    save: async (values) => {
      const { role, sphere } = chosenIn(values);
      const key = `added-${added.value.length}`;
      const title = values.optional("title");
      added.set([...added.value, { key, role, title, sphere, holder: undefined, decision: "new" }]);
    },
  });
}

/**
 * Returns the holders of the seats that were not vacant before the meeting.
 * @param {{holder?: Holder}[]} rows
 */
const holdersOf = (rows) => rows.map((row) => row.holder).filter((holder) => holder !== undefined);
/**
 * Returns the names of the successors who have been chosen so far.
 * @param {Row[]} rows
 */
const successorNames = (rows) => rows.map((row) => row.successor?.name).filter((name) => name !== undefined);

/**
 * Says what saving will do.
 * @type {(rows: Row[], electedOn: string) => Content}
 */
function renderSummary(rows, electedOn) {
  /** @param {string} decision */
  const count = (decision) => rows.filter((row) => row.decision === decision).length;
  const officers = rows.filter(givesRights);
  const staying = new Set(officers.map(electedId));
  const incoming = officers.filter(({ decision }) => decision === "new");
  const invited = successorNames(incoming.filter((row) => !lacksAddress(row)));
  const uninvited = successorNames(incoming.filter(lacksAddress));
  const outgoingHolders = holdersOf(officers).filter((holder) => !staying.has(holder.member_id));
  const outgoingNames = outgoingHolders.map((holder) => holderName(holder));
  /** @param {string[]} names */
  const listed = (names) => ({ names: new Intl.ListFormat(document.documentElement.lang).format(new Set(names)) });
  return html`<div aria-live="polite">
    <p><b>${t("board.counts", { same: count("same"), fresh: count("new"), vacant: count("vacant") })}</b></p>
    ${invited.length ? html`<p>${t(sendsInvitations(electedOn) ? "board.invited" : "board.invite_later", listed(invited))}</p>` : nothing}
    ${uninvited.length ? html`<p>${t("board.not_invited", listed(uninvited))}</p>` : nothing}
    ${outgoingNames.length ? html`<p>${t("board.lose_access", listed(outgoingNames))}</p>` : nothing}</div>`;
}

/**
 * Whether the user is one of the unit's leaders, and none of those leaders is still a leader after the meeting.
 * @param {Row[]} rows
 */
function handsOverLeadership(rows) {
  const leaderRows = rows.filter(({ role }) => responsibilitiesOf(role).includes("leadership"));
  const idsBefore = holdersOf(leaderRows).map((holder) => holder.member_id);
  const idsAfter = leaderRows.map(electedId);
  const someLeaderStays = idsBefore.some((id) => idsAfter.includes(id));
  return idsBefore.some(isSelf) && !someLeaderStays;
}

/**
 * Throws ValidationError if a successor is not chosen, if there is no chair, or if the user hands over the leadership too late.
 * For example, Anna enters on 1 May that Bo replaced her as chair on 10 March. That is too long ago for an automatic
 * invitation, and saving would end Anna's right to invite him. So she must first appoint and invite him by hand.
 * A successor without a working e-mail address is accepted, and `renderSummary` only warns of that.
 * @type {(rows: Row[], electedOn: string) => void}
 */
function checkBoard(rows, electedOn) {
  const errors = rows
    .filter((row) => row.decision === "new" && !row.successor)
    .map(({ key }) => [`member_id-${key}`, t("board.refused.unchosen")]);
  const chairs = rows.filter(({ role }) => role === FIRST_LEADER);
  if (chairs.every(({ decision }) => decision === "vacant"))
    errors.push([`decision-${chairs[0]?.key}`, t("board.refused.no_chair")]);
  if (handsOverLeadership(rows) && !sendsInvitations(electedOn)) errors.push(["elected_on", t("board.refused.late")]);
  if (errors.length) throw new ValidationError(Object.fromEntries(errors));
}

/**
 * Returns the API's refusal of a seat as an error at that row's field.
 * @type {(error: unknown, sent: Row[]) => unknown}
 */
function toFieldError(error, sent) {
  if (!(error instanceof ApiError)) return error;
  // The API names the field as in `seats.2.mandate_until`.
  const [list, index, apiField] = Object.keys(error.errors)[0]?.split(".") ?? [];
  const row = list === "seats" ? sent[Number(index)] : undefined;
  if (!row) return error;
  if (apiField === "mandate_until")
    return new ValidationError({ [`mandate_until-${row.key}`]: t("board.refused.term") });
  const formField = row.decision === "new" ? `member_id-${row.key}` : `decision-${row.key}`;
  return new ValidationError({ [formField]: describeRefusal(error, apiField) });
}

/**
 * Returns the error code's own text, or else a text for the refused field.
 * @type {(error: ApiError, apiField?: string) => string}
 */
function describeRefusal(error, apiField) {
  const textKey = `refusal.${error.code}`;
  const isSpecificCode = error.code !== "invalid";
  if (isSpecificCode && isTextKey(textKey)) return t(textKey);
  if (apiField !== "title") return t("board.refused.member");
  return describeFaultyPart(error) ?? Object.values(error.errors).flat().join(" ");
}

/** @type {(storedSeats: Seat[], unit: NamedUnit, values: Values) => Promise<MutationResult>} */
async function saveBoard(storedSeats, unit, values) {
  const rows = rowsOf(storedSeats, values);
  checkBoard(rows, values.text("elected_on"));
  const sent = rows.filter(electedId);
  const seats = sent.map((row) => ({
    member_id: electedId(row) ?? "",
    role: /** @type {Membership["BoardSeat"]["role"]} */ (row.role),
    title: row.title,
    sphere: row.sphere,
    mandate_until: values.text(`mandate_until-${row.key}`),
  }));
  const ending = holdersOf(rows.filter(({ decision }) => decision !== "same"));
  const body = {
    unit: unit.code,
    elected_on: values.text("elected_on"),
    seats,
    outgoing: ending.map(({ id }) => id),
    earlier: holdersOf(storedSeats).map(({ id, mandate_until = null }) => ({ id, mandate_until })),
  };
  const saving = post("/membership/boards", { body }).catch((error) => {
    throw toFieldError(error, sent);
  });
  const successMessage = t("board.saved");
  if (ending.some(({ member_id }) => isSelf(member_id))) return stepDown(saving, { successMessage, goTo: "/me" });
  await saving;
  return { successMessage, goTo: buildUrl("/roles") };
}

/** @type {(fields: Fields, seats: Seat[], unit: NamedUnit) => Content} */
function renderFields(fields, seats, unit) {
  const added = fields.state("added_seats", /** @type {Row[]} */ ([]));
  return html`
    <div class="elected-on">
      ${fields.input("elected_on", t("board.elected_on"), { type: "date", value: today(), max: today() })}</div>
    <ul class="seats">
      <li class="soft captions" aria-hidden="true">
        <span>${t("board.seat")}</span><span>${t("board.decision")}</span><span>${t("roles.until")}</span></li>
      ${undecidedRows(seats, fields.values).map((row) => renderSeat(fields, row, unit))}
    </ul>
    <div class="buttons">${button(t("board.add"), () => addSeat(added), { variant: "tertiary", icon: "plus" })}</div>
    ${renderSummary(rowsOf(seats, fields.values), fields.values.text("elected_on"))}`;
}

/** @type {Screen} */
export default function newBoard({ unit }) {
  const seats = createResource(() => fetchOwnSeats(unit));
  const form = new Form({
    submitLabel: t("board.save"),
    fields: (fields) => renderFields(fields, seats.value ?? [], unit),
    formatError: ({ code }) => (code === "stale_revision" ? t("board.refused.stale") : undefined),
    save: (values) => saveBoard(seats.value ?? [], unit, values),
  });
  const back = { label: t("place.board"), href: buildUrl("/roles") };
  const renderContent = () => renderResource(seats, () => form.render());
  return () => page({ title: t("board.new"), subtitle: t("board.about"), back }, card({}, renderContent()));
}
