"""Export, erasure and merges account for every column that can hold a person's id.

The tests put one row into each table, name the person in one column, and look at what export,
erasure, a merge and its undo do with it.
A new column of ids fails here until it is handled, or listed with a reason.
"""

import re
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from datetime import UTC, date, datetime
from pathlib import Path
from typing import Any
from uuid import UUID

import pytest
from cryptography.fernet import Fernet
from sqlalchemy import (
    JSON,
    Column,
    Date,
    LargeBinary,
    String,
    Table,
    Uuid,
    insert,
    inspect,
    select,
    text,
    update,
)
from sqlalchemy.orm import Session

from infra.config import SERVICES
from infra.contracts.export_sections import read_sections
from infra.contracts.privacy import PersonRequest
from infra.database import Base, Database
from infra.domain.organisation.merges import MergeData
from infra.domain.organisation.units import load_tree
from infra.events.event import type_of
from infra.localisation import clock
from infra.security.encryption import Cipher
from samtal.feeds.subscriptions import of_class
from samtal.installation.run import service_class
from services.access.members import changes as access_changes
from services.campaign.members.changes import erase_members
from services.mail.members.erasure import erase_people
from services.membership.joining.prospects.models import Prospect
from services.membership.member_details.member import Member
from services.membership.member_details.member_fields import personal_values
from services.membership.member_details.vault import BlindIndex, Vault
from services.membership.privacy import export as membership
from services.membership.privacy.erasure import erase_member, erase_prospect
from services.membership.register.merging.merge_undo import void_merge
from services.membership.register.merging.merges import merge_members
from services.metrics.counting import leader_education
from tests.membership.concurrency import locked
from tests.support.databases import new_database
from tests.support.process import PROJECT
from tests.training.factories import erased

pytestmark = pytest.mark.slow

MEMBER, PROSPECT, SOMEBODY, THING, TARGET = (UUID(digit * 32) for digit in "abcde")
VAULT = Vault(Cipher([Fernet.generate_key().decode()]), BlindIndex(b"a key for tests"))

THINGS = re.compile(
    r"(activity|address|area|assignment|campaign|conference|consultation|conversation|course"
    r"|device|delivery|door|door_report|draw|edit|ending|enrolment|entry|event|import|link|original"
    r"|message|obligation|offer|offered|passkey|petition|previous|record|required|role|series"
    r"|departure_request"
    r"|session|signup|first_signup|statement|task|template|upload|wave|plan|about)_id"
    r"|(completion|earlier_offer|receipt|save)_id"
    r"|id|corrects|corrected_by|topic_group"
)
"""The names of columns with ids that are no person's. All other columns of ids count."""

NAMING_TEXTS = re.compile(r"(.*_)?(by|who|creator|assignee|volunteer|caller|owner|member_id)")
"""The names of text columns that can hold a member's id, such as a token's subject."""

NO_PERSON = {
    "access code.used_by": "a phone",
    **dict.fromkeys(
        (f"{service} receipt_mention.mentioned_id" for service in ("access", "mail", "metrics")),
        "no stable write of the service concerns a person",
    ),
    "membership erased_index.identified_by": "a unit",
    "membership member.identified_by": "a unit",
    "membership interest_token.merged_from": "the prospect's earlier id, which goes with the row",
    "membership member.prospect_id": "the member's own, which `field_rules.py` covers",
    **dict.fromkeys(
        (
            "metrics baseline.set_by",
            "metrics replaced_setting.set_by",
            "metrics target.set_by",
            "metrics target_change.changed_by",
        ),
        "a session or another system",
    ),
}

