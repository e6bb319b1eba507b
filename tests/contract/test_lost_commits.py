"""After a publisher has lost commits, its later changes take effect in the other services.

Metrics is left out, because it rebuilds from the feeds after a loss.
"""

import shutil
from collections.abc import Iterator
from contextlib import closing, contextmanager
from datetime import timedelta
from pathlib import Path
from typing import Any
from uuid import UUID

import pytest
from sqlalchemy import Select, select

from infra.domain.organisation.units import Unit, load_tree
from infra.events import feed_table, outbox
from infra.events.event import type_of
from infra.localisation import clock
from samtal.backup.finish_restore import mark_restored
from services.access.roles.holders import KnownRole
from services.campaign import known_members as campaign
from services.campaign import member_merges
from services.campaign.activities.boards import BoardSeat
from services.campaign.activities.models import Activity, Signup
from services.campaign.activities.publishing import publish_new_version
from services.mail.messages.models import Message
from services.mail.preferences.preferences import MergedPerson, save_preferences
from services.membership.member_details.contact_flags import CallChoice
from services.membership.organisation.merges import merge_unit
from services.membership.organisation.units import update_unit
from services.membership.roles.corrections import void_role
from services.membership.roles.endings import end_role
from services.membership.roles.models import HeldRole
from services.training import known_members as training
from services.training.enrolments.models import Enrolment
from services.training.obligations.elected_offices import ElectedOffice
from services.training.obligations.models import Obligation
from tests.campaign.factories.activities import make_activity, sign_up
from tests.contract.subscribers import VAULT, new_service
from tests.membership.factories.changes import LATER, LEFT, Changes
from tests.membership.factories.held_roles import create_role, role_request
from tests.membership.factories.members import apply_units, edition_unit, leave
from tests.support.databases import new_database
from tests.support.handlers import subscription_of
from tests.training.factories import course, enrol, plan_day

pytestmark = pytest.mark.slow

SERVICES = ("membership", "access", "campaign", "training", "mail")
UNITS = [
    edition_unit("SE", "party", None),
    edition_unit("skane", "district", "SE"),
    edition_unit("1280", "branch", "skane"),
    edition_unit("1281", "branch", "skane"),
]


class Party:
    """The services' databases and event handlers. `register` changes members."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self.databases = {
            name: new_database(f"sqlite:///{folder / name}", name) for name in SERVICES
        }
        self.membership = self.databases["membership"]
        self.register = Changes(self.membership, VAULT)

    def close(self) -> None:
        for database in self.databases.values():
            database.close()

    def deliver(self, source: str = "membership") -> None:
        """Let every service handle the events of `source` that are new to it."""
        with self.databases[source].transaction() as session:
            outbox.sequence(session)
            entries = feed_table.read(session, 0, 1000).entries
        for name, database in self.databases.items():
            subscription = subscription_of(new_service(name), database)
            for entry in entries:
                if type_of(source, entry.name) in subscription.handlers:
                    subscription.handle([subscription.read(entry.body)])

    @contextmanager
    def losing_commits(self, source: str = "membership") -> Iterator[None]:
        """Deliver the block's events, and then restore `source` to its state before the block."""
        database = self.databases[source]
        self.deliver(source)
        database.close()
        backup = shutil.copy(self._folder / source, self._folder / "backup")
        yield
        self.deliver(source)
        database.close()
        shutil.copy(backup, self._folder / source)
        with database.transaction() as session:
            mark_restored(session)

    def read(self, service: str, query: Select[Any]) -> list[Any]:
        with self.databases[service].read_only() as session:
            return list(session.scalars(query))


@pytest.fixture
def party(tmp_path: Path) -> Iterator[Party]:
    with closing(Party(tmp_path)) as opened:
        with opened.membership.transaction() as session:
            apply_units(session, UNITS)
        yield opened


def role_with_lost_corrections(party: Party) -> HeldRole:
    member_id = party.register.join()
    role = create_role(party.membership, role_request(member_id, role="secretary")).value
    with party.losing_commits():
        for _ in range(2):
            party.register.leave(member_id)
            party.register.void_departure(member_id)
    return role