MERGES = "it links two ids of one person, and the export follows it"
LINKS = "anybody can send a stranger's details by their own link, and would see them join"
RESEMBLES = "it would tell that somebody similar is or was a member"
EARLIER_ID = "the id from before a merge, in a row that is handled by its `member_id`"
UNDO_NOTE = "a note for undoing a merge or a departure"
RECEIPT_MENTIONS = [
    f"{service} receipt_mention.mentioned_id" for service in ("campaign", "membership", "training")
]
NOT_EXPORTED = {
    **dict.fromkeys(RECEIPT_MENTIONS, "an earlier copy of an exported record, kept for two days"),
    "campaign area_assignment.recorded_for": EARLIER_ID,
    "campaign conversation.recorded_for": EARLIER_ID,
    "campaign taken_record.recorded_for": UNDO_NOTE,
    "campaign attendance.recorded_for": EARLIER_ID,
    "membership journey_completion.recorded_for": EARLIER_ID,
    "training completion.merged_from": EARLIER_ID,
    "training enrolment.merged_from": "a note for undoing a merge",
    "access erased_member.member_id": "only the id",
    "mail erased_member.member_id": "only the id",
    "campaign former_member.into_id": MERGES,
    "campaign former_member.member_id": MERGES,
    "campaign joined_prospect.member_id": MERGES,
    "campaign joined_prospect.prospect_id": MERGES,
    "mail merged_person.into_id": MERGES,
    "mail merged_person.member_id": MERGES,
    "membership different_members.first": RESEMBLES,
    "membership different_members.second": RESEMBLES,
    "membership journey_completion.member_id": "a copy of what training exports",
    "membership likely_match.first": RESEMBLES,
    "membership likely_match.second": RESEMBLES,
    "membership member.invited_by": LINKS,
    "membership member_name_word.member_id": "a blind index of the name",
    "membership merge_details.into_id": "exported with the merged duplicate",
    "membership prospect.invited_by": LINKS,
    "membership prospect_name_word.prospect_id": "a blind index of the name",
    "membership unchecked_reading.who": "a job's queue of entries in the access log",
    "metrics metrics_merged_member.into_id": MERGES,
    "metrics metrics_merged_member.member_id": MERGES,
    "training training_merged_member.into_id": MERGES,
    "training training_merged_member.member_id": MERGES,
    "training moved_record.member_id": "a note for undoing a merge",
    "training released_seat.member_id": "a note for undoing a departure",
    "training known_member.member_id": "only the id",
}

COUNTS = "counts must stay right, also when late events arrive"
LOG = "the party must be able to tell who read or changed personal data"
NOT_ERASED = {
    **{f"{service} change_entry.who": LOG for service in SERVICES},
    "access erased_member.member_id": "late events may still name the id",
    "mail erased_member.member_id": "late events may still name the id",
    "campaign former_member.into_id": "phones may still send the id",
    "campaign former_member.member_id": "phones may still send the id",
    "membership access_log.member_id": LOG,
    "membership access_log.who": LOG,
    "membership sign_in_change.who": LOG,
    "membership audit_entry.member_id": LOG,
    "membership audit_entry.who": LOG,
    "membership member.merged_into": COUNTS,
    "membership member.registered_by": LOG,
    "membership member_import.who": "the import is deleted after seven days",
    "membership past_membership.member_id": COUNTS,
    "membership prospect_ask.prospect_id": COUNTS,
    "membership transfer.member_id": COUNTS,
    "membership unchecked_reading.who": "a job deletes it within minutes",
    "metrics counted_ask.prospect_id": COUNTS,
    "metrics counted_role.holder_id": COUNTS,
    "metrics counted_role.member_id": COUNTS,
    "metrics metrics_merged_member.into_id": COUNTS,
    "metrics metrics_merged_member.member_id": COUNTS,
    "metrics counted_offer.member_id": COUNTS,
    "campaign area_assignment.recorded_for": EARLIER_ID,
    "campaign attendance.recorded_for": EARLIER_ID,
    "campaign conversation.recorded_for": EARLIER_ID,
    "membership journey_completion.recorded_for": EARLIER_ID,
    "training completion.member_id": COUNTS,
    "training completion.merged_from": COUNTS,
    "training training_merged_member.into_id": COUNTS,
    "training training_merged_member.member_id": COUNTS,
    "training membership_start.member_id": COUNTS,
    "training membership_end.member_id": COUNTS,
    "training training_transfer.member_id": COUNTS,
    "training obligation.member_id": COUNTS,
    "training offer.member_id": COUNTS,
    "training elected_office.holder_id": COUNTS,
    "training elected_office.member_id": COUNTS,
    "training known_member.member_id": COUNTS,
    "training training_member_departure.member_id": COUNTS,
}
"""The columns in which the id stays after an erasure. `docs/security.md` sums them up."""

COLUMNS_BY_REASON_TO_STAY = {
    "it says who acted, or whom a log entry or a mail was about": (
        *(f"{service} change_entry.who" for service in SERVICES),
        "campaign counter_report.entered_by",
        "mail delivery.addressee_id",
        "mail message.creator",
        "mail message.ordered_by",
        "mail shared_copy.person_id",
        "membership access_log.member_id",
        "membership access_log.who",
        "membership audit_entry.member_id",
        "membership audit_entry.who",
        "membership ended_lapse.member_id",
        "membership import_row.member_id",
        "membership member.registered_by",
        "membership member_call.who",
        "membership member_import.who",
        "membership membership_notice.member_id",
        "membership prospect_ask.by",
        "membership prospect_ask.who",
        "membership sign_in_change.member_id",
        "membership sign_in_change.who",
        "membership unchecked_reading.who",
    ),
    "it is the record of merges, or remembers whose a row was": (
        "campaign area_assignment.recorded_for",
        "campaign attendance.recorded_for",
        "campaign conversation.recorded_for",
        "campaign former_member.into_id",
        "campaign former_member.member_id",
        "campaign signup.merged_from",
        "campaign taken_record.recorded_for",
        "mail merged_person.into_id",
        "mail merged_person.member_id",
        "membership journey_completion.recorded_for",
        "membership member.merged_into",
        "membership merge_details.into_id",
        "metrics counted_role.holder_id",
        "metrics metrics_merged_member.into_id",
        "metrics metrics_merged_member.member_id",
        "training completion.merged_from",
        "training elected_office.holder_id",
        "training enrolment.merged_from",
        "training moved_record.member_id",
        "training released_seat.member_id",
        "training training_merged_member.into_id",
        "training training_merged_member.member_id",
    ),
    "whoever reads it follows the merges": (
        "campaign board_seat.member_id",
        "campaign consultation_respondent.member_id",
        "campaign joined_prospect.member_id",
        "campaign leader_offer.member_id",
        "membership member.invited_by",
        "membership member.recruited_by",
        "membership panel_drawn.member_id",
        "membership prospect.invited_by",
        "metrics counted_offer.member_id",
    ),
    "it describes the duplicate's own membership or details, which count again after the undo": (
        "campaign imposed_address.member_id",
        "campaign member_confirmation.member_id",
        "campaign member_departure.member_id",
        "campaign member_unit.member_id",
        "membership different_members.first",
        "membership different_members.second",
        "membership journey_owed.member_id",
        "membership member_name_word.member_id",
        "membership past_membership.member_id",
        "membership transfer.member_id",
        "membership unsent_change.member_id",
        "training known_member.member_id",
        "training membership_end.member_id",
        "training membership_start.member_id",
        "training obligation.member_id",
        "training training_member_departure.member_id",
        "training training_transfer.member_id",
    ),
    "the duplicate keeps it, and the member who remains gets a copy": (
        "mail choice.person_id",
        "membership bounced_address.person_id",
        "membership call_choice.person_id",
        "membership likely_match.first",
        "membership likely_match.second",
        "membership opt_out.member_id",
    ),
    "it is a consent, which a mistaken merge must not give to somebody else": (
        "membership contact_choice.member_id",
        "membership union_consent.member_id",
    ),
    "it gives access, which a merge revokes for good": (
        "access canvass_link.creator",
        "access consultation_link.member_id",
        "access invitation.member_id",
        "access passkey.member_id",
        "access person_session.member_id",
        "campaign calendar_token.creator",
        "membership address_request.member_id",
    ),
    "it follows the events about the roles that move": (
        "access connection.owner_id",
        "access known_role.member_id",
        "access webhook.owner_id",
    ),
    "it finds an answer that was given under that id": RECEIPT_MENTIONS,
    "an erased member cannot be merged": (
        "access erased_member.member_id",
        "mail erased_member.member_id",
    ),
    "it is computed from rows that follow": (
        "campaign participation.volunteer",
        "membership journey.member_id",
    ),
}
NOT_MERGED = {name: reason for reason, names in COLUMNS_BY_REASON_TO_STAY.items() for name in names}
"""The columns that a merge does not move to the member who remains, and back when it is undone."""

OWNER_COLUMNS = ("recorded_for", "merged_from", "holder_id")
"""The names of the columns that remember whose a moved row was."""


FILLERS: Mapping[type, object] = {
    bool: False,
    bytes: VAULT.encrypt(
        {
            "duplicate": {"personal": {}, "columns": {}},
            "duplicate_consent": {},
            "member_number": "1",
        }
    ),
    date: date(2020, 1, 1),
    datetime: datetime(2020, 1, 1, tzinfo=UTC),
    float: 1.0,
    int: 1,
    str: "member_education",
}
IMPORTED_ROW = VAULT.encrypt({"texts": [], "values": {}, "fields": [], "problem": None})


def names_somebody(column: Column[Any]) -> bool:
    if isinstance(column.type, Uuid):
        return not THINGS.fullmatch(column.name)
    return isinstance(column.type, String) and bool(NAMING_TEXTS.fullmatch(column.name))