def test_role_ends_after_its_corrections_were_lost(party: Party) -> None:
    role = role_with_lost_corrections(party)

    with party.membership.transaction() as session:
        end_role(session, session.get_one(HeldRole, role.id), LATER)
    party.deliver()

    assert party.read("access", select(KnownRole.ended_on)) == [LATER]
    assert party.read("campaign", select(BoardSeat.ended_on)) == [LATER]
    assert party.read("training", select(ElectedOffice.ended_on)) == [LATER]
    assert party.read("training", select(ElectedOffice.started_on)) == [role.started_on]


def test_role_is_voided_after_its_corrections_were_lost(party: Party) -> None:
    role = role_with_lost_corrections(party)

    with party.membership.transaction() as session:
        void_role(session, session.get_one(HeldRole, role.id))
    party.deliver()

    assert party.read("access", select(KnownRole.held_condition())) == [False]


def test_departure_ends_a_role_whose_corrections_were_lost(party: Party) -> None:
    role = role_with_lost_corrections(party)

    party.register.leave(role.member_id)
    party.deliver()

    assert party.read("access", select(KnownRole.held_condition())) == [False]


def member_with_lost_corrections(party: Party) -> UUID:
    member_id = party.register.join()
    with party.losing_commits():
        for _ in range(2):
            party.register.leave(member_id)
            party.register.void_departure(member_id)
    return member_id


def assert_in_unit(party: Party, member_id: UUID, unit: str) -> None:
    with party.databases["campaign"].read_only() as session:
        assert campaign.units_of_members(session, [member_id]) == {member_id: unit}
        assert not campaign.has_left(session, member_id)
    with party.databases["training"].read_only() as session:
        assert training.unit_of(session, member_id) == unit
        assert not training.former_members(session, [member_id])


def test_member_leaves_after_corrections_were_lost(party: Party) -> None:
    member_id = member_with_lost_corrections(party)

    party.register.leave(member_id)
    party.deliver()

    assert party.read("campaign", select(campaign.MemberDeparture.left_on)) == [LEFT]
    assert party.read("training", select(Obligation.status).distinct()) == ["cancelled"]


def test_member_moves_after_corrections_were_lost(party: Party) -> None:
    member_id = member_with_lost_corrections(party)

    party.register.transfer(member_id)
    party.deliver()

    assert_in_unit(party, member_id, "1281")
    assert "cancelled" not in party.read("training", select(Obligation.status))


def test_member_follows_a_merged_unit_after_corrections_were_lost(party: Party) -> None:
    member_id = member_with_lost_corrections(party)

    with party.membership.transaction() as session:
        merge_unit(session, session.get_one(Unit, "1280"), "1281")
    party.deliver()

    assert_in_unit(party, member_id, "1281")


def test_member_is_corrected_after_corrections_were_lost(party: Party) -> None:
    member_id = member_with_lost_corrections(party)

    party.register.correct(member_id, joined_on=LEFT)
    party.deliver()

    owed = select(Obligation.opened_on).where(Obligation.status != "cancelled")
    assert party.read("training", owed.distinct()) == [LEFT]


def test_member_rejoins_after_a_correction_was_lost(party: Party) -> None:
    member_id = party.register.join()
    party.register.leave(member_id)
    with party.losing_commits():
        party.register.void_departure(member_id)
        party.register.leave(member_id)

    party.register.rejoin(member_id)
    party.deliver()

    assert_in_unit(party, member_id, "1280")


def test_history_is_published_again_only_once_after_a_loss(party: Party) -> None:
    member_id = member_with_lost_corrections(party)

    party.register.leave(member_id)
    party.register.rejoin(member_id)

    names = party.read("membership", select(outbox.OutboxRow.name))
    assert names.count("membership_voided") == 1


def crash(party: Party) -> None:
    """Lose nothing, but make membership publish each member's history again at the next change."""
    with party.losing_commits():
        pass


def take_seats(party: Party, member_id: UUID) -> None:
    """Give the member a seat at an upcoming activity, and one on an upcoming course."""
    party.deliver()
    start = clock.now() + timedelta(days=7)
    with party.databases["campaign"].transaction() as session:
        activity = make_activity(session, starts_at=start, ends_at=start + timedelta(hours=1))
        sign_up(session, activity, member_id=member_id)
    with party.databases["training"].transaction() as session:
        tree = load_tree(session)
        enrol(session, plan_day(session, tree, course(session, tree), start.date()), member_id)


def test_death_after_a_crash_causes_no_second_welcome(party: Party) -> None:
    member_id = party.register.join(joined_on=clock.today())
    crash(party)

    leave(party.membership, member_id, clock.today(), "death")
    party.deliver()

    assert party.read("mail", select(Message.kind)).count("welcome") == 1