def row_of(table: Table, **values: object) -> dict[str, object]:
    """Return a row that names somebody else. All other ids are the same, so every join matches."""
    row: dict[str, object] = {}
    for column in table.columns:
        if names_somebody(column):
            row[column.name] = stored_as(column, SOMEBODY)
        elif isinstance(column.type, Uuid):
            row[column.name] = THING
        elif column.name == "joined_precision":
            row[column.name] = "day"
        elif table.name == "import_row" and isinstance(column.type, LargeBinary):
            row[column.name] = IMPORTED_ROW
        elif column.computed is None and (not column.nullable or isinstance(column.type, Date)):
            is_json = isinstance(column.type, JSON)
            row[column.name] = [] if is_json else FILLERS[column.type.python_type]
    return row | values


def stored_as(column: Column[Any], person_id: UUID) -> UUID | str:
    return person_id if isinstance(column.type, Uuid) else str(person_id)


class Store:
    """One service's database, with its export and its erasure."""

    def __init__(self, service: str, database: Database) -> None:
        self.service = service
        self.database = database
        service_class(service)
        names = inspect(database.engine).get_table_names()
        tables = [Base.metadata.tables[name] for name in names if "schema_version" not in name]
        self.tables = [
            table
            for table in tables
            if any(
                isinstance(column.type, Uuid) or names_somebody(column) for column in table.columns
            )
        ]
        columns = {f"{service} {column}": column for table in tables for column in table.columns}
        self.names = set(columns)
        self.columns = {
            name: column
            for name, column in columns.items()
            if names_somebody(column) and name not in NO_PERSON
        }

    @contextmanager
    def naming(self, column: Column[Any], person_id: UUID) -> Iterator[Session]:
        """Fill the tables so that only `column` has the id. Everything is rolled back."""
        with Session(self.database.engine) as session:
            session.execute(text("PRAGMA defer_foreign_keys=ON"))
            if self.service == "membership":
                self._register(session)
            for table in self.tables:
                named = {column.name: stored_as(column, person_id)} if table is column.table else {}
                session.execute(insert(table).values(row_of(table, **named)))
            yield session

    def _register(self, session: Session) -> None:
        members, prospects = (Base.metadata.tables[name] for name in ("member", "prospect"))
        for member_id in (MEMBER, SOMEBODY):
            own = {
                "id": member_id,
                "status": "left",
                "left_on": date(2020, 1, 1),
                "merged_into": None,
            }
            session.execute(insert(members).values(row_of(members, **own)))
        session.execute(insert(prospects).values(row_of(prospects, id=PROSPECT, member_id=None)))

    def export(self, column: Column[Any], named: UUID) -> Mapping[str, Any]:
        person_id = person_in(column)
        with self.naming(column, named) as session:
            if self.service != "membership":
                request = PersonRequest(ids=[person_id], is_own=True)
                return read_sections(session, service_class(self.service).export_sections, request)
            if person_id == MEMBER:
                return membership.export_member(session, VAULT, MEMBER, is_own=True)
            return membership.export_prospect(session, VAULT, session.get_one(Prospect, PROSPECT))

    def is_exported(self, column: Column[Any]) -> bool:
        return self.export(column, person_in(column)) != self.export(column, SOMEBODY)

    def is_erased(self, column: Column[Any]) -> bool:
        person_id = person_in(column)
        with self.naming(column, person_id) as session:
            self._erase(session, person_id)
            session.flush()
            remaining = select(column).where(column == stored_as(column, person_id))
            return session.scalar(remaining) is None

    def follows_merge(self, column: Column[Any]) -> bool:
        def named(session: Session) -> set[object]:
            session.flush()
            ids = {str(stored) for stored in session.scalars(select(column))}
            return {person for person in (MEMBER, TARGET) if str(person) in ids}

        with self.naming(column, MEMBER) as session:
            self._prepare_merge(session, column)
            self._merge(session)
            merged = named(session)
            self._undo_merge(session)
            return merged == {TARGET} and named(session) == {MEMBER}

    def _prepare_merge(self, session: Session, column: Column[Any]) -> None:
        """Make the row MEMBER's own, and give the fillers the values that a merge reads."""
        table = column.table
        if owners := [owner for owner in table.columns if owner.name in OWNER_COLUMNS]:
            session.execute(update(table).values(dict.fromkeys(owners, MEMBER)))
        if self.service == "training":
            session.execute(update(Base.metadata.tables["enrolment"]).values(state="enrolled"))
        if self.service == "membership":
            members = Base.metadata.tables["member"]
            session.execute(insert(members).values(row_of(members, id=TARGET)))
            for member_id in (MEMBER, TARGET):
                personal = VAULT.encrypt(personal_values({"name": f"Kim {member_id.hex[0]}"}))
                former = {"status": "left", "departure_reason": "own_request", "merged_into": None}
                whole = update(members).filter_by(id=member_id)
                session.execute(whole.values(personal=personal, source="digital", **former))

    def _merge(self, session: Session) -> None:
        if self.service == "membership":
            merge_members(session, VAULT, MEMBER, TARGET, lambda _: None)
        else:
            self._hear(session, "member_merged", revision=0)

    def _undo_merge(self, session: Session) -> None:
        if self.service == "membership":
            void_merge(session, load_tree(session), VAULT, MEMBER, lambda _: None)
        else:
            self._hear(session, "merge_voided", revision=1)

    def _hear(self, session: Session, name: str, revision: int) -> None:
        data = MergeData(member_id=MEMBER, into_id=TARGET, revision=revision)
        now = clock.rfc3339(clock.now())
        events: list[Any] = [
            erased(MEMBER)._replace(type=type_of("membership", name), time=now, data=data)
        ]
        match self.service:
            case "access":
                access_changes.revoke_sign_ins(session, events)
            case "metrics":
                leader_education.apply_merges(session, events)
            case _:
                self._handle(session, events)

    def _handle(self, session: Session, events: list[Any]) -> None:
        service_cls = service_class(self.service)
        for handler in of_class(service_cls):
            if handler.event_type == events[0].type:
                getattr(service_cls(), handler.method)(session, events)

    def _erase(self, session: Session, person_id: UUID) -> None:
        events: list[Any] = [erased(person_id)._replace(time=clock.rfc3339(clock.now()))]
        match self.service:
            case "access":
                access_changes.erase_members(session, events)
            case "campaign":
                erase_members(session, {person_id})
            case "mail":
                erase_people(session, {person_id})
            case "membership" if person_id == MEMBER:
                erase_member(session, VAULT, locked(session, Member, MEMBER), lambda _: True)
            case "membership":
                erase_prospect(session, session.get_one(Prospect, PROSPECT))
            case _:
                self._handle(session, events)


def person_in(column: Column[Any]) -> UUID:
    return PROSPECT if column.name == "prospect_id" else MEMBER


@pytest.fixture(params=SERVICES)
def store(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Store]:
    database = new_database(f"sqlite:///{tmp_path}/store.db", request.param)
    yield Store(request.param, database)
    database.close()


def listed(store: Store, names: Mapping[str, str]) -> set[str]:
    return {name for name in names if name.startswith(f"{store.service} ")}


def test_export_has_every_column_that_names_a_person(store: Store) -> None:
    missing = {name for name, column in store.columns.items() if not store.is_exported(column)}
    assert missing == listed(store, NOT_EXPORTED)
    assert listed(store, NO_PERSON) <= store.names


def test_erasure_clears_every_column_that_names_a_person(store: Store) -> None:
    kept = {name for name, column in store.columns.items() if not store.is_erased(column)}
    assert kept == listed(store, NOT_ERASED)


def test_merge_and_its_undo_move_every_column_that_names_a_member(store: Store) -> None:
    columns = {
        name: column for name, column in store.columns.items() if person_in(column) == MEMBER
    }
    staying = {name for name, column in columns.items() if not store.follows_merge(column)}
    assert staying == listed(store, NOT_MERGED)


def keys_in(value: object) -> Iterator[str]:
    if isinstance(value, Mapping):
        yield from value
        value = list(value.values())
    if isinstance(value, list):
        for child in value:
            yield from keys_in(child)


def test_readable_export_has_words_for_every_section_and_field(store: Store) -> None:
    source = (PROJECT / "web/texts/export/en.js").read_text("utf-8")
    words = re.findall(r'"(?:title|label)\.(\w+)":', source)
    exports = [store.export(column, person_in(column)) for column in store.columns.values()]
    keys = {key for key in keys_in(exports) if not key.endswith("_id")}
    unprinted = {"id", "member", "merged_into", "options", "personal", "prospect", "event_revision"}
    # Only the filler of encrypted columns has these.
    unprinted |= {"columns", "duplicate", "duplicate_consent"}
    assert keys - unprinted - set(words) == set()