def test_repeated_old_departure_takes_nothing_from_a_member(party: Party) -> None:
    member_id = party.register.join()
    party.register.leave(member_id)
    party.register.rejoin(member_id)
    request = role_request(member_id, role="secretary", unit="skane", started_on=LATER)
    create_role(party.membership, request)
    take_seats(party, member_id)
    crash(party)
    statuses = select(Obligation.status).order_by(Obligation.id)
    statuses_before = party.read("training", statuses)

    party.register.transfer(member_id)
    party.deliver()

    assert party.read("campaign", select(Signup.status)) == ["signed_up"]
    assert party.read("training", select(Enrolment.state)) == ["enrolled"]
    assert party.read("training", statuses) == statuses_before
    assert party.read("access", select(KnownRole.held_condition())) == [True]


def test_return_after_a_crash_gives_no_former_seat_back(party: Party) -> None:
    member_id = party.register.join()
    take_seats(party, member_id)
    party.register.leave(member_id)
    crash(party)

    party.register.rejoin(member_id)
    party.deliver()

    assert party.read("campaign", select(Signup.status)) == ["cancelled"]
    assert party.read("training", select(Enrolment.state)) == ["withdrawn"]


def assert_merge_leads_to(party: Party, member_id: UUID) -> None:
    assert party.read("campaign", select(member_merges.MergeOrErasure.into_id)) == [member_id]
    assert party.read("training", select(training.MergedMember.into_id)) == [member_id]
    assert party.read("mail", select(MergedPerson.into_id)) == [member_id]


def test_member_is_merged_after_an_undone_merge_was_lost(party: Party) -> None:
    duplicate_id = party.register.join()
    survivor_id = party.register.join()
    with party.losing_commits():
        party.register.merge(duplicate_id, survivor_id)
        party.register.void_merge(duplicate_id)

    party.register.merge(duplicate_id, survivor_id)
    party.deliver()

    assert_merge_leads_to(party, survivor_id)


def test_merge_is_undone_after_a_repeated_merge_was_lost(party: Party) -> None:
    duplicate_id = party.register.join()
    survivor_id = party.register.join()
    party.register.merge(duplicate_id, survivor_id)
    with party.losing_commits():
        party.register.void_merge(duplicate_id)
        party.register.merge(duplicate_id, survivor_id)

    party.register.void_merge(duplicate_id)
    party.deliver()

    assert_merge_leads_to(party, duplicate_id)


def test_unit_changes_after_two_of_its_changes_were_lost(party: Party) -> None:
    def rename(name: str) -> None:
        with party.membership.transaction() as session:
            update_unit(session, session.get_one(Unit, "1280"), LATER, name=name)

    with party.losing_commits():
        rename("Lost")
        rename("Lost too")

    rename("Later")
    party.deliver()

    assert party.read("campaign", select(Unit.name).filter_by(code="1280")) == ["Later"]


def test_refusal_of_calls_reaches_the_register_after_mail_lost_choices(party: Party) -> None:
    member_id = party.register.join()

    def choose(*, wants_calls: bool) -> None:
        with party.databases["mail"].transaction() as session:
            save_preferences(session, member_id, {"calls": wants_calls})

    with party.losing_commits("mail"):
        choose(wants_calls=False)
        choose(wants_calls=True)

    choose(wants_calls=False)
    party.deliver("mail")

    assert party.read("membership", select(CallChoice.do_not_call)) == [True]


def test_obligation_outranks_the_versions_that_training_lost(party: Party) -> None:
    member_id = party.register.join()
    party.deliver()
    with party.losing_commits("training"):
        party.register.transfer(member_id)
        party.deliver()
        lost = party.read("training", select(Obligation.version))

    party.deliver()

    assert min(party.read("training", select(Obligation.version))) > max(lost)


def test_activity_outranks_the_versions_that_campaign_lost(party: Party) -> None:
    party.deliver()
    with party.databases["campaign"].transaction() as session:
        activity_id = make_activity(session, unit="1280").id

    def publish() -> int:
        with party.databases["campaign"].transaction() as session:
            activity = session.get_one(Activity, activity_id)
            publish_new_version(session, activity)
            return activity.version

    with party.losing_commits("campaign"):
        lost = publish()

    assert publish() > lost
